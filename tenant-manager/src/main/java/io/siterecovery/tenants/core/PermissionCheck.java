package io.siterecovery.tenants.core;

import static io.siterecovery.tenants.core.OnboardingPreflight.failed;
import static io.siterecovery.tenants.core.OnboardingPreflight.ok;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.tenants.core.OnboardingPreflight.Check;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.OnboardingPreflight.Outcome;
import java.util.List;

/**
 * Decides whether the permissions that a site denies fail the preflight, or only disable features.
 */
final class PermissionCheck {

  static Finding evaluate(List<RequiredPermission> all) {
    if (all.isEmpty()) {
      return ok(Check.RIGHTS, "all permissions in rbac-workload.yaml are granted");
    }
    if (all.stream().anyMatch(PermissionCheck::isForStartGuard)) {
      Finding others = evaluate(all.stream().filter(right -> !isForStartGuard(right)).toList());
      return others.outcome() == Outcome.FAILED
          ? others
          : new Finding(
              Check.RIGHTS,
              Outcome.WARNING,
              "missing permissions for the start guard, so a rebooted node needs a manual release; apply rbac-workload.yaml");
    }
    if (all.stream().allMatch(PermissionCheck::isForPlans)) {
      return new Finding(
          Check.RIGHTS,
          Outcome.WARNING,
          "missing permissions for the hooks and tests of RecoveryPlans; apply rbac-workload.yaml");
    }
    List<RequiredPermission> denied =
        all.stream().filter(right -> !isForTests(right) && !isForPlans(right)).toList();
    if (denied.isEmpty()) {
      return new Finding(
          Check.RIGHTS,
          Outcome.WARNING,
          "missing permissions to run TestFailovers; apply rbac-workload.yaml");
    }
    if (denied.stream().allMatch(PermissionCheck::isForQuiescing)) {
      return new Finding(
          Check.RIGHTS,
          Outcome.WARNING,
          "missing permissions for shutdown: Quiesce, so those groups wait for a full guest shutdown; apply rbac-workload.yaml");
    }
    denied = denied.stream().filter(right -> !isForQuiescing(right)).toList();
    String lost = lostWithout(denied);
    denied = denied.stream().filter(right -> !isOfLaterReleases(right)).toList();
    if (denied.isEmpty()) {
      return new Finding(
          Check.RIGHTS,
          Outcome.WARNING,
          "missing permissions: " + lost + "; apply rbac-workload.yaml");
    }
    String some = Finding.some(denied.stream().map(RequiredPermission::toString).toList());
    boolean secretsOnly = denied.stream().allMatch(right -> right.resource().equals("secrets"));
    return secretsOnly
        ? new Finding(
            Check.RIGHTS,
            Outcome.WARNING,
            "missing permissions: " + some + "; Secrets used by VMs will not be synced")
        : failed(Check.RIGHTS, "missing permissions: " + some + "; apply rbac-workload.yaml");
  }

  /** What stops working without the permissions that ClusterRoles from older releases lack. */
  private static String lostWithout(List<RequiredPermission> denied) {
    if (denied.stream().anyMatch(PermissionCheck::isForExemptions)) {
      return "the HA controller can restart a VM at a site from which it has failed over";
    }
    if (denied.stream().anyMatch(PermissionCheck::isForMigrations)) {
      return "a restore, or a live migration to another cluster, cannot be detected, so its VM would be restarted here";
    }
    if (denied.stream().anyMatch(PermissionCheck::isForCancellingStarts)) {
      return "pending start requests cannot be cancelled, so KubeVirt may start a halted VM";
    }
    if (denied.stream().anyMatch(PermissionCheck::isForSchedules)) {
      return "scheduled snapshots cannot be taken";
    }
    if (denied.stream().anyMatch(PermissionCheck::isForCsiNodes)) {
      return "a planned failover cannot check that the target's nodes have registered the disks' CSI driver";
    }
    if (denied.stream().allMatch(PermissionCheck::isForStartRequests)) {
      return "VMs with runStrategy: Manual are temporarily set to Always in order to start them";
    }
    return denied.stream().anyMatch(PermissionCheck::isForRemoval)
        ? "the fence's admission policies cannot be deleted when the deployment is removed"
        : "VMs cannot be checked in advance against their namespace's quotas and limit ranges";
  }

  /** The check that needs this permission reports its absence. */
  static boolean isForPreflight(RequiredPermission right) {
    return right.group().equals(ResourceKind.LINSTOR_SATELLITE.group());
  }

  static boolean isForOperator(RequiredPermission right) {
    return right.group().equals(ApiGroups.DRBD) || isForSnapshots(right);
  }

  private static boolean isForSnapshots(RequiredPermission right) {
    return right.group().equals(ResourceKind.VOLUME_SNAPSHOT.group())
        || right.group().equals(ResourceKind.VOLUME_GROUP_SNAPSHOT.group());
  }

  /** Permissions that only TestFailovers need. ClusterRoles from older releases lack them. */
  private static boolean isForTests(RequiredPermission right) {
    return right.resource().startsWith("testfailovers")
        || isForSnapshots(right)
        || right.resource().equals("networkpolicies")
        || right.resource().equals("jobs")
        || (right.resource().equals("events") && right.verb().equals("list"))
        || right.resource().equals("virtualmachineinstances/filesystemlist")
        || (right.resource().equals("namespaces") && !right.name().equals("kube-system"));
  }

  /** Permissions that only RecoveryPlans need. ClusterRoles from older releases lack them. */
  private static boolean isForPlans(RequiredPermission right) {
    return right.resource().equals("cronjobs")
        || right.resource().equals("services")
        || (right.resource().equals("jobs") && right.verb().equals("patch"));
  }

  private static boolean isForStartGuard(RequiredPermission right) {
    return right.resource().equals("namespaces")
        && right.name().isEmpty()
        && !right.verb().equals("create");
  }

  /** Permissions that only a removal needs. ClusterRoles from older releases lack them. */
  private static boolean isForRemoval(RequiredPermission right) {
    return right.group().equals("admissionregistration.k8s.io")
        && (right.verb().equals("list") || right.verb().equals("delete"));
  }

  private static boolean isForQuiescing(RequiredPermission right) {
    return right.resource().endsWith("freeze")
        || (right.resource().equals("pods") && right.verb().equals("delete"));
  }

  private static boolean isForExemptions(RequiredPermission right) {
    return right.resource().equals("pods") && right.verb().equals("patch");
  }

  private static boolean isForMigrations(RequiredPermission right) {
    return right.resource().equals("virtualmachineinstancemigrations")
        || right.resource().equals("virtualmachinerestores");
  }

  private static boolean isForSchedules(RequiredPermission right) {
    return right.resource().equals(ResourceKind.VM_SNAPSHOT.plural());
  }

  private static boolean isForCsiNodes(RequiredPermission right) {
    return right.resource().equals(ResourceKind.CSI_NODE.plural());
  }

  private static boolean isForLimits(RequiredPermission right) {
    return right.resource().equals("resourcequotas") || right.resource().equals("limitranges");
  }

  private static boolean isForStartRequests(RequiredPermission right) {
    return right.resource().equals("virtualmachines/start");
  }

  private static boolean isForCancellingStarts(RequiredPermission right) {
    return right.resource().equals("virtualmachines/status");
  }

  private static boolean isOfLaterReleases(RequiredPermission right) {
    return isForStartRequests(right)
        || isForCancellingStarts(right)
        || isForRemoval(right)
        || isForMigrations(right)
        || isForExemptions(right)
        || isForSchedules(right)
        || isForCsiNodes(right)
        || isForLimits(right);
  }

  private PermissionCheck() {}
}
