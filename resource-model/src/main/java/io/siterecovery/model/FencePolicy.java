package io.siterecovery.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/**
 * The admission policies of one deployment on a workload cluster. The first enforces the {@link
 * FenceEntries} in each namespace's {@link ApiGroups#FENCE} ConfigMap. It denies starting a listed
 * VM, and creating any VMI, pod or clone that names a listed PVC. Halting a VM is still allowed.
 * The second lets only the deployment's account modify that ConfigMap, except when its namespace is
 * being deleted. The others are {@link OrdererPolicy}, {@link MigrationPolicy} and {@link
 * StartGuardPolicy}.
 *
 * <p>They are installed up front, because a new policy takes a second to become effective, whereas
 * a change to the ConfigMap applies to the next write. The deployment's account is not exempt.
 */
public final class FencePolicy {

  /** Part of each denial by the fence. */
  public static final String DENIAL = "fenced by Site Recovery";

  /**
   * Shows whether an API server enforces entries of the fence: it denies the creation of a
   * ConfigMap with this name if the fence has all of its keys. The control plane asks with a dry
   * run. Unlike a VM or a pod, a ConfigMap passes no webhook that could deny it first.
   */
  public static final String PROBE = ApiGroups.FENCE + "-probe";

  /** How to give a site before Kubernetes 1.30 the API of these policies. */
  public static final String HOW_TO_ENABLE =
      "upgrade Kubernetes to 1.30 or later, or start its API servers with"
          + " --feature-gates=ValidatingAdmissionPolicy=true and"
          + " --runtime-config=admissionregistration.k8s.io/v1beta1=true";

  private static final String GUARD = "site-recovery-fence-guard-";

  /**
   * Builds the policies of a deployment.
   *
   * @param namespaces the deployment's namespaces on that cluster; empty: all
   * @param account the user name that the deployment's kubeconfig authenticates as; only it may
   *     write the ConfigMap
   * @param otherSite the name of the deployment's other cluster, for messages
   * @return policies first, then their bindings; each has the label {@link
   *     ApiGroups#DEPLOYMENT_LABEL}, so one request finds all of a kind
   */
  public static List<PolicyObject> of(
      String deployment, List<String> namespaces, String account, String otherSite) {
    String fence = fenceName(deployment);
    String guard = guardName(deployment);
    String orderer = OrdererPolicy.name(deployment);
    String migration = MigrationPolicy.name(deployment);
    List<PolicyObject> all =
        List.of(
            fence(fence, namespaces, otherSite),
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

  private static PolicyObject fence(String name, List<String> namespaces, String otherSite) {
    ObjectNode policy = object(ResourceKind.ADMISSION_POLICY, name);
    ObjectNode spec = policy.putObject("spec").put("failurePolicy", "Fail");
    spec.putObject("paramKind").put("apiVersion", "v1").put("kind", "ConfigMap");
    ArrayNode rules = constraints(spec, namespaces);
    rule(rules, "kubevirt.io", "*", "virtualmachines", "CREATE", "UPDATE");
    rule(rules, "kubevirt.io", "*", "virtualmachineinstances", "CREATE");
    rule(rules, "", "v1", "pods", "CREATE").withArray("resources").add("persistentvolumeclaims");
    rule(rules, "", "v1", "configmaps", "CREATE").putArray("resourceNames").add(PROBE);
    ArrayNode variables = spec.putArray("variables");
    variable(variables, "kind", "request.kind.kind");
    variable(variables, "isVm", "variables.kind == 'VirtualMachine'");
    // Finalizers and labels of a fenced VM that still runs must stay writable.
    variable(
        variables,
        "isHarmless",
        "!has(params.data) || (variables.isVm && ((has(object.spec.running) && !object.spec.running)"
            + " || (has(object.spec.runStrategy) && object.spec.runStrategy == 'Halted')"
            + " || (oldObject != null && object.spec == oldObject.spec)))");
    variable(
        variables, "vmName", "has(object.metadata.name) ? object.metadata.name : request.name");
    variable(
        variables,
        "guest",
        "variables.isVm && has(object.spec.template) && has(object.spec.template.spec)"
            + " ? object.spec.template.spec : object.spec");
    variable(
        variables,
        "claims",
        "variables.kind == 'ConfigMap' ? [] : variables.kind == 'PersistentVolumeClaim' ? %s + %s : %s"
            .formatted(
                clonedPvc("dataSource"), clonedPvc("dataSourceRef"), pvcs("variables.guest")));
    variable(
        variables,
        "isHolder",
        "variables.kind == 'Pod' && has(object.metadata.labels)"
            + " && 'drbd.io/resource' in object.metadata.labels");
    variable(
        variables,
        "entries",
        "(%s + (variables.isHolder ? [] : %s)).filter(entry, entry in params.data)"
            .formatted(
                entries("variables.claims", FenceEntries.CLAIM),
                entries("variables.claims", FenceEntries.BACKING)));
    ArrayNode validations = spec.putArray("validations");
    denyUnless(
        validations,
        "!variables.kind.startsWith('VirtualMachine') || !(variables.vmName in params.data)",
        "(variables.isVm ? 'VM ' : 'VMI ') + request.namespace + '/' + variables.vmName + ' is "
            + DENIAL
            + " (' + params.data[variables.vmName] + '): this cluster is not the active site"
            + " of its ProtectionGroup. To run it here, request a failover'");
    denyUnless(
        validations,
        "size(variables.entries) == 0",
        ("'PVC ' + request.namespace + '/' + variables.entries[0].substring(%d) + ' is %s ('"
                + " + params.data[variables.entries[0]] + '): the active site of its disk is %s,"
                + " unless it is failing over. To look at its data here, run: pgctl test GROUP -n '"
                + " + request.namespace")
            .formatted(FenceEntries.CLAIM.length(), DENIAL, quoted(otherSite)));
    denyUnless(
        validations,
        "variables.kind != 'ConfigMap' || !has(object.data)"
            + " || !object.data.all(entry, entry in params.data)",
        "'these entries are " + DENIAL + "'");
    return new PolicyObject(ResourceKind.ADMISSION_POLICY, policy);
  }

  private static void denyUnless(ArrayNode validations, String expression, String message) {
    validations
        .addObject()
        .put("expression", "variables.isHarmless || " + expression)
        .put("reason", "Forbidden")
        .put("messageExpression", message);
  }

  /** An expression for the names of the PVCs in the spec of a pod or a VMI. */
  static String pvcs(String spec) {
    return ("(has(%1$s.volumes) ? %1$s.volumes"
            + ".filter(v, has(v.persistentVolumeClaim) || has(v.dataVolume))"
            + ".map(v, has(v.dataVolume) ? v.dataVolume.name : v.persistentVolumeClaim.claimName) : [])")
        .formatted(spec);
  }

  private static String clonedPvc(String field) {
    return "(has(%1$s) && %1$s.kind == 'PersistentVolumeClaim' ? [%1$s.name] : [])"
        .formatted("object.spec." + field);
  }

  /** An expression for the {@link FenceEntries} of a list of PVCs. */
  static String entries(String claims, String prefix) {
    return "%1$s.map(name, '%2$s' + (size(name) > %3$d ? string(name).substring(0, %3$d) : string(name)))"
        .formatted(claims, prefix, FenceEntries.MAX_NAME);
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
