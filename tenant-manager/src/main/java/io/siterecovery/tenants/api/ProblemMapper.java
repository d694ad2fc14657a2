package io.siterecovery.tenants.api;

import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.KubernetesFailure;
import io.vertx.ext.web.handler.HttpException;
import org.jspecify.annotations.Nullable;

/**
 * Converts an exception to a problem for the caller. The text names the field at fault, but no
 * internal details.
 */
final class ProblemMapper {

    private static final int LONGEST = 300;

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
                            "the object changed during the request; read it again and repeat the"
                                    + " request");
            case INVALID -> new Problem(Problem.Kind.REFUSED, shortened(failure.message()));
            case NOT_FOUND ->
                    new Problem(
                            Problem.Kind.NOT_FOUND, "the object was deleted during the request");
            case UNREACHABLE, EXPIRED ->
                    new Problem(
                            Problem.Kind.UNAVAILABLE,
                            "the quorum cluster does not answer; try again later");
            case FORBIDDEN, WRONG_CLUSTER, OTHER ->
                    new Problem(
                            Problem.Kind.UNAVAILABLE,
                            "the quorum cluster does not permit this to the tenant-manager; check"
                                    + " rbac-tenant-manager.yaml");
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
                    case TOO_LARGE -> "the body may have at most 1 MiB";
                    case UNSUPPORTED_MEDIA_TYPE -> "send application/json";
                    default -> "see the log of the tenant-manager";
                });
    }

    private static String shortened(String text) {
        return text.length() > LONGEST ? text.substring(0, LONGEST) + "…" : text;
    }

    private ProblemMapper() {}
}
