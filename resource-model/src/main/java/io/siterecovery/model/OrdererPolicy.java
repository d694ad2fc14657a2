package io.siterecovery.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.FencePolicy.PolicyObject;
import java.util.List;

/**
 * The admission policy that authenticates who created a request, such as a Failover. The {@link
 * ApiGroups#ORDERED_BY} annotation is optional, must name the user who creates the object, and can
 * only be removed. While it is there, nothing can change that decides whose name is recorded.
 */
public final class OrdererPolicy {

  /** Name on the quorum cluster, where one policy serves all deployments. */
  public static final String CENTRAL = "ordered-by.siterecovery.trilio.io";

  private static final List<ResourceKind> FAILOVERS =
      List.of(ResourceKind.FAILOVER, ResourceKind.ALIAS_FAILOVER);

  /** The annotations that lead from an object of the control plane to a user's request. */
  private static final List<String> LINKS =
      List.of(
          ApiGroups.ORIGIN,
          ApiGroups.ORIGIN_UID,
          ApiGroups.ALIAS_OF,
          ApiGroups.RUN_UID,
          ApiGroups.CONFIRMATION_UID,
          ApiGroups.ORDERED_AT);

  private static final String KEPT =
      "k in object.metadata.annotations && object.metadata.annotations[k] == oldObject.metadata.annotations[k]";

  /** Name of a deployment's policy on a workload cluster. */
  public static String name(String deployment) {
    return "site-recovery-ordered-by-" + deployment;
  }

  /**
   * Builds the policy and its binding.
   *
   * @param namespaces where it applies; empty: everywhere
   */
  public static List<PolicyObject> of(String name, List<String> namespaces) {
    return List.of(policy(name, namespaces), FencePolicy.binding(name));
  }

  static PolicyObject policy(String name, List<String> namespaces) {
    ObjectNode policy = FencePolicy.object(ResourceKind.ADMISSION_POLICY, name);
    ObjectNode spec = policy.putObject("spec").put("failurePolicy", "Fail");
    ArrayNode rules = FencePolicy.constraints(spec, namespaces);
    CustomKind.ALL.stream()
        .filter(kind -> kind.has(CustomKind.Trait.REQUEST))
        .filter(kind -> name.equals(CENTRAL) || kind.has(CustomKind.Trait.AT_SITES))
        .forEach(kind -> rule(rules, kind.resource()));
    ArrayNode variables = spec.putArray("variables");
    FencePolicy.variable(variables, "named", annotation("object"));
    FencePolicy.variable(
        variables,
        "orderer",
        "oldObject == null ? request.userInfo.username : " + annotation("oldObject"));
    // Backup tools restore objects that name other users. Such a request is not attributed to
    // them.
    FencePolicy.variable(
        variables, "restored", "oldObject == null && " + has("object", ApiGroups.TAKEN_ON));
    FencePolicy.variable(variables, "attributed", "oldObject != null && variables.named != ''");
    ArrayNode validations = spec.putArray("validations");
    validations
        .addObject()
        .put(
            "expression",
            "variables.named == '' || variables.named == variables.orderer"
                + " || variables.restored")
        .put("reason", "Forbidden")
        .put(
            "messageExpression",
            "'annotation "
                + ApiGroups.ORDERED_BY
                + " names ' + variables.named + ', but you are '"
                + " + request.userInfo.username + '; omit it or leave it unchanged'");
    restrictUpdates(validations);
    return new PolicyObject(ResourceKind.ADMISSION_POLICY, policy);
  }

  private static void restrictUpdates(ArrayNode validations) {
    // Without its mark, the unverified name of a restored object would count.
    require(
        validations,
        "!variables.attributed || ['%s'].all(k, !(k in oldObject.metadata.annotations) || oldObject.metadata.annotations[k] == oldObject.metadata.uid || %s)"
            .formatted(ApiGroups.TAKEN_ON, KEPT),
        "annotation "
            + ApiGroups.TAKEN_ON
            + " of a restored object is immutable; create a new object");
    require(
        validations,
        "!variables.attributed || ['%s'].all(k, k in oldObject.metadata.annotations ? %s : !(k in object.metadata.annotations))"
            .formatted(String.join("', '", LINKS), KEPT),
        "the annotations that link this object to its request are immutable; leave them unchanged");
    // A CRD's rule on a field does not apply while the field is added or removed.
    require(
        validations,
        "!variables.attributed || has(object.spec.reprotect) == has(oldObject.spec.reprotect) && has(object.spec.shared) == has(oldObject.spec.shared)",
        "reprotect and shared cannot be added or removed; create a new object");
    require(
        validations,
        "oldObject == null || !has(oldObject.status) || !has(oldObject.status.state) || (has(object.spec.unattended) && object.spec.unattended) == (has(oldObject.spec.unattended) && oldObject.spec.unattended)",
        "the run has finished, and unattended is part of its report; leave it unchanged");
  }

  private static void require(ArrayNode validations, String expression, String message) {
    validations
        .addObject()
        .put("expression", expression)
        .put("reason", "Forbidden")
        .put("message", message);
  }

  /**
   * The policy rules that cover requests of a kind, including its alias.
   *
   * @param policy one of {@link #of}; the binding has no rules
   */
  public static List<JsonNode> rules(PolicyObject policy, ResourceKind kind) {
    List<String> plurals =
        (FAILOVERS.contains(kind) ? FAILOVERS : List.of(kind))
            .stream().map(ResourceKind::plural).toList();
    return policy
        .object()
        .at("/spec/matchConstraints/resourceRules")
        .valueStream()
        .filter(rule -> plurals.contains(rule.at("/resources/0").asText()))
        .toList();
  }

  private static void rule(ArrayNode rules, ResourceKind kind) {
    FencePolicy.rule(rules, kind.group(), "*", kind.plural(), "CREATE", "UPDATE");
  }

  private static String annotation(String object) {
    return "%s ? %s.metadata.annotations['%s'] : ''"
        .formatted(has(object, ApiGroups.ORDERED_BY), object, ApiGroups.ORDERED_BY);
  }

  private static String has(String object, String annotation) {
    return "has(%s.metadata.annotations) && '%s' in %s.metadata.annotations"
        .formatted(object, annotation, object);
  }

  private OrdererPolicy() {}
}
