package io.siterecovery.tests.conformance.rows;

import static io.siterecovery.tests.conformance.Target.eventually;
import static io.siterecovery.tests.conformance.rows.AuthRows.AREA;
import static io.siterecovery.tests.conformance.rows.Checks.done;
import static io.siterecovery.tests.conformance.rows.Checks.meta;
import static io.siterecovery.tests.conformance.rows.Checks.refused;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.tests.conformance.RawApi;
import io.siterecovery.tests.conformance.Row;
import io.siterecovery.tests.conformance.Target;
import io.siterecovery.tests.conformance.Target.Account;
import java.util.List;

/** Tokens of ServiceAccounts. */
public final class TokenRows {

  static final String AUTHN = "/apis/authentication.k8s.io/v1";
  private static final int NODE_CLAIMS = 32;

  private TokenRows() {}

  /** In the order of the table. */
  public static List<Row> rows() {
    return List.of(
        Row.of(AREA, "TokenRequest and TokenReview", TokenRows::tokens),
        Row.of(AREA, "a token ends with its account or pod", TokenRows::boundTokens),
        Row.of(AREA, "a token of a pod names its node", TokenRows::nodeClaims).since(NODE_CLAIMS));
  }

  private static void tokens(Target t) throws Exception {
    String namespace = t.namespace("tokens");
    Account account = t.account(namespace, "a");
    JsonNode review = review(t, account.token(), "");
    assertThat(review.at("/status/authenticated").asBoolean()).isTrue();
    assertThat(review.at("/status/user/username").asText()).isEqualTo(account.user());
    assertThat(review.at("/status/user/uid").asText()).hasSize(36);
    assertThat(review.at("/status/user/groups").toString())
        .contains(
            "system:serviceaccounts",
            "system:serviceaccounts:" + namespace,
            "system:authenticated");
    String[] parts = account.token().split("\\.", -1);
    String forged = parts[0] + "." + parts[1] + "." + "A".repeat(parts[2].length());
    for (String bad : List.of("nonsense", forged)) {
      JsonNode refusal = review(t, bad, "");
      assertThat(refusal.at("/status/authenticated").asBoolean()).isFalse();
      assertThat(refusal.at("/status/error").asText()).isNotEmpty();
    }
    String elsewhere = t.token(namespace, "a", "{\"audiences\":[\"vault\"]}");
    assertThat(review(t, elsewhere, "").at("/status/authenticated").asBoolean()).isFalse();
    JsonNode there = review(t, elsewhere, "vault");
    assertThat(there.at("/status/authenticated").asBoolean()).isTrue();
    assertThat(there.at("/status/audiences").toString()).isEqualTo("[\"vault\"]");
    try (RawApi user = t.bearing(elsewhere)) {
      refused(user.get("/api"), 401, "Unauthorized");
    }
    refused(
        t.api()
            .post(
                "/api/v1/namespaces/" + namespace + "/serviceaccounts/a/token",
                "{\"apiVersion\":\"authentication.k8s.io/v1\",\"kind\":\"TokenRequest\",\"spec\":{\"expirationSeconds\":10}}"),
        422,
        "Invalid");
  }

  private static JsonNode review(Target t, String token, String audience) throws Exception {
    String audiences = audience.isEmpty() ? "" : ",\"audiences\":[\"" + audience + "\"]";
    return done(
        t.api()
            .post(
                AUTHN + "/tokenreviews",
                "{\"apiVersion\":\"authentication.k8s.io/v1\",\"kind\":\"TokenReview\",\"spec\":{\"token\":\"%s\"%s}}"
                    .formatted(token, audiences)));
  }

  private static void boundTokens(Target t) throws Exception {
    String namespace = t.namespace("bound");
    String accounts = "/api/v1/namespaces/" + namespace + "/serviceaccounts";
    Account account = t.account(namespace, "a");
    String pods = "/api/v1/namespaces/" + namespace + "/pods";
    done(t.api().post(pods, pod("p", "a", "")));
    String ofPod =
        t.token(
            namespace,
            "a",
            "{\"boundObjectRef\":{\"apiVersion\":\"v1\",\"kind\":\"Pod\",\"name\":\"p\"}}");
    try (RawApi byPod = t.bearing(ofPod);
        RawApi byAccount = t.bearing(account.token())) {
      assertThat(byPod.get("/api").code()).isEqualTo(200);
      done(t.api().delete(pods + "/p?gracePeriodSeconds=0"));
      eventually(() -> assertThat(byPod.get("/api").code()).isEqualTo(401));
      assertThat(byAccount.get("/api").code()).isEqualTo(200);
      done(t.api().delete(accounts + "/a"));
      eventually(() -> assertThat(byAccount.get("/api").code()).isEqualTo(401));
      t.account(namespace, "a");
      assertThat(byAccount.get("/api").code()).isEqualTo(401);
    }
  }

  private static void nodeClaims(Target t) throws Exception {
    String namespace = t.namespace("claims");
    String node = t.named("claims");
    t.create("/api/v1/nodes", meta("\"name\":\"" + node + "\""));
    t.account(namespace, "agent");
    String pods = "/api/v1/namespaces/" + namespace + "/pods";
    done(t.api().post(pods, pod("p", "agent", node)));
    String token =
        t.token(
            namespace,
            "agent",
            "{\"boundObjectRef\":{\"apiVersion\":\"v1\",\"kind\":\"Pod\",\"name\":\"p\"}}");
    JsonNode extra = review(t, token, "").at("/status/user/extra");
    assertThat(extra.path("authentication.kubernetes.io/node-name").toString())
        .isEqualTo("[\"" + node + "\"]");
    assertThat(extra.path("authentication.kubernetes.io/pod-name").toString()).isEqualTo("[\"p\"]");
    done(t.api().delete(pods + "/p?gracePeriodSeconds=0"));
  }

  private static String pod(String name, String account, String node) {
    return """
    {"metadata":{"name":"%s"},"spec":{"serviceAccountName":"%s","nodeName":"%s",
     "automountServiceAccountToken":false,"containers":[{"name":"a","image":"b"}]}}
    """
        .formatted(name, account, node);
  }
}
