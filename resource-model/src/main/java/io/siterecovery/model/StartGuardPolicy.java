package io.siterecovery.model;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.FencePolicy.PolicyObject;
import java.util.List;

/**
 * The admission policy that enforces a {@link StartGuard}. It denies scheduling a protected VM's
 * pod, which would open the disks, and booting the guest of a pod that was scheduled earlier. A
 * binding does not show a pod's volumes, so any other pod that names a protected PVC is denied when
 * it is created.
 *
 * <p>Every Node is a parameter and must pass, not only the VM's own: after a power cut, a node that
 * is still off looks Ready and shows its old boot ID.
 *
 * <p>Any guest of the namespace also waits while its own node's agent reports that one of its PVCs
 * is in use at both sites. A site that was only cut off has no new boot to show.
 */
public final class StartGuardPolicy {

  private static final String IS_LAUNCHER =
      "object.metadata.name.startsWith('virt-launcher-') && size(object.metadata.name) > 20";

  public static String name(String deployment) {
    return "site-recovery-start-guard-" + deployment;
  }

  static PolicyObject policy(String deployment, List<String> namespaces) {
    ObjectNode policy = FencePolicy.object(ResourceKind.ADMISSION_POLICY, name(deployment));
    ObjectNode spec = policy.putObject("spec").put("failurePolicy", "Fail");
    spec.putObject("paramKind").put("apiVersion", "v1").put("kind", "Node");
    ArrayNode rules = FencePolicy.constraints(spec, namespaces);
    FencePolicy.rule(rules, "", "v1", "pods/binding", "CREATE")
        .withArray("resources")
        .add("bindings")
        .add("pods");
    FencePolicy.rule(rules, "kubevirt.io", "*", "virtualmachineinstances", "UPDATE")
        .withArray("resources")
        .add("virtualmachineinstances/status");
    spec.withArray("/matchConstraints/namespaceSelector/matchExpressions")
        .addObject()
        .put("key", StartGuard.label(deployment))
        .put("operator", "Exists");
    // The policy is evaluated once per Node, so it skips VMIs that are already on one.
    spec.withArray("/matchConstraints/objectSelector/matchExpressions")
        .addObject()
        .put("key", "kubevirt.io/nodeName")
        .put("operator", "DoesNotExist");
    spec.putArray("matchConditions")
        .addObject()
        .put("name", "starts-a-vm")
        .put(
            "expression",
            "request.kind.kind == 'Pod' ? size("
                + FencePolicy.pvcs("object.spec")
                + ") > 0 : request.operation == 'CREATE' ? "
                + IS_LAUNCHER
                + " : has(object.status) && has(object.status.nodeName)"
                + " && !(has(oldObject.status) && has(oldObject.status.nodeName))");
    ArrayNode variables = spec.putArray("variables");
    FencePolicy.variable(variables, "name", "string(object.metadata.name)");
    // A binding shows only the pod's name, virt-launcher-<vm>-xxxxx, which is cut to 63
    // characters. The first 43 characters of the VM's name are then all that is known.
    FencePolicy.variable(
        variables,
        "entry",
        "request.operation != 'CREATE' ? ',' + variables.name + ','"
            + " : size(variables.name) >= 63 ? ',' + variables.name.substring(14, 57)"
            + " : ',' + variables.name.substring(14, size(variables.name) - 6) + ','");
    FencePolicy.variable(
        variables, "vms", annotation("namespaceObject", StartGuard.vmsKey(deployment)));
    FencePolicy.variable(
        variables, "boots", annotation("namespaceObject", StartGuard.bootsKey(deployment)));
    FencePolicy.variable(
        variables, "held", annotation("namespaceObject", StartGuard.heldKey(deployment)));
    // KubeVirt would back off for minutes if it could not create a pod, so a protected VM's own pod
    // waits for its binding.
    FencePolicy.variable(
        variables,
        "entries",
        ("request.kind.kind != 'Pod' ? [variables.entry]"
                + " : %s && (variables.vms == '%s' || (',' + variables.vms + ',').contains(variables.entry)) ? []"
                + " : %s.map(entry, ',' + entry + ',')")
            .formatted(
                IS_LAUNCHER,
                StartGuard.ALL,
                FencePolicy.entries(FencePolicy.pvcs("object.spec"), FenceEntries.CLAIM)));
    FencePolicy.variable(variables, "manual", annotation("params", ApiGroups.DRBD_RELEASE));
    FencePolicy.variable(
        variables,
        "boot",
        "has(params.status) && has(params.status.nodeInfo)"
            + " && has(params.status.nodeInfo.bootID)"
            + " ? string(params.status.nodeInfo.bootID) : ''");
    FencePolicy.variable(variables, "dual", annotation("params", ApiGroups.DRBD_DUAL_PRIMARY));
    ArrayNode validations = spec.putArray("validations");
    validations
        .addObject()
        .put(
            "expression",
            "(variables.boots.contains(variables.boot) && !%s) || variables.manual.contains(variables.boot) || !%s"
                .formatted(lists("held"), lists("vms")))
        .put("reason", "Forbidden")
        .put(
            "messageExpression",
            "(request.kind.kind == 'Pod' ? 'the pod cannot open a protected disk: '"
                + " : 'the protected VM cannot start: ') + (variables.boots.contains(variables.boot)"
                + " ? 'a node' : 'node ' + params.metadata.name) + ' has booted, and Site"
                + " Recovery has not yet confirmed that this cluster is the active site of"
                + " the VM. Run pgctl status'");
    validations
        .addObject()
        .put(
            "expression",
            "variables.dual == '' || request.operation == 'CREATE'"
                + " || object.status.nodeName != params.metadata.name || !"
                + FencePolicy.pvcs("object.spec")
                + ".exists(pvc, variables.dual == '*' || (',' + variables.dual + ',')"
                + ".contains(',' + request.namespace + '/' + pvc + ','))")
        .put("reason", "Forbidden")
        .put(
            "message",
            "the VM cannot start: one of its disks is in use at the other site. Stop the VM or pod"
                + " that uses it at one of the sites. For a protected VM, pgctl status shows the active site");
    return new PolicyObject(ResourceKind.ADMISSION_POLICY, policy);
  }

  private static String annotation(String object, String key) {
    String all = object + ".metadata.annotations";
    return "has(%s) && '%s' in %s ? string(%s['%s']) : ''".formatted(all, key, all, all, key);
  }

  private static String lists(String variable) {
    return "variables.entries.exists(entry, variables.%1$s == '%2$s' || (',' + variables.%1$s + ',').contains(entry))"
        .formatted(variable, StartGuard.ALL);
  }

  private StartGuardPolicy() {}
}
