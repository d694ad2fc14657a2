package io.siterecovery.tenants.api;

import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.KubernetesFailure;
import io.vertx.ext.web.handler.HttpException;
import org.jspecify.annotations.Nullable;

/** Maps an exception to the problem that the caller sees, without exposing internal details. */
final class ProblemMapper {

  private static final int MAX_DETAIL_LENGTH = 300;

  static Problem of(@Nullable Throwable thrown, int status) {
    return switch (thrown) {
      case Problem problem -> problem;
      case AddressRules.Forbidden forbidden ->
          new Problem(Problem.Kind.REFUSED, String.valueOf(forbidden.getMessage()));
      case KubernetesFailure failure -> ofQuorum(failure);
      case HttpException http ->
          http.getCause() == null
              ? ofStatus(http.getStatusCode())
              : of(http.getCause(), http.getStatusCode());
      case null -> ofStatus(status);
      default -> deeper(thrown, status);
    };
  }

  private static Problem deeper(Throwable thrown, int status) {
    Throwable cause = thrown.getCause();
    return cause == null ? ofStatus(status) : of(cause, status);
  }

  private static Problem ofQuorum(KubernetesFailure failure) {
    return switch (failure.reason()) {
      case ALREADY_EXISTS -> new Problem(Problem.Kind.EXISTS, failure.message());
      case CONFLICT ->
          new Problem(
              Problem.Kind.CHANGED_MEANWHILE,
              "the object was modified during the request; get its latest version and try again");
      case INVALID -> new Problem(Problem.Kind.REFUSED, shortened(failure.message()));
      case NOT_FOUND ->
          new Problem(Problem.Kind.NOT_FOUND, "the object was deleted during the request");
      case UNREACHABLE, EXPIRED ->
          new Problem(
              Problem.Kind.UNAVAILABLE, "the quorum cluster is unreachable; try again later");
      case FORBIDDEN, WRONG_CLUSTER, OTHER ->
          new Problem(
              Problem.Kind.UNAVAILABLE,
              "the quorum cluster denied the tenant-manager's request; check that rbac-tenant-manager.yaml is applied");
    };
  }

  private static Problem ofStatus(int status) {
    Problem.Kind kind =
        switch (status) {
          case 400 -> Problem.Kind.INVALID;
          case 404 -> Problem.Kind.NOT_FOUND;
          case 405 -> Problem.Kind.METHOD_NOT_ALLOWED;
          case 413 -> Problem.Kind.TOO_LARGE;
          case 415 -> Problem.Kind.UNSUPPORTED_MEDIA_TYPE;
          default -> Problem.Kind.INTERNAL;
        };
    return new Problem(
        kind,
        switch (kind) {
          case NOT_FOUND -> "this path does not exist; see /api/v1/openapi.yaml";
          case METHOD_NOT_ALLOWED, INVALID -> "see /api/v1/openapi.yaml";
          case TOO_LARGE -> "the request body must not exceed 1 MiB";
          case UNSUPPORTED_MEDIA_TYPE -> "set the Content-Type header to application/json";
          default -> "see the tenant-manager log for details";
        });
  }

  private static String shortened(String text) {
    return text.length() > MAX_DETAIL_LENGTH ? text.substring(0, MAX_DETAIL_LENGTH) + "…" : text;
  }

  private ProblemMapper() {}
}
