package io.siterecovery.sitemanager;

import io.siterecovery.model.ApiGroups;
import io.vertx.core.json.JsonObject;

/**
 * A permission on the quorum cluster.
 *
 * @param resource in Site Recovery's API group, optionally with a slash and a subresource
 * @param words completes "you do not have permission to"; {@code %s} stands for the deployment
 */
record Permission(String verb, String resource, String words) {

  static final Permission VIEW = new Permission("get", "protectionzones", "view %s");
  static final Permission FAIL_OVER =
      new Permission("create", "failovers", "fail over groups in %s");
  static final Permission CANCEL = new Permission("patch", "failovers", "cancel failovers in %s");
  static final Permission DELETE_DRY_RUN =
      new Permission("delete", "failovers", "delete dry runs in %s");
  static final Permission TEST =
      new Permission("create", "testfailovers", "run test failovers in %s");
  static final Permission CLEAN_UP =
      new Permission("delete", "testfailovers", "clean up test failovers in %s");
  static final Permission CORDON =
      new Permission("update", "protectionzones/cordon", "cordon or uncordon %s");
  static final Permission CHANGE = new Permission("patch", "protectionzones", "change %s");
  static final Permission ROTATE =
      new Permission("update", "protectionzones/credentials", "rotate credentials of %s");
  static final Permission REMOVE = new Permission("delete", "protectionzones", "remove %s");

  /** Required in all namespaces. */
  static final Permission ONBOARD =
      new Permission("create", "protectionzones", "create deployments or replace sites");

  static Permission to(String verb, String plural) {
    return new Permission(verb, plural, verb + " " + plural + " in %s");
  }

  /** The SelfSubjectAccessReview that asks for this permission in a deployment. */
  JsonObject review(String deployment) {
    String[] parts = resource.split("/", 2);
    JsonObject attributes =
        new JsonObject()
            .put("namespace", equals(ONBOARD) ? "" : "dr-" + deployment)
            .put("group", ApiGroups.CANONICAL)
            .put("resource", parts[0])
            .put("subresource", parts.length > 1 ? parts[1] : "")
            .put("verb", verb);
    return new JsonObject()
        .put("apiVersion", "authorization.k8s.io/v1")
        .put("kind", "SelfSubjectAccessReview")
        .put("spec", new JsonObject().put("resourceAttributes", attributes));
  }

  String refusal(String deployment) {
    return "you do not have permission to " + words.replace("%s", "deployment " + deployment);
  }
}
