package io.siterecovery.tenants.core;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.tenants.core.OnboardingPreflight.Check;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.OnboardingPreflight.Outcome;
import java.util.List;

/**
 * What a site has of the parts that KubeVirt needs to save LINSTOR's disks. Without a class, its
 * snapshots succeed and are empty.
 */
public enum SnapshotSetup {
  READY(Outcome.OK, "LINSTOR has a VolumeSnapshotClass, and a snapshot controller was found"),
  UNREADABLE(
      Outcome.UNKNOWN, "the VolumeSnapshotClasses cannot be listed; apply rbac-workload.yaml"),
  NO_API(
      Outcome.WARNING,
      "the VolumeSnapshot API is not installed, so snapshots of VMs save no disks: install the CSI snapshot controller with its CRDs, and apply deploy/linstor/snapshot-class.yaml"),
  NO_CLASS(
      Outcome.WARNING,
      "LINSTOR has no VolumeSnapshotClass, so snapshots of VMs save no disks: apply deploy/linstor/snapshot-class.yaml"),
  NO_DEFAULT_CLASS(
      Outcome.WARNING,
      "LINSTOR has several VolumeSnapshotClasses, so KubeVirt may not know which to use: annotate one with snapshot.storage.kubernetes.io/is-default-class=true"),
  NO_CONTROLLER(
      Outcome.WARNING,
      "no snapshot controller was found, so snapshots of VMs do not finish: install the CSI snapshot controller");

  private static final String DEFAULT = "snapshot.storage.kubernetes.io/is-default-class";

  private final Outcome outcome;
  private final String message;

  SnapshotSetup(Outcome outcome, String message) {
    this.outcome = outcome;
    this.message = message;
  }

  /**
   * @param classes the VolumeSnapshotClasses of all drivers
   */
  public static SnapshotSetup of(List<JsonNode> classes, boolean hasController) {
    List<JsonNode> own =
        classes.stream()
            .filter(one -> one.path("driver").asText().equals(LinstorClass.PROVISIONER))
            .toList();
    if (own.isEmpty()) {
      return NO_CLASS;
    }
    if (own.size() > 1
        && own.stream().noneMatch(one -> one.at("/metadata/annotations").has(DEFAULT))) {
      return NO_DEFAULT_CLASS;
    }
    return hasController ? READY : NO_CONTROLLER;
  }

  Finding finding() {
    return new Finding(Check.SNAPSHOTS, outcome, message);
  }
}
