package io.siterecovery.tests.conformance.rows;

import static io.siterecovery.tests.conformance.Target.eventually;
import static io.siterecovery.tests.conformance.rows.AuthRows.AREA;
import static io.siterecovery.tests.conformance.rows.AuthRows.bind;
import static io.siterecovery.tests.conformance.rows.AuthRows.role;
import static io.siterecovery.tests.conformance.rows.AuthRows.rule;
import static io.siterecovery.tests.conformance.rows.Checks.done;
import static io.siterecovery.tests.conformance.rows.Checks.message;
import static io.siterecovery.tests.conformance.rows.Checks.refused;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.tests.conformance.RawApi;
import io.siterecovery.tests.conformance.Row;
import io.siterecovery.tests.conformance.Target;
import io.siterecovery.tests.conformance.Target.Account;
import java.util.List;

/** Reviews of rights, and impersonation. */
public final class ReviewRows {

  private static final String AUTHZ = "/apis/authorization.k8s.io/v1";
  private static final int SELF_REVIEW = 28;

  private ReviewRows() {}

  /** In the order of the table. */
  public static List<Row> rows() {
    return List.of(
        Row.of(AREA, "SubjectAccessReview, Self and Local", ReviewRows::accessReviews),
        Row.of(AREA, "SelfSubjectReview", ReviewRows::selfReview).since(SELF_REVIEW),
        Row.of(AREA, "impersonation of another user", ReviewRows::impersonation),
        Row.of(AREA, "kubectl auth can-i, also --list", ReviewRows::canI));
  }

  private static void accessReviews(Target t) throws Exception {
    String namespace = t.namespace("reviews");
    Account account = t.account(namespace, "a");
    role(t, namespace, "r", rule("", "pods", "get", ""));
    bind(t, namespace, "r", account);
    String yes =
        "{\"namespace\":\"%s\",\"verb\":\"get\",\"resource\":\"pods\"}".formatted(namespace);
    String no = yes.replace("get", "delete");
    String spec = "{\"user\":\"%s\",\"resourceAttributes\":%s}";
    String sars = AUTHZ + "/subjectaccessreviews";
    eventually(() ->
        assertThat(
                allowed(t.api(), sars, "SubjectAccessReview", spec.formatted(account.user(), yes)))
            .isTrue());
    assertThat(allowed(t.api(), sars, "SubjectAccessReview", spec.formatted(account.user(), no)))
        .isFalse();
    assertThat(
            allowed(
                t.api(),
                sars,
                "SubjectAccessReview",
                "{\"user\":\"x\",\"groups\":[\"system:authenticated\"],\"nonResourceAttributes\":{\"verb\":\"get\",\"path\":\"/apis\"}}"))
        .isTrue();
    String local = AUTHZ + "/namespaces/" + namespace + "/localsubjectaccessreviews";
    String asked = body("LocalSubjectAccessReview", spec.formatted(account.user(), yes));
    String placed =
        asked.replace("\"spec\"", "\"metadata\":{\"namespace\":\"" + namespace + "\"},\"spec\"");
    assertThat(done(t.api().post(local, placed)).at("/status/allowed").asBoolean()).isTrue();
    try (RawApi user = t.bearing(account.token())) {
      String self = AUTHZ + "/selfsubjectaccessreviews";
      String own = "{\"resourceAttributes\":%s}";
      assertThat(allowed(user, self, "SelfSubjectAccessReview", own.formatted(yes))).isTrue();
      assertThat(allowed(user, self, "SelfSubjectAccessReview", own.formatted(no))).isFalse();
      refused(
          user.post(sars, body("SubjectAccessReview", spec.formatted("x", yes))), 403, "Forbidden");
    }
  }

  private static boolean allowed(RawApi api, String path, String kind, String spec)
      throws Exception {
    return done(api.post(path, body(kind, spec))).at("/status/allowed").asBoolean();
  }

  private static String body(String kind, String spec) {
    return "{\"apiVersion\":\"authorization.k8s.io/v1\",\"kind\":\"%s\",\"spec\":%s}"
        .formatted(kind, spec);
  }

  private static void selfReview(Target t) throws Exception {
    Account account = t.account(t.namespace("whoami"), "me");
    try (RawApi me = t.bearing(account.token())) {
      JsonNode review =
          done(
              me.post(
                  TokenRows.AUTHN + "/selfsubjectreviews",
                  "{\"apiVersion\":\"authentication.k8s.io/v1\",\"kind\":\"SelfSubjectReview\"}"));
      assertThat(review.at("/status/userInfo/username").asText()).isEqualTo(account.user());
    }
  }

  private static void impersonation(Target t) throws Exception {
    String namespace = t.namespace("acting");
    Account account = t.account(namespace, "a");
    RawApi.Answer refusal =
        t.api()
            .get("/api/v1/namespaces/" + namespace + "/pods", "Impersonate-User", account.user());
    refused(refusal, 403, "Forbidden");
    assertThat(message(refusal)).contains("User \"" + account.user() + "\" cannot list");
    try (RawApi poor = t.bearing(account.token())) {
      RawApi.Answer denied = poor.get("/api", "Impersonate-User", "admin");
      refused(denied, 403, "Forbidden");
      assertThat(message(denied)).contains("cannot impersonate resource \"users\"");
    }
  }

  private static void canI(Target t) throws Exception {
    String namespace = t.namespace("cani");
    Account account = t.account(namespace, "a");
    role(t, namespace, "r", rule("", "configmaps", "get,list", ""));
    bind(t, namespace, "r", account);
    var kubectl = t.kubectlBearing("cani", account.token());
    eventually(() ->
        assertThat(kubectl.run("auth", "can-i", "list", "cm", "-n", namespace).out())
            .contains("yes"));
    assertThat(kubectl.run("auth", "can-i", "delete", "cm", "-n", namespace).out()).contains("no");
    assertThat(kubectl.out("auth", "can-i", "--list", "-n", namespace))
        .containsPattern("configmaps +\\[\\] +\\[\\] +\\[get list\\]");
    assertThat(kubectl.err("get", "secrets", "-n", namespace))
        .contains("Error from server (Forbidden): secrets is forbidden: User");
  }
}
