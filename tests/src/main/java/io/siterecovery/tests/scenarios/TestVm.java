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
import java.util.Optional;
import java.util.Set;

/**
 * A VM that the suite creates on a user's clusters.
 *
 * @param name of the VM and its group
 * @param diskless at the primary site, it must run on a node without a replica
 * @param linuxImage the URL of the Linux guest, which has two such disks; empty for the guest in a
 *     boot sector
 */
record TestVm(
    String name,
    Storage storage,
    TestGuest.Disk disk,
    boolean diskless,
    Optional<String> linuxImage) {

  static final String PREFIX = "scenario-";

  /** Marks the suite's objects. The value differs when the file describes the VM differently. */
  static final String LABEL = ApiGroups.PREFIX + "scenario-vm";

  /** Names the VM of an object that has a name of its own. */
  static final String OWNER_LABEL = ApiGroups.PREFIX + "scenario-owner";

  /** The ring of the guest in a boot sector. */
  private static final int RING_BLOCKS = 1024;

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

  /** The names of its PVCs. */
  List<String> claims() {
    return linuxImage.isPresent() ? LinuxVm.claims(name) : List.of(name);
  }

  /** How many blocks of a disk the guest writes before it overwrites the first. */
  int blocks() {
    return linuxImage.isPresent() ? 1 : RING_BLOCKS;
  }

  String evictionStrategy() {
    return layout().has(Trait.LIVE_MIGRATABLE) ? "LiveMigrate" : "None";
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

  /** The name of the VM that one of the suite's objects belongs to. */
  static String owner(JsonNode object) {
    return object.at("/metadata/labels").path(OWNER_LABEL).asText(Clusters.name(object));
  }

  /**
   * @param replicaHosts the host names of the primary site's nodes that have a replica
   */
  ObjectNode vm(List<String> replicaHosts) {
    ObjectNode vm = guest().vm();
    ObjectNode spec = vm.withObject("/spec/template/spec");
    spec.put("evictionStrategy", evictionStrategy());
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
