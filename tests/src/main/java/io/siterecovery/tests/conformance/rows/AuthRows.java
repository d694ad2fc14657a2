package io.siterecovery.tests.conformance.rows;

import static io.siterecovery.tests.conformance.Target.eventually;
import static io.siterecovery.tests.conformance.rows.Checks.done;
import static io.siterecovery.tests.conformance.rows.Checks.map;
import static io.siterecovery.tests.conformance.rows.Checks.message;
import static io.siterecovery.tests.conformance.rows.Checks.refused;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.tests.conformance.RawApi;
import io.siterecovery.tests.conformance.Row;
import io.siterecovery.tests.conformance.Target;
import io.siterecovery.tests.conformance.Target.Account;
import java.util.List;

/** Credentials, and rights by roles and bindings. */
public final class AuthRows {
  static final String AREA = "auth";
  private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1";

  private AuthRows() {}

  /** In the order of the table. */
  public static List<Row> rows() {
    return List.of(
        Row.of(AREA, "no or bad credentials: 401 or 403", AuthRows::badCredentials),
        Row.of(AREA, "403 with the message of Kubernetes", AuthRows::forbidden),
        Row.of(AREA, "a Role and its binding, by verb and name", AuthRows::roles),
        Row.of(AREA, "a ClusterRole bound in one namespace or in all", AuthRows::clusterRoles),
        Row.of(AREA, "subresources and groups have rights of their own", AuthRows::fine),
        Row.of(AREA, "nobody grants what they do not hold", AuthRows::escalation),
        Row.of(AREA, "a binding keeps its role", AuthRows::roleRef));
  }

  private static void badCredentials(Target t) throws Exception {
    String maps = t.maps("bad-credentials");
    try (RawApi nobody = t.bearing("");
        RawApi wrong = t.bearing("not.a.token")) {
      RawApi.Answer refusal = nobody.get(maps);
      if (refusal.code() == 401) {
        refused(refusal, 401, "Unauthorized");
      } else {
        refused(refusal, 403, "Forbidden");
        assertThat(message(refusal)).contains("User \"system:anonymous\" cannot list");
      }
      RawApi.Answer bad = wrong.get(maps);
      refused(bad, 401, "Unauthorized");
      assertThat(message(bad)).isEqualTo("Unauthorized");
      refused(wrong.get("/version"), 401, "Unauthorized");
    }
  }

  private static void forbidden(Target t) throws Exception {
    String namespace = t.namespace("forbidden");
    String maps = "/api/v1/namespaces/" + namespace + "/configmaps";
    Account account = t.account(namespace, "poor");
    String user = "User \"" + account.user() + "\"";
    try (RawApi poor = t.bearing(account.token())) {
      RawApi.Answer list = poor.get(maps);
      JsonNode status = refused(list, 403, "Forbidden");
      assertThat(message(list))
          .isEqualTo(
              "configmaps is forbidden: %s cannot list resource \"configmaps\" in API group \"\" in the namespace \"%s\""
                  .formatted(user, namespace));
      assertThat(status.at("/details/kind").asText()).isEqualTo("configmaps");
      assertThat(message(poor.get(maps + "/a")))
          .isEqualTo(
              "configmaps \"a\" is forbidden: %s cannot get resource \"configmaps\" in API group \"\" in the namespace \"%s\""
                  .formatted(user, namespace));
      assertThat(message(poor.get("/api/v1/nodes?watch=true")))
          .isEqualTo(
              "nodes is forbidden: %s cannot watch resource \"nodes\" in API group \"\" at the cluster scope"
                  .formatted(user));
      assertThat(message(poor.patch("/api/v1/nodes/n/status", "merge", "{}")))
          .isEqualTo(
              "nodes \"n\" is forbidden: %s cannot patch resource \"nodes/status\" in API group \"\" at the cluster scope"
                  .formatted(user));
      assertThat(message(poor.get("/apis/kubevirt.io/v1/virtualmachines")))
          .isEqualTo(
              "virtualmachines.kubevirt.io is forbidden: %s cannot list resource \"virtualmachines\" in API group \"kubevirt.io\" at the cluster scope"
                  .formatted(user));
      RawApi.Answer path = poor.get("/metrics");
      refused(path, 403, "Forbidden");
      assertThat(message(path))
          .isEqualTo("forbidden: %s cannot get path \"/metrics\"".formatted(user));
      assertThat(poor.get("/apis").code()).isEqualTo(200);
      refused(poor.post(maps, map("a", "")), 403, "Forbidden");
      refused(poor.delete(maps), 403, "Forbidden");
    }
    assertThat(Checks.items(t.api(), maps)).isLessThanOrEqualTo(1);
  }

  private static void roles(Target t) throws Exception {
    String namespace = t.namespace("roles");
    String other = t.namespace("other");
    Account account = t.account(namespace, "reader");
    role(t, namespace, "reader", rule("", "configmaps", "get,list,watch", "allowed"));
    bind(t, namespace, "reader", account);
    String maps = "/api/v1/namespaces/" + namespace + "/configmaps";
    done(t.api().post(maps, map("allowed", "")));
    done(t.api().post(maps, map("denied", "")));
    try (RawApi reader = t.bearing(account.token())) {
      eventually(() -> assertThat(reader.get(maps + "/allowed").code()).isEqualTo(200));
      refused(reader.get(maps + "/denied"), 403, "Forbidden");
      refused(reader.get(maps), 403, "Forbidden");
      assertThat(Checks.items(reader, maps + "?fieldSelector=metadata.name%3Dallowed"))
          .isEqualTo(1);
      refused(reader.delete(maps + "/allowed"), 403, "Forbidden");
      refused(reader.get("/api/v1/namespaces/" + other + "/configmaps/allowed"), 403, "Forbidden");
      done(t.api().delete(RBAC + "/namespaces/" + namespace + "/rolebindings/reader"));
      eventually(() -> assertThat(reader.get(maps + "/allowed").code()).isEqualTo(403));
    }
  }

  private static void clusterRoles(Target t) throws Exception {
    String here = t.namespace("here");
    String there = t.namespace("there");
    String role = t.named("cluster-reader");
    t.create(
        RBAC + "/clusterroles",
        "{\"metadata\":{\"name\":\"%s\"},\"rules\":[%s]}"
            .formatted(role, rule("", "configmaps", "list", "")));
    Account local = t.account(here, "local");
    Account global = t.account(here, "global");
    done(
        t.api()
            .post(
                RBAC + "/namespaces/" + here + "/rolebindings",
                binding("local", "ClusterRole", role, local)));
    t.create(
        RBAC + "/clusterrolebindings", binding(t.named("global"), "ClusterRole", role, global));
    try (RawApi one = t.bearing(local.token());
        RawApi all = t.bearing(global.token())) {
      String path = "/api/v1/namespaces/%s/configmaps";
      eventually(() -> assertThat(one.get(path.formatted(here)).code()).isEqualTo(200));
      refused(one.get(path.formatted(there)), 403, "Forbidden");
      refused(one.get("/api/v1/configmaps"), 403, "Forbidden");
      eventually(() -> assertThat(all.get("/api/v1/configmaps?limit=1").code()).isEqualTo(200));
      assertThat(all.get(path.formatted(there)).code()).isEqualTo(200);
    }
  }

  private static void fine(Target t) throws Exception {
    String namespace = t.namespace("fine");
    String widgets = t.widgets(namespace);
    done(t.api().post(widgets, t.widget("a", "{\"size\":1,\"mode\":\"fast\"}")));
    Account account = t.account(namespace, "status");
    role(t, namespace, "status", rule(t.group(), "widgets/status", "patch", ""));
    done(
        t.api()
            .post(
                RBAC + "/namespaces/" + namespace + "/rolebindings",
                "{\"metadata\":{\"name\":\"b\"},\"roleRef\":{\"apiGroup\":\"rbac.authorization.k8s.io\",\"kind\":\"Role\",\"name\":\"status\"},"
                    + "\"subjects\":[{\"apiGroup\":\"rbac.authorization.k8s.io\",\"kind\":\"Group\",\"name\":\"system:serviceaccounts:%s\"}]}"
                        .formatted(namespace)));
    try (RawApi user = t.bearing(account.token())) {
      String patch = "{\"status\":{\"a\":1}}";
      eventually(() ->
          assertThat(user.patch(widgets + "/a/status", "merge", patch).code()).isEqualTo(200));
      refused(user.patch(widgets + "/a", "merge", patch), 403, "Forbidden");
      refused(user.get(widgets + "/a/status"), 403, "Forbidden");
    }
  }

  private static void escalation(Target t) throws Exception {
    String namespace = t.namespace("escalation");
    Account account = t.account(namespace, "climber");
    role(
        t,
        namespace,
        "climber",
        rule("rbac.authorization.k8s.io", "roles,rolebindings", "get,create,update", "")
            + ","
            + rule("", "configmaps", "get", ""));
    bind(t, namespace, "climber", account);
    role(t, namespace, "strong", rule("", "secrets", "get", ""));
    try (RawApi climber = t.bearing(account.token())) {
      String roles = RBAC + "/namespaces/" + namespace + "/roles";
      String held = "{\"metadata\":{\"name\":\"held\"},\"rules\":[%s]}";
      eventually(() ->
          assertThat(climber.post(roles, held.formatted(rule("", "configmaps", "get", ""))).code())
              .isIn(201, 409));
      RawApi.Answer more =
          climber.post(
              roles, held.replace("held", "more").formatted(rule("", "secrets", "get", "")));
      refused(more, 403, "Forbidden");
      assertThat(message(more))
          .contains("is attempting to grant RBAC permissions not currently held");
      refused(
          climber.post(
              RBAC + "/namespaces/" + namespace + "/rolebindings",
              binding("up", "Role", "strong", account)),
          403,
          "Forbidden");
    }
  }

  private static void roleRef(Target t) throws Exception {
    String namespace = t.namespace("roleref");
    Account account = t.account(namespace, "a");
    role(t, namespace, "one", rule("", "pods", "get", ""));
    role(t, namespace, "two", rule("", "pods", "list", ""));
    bind(t, namespace, "one", account);
    RawApi.Answer refusal =
        t.api()
            .patch(
                RBAC + "/namespaces/" + namespace + "/rolebindings/one",
                "merge",
                "{\"roleRef\":{\"name\":\"two\"}}");
    refused(refusal, 422, "Invalid");
    assertThat(message(refusal)).contains("cannot change roleRef");
  }

  /** Resources and verbs divided by commas; no name means all. */
  static String rule(String group, String resources, String verbs, String name) {
    String names = name.isEmpty() ? "" : ",\"resourceNames\":[\"" + name + "\"]";
    return "{\"apiGroups\":[\"%s\"],\"resources\":[%s],\"verbs\":[%s]%s}"
        .formatted(group, quoted(resources), quoted(verbs), names);
  }

  private static String quoted(String list) {
    return "\"" + list.replace(",", "\",\"") + "\"";
  }

  static void role(Target t, String namespace, String name, String rules) throws Exception {
    done(
        t.api()
            .post(
                RBAC + "/namespaces/" + namespace + "/roles",
                "{\"metadata\":{\"name\":\"%s\"},\"rules\":[%s]}".formatted(name, rules)));
  }

  static void bind(Target t, String namespace, String role, Account account) throws Exception {
    done(
        t.api()
            .post(
                RBAC + "/namespaces/" + namespace + "/rolebindings",
                binding(role, "Role", role, account)));
  }

  static String binding(String name, String kind, String role, Account account) {
    return """
    {"metadata":{"name":"%s"},
     "roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"%s","name":"%s"},
     "subjects":[{"kind":"ServiceAccount","namespace":"%s","name":"%s"}]}
    """
        .formatted(name, kind, role, account.namespace(), account.name());
  }
}
