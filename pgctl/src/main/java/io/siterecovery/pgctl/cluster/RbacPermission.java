package io.siterecovery.pgctl.cluster;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.stream.Stream;

/**
 * One verb on one resource, as RBAC grants it.
 *
 * @param resource such as {@code pods} or {@code pods/log}
 */
public record RbacPermission(String verb, String group, String resource) {

  public static final RbacPermission READ_LOGS = new RbacPermission("get", "", "pods/log");

  public static RbacPermission to(String verb, ResourceKind kind) {
    return new RbacPermission(verb, kind.group(), kind.plural());
  }

  public static List<RbacPermission> on(ResourceKind kind, String... verbs) {
    return Stream.of(verbs).map(verb -> to(verb, kind)).toList();
  }

  /**
   * Asks the API server whether the user has it.
   *
   * @param namespace empty for the whole cluster
   */
  public boolean isGranted(ApiServer api, String namespace) {
    List<String> parts = List.of(resource.split("/", 2));
    ObjectNode review = JsonNodeFactory.instance.objectNode();
    review.put("apiVersion", "authorization.k8s.io/v1").put("kind", "SelfSubjectAccessReview");
    review
        .withObject("/spec/resourceAttributes")
        .put("namespace", namespace)
        .put("verb", verb)
        .put("group", group)
        .put("resource", parts.getFirst())
        .put("subresource", parts.size() == 1 ? "" : parts.getLast());
    return api.create("/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", review)
        .at("/status/allowed")
        .asBoolean();
  }

  @Override
  public String toString() {
    return verb + " " + resource;
  }
}
