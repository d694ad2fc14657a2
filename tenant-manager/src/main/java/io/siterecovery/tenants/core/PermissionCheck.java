package io.siterecovery.tenants.core;

import static io.siterecovery.tenants.core.OnboardingPreflight.failed;
import static io.siterecovery.tenants.core.OnboardingPreflight.ok;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.tenants.core.OnboardingPreflight.Check;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.OnboardingPreflight.Outcome;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether the permissions that a site denies fail the preflight, or only disable features.
 */
final class PermissionCheck {

  static Finding evaluate(List<RequiredPermission> denied) {
    if (denied.isEmpty()) {
      return ok(Check.RIGHTS, "all permissions in rbac-workload.yaml are granted");
    }
    List<RequiredPermission> needed =
        denied.stream().filter(right -> lostWithout(right).isEmpty()).toList();
    if (!needed.isEmpty()) {
      return failed(Check.RIGHTS, missing(needed) + "; apply rbac-workload.yaml");
    }
    List<String> lost =
        denied.stream().flatMap(right -> lostWithout(right).stream()).distinct().toList();
    return new Finding(
        Check.RIGHTS, Outcome.WARNING, missing(denied) + "; " + String.join("; ", lost));
  }

  private static String missing(List<RequiredPermission> rights) {
    return "missing permissions: "
        + Finding.some(rights.stream().map(RequiredPermission::toString).toList());
  }

  /** What stops working without a permission that rbac-workload.yaml describes as optional. */
  private static Optional<String> lostWithout(RequiredPermission right) {
    String quiesce = "groups with shutdown: Quiesce wait for a full guest shutdown";
    return Optional.ofNullable(
        switch (right.resource()) {
          case "secrets" -> "Secrets used by VMs will not be synced";
          case "virtualmachineinstances/freeze", "virtualmachineinstances/unfreeze" -> quiesce;
          case "pods" -> right.verb().equals("delete") ? quiesce : null;
          case "virtualmachines/start" ->
              "VMs with runStrategy: Manual are temporarily set to Always in order to start them";
          case "virtualmachines/status" ->
              "pending start requests cannot be cancelled, so KubeVirt may start a halted VM";
          default -> null;
        });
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

  private PermissionCheck() {}
}
