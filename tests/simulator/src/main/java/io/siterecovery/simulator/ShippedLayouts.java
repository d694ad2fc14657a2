package io.siterecovery.simulator;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Layout;
import io.siterecovery.simulator.world.Layout.Access;
import io.siterecovery.simulator.world.Objects;
import io.siterecovery.simulator.world.Situation;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Schedules on the layouts of deploy/linstor and of the DRBD Operator. They also have faults of the
 * third site, end with a failback, and note which {@link Situation}s they have reached.
 */
final class ShippedLayouts extends ScheduledActions {

  private static final Set<FaultKind> KINDS =
      EnumSet.of(FaultKind.THIRDSITE, FaultKind.DISKLESS, FaultKind.OPERATOR);

  /** Faults that need more replicas, or another tie-breaker. */
  private static final Set<FaultKind> OF_OTHER_LAYOUTS =
      EnumSet.of(
          FaultKind.HOSTS,
          FaultKind.MODULES,
          FaultKind.CABLES,
          FaultKind.TIEBREAKERS,
          FaultKind.UNREACHABLE);

  /** Faults that delete or replace LINSTOR's PVCs. */
  private static final Set<FaultKind> OF_LINSTOR =
      EnumSet.of(FaultKind.COPIES, FaultKind.DISKS, FaultKind.CLAIMS);

  private final Set<FaultKind> wanted;
  private final Set<Situation> reached = EnumSet.noneOf(Situation.class);
  private final Set<String> leftInEmergency = new HashSet<>();

  ShippedLayouts(
      EventQueue events,
      RandomSource random,
      RunTrace trace,
      World world,
      Set<FaultKind> wanted,
      long until) {
    super(events, random, trace, world, until);
    this.wanted = wanted;
  }

  static boolean isAmong(Set<FaultKind> faults) {
    return !Collections.disjoint(faults, KINDS);
  }

  /** The drawn faults with the allowed layouts, and without those that do not apply to them. */
  static Set<FaultKind> applicable(Set<FaultKind> drawn, Set<FaultKind> allowed) {
    Set<FaultKind> faults = EnumSet.noneOf(FaultKind.class);
    faults.addAll(drawn);
    if (isAmong(allowed)) {
      KINDS.stream().filter(allowed::contains).forEach(faults::add);
      faults.removeAll(OF_OTHER_LAYOUTS);
    }
    if (allowed.contains(FaultKind.OPERATOR)) {
      faults.removeAll(OF_LINSTOR);
    }
    return faults;
  }

  static Layout layout(Layout drawn, Set<FaultKind> wanted, RandomSource random) {
    if (!isAmong(wanted)) {
      return drawn;
    }
    Access access = wanted.contains(FaultKind.OPERATOR) ? Access.FRONTEND : Access.LOCAL;
    if (wanted.contains(FaultKind.DISKLESS)) {
      access = random.of(List.of(Access.REMOTE, Access.REMOTE_WITHOUT_VOTE));
    }
    boolean thirdSite = wanted.contains(FaultKind.THIRDSITE);
    return drawn.shipped(thirdSite, access, drawn.automatic() || (thirdSite && random.chance(0.6)));
  }

  void begin() {
    world.at(World.QUORUM).listen(this::recordFailover);
    recordWriters();
    if (wanted.contains(FaultKind.THIRDSITE) && wanted.contains(FaultKind.NODES)) {
      every(40, () -> forAWhile(off -> world.thirdSite().power(!off)));
    }
    if (wanted.contains(FaultKind.THIRDSITE) && wanted.contains(FaultKind.REPLICATION)) {
      every(
          40,
          () -> {
            String site = anySite();
            forAWhile(cut -> world.thirdSite().cut(site, cut));
          });
    }
  }

  private void forAWhile(Consumer<Boolean> fault) {
    fault.accept(true);
    later(30, () -> fault.accept(false));
  }

  void end() {
    world.thirdSite().restore();
  }

  /** Requests a planned failover of each group at the DR site. Returns whether there was one. */
  boolean failBack() {
    List<Group> away =
        world.layout().groups().stream()
            .filter(group -> world.isActiveAt(group, World.WEST))
            .toList();
    for (Group group : away) {
      var failover =
          Objects.failover(
              "dr-" + group.deployment(), "failback-" + group.name(), group, World.EAST, false);
      act(
          "user",
          () -> "requests the failback of " + group,
          () -> world.at(World.QUORUM).create(USER, ResourceKind.FAILOVER, failover));
    }
    return !away.isEmpty();
  }

  Set<Situation> reached() {
    return reached;
  }

  private void recordWriters() {
    for (Situation situation : Situation.values()) {
      if (world.resources().values().stream()
          .flatMap(disk -> disk.primaries())
          .anyMatch(situation::holdsFor)) {
        reached.add(situation);
      }
    }
    if (events.micros() < until) {
      events.after(EventQueue.SECOND, this::recordWriters);
    }
  }

  private void recordFailover(ApiServer.Change change) {
    Stored now = change.now();
    if (now == null
        || !now.key().kind().equals(ResourceKind.FAILOVER)
        || !now.text("status", "state").equals("Completed")
        || now.at("spec", "dryRun").asBoolean()
        || now.at("spec", "reprotect").isObject()) {
      return;
    }
    String group = now.text("status", "operation", "group");
    boolean toDr = now.text("spec", "targetCluster").equals(World.WEST);
    if (now.text("spec", "failoverType").equals("planned")) {
      reached.add(
          !toDr && leftInEmergency.contains(group)
              ? Situation.FAILBACK_AFTER_A_SITE_LOSS
              : Situation.PLANNED_FAILOVER);
    } else if (toDr && !world.reaches(World.EAST)) {
      leftInEmergency.add(group);
      if (now.key().name().startsWith("auto-")) {
        reached.add(Situation.AUTOMATIC_FAILOVER);
      } else if (now.at("spec", "force").asBoolean()) {
        reached.add(Situation.CONFIRMED_FAILOVER);
      }
    }
  }
}
