package io.siterecovery.simulator.oracle;

import io.siterecovery.events.drbd.DrbdActionRequest;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.world.ActionWorker.Accepted;
import io.siterecovery.simulator.world.ApiServer.Change;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Replica;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * ActionsAreAuthorized: the control plane requests only agent actions that a user's setting or
 * confirmation authorizes.
 */
final class ConsentRules {
  private final World world;
  private final StoredState truth;
  private final ActionRules actions;
  private final Set<String> held = new HashSet<>();
  private final BiConsumer<String, String> found;

  ConsentRules(
      World world, StoredState truth, ActionRules actions, BiConsumer<String, String> found) {
    this.world = world;
    this.truth = truth;
    this.actions = actions;
    this.found = found;
  }

  void landed(Change change) {
    Stored created = change.now();
    if (created != null && created.at("spec", "hold").asBoolean()) {
      held.add(created.uid());
    }
    if (created != null
        && change.before() == null
        && change.author().human()
        && !created.at("spec", "reprotect", "discard").isEmpty()) {
      world.layout().groups().stream()
          .filter(g -> isFor(g, created))
          .forEach(g -> actions.approved(created.uid(), g));
    }
  }

  private static boolean isFor(Group group, Stored failover) {
    return failover.key().namespace().equals("dr-" + group.deployment())
        && failover.text("spec", "protectionGroup").equals(group.name());
  }

  void check(Accepted accepted) {
    DrbdActionRequest request = accepted.request();
    accepted
        .replica()
        .flatMap(replica ->
            world.groupOf(request.resource()).map(group -> lack(group, request, replica)))
        .filter(lack -> !lack.isEmpty())
        .ifPresent(lack ->
            found.accept(
                "ActionsAreAuthorized",
                "%s ran %s on %s, although %s"
                    .formatted(accepted.node(), request.action().raw(), request.resource(), lack)));
  }

  private String lack(Group group, DrbdActionRequest request, Replica replica) {
    if (!world.agentsAct(group)) {
      return "the deployment has drbdActions: Manual";
    }
    return request
        .action()
        .known()
        .map(action ->
            switch (action) {
              case REGAIN_QUORUM ->
                  isConfirmed(group, request, replica) || isEvacuated(group, request, replica)
                      ? ""
                      : "no user has confirmed a failover to this site";
              case OUTDATE ->
                  isConfirmed(group, request, replica) && hasNeighbor(replica)
                      ? ""
                      : "no confirmed failover has another replica at this site";
              case RELEASE_FROZEN_SOURCE ->
                  world
                          .guestsOf(replica.resource())
                          .filter(g -> g.node().equals(replica.node()))
                          .allMatch(this::wasAskedToStop)
                      ? ""
                      : "its VM was not told to stop";
              case DISCARD_DIVERGED_DATA ->
                  mustBeKept(group, request.resource(), replica.site())
                      ? "its VM has last run at this site"
                      : "";
              case DEMOTE, RECONNECT, CONNECT, VERIFY, RESYNC -> "";
            })
        .orElse("");
  }

  /** The active site's data stays, unless the VM is kept off there and has run elsewhere since. */
  private boolean mustBeKept(Group group, String resource, String site) {
    String other = site.equals(World.EAST) ? World.WEST : World.EAST;
    String active = truth.heldAt(group, site) ? site : other;
    String standby = active.equals(site) ? other : site;
    boolean isAtStandby =
        group.machines().stream()
            .filter(vm -> vm.claims().stream().map(vm::resource).anyMatch(resource::startsWith))
            .filter(vm ->
                truth.isLeftBehind(group, vm)
                    || (!truth.hasJoined(group, vm)
                        && truth.listed(active, vm.namespace(), vm.name())))
            .anyMatch(
                vm -> world.kubeVirt(standby).lastRun(vm) > world.kubeVirt(active).lastRun(vm));
    return isAtStandby ? site.equals(standby) : truth.heldAt(group, site);
  }

  /** StartsOnNewestReplica checks that the right one was chosen. */
  private static boolean hasNeighbor(Replica replica) {
    return replica.resource().replicas().stream()
        .anyMatch(other -> other.site().equals(replica.site()) && !other.equals(replica));
  }

  private boolean isConfirmed(Group group, DrbdActionRequest request, Replica replica) {
    return truth
        .users()
        .confirmation(request.operation())
        .filter(f ->
            isFor(group, f)
                && !f.at("spec", "dryRun").asBoolean()
                && f.text("spec", "targetCluster").equals(replica.site()))
        .isPresent();
  }

  /** A released hold needs no confirmation, if the other site really keeps the VMs off. */
  private boolean isEvacuated(Group group, DrbdActionRequest request, Replica replica) {
    String source = replica.site().equals(World.WEST) ? World.EAST : World.WEST;
    return world
            .at(World.QUORUM)
            .list(ResourceKind.FAILOVER, null)
            .filter(f -> f.uid().equals(request.operation()) && isFor(group, f))
            .filter(f -> f.text("spec", "targetCluster").equals(replica.site()))
            .anyMatch(f -> held.contains(f.uid()) && !f.at("spec", "hold").asBoolean())
        && world.at(source).admission().inForce(group.namespace())
        && group.machines().stream()
            .allMatch(vm ->
                truth.listed(source, vm.namespace(), vm.name())
                    && world
                        .at(source)
                        .get(ResourceKind.VIRTUAL_MACHINE, vm.namespace(), vm.name())
                        .map(WriteRules::halted)
                        .orElse(true)
                    && world.kubeVirt(source).guest(vm).map(Guest::isOff).orElse(true));
  }

  private boolean wasAskedToStop(Guest guest) {
    return guest.isStopping()
        || guest.isOff()
        || world
            .at(guest.site())
            .get(ResourceKind.VIRTUAL_MACHINE, guest.machine().namespace(), guest.machine().name())
            .map(WriteRules::halted)
            .orElse(true);
  }
}
