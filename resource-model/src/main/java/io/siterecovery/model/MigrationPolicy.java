package io.siterecovery.model;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.FencePolicy.PolicyObject;
import java.util.List;

/**
 * The admission policy that denies live migration of a group member to another cluster. KubeVirt
 * would stop the VM at its site, and the group would lose it. Migrations within the cluster are
 * allowed, even if the groups cannot be read.
 */
final class MigrationPolicy {

  static String name(String deployment) {
    return "site-recovery-members-" + deployment;
  }

  static PolicyObject policy(String name, List<String> namespaces) {
    ObjectNode policy = FencePolicy.object(ResourceKind.ADMISSION_POLICY, name);
    ObjectNode spec = policy.putObject("spec").put("failurePolicy", "Ignore");
    spec.putObject("paramKind")
        .put("apiVersion", ResourceKind.PROTECTION_GROUP.apiVersion())
        .put("kind", ResourceKind.PROTECTION_GROUP.kind());
    ResourceKind migration = ResourceKind.LIVE_MIGRATION;
    FencePolicy.rule(
        FencePolicy.constraints(spec, namespaces),
        migration.group(),
        "*",
        migration.plural(),
        "CREATE");
    spec.putArray("validations")
        .addObject()
        .put(
            "expression",
            "!has(object.spec.sendTo) || !has(params.spec.virtualMachines)"
                + " || !params.spec.virtualMachines.exists(vm,"
                + " vm.name == object.spec.vmiName)")
        .put("reason", "Forbidden")
        .put(
            "messageExpression",
            "'VM ' + request.namespace + '/' + object.spec.vmiName + ' belongs to"
                + " ProtectionGroup ' + params.metadata.name + ' and cannot be migrated"
                + " to another cluster. Remove it from the group first, or fail over"
                + " the whole group'");
    return new PolicyObject(ResourceKind.ADMISSION_POLICY, policy);
  }

  private MigrationPolicy() {}
}
