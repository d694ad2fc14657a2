package io.siterecovery.tests.scenarios;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.pgctl.guest.TestGuest;
import io.siterecovery.tests.scenarios.Layout.Recovery;
import io.siterecovery.tests.scenarios.Layout.Trait;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A VM that the suite creates on a user's clusters.
 *
 * @param name of the VM, its PVC and its group
 * @param diskless at the primary site, it must run on a node without a replica
 */
record TestVm(String name, Storage storage, TestGuest.Disk disk, boolean diskless) {

  static final String PREFIX = "scenario-";

  /** Marks the suite's objects. The value differs when the file describes the VM differently. */
  static final String LABEL = ApiGroups.PREFIX + "scenario-vm";

  enum Storage {
    TWO_SITES("two-sites"),
    TIE_BREAKER("tie-breaker"),
    DRBD_OPERATOR("drbd-operator");

    private final String label;

    Storage(String label) {
      this.label = label;
    }

    String label() {
      return label;
    }
  }

  boolean usesOperator() {
    return storage == Storage.DRBD_OPERATOR;
  }

  boolean isShared() {
    return disk.accessMode().equals("ReadWriteMany");
  }

  /** What the documentation promises for this VM. */
  Layout layout() {
    Set<Trait> traits = EnumSet.noneOf(Trait.class);
    // With two nodes at the site, a VM that avoids its replica has nowhere else to go.
    if (!usesOperator() && !diskless) {
      traits.add(Trait.MOVABLE);
      if (isShared()) {
        traits.add(Trait.LIVE_MIGRATABLE);
      }
    }
    Recovery recovery = Recovery.CONFIRMATION;
    if (storage == Storage.TIE_BREAKER) {
      traits.add(Trait.QUORUM);
      recovery = diskless ? Recovery.FORCED_PROMOTION : Recovery.UNATTENDED;
    }
    return new Layout(name, recovery, Set.copyOf(traits));
  }

  TestGuest guest() {
    return new TestGuest(name, disk, Map.of(LABEL, fingerprint()));
  }

  String fingerprint() {
    return Integer.toHexString(toString().hashCode());
  }

  /** The value of the label; empty if the suite did not create the object. */
  static String fingerprint(JsonNode object) {
    return object.at("/metadata/labels").path(LABEL).asText();
  }

  /**
   * @param replicaHosts the host names of the primary site's nodes that have a replica
   */
  ObjectNode vm(List<String> replicaHosts) {
    ObjectNode vm = guest().vm();
    ObjectNode spec = vm.withObject("/spec/template/spec");
    spec.put("evictionStrategy", layout().has(Trait.LIVE_MIGRATABLE) ? "LiveMigrate" : "None");
    if (diskless) {
      ObjectNode term =
          spec.withObject("/affinity/nodeAffinity")
              .putObject("requiredDuringSchedulingIgnoredDuringExecution")
              .putArray("nodeSelectorTerms")
              .addObject();
      hosts(term, "NotIn", replicaHosts);
    } else if (startsOnReplica()) {
      ObjectNode term =
          spec.withObject("/affinity/nodeAffinity")
              .putArray("preferredDuringSchedulingIgnoredDuringExecution")
              .addObject();
      hosts(term.put("weight", 100).putObject("preference"), "In", replicaHosts);
    }
    return vm;
  }

  /**
   * True if the first start needs help to find the replica, because there is no group yet. The help
   * is removed afterwards: later starts are the product's job.
   */
  boolean startsOnReplica() {
    return layout().recovery() == Recovery.UNATTENDED;
  }

  private static void hosts(ObjectNode term, String operator, List<String> hosts) {
    ObjectNode expression = term.putArray("matchExpressions").addObject();
    expression.put("key", "kubernetes.io/hostname").put("operator", operator);
    hosts.forEach(expression.putArray("values")::add);
  }
}
