package io.siterecovery.simulator;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.Agent;
import io.siterecovery.simulator.world.Author;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Objects;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.List;
import java.util.function.Supplier;

/** Owners of VMs and their tools. */
final class VmOwners extends ScheduledActions {

  VmOwners(EventQueue events, RandomSource random, RunTrace trace, World world, long until) {
    super(events, random, trace, world, until);
  }

  /**
   * Simulates a GitOps tool that resets one group and its VMs to the repository's state: running.
   */
  void gitTool() {
    Group group = anyGroup();
    String site = anySite();
    boolean wishes = random.chance(0.5);
    int period = random.between(1, 8);
    every(
        period,
        () -> {
          if (wishes) {
            act(
                "git",
                () -> "sets desiredState of " + group + " on " + site,
                () -> setDesiredState(site, group, "running"));
          } else {
            group.machines().forEach(m -> power(GIT, site, m, true));
          }
        });
  }

  /** Removes VMs from their groups and adds them again. */
  void changeMembers() {
    every(
        20,
        () -> {
          Group group = anyGroup();
          Machine machine = random.of(group.machines());
          List<String> others = othersThan(machine, group);
          if (!others.isEmpty()) {
            list(group, others, () -> "removes " + machine + " from " + group);
            later(40, () -> list(group, group.members(), () -> "restores all members of " + group));
          }
        });
  }

  /**
   * Starts a VM at the second site before its group lists it, so that no fence is in the way. Half
   * of the users then notice their mistake. The start guard stops that guest, unless the node
   * agents are down at that moment.
   */
  void startTwice() {
    Group group = anyGroup();
    Machine machine = group.machines().getLast();
    List<String> others = othersThan(machine, group);
    if (!others.isEmpty()) {
      list(group, others, () -> "removes " + machine + " from " + group);
      if (random.chance(0.5)) {
        List<Agent> agents =
            world.layout().nodes(World.WEST).stream().map(world.agents()::get).toList();
        agents.forEach(Agent::stop);
        later(
            10, () -> agents.stream().filter(_ -> world.reaches(World.WEST)).forEach(Agent::start));
      }
      power(USER, World.WEST, machine, true);
      if (random.chance(0.5)) {
        later(30, () -> power(USER, World.WEST, machine, false));
      }
      later(20, () -> list(group, group.members(), () -> "restores all members of " + group));
    }
  }

  private static List<String> othersThan(Machine machine, Group group) {
    return group.members().stream().filter(name -> !name.equals(machine.name())).toList();
  }

  private void list(Group group, List<String> members, Supplier<String> what) {
    String at = group.onQuorumCluster() ? World.QUORUM : World.EAST;
    ObjectKey key = groupKey(at, group);
    act(
        "user",
        what,
        () ->
            edit(
                world.at(at),
                USER,
                key,
                t ->
                    spec(t)
                        .set(
                            "virtualMachines",
                            Objects.group(key.namespace(), group, members, "running")
                                .at("/spec/virtualMachines"))));
  }

  void meddle() {
    every(6, this::somethingOrOther);
  }

  private void somethingOrOther() {
    String site = anySite();
    Machine machine = anyMachine();
    Group group = anyGroup();
    switch (random.between(0, 13)) {
      case 0, 1, 2 -> power(USER, site, machine, true);
      case 3 -> power(USER, site, machine, false);
      case 4 -> changeDesiredState(group, "stopped");
      case 5, 6 -> changeDesiredState(group, "running");
      case 7 -> recreateVm(site, machine);
      case 8 -> removeAnnotations(site, machine);
      case 9 -> dropLease(group);
      case 10 -> dropFence(site, group);
      case 11 -> dropGroup(group);
      case 12 -> killInstance(site, machine);
      default -> pauseGroup(group);
    }
  }

  private void changeDesiredState(Group group, String state) {
    String at = group.onQuorumCluster() && random.chance(0.5) ? World.QUORUM : anySite();
    act(
        "user",
        () -> "sets desiredState of " + group + " to " + state + " on " + at,
        () -> setDesiredState(at, group, state));
    later(
        20,
        () ->
            act(
                "user",
                () -> "sets desiredState of " + group + " to running on " + at,
                () -> setDesiredState(at, group, "running")));
  }

  private void setDesiredState(String cluster, Group group, String state) {
    edit(
        world.at(cluster), USER, groupKey(cluster, group), t -> spec(t).put("desiredState", state));
  }

  private void pauseGroup(Group group) {
    String at = group.onQuorumCluster() ? World.QUORUM : World.EAST;
    act(
        "user",
        () -> "pauses " + group,
        () -> edit(world.at(at), USER, groupKey(at, group), t -> spec(t).put("paused", true)));
    later(
        15,
        () ->
            act(
                "user",
                () -> "unpauses " + group,
                () ->
                    edit(
                        world.at(at),
                        USER,
                        groupKey(at, group),
                        t -> spec(t).put("paused", false))));
  }

  private static ObjectKey groupKey(String cluster, Group group) {
    return new ObjectKey(
        ResourceKind.PROTECTION_GROUP,
        cluster.equals(World.QUORUM) ? "dr-" + group.deployment() : group.namespace(),
        group.name());
  }

  private void power(Author author, String site, Machine machine, boolean on) {
    ObjectKey key = key(machine);
    boolean is = world.at(site).get(key).filter(v -> !halted(v)).isPresent();
    if (is == on) {
      return;
    }
    act(
        author.who(),
        () -> (on ? "starts " : "stops ") + machine + " on " + site,
        () -> switchVm(site, author, machine, on));
  }

  private static boolean halted(Stored vm) {
    return vm.at("spec").has("running")
        ? !vm.at("spec", "running").asBoolean()
        : vm.text("spec", "runStrategy").equals("Halted");
  }

  private static ObjectKey key(Machine machine) {
    return new ObjectKey(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name());
  }

  private void recreateVm(String site, Machine machine) {
    act(
        "user",
        () -> "deletes " + machine + " on " + site,
        () -> world.at(site).delete(USER, key(machine), null));
    boolean running = random.chance(0.7);
    again(
        3,
        5,
        () ->
            act(
                "user",
                () -> "recreates " + machine + " on " + site + (running ? ", running" : ""),
                () ->
                    world
                        .at(site)
                        .create(
                            USER,
                            ResourceKind.VIRTUAL_MACHINE,
                            Objects.virtualMachine(machine, running))),
        () -> world.at(site).get(key(machine)).isEmpty());
  }

  private void removeAnnotations(String site, Machine machine) {
    act(
        "user",
        () -> "removes the annotations of " + machine + " on " + site,
        () -> edit(world.at(site), USER, key(machine), t -> meta(t).remove("annotations")));
  }

  private void dropLease(Group group) {
    act(
        "user",
        () -> "deletes the lease of " + group,
        () ->
            world
                .at(World.QUORUM)
                .delete(
                    USER,
                    new ObjectKey(
                        ResourceKind.LEASE,
                        "dr-" + group.deployment(),
                        "failover-lock-" + group.ownershipName()),
                    null));
  }

  void dropRecords() {
    every(20, () -> dropRecord(USER, anyGroup()));
  }

  /** The quorum cluster is restored from a backup that is older than the groups' records. */
  void loseRecords() {
    world.layout().groups().forEach(group -> dropRecord(Author.RESTORE, group));
  }

  private void dropRecord(Author author, Group group) {
    act(
        author.who(),
        () -> "deletes the GroupOwnership of " + group,
        () ->
            world
                .at(World.QUORUM)
                .delete(
                    author,
                    new ObjectKey(
                        ResourceKind.GROUP_OWNERSHIP,
                        "dr-" + group.deployment(),
                        group.ownershipName()),
                    null));
  }

  private void dropFence(String site, Group group) {
    act(
        "user",
        () -> "deletes the fence on " + site,
        () ->
            world
                .at(site)
                .delete(
                    USER,
                    new ObjectKey(ResourceKind.CONFIG_MAP, group.namespace(), ApiGroups.FENCE),
                    null));
  }

  private void dropGroup(Group group) {
    String at = group.onQuorumCluster() ? World.QUORUM : anySite();
    act(
        "user",
        () -> "deletes group " + group + " on " + at,
        () -> world.at(at).delete(USER, groupKey(at, group), null));
    String home = group.onQuorumCluster() ? World.QUORUM : World.EAST;
    again(
        2,
        5,
        () ->
            act(
                "user",
                () -> "recreates group " + group,
                () -> world.writeGroup(group, group.members())),
        () -> world.at(home).get(groupKey(home, group)).isEmpty());
  }

  private void killInstance(String site, Machine machine) {
    act(
        "user",
        () -> "deletes VMI " + machine + " on " + site,
        () ->
            world
                .at(site)
                .delete(
                    USER,
                    new ObjectKey(
                        ResourceKind.VIRTUAL_MACHINE_INSTANCE, machine.namespace(), machine.name()),
                    null));
  }
}
