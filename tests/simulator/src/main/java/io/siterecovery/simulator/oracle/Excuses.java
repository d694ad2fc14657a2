package io.siterecovery.simulator.oracle;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.Replica;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Recognizes the situations that excuse a violation for one VM or disk.
 *
 * <p>Each needs a cause in the model: a fault, or something that a user did. What the control plane
 * has written is never enough, because a bug could write the same. It can only narrow an excuse, as
 * when the status must report the situation.
 */
record Excuses(World world, StoredState truth) {

  static Optional<Excuse> when(boolean holds, Excuse excuse) {
    return holds ? Optional.of(excuse) : Optional.empty();
  }

  /**
   * A user started or listed the VM where no fence had it, or started the group's other VMs at the
   * site that has become active. The group calls the VM unprotected.
   */
  Optional<Excuse> waitsToJoin(Group group, Machine machine, String standby) {
    boolean isReported =
        statuses(group)
            .anyMatch(status ->
                status.path("unprotected").findValuesAsText("name").contains(machine.name()));
    return when(isKeptOut(group, machine, standby) && isReported, Excuse.WAITS_TO_JOIN);
  }

  private boolean isKeptOut(Group group, Machine machine, String standby) {
    boolean isCaused =
        truth.users().hasUnlisted(machine)
            || truth.users().hasStarted(machine, standby)
            || group.machines().stream()
                .anyMatch(other ->
                    !other.equals(machine)
                        && truth.users().hasStarted(other, World.otherThan(standby)));
    return isCaused && isOnAndUnfenced(machine, standby);
  }

  /**
   * A user started the VM at a failover's target before it was fenced there, so it has not joined.
   */
  Optional<Excuse> startedAtTarget(Machine machine, String target) {
    return when(
        truth.users().hasStarted(machine, target)
            && hasNoToken(machine, target)
            && isOnAndUnfenced(machine, target),
        Excuse.WAITS_TO_JOIN);
  }

  /**
   * A node cannot reach the other nodes of the target. That is an excuse only if none of them can
   * replace it: each has older data, or has the same data and is not UpToDate or lacks the node's
   * quorum.
   */
  Optional<Excuse> survivorsCutOff(Machine machine, String target) {
    return when(
        machine.claims().stream()
            .anyMatch(pvc -> needsCutOffNode(world.disk(machine, pvc), target)),
        Excuse.SURVIVORS_CUT_OFF);
  }

  /** A cut-off node of the target is Outdated, and the refusal names it. */
  Optional<Excuse> outdatedSurvivorCutOff(Machine machine, String target, String message) {
    return when(
        machine.claims().stream()
            .flatMap(pvc -> world.disk(machine, pvc).replicas().stream())
            .filter(r ->
                r.site().equals(target)
                    && r.isCutOffFromItsSite()
                    && r.disk() == DiskState.OUTDATED)
            .anyMatch(r -> message.contains(r.node() + " is Outdated")),
        Excuse.SURVIVORS_CUT_OFF);
  }

  private static boolean needsCutOffNode(DrbdResource disk, String site) {
    List<Replica> running =
        disk.replicas().stream().filter(r -> r.site().equals(site) && r.isUp()).toList();
    return running.size() > 1
        && running.stream()
            .filter(Replica::isCutOffFromItsSite)
            .anyMatch(cut -> running.stream().allMatch(r -> r.equals(cut) || !canReplace(r, cut)));
  }

  private static boolean canReplace(Replica other, Replica cut) {
    return other.content() > cut.content()
        || (other.content() == cut.content()
            && other.upToDate()
            && (other.hasQuorum() || !cut.hasQuorum()));
  }

  /** The group has not had to fail over, and the lost site has taken a disk's quorum with it. */
  Optional<Excuse> quorumAtLostSite(
      Group group, Machine machine, String target, boolean hasMovedSinceLoss) {
    boolean lacksQuorum =
        machine.claims().stream()
            .map(pvc -> world.disk(machine, pvc).replicas())
            .anyMatch(all ->
                all.stream().noneMatch(r -> r.site().equals(target) && r.isUp() && r.hasQuorum()));
    return when(
        truth.heldAt(group, target) && !hasMovedSinceLoss && lacksQuorum,
        Excuse.QUORUM_AT_LOST_SITE);
  }

  private boolean hasNoToken(Machine machine, String site) {
    return vm(machine, site).filter(vm -> vm.annotation(ApiGroups.CLAIM).isEmpty()).isPresent();
  }

  private boolean isOnAndUnfenced(Machine machine, String site) {
    return vm(machine, site).filter(vm -> !WriteRules.halted(vm)).isPresent()
        && !truth.listed(site, machine.namespace(), machine.name());
  }

  private Optional<Stored> vm(Machine machine, String site) {
    return world
        .at(site)
        .get(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name())
        .filter(vm -> !vm.deleting());
  }

  private Stream<JsonNode> statuses(Group group) {
    return truth.definitions(group).stream().map(object -> object.at("status"));
  }
}
