package io.siterecovery.sandbox.quickstart;

import io.siterecovery.sandbox.players.LinstorController;
import io.siterecovery.sandbox.players.ResourceDefinition;
import io.siterecovery.sandbox.players.ResourceDefinition.Client;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The placement of a disk's replicas. All placements have a disk at each site. */
public enum Replicas {
  /** No tie-breaker, so quorum is off: after a cut, neither site knows what the other does. */
  ONE_EACH("no-quorum"),
  /** A tie-breaker at either site, as LINSTOR places it. */
  WITH_TIE_BREAKER("auto"),
  TWO_AT_DR("two-at-dr"),
  TIE_BREAKER_AT_DR("tiebreaker-dr"),
  TIE_BREAKER_AT_PRIMARY("tiebreaker-primary"),
  TIE_BREAKER_AT_THIRD_SITE("tiebreaker-third"),
  /** A tie-breaker at a third site. The VM runs on a diskless node, which is another one. */
  DISKLESS_VM("diskless-vm"),
  /** The same with {@code tiebreaker no} on the VM's node. */
  DISKLESS_VM_WITHOUT_VOTE("diskless-vm-no-vote"),
  /** No quorum, and a VM can run on any node, as with the class {@code two-sites}. */
  REMOTE_ACCESS("remote-access"),
  /** A tie-breaker that never connects. */
  UNREACHABLE_TIE_BREAKER("tiebreaker-unreachable");

  /** The placement in a quickstart. */
  static final Replicas DEFAULT = WITH_TIE_BREAKER;

  /** These nodes belong to no cluster, and have no agent. */
  static final String THIRD_SITE_NODE = "third-node1";

  static final String UNREACHABLE_NODE = "never-node1";

  private static final List<String> NODES =
      Stream.of(Role.DR, Role.PRIMARY).flatMap(role -> role.nodes().stream()).toList();

  private final String label;

  Replicas(String label) {
    this.label = label;
  }

  /** The name in {@code --layout}. */
  public String label() {
    return label;
  }

  /**
   * @param number of the disk, which selects its nodes
   */
  ResourceDefinition define(String resource, int number, Options options) {
    List<String> disks =
        this == TWO_AT_DR
            ? List.of(
                nodeOf(Role.PRIMARY, number), nodeOf(Role.DR, number), nodeOf(Role.DR, number + 1))
            : List.of(nodeOf(Role.PRIMARY, number), nodeOf(Role.DR, number));
    List<String> tieBreakers =
        switch (this) {
          case ONE_EACH, WITH_TIE_BREAKER, TWO_AT_DR, REMOTE_ACCESS -> List.of();
          case TIE_BREAKER_AT_DR -> List.of(nodeOf(Role.DR, number + 1));
          case TIE_BREAKER_AT_PRIMARY -> List.of(nodeOf(Role.PRIMARY, number + 1));
          case TIE_BREAKER_AT_THIRD_SITE, DISKLESS_VM, DISKLESS_VM_WITHOUT_VOTE ->
              List.of(THIRD_SITE_NODE);
          case UNREACHABLE_TIE_BREAKER -> List.of(UNREACHABLE_NODE);
        };
    List<Client> clients =
        this == REMOTE_ACCESS
            ? NODES.stream()
                .filter(node -> !disks.contains(node))
                .map(node -> new Client(node, true))
                .toList()
            : disklessHost(number).stream()
                .map(node -> new Client(node, this == DISKLESS_VM))
                .toList();
    var definition =
        new ResourceDefinition(
            resource, List.of(Definitions.DISK_BYTES), disks, tieBreakers, clients, options);
    return this == WITH_TIE_BREAKER
        ? LinstorController.complete(definition, NODES, number)
        : definition;
  }

  /** The node without a replica on which the VM is meant to run. */
  Optional<String> disklessHost(int number) {
    return this == DISKLESS_VM || this == DISKLESS_VM_WITHOUT_VOTE
        ? Optional.of(nodeOf(Role.PRIMARY, number + 1))
        : Optional.empty();
  }

  Quorum quorum() {
    return this == ONE_EACH || this == REMOTE_ACCESS ? Quorum.OFF : Quorum.MAJORITY;
  }

  /** A disk with one replica, at the primary site. */
  static ResourceDefinition defineLocal(String resource, int number) {
    return new ResourceDefinition(
        resource,
        List.of(Definitions.DISK_BYTES),
        List.of(nodeOf(Role.PRIMARY, number)),
        List.of(),
        new Options(Protocol.C, Quorum.OFF));
  }

  private static String nodeOf(Role role, int number) {
    return role.nodes().get(number % role.nodes().size());
  }
}
