package io.siterecovery.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/**
 * The admission policies of one deployment on a workload cluster. The first denies starting or
 * creating a VM that is listed in its namespace's {@link ApiGroups#FENCE} ConfigMap; halting it is
 * still allowed. The second lets only the deployment's account modify that ConfigMap, except when
 * its namespace is being deleted. The others are {@link OrdererPolicy}, {@link MigrationPolicy} and
 * {@link StartGuardPolicy}.
 *
 * <p>They are installed up front, because a new policy takes a second to become effective, whereas
 * a change to the ConfigMap applies to the next write. The deployment's account is not exempt,
 * because it verifies the fence with a dry-run start.
 */
public final class FencePolicy {

  private static final String GUARD = "site-recovery-fence-guard-";

  /**
   * Builds the policies of a deployment.
   *
   * @param namespaces the deployment's namespaces on that cluster; empty: all
   * @param account the user name that the deployment's kubeconfig authenticates as; only it may
   *     write the ConfigMap
   * @return policies first, then their bindings; each has the label {@link
   *     ApiGroups#DEPLOYMENT_LABEL}, so one request finds all of a kind
   */
  public static List<PolicyObject> of(String deployment, List<String> namespaces, String account) {
    String fence = fenceName(deployment);
    String guard = guardName(deployment);
    String orderer = OrdererPolicy.name(deployment);
    String migration = MigrationPolicy.name(deployment);
    List<PolicyObject> all =
        List.of(
            fence(fence, namespaces),
            guard(guard, namespaces, account),
            OrdererPolicy.policy(orderer, namespaces),
            fenceBinding(fence),
            binding(guard),
            binding(orderer),
            MigrationPolicy.policy(migration, namespaces),
            bindingToAll(migration),
            StartGuardPolicy.policy(deployment, namespaces),
            bindingToAll(StartGuardPolicy.name(deployment)));
    for (PolicyObject policy : all) {
      policy.object().withObject("/metadata/labels").put(ApiGroups.DEPLOYMENT_LABEL, deployment);
    }
    return all;
  }

  /**
   * Whether a policy of another deployment lets only another account write the fence in one of
   * these namespaces.
   *
   * @param policy any admission policy of the cluster
   * @param namespaces empty: all
   */
  public static boolean shutsOut(
      JsonNode policy, String deployment, List<String> namespaces, String account) {
    String name = policy.at("/metadata/name").asText();
    if (!name.startsWith(GUARD) || name.equals(GUARD + deployment)) {
      return false;
    }
    JsonNode where =
        policy.at("/spec/matchConstraints/namespaceSelector/matchExpressions/0/values");
    boolean here =
        namespaces.isEmpty()
            || where.isEmpty()
            || where.valueStream().anyMatch(one -> namespaces.contains(one.asText()));
    return here
        && !policy
            .at("/spec/validations/0/expression")
            .asText()
            .contains("'" + quoted(account) + "'");
  }

  /** Name of the policy that enforces the fence of a deployment. */
  public static String fenceName(String deployment) {
    return "site-recovery-fence-" + deployment;
  }

  /** Name of the policy that lets only the control plane write the fence. */
  public static String guardName(String deployment) {
    return GUARD + deployment;
  }

  /** An object and its kind, which says where it is created. */
  public record PolicyObject(ResourceKind kind, ObjectNode object) {

    /** The same for clusters that serve the kind in another version. */
    public PolicyObject at(String version) {
      ResourceKind other = kind.at(version);
      return new PolicyObject(other, object.deepCopy().put("apiVersion", other.apiVersion()));
    }
  }

  private static PolicyObject fence(String name, List<String> namespaces) {
    ObjectNode policy = object(ResourceKind.ADMISSION_POLICY, name);
    ObjectNode spec = policy.putObject("spec").put("failurePolicy", "Fail");
    spec.putObject("paramKind").put("apiVersion", "v1").put("kind", "ConfigMap");
    ArrayNode rules = constraints(spec, namespaces);
    rule(rules, "kubevirt.io", "*", "virtualmachines", "CREATE", "UPDATE");
    rule(rules, "kubevirt.io", "*", "virtualmachineinstances", "CREATE");
    ArrayNode variables = spec.putArray("variables");
    variable(
        variables, "vmName", "has(object.metadata.name) ? object.metadata.name : request.name");
    variable(variables, "isVmi", "request.resource.resource == 'virtualmachineinstances'");
    variable(
        variables,
        "halted",
        "!variables.isVmi && ((has(object.spec.running) && !object.spec.running)"
            + " || (has(object.spec.runStrategy)"
            + " && object.spec.runStrategy == 'Halted'))");
    // Finalizers and labels of a fenced VM that still runs must stay writable.
    variable(variables, "specUnchanged", "oldObject != null && object.spec == oldObject.spec");
    spec.putArray("validations")
        .addObject()
        .put(
            "expression",
            "!has(params.data) || !(variables.vmName in params.data)"
                + " || variables.halted || variables.specUnchanged")
        .put("reason", "Forbidden")
        .put(
            "messageExpression",
            "(variables.isVmi ? 'VMI ' : 'VM ') + request.namespace + '/'"
                + " + variables.vmName + ' is fenced by Site Recovery ('"
                + " + params.data[variables.vmName] + '): this cluster is not the active site"
                + " of its ProtectionGroup. To run it here, request a failover'");
    return new PolicyObject(ResourceKind.ADMISSION_POLICY, policy);
  }

  private static PolicyObject guard(String name, List<String> namespaces, String account) {
    ObjectNode policy = object(ResourceKind.ADMISSION_POLICY, name);
    ObjectNode spec = policy.putObject("spec").put("failurePolicy", "Fail");
    ArrayNode rules = constraints(spec, namespaces);
    rule(rules, "", "v1", "configmaps", "CREATE", "UPDATE")
        .putArray("resourceNames")
        .add(ApiGroups.FENCE);
    // The deletion of a collection has no name in its request, so a rule with names misses it.
    rule(rules, "", "v1", "configmaps", "DELETE");
    spec.putArray("validations")
        .addObject()
        .put(
            "expression",
            "request.userInfo.username == '"
                + quoted(account)
                + "' || (oldObject != null && oldObject.metadata.name != '"
                + ApiGroups.FENCE
                + "') || has(namespaceObject.metadata.deletionTimestamp)")
        .put("reason", "Forbidden")
        .put(
            "message",
            "ConfigMap "
                + ApiGroups.FENCE
                + " prevents VMs from running at both sites and can be modified only by Site Recovery");
    return new PolicyObject(ResourceKind.ADMISSION_POLICY, policy);
  }

  private static PolicyObject fenceBinding(String name) {
    PolicyObject binding = binding(name);
    binding
        .object()
        .withObject("/spec")
        .putObject("paramRef")
        .put("name", ApiGroups.FENCE)
        .put("parameterNotFoundAction", "Allow");
    return binding;
  }

  static PolicyObject binding(String name) {
    ObjectNode binding = object(ResourceKind.ADMISSION_POLICY_BINDING, name);
    ObjectNode spec = binding.putObject("spec").put("policyName", name);
    spec.putArray("validationActions").add("Deny").add("Audit");
    return new PolicyObject(ResourceKind.ADMISSION_POLICY_BINDING, binding);
  }

  /** A binding whose parameters are all objects of the policy's kind, one after the other. */
  private static PolicyObject bindingToAll(String name) {
    PolicyObject binding = binding(name);
    binding
        .object()
        .withObject("/spec")
        .putObject("paramRef")
        .put("parameterNotFoundAction", "Allow")
        .putObject("selector");
    return binding;
  }

  static ArrayNode constraints(ObjectNode spec, List<String> namespaces) {
    ObjectNode constraints = spec.putObject("matchConstraints");
    ObjectNode expression =
        constraints
            .putObject("namespaceSelector")
            .putArray("matchExpressions")
            .addObject()
            .put("key", "kubernetes.io/metadata.name");
    // Every field is set explicitly, because a merge patch does not remove fields that it
    // omits.
    if (namespaces.isEmpty()) {
      expression.put("operator", "Exists");
    } else {
      ArrayNode values = expression.put("operator", "In").putArray("values");
      namespaces.forEach(values::add);
    }
    return constraints.putArray("resourceRules");
  }

  static ObjectNode rule(
      ArrayNode rules, String group, String version, String resource, String... operations) {
    ObjectNode rule = rules.addObject();
    rule.putArray("apiGroups").add(group);
    rule.putArray("apiVersions").add(version);
    ArrayNode out = rule.putArray("operations");
    List.of(operations).forEach(out::add);
    rule.putArray("resources").add(resource);
    return rule.put("scope", "Namespaced");
  }

  static void variable(ArrayNode variables, String name, String expression) {
    variables.addObject().put("name", name).put("expression", expression);
  }

  static ObjectNode object(ResourceKind kind, String name) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("apiVersion", kind.apiVersion()).put("kind", kind.kind());
    object.putObject("metadata").put("name", name);
    return object;
  }

  private static String quoted(String account) {
    return account.replace("\\", "\\\\").replace("'", "\\'");
  }

  private FencePolicy() {}
}
