package io.siterecovery.simulator.oracle;

import static java.util.Objects.requireNonNull;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.Ownership.Lock;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.world.ApiServer.Change;
import io.siterecovery.simulator.world.DrbdResource;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.Replica;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Checks each change of an ownership against the true state of the world at that moment. */
final class OwnershipRules {

  /**
   * A disk that was good this recently still counts: its agent has just reported it, and a lost
   * node or a site that is cut off cannot report the change.
   */
  private static final long STILL_BELIEVED = 5 * EventQueue.SECOND;

  /** A Failover that has taken the lock of the GroupOwnership with this UID. */
  private record Run(String ownership, String origin, String name) {}

  /** The stored history cannot serve here: a bug that runs a Failover twice may also erase it. */
  private final Set<Run> runs = new HashSet<>();

  private final World world;
  private final StoredState truth;
  private final WriteRules writes;
  private final LossRules loss;
  private final LongSupplier now;
  private final Violations found;
  private final RecoveryRules recovery;
  private final UnstoppedGuests confirmedOff;
  private final UnstoppedGuests cutOff;
  private final Map<Group, Long> heldSince = new HashMap<>();
  private final Map<Group, ClusterId> lastActiveSites = new HashMap<>();
  private final Map<Group, Long> movedAt = new HashMap<>();

  /** When the write that is being checked was decided. */
  private long decidedAt;

  OwnershipRules(
      World world,
      StoredState truth,
      WriteRules writes,
      LossRules loss,
      LongSupplier now,
      Violations found) {
    this.world = world;
    this.truth = truth;
    this.writes = writes;
    this.loss = loss;
    this.now = now;
    this.found = found;
    this.confirmedOff = new UnstoppedGuests(world);
    this.cutOff = new UnstoppedGuests(world);
    this.recovery = new RecoveryRules(world, truth, found);
  }

  boolean wasConfirmedOff(Guest guest) {
    return confirmedOff.includes(guest);
  }

  boolean wasCutOff(Guest guest) {
    return cutOff.includes(guest);
  }

  /** When the group last got an active site. */
  long heldSince(Group group) {
    return heldSince.getOrDefault(group, 0L);
  }

  boolean hasMovedSince(Group group, long micros) {
    return movedAt.getOrDefault(group, Long.MIN_VALUE) >= micros;
  }

  void landed(Change change) {
    confirmedOff.landed(change);
    cutOff.landed(change);
    if (!change.key().kind().equals(ResourceKind.GROUP_OWNERSHIP)) {
      return;
    }
    Optional<Group> group = truth.groupOwned(change.key().namespace(), change.key().name());
    if (group.isEmpty()) {
      return;
    }
    if (change.now() == null) {
      if (!change.author().human() && !isDeletedByUser(group.get())) {
        found.accept("FencingComesFirst", "the GroupOwnership of " + group.get() + " was deleted");
      }
      return;
    }
    Ownership next = StoredState.read(change.now());
    Ownership before =
        change.before() == null ? Ownership.unclaimed() : StoredState.read(change.before());
    long began =
        failover(next)
            .map(f -> StoredState.micros(f.text("metadata", "creationTimestamp")))
            .orElse(now.getAsLong());
    recovery.check(group.get(), before, next, began);
    decidedAt = change.author().decidedAt();
    holder(group.get(), before, next);
    lock(group.get(), change, before, next);
  }

  private boolean isDeletedByUser(Group group) {
    return truth.users().hasReset(group) && !truth.isDefined(group);
  }

  private void holder(Group group, Ownership before, Ownership next) {
    if (before.owner().equals(next.owner())) {
      followed(group, before, next);
      return;
    }

    switch (next.owner()) {
      case Owner.Unclaimed() -> {
        lastActiveSites.remove(group);
        // The record of a group that a user has deleted keeps only its history.
        if (!isDeletedByUser(group)) {
          found.accept(
              "FencingComesFirst",
              group + " was " + before.owner() + " and now has no active site");
        }
      }
      case Owner.Moving(var from, _) -> {
        boolean leftBetween =
            before.owner() instanceof Owner.Moving(var was, _)
                && was.equals(from)
                && isEmergency(next);
        if (!before.owner().isAt(from) && !leftBetween) {
          found.accept(
              "FencingComesFirst", "started fencing " + group + ", which was " + before.owner());
        }
      }
      case Owner.At(var at) -> {
        heldSince.put(group, now.getAsLong());
        ClusterId last = lastActiveSites.put(group, at);
        if (before.owner() instanceof Owner.Unclaimed && last != null && !last.equals(at)) {
          found.accept(
              "ActiveSiteIsKept", group + " became active on " + at + " without a failover");
        }
        if (before.owner() instanceof Owner.At) {
          found.accept(
              "FencingComesFirst",
              group + " was transferred to " + at + " without fencing the source");
        } else if (before.owner() instanceof Owner.Moving(var from, var to) && to.equals(at)) {
          movedAt.put(group, now.getAsLong());
          granted(group, went(group, next), next, from.name(), to.name());
        }
      }
    }
  }

  /** VMs that were not recovered are transferred separately, under the same rules. */
  private void followed(Group group, Ownership before, Ownership next) {
    if (!(next.owner() instanceof Owner.At(var at)) || next.lock().isEmpty()) {
      return;
    }
    List<Machine> followers =
        went(group, next).stream()
            .filter(m -> before.notRecovered().contains(m.name()))
            .filter(m -> truth.isMember(group, m))
            .toList();
    Stream.of(World.EAST, World.WEST)
        .filter(site -> !site.equals(at.name()) && !followers.isEmpty())
        .forEach(from -> granted(group, followers, next, from, at.name()));
  }

  private void granted(
      Group group, List<Machine> machines, Ownership next, String from, String to) {
    if (isEmergency(next)) {
      grantedInEmergency(group, machines, next, from, to);
    } else {
      grantedAsPlanned(group, machines, next, from, to);
    }
  }

  private List<Machine> went(Group group, Ownership next) {
    // A VM that is not recorded is not transferred, and DisksAreFenced keeps it from starting.
    return members(group).stream()
        .filter(m -> !next.notRecovered().contains(m.name()))
        .filter(m -> next.hasMember(m.name()) || !truth.mayNotHaveJoined(group, m))
        .toList();
  }

  /** When ownership is transferred, no VM at the source can write, and the target has all data. */
  private void grantedAsPlanned(
      Group group, List<Machine> machines, Ownership next, String from, String to) {
    boolean excused = writes.disturbed(group, from);
    for (Machine machine : machines) {
      Optional<Excuse> unjoined = truth.excuses().startedAtTarget(machine, to);
      if (unjoined.isPresent()) {
        found.unless(unjoined, "SingleWriter", machine + " takes no part in the transfer to " + to);
        continue;
      }
      world
          .guests(machine)
          .filter(g -> g.site().equals(from) && !g.isOff())
          .filter(g -> !writes.excused(g))
          .map(Guest::toString)
          .findFirst()
          .ifPresent(g ->
              found.accept(
                  "SingleWriter",
                  "ownership was transferred to " + to + " while " + g + " is running"));
      if (truth.isMember(group, machine)
          && !truth.listed(from, group.namespace(), machine.name())) {
        found.accept(
            "FenceIsEnforced",
            "ownership was transferred to " + to + " while " + machine + " is not fenced");
      }
      if (!excused) {
        complete(machine, next, to);
      }
    }
  }

  private List<Machine> members(Group group) {
    return group.machines().stream().filter(m -> !truth.hasLeft(group, m)).toList();
  }

  private boolean isEmergency(Ownership ownership) {
    return failover(ownership)
        .filter(f -> f.text("spec", "failoverType").equals("emergency"))
        .isPresent();
  }

  /** The Failover that has the lock. */
  private Optional<Stored> failover(Ownership ownership) {
    return ownership
        .lock()
        .flatMap(lock ->
            world
                .at(World.QUORUM)
                .list(ResourceKind.FAILOVER, null)
                .filter(f -> f.uid().equals(lock.uid()))
                .findFirst());
  }

  /**
   * When ownership is transferred in an emergency, the target's disks are usable. No VM at the
   * source can write, unless a user falsely confirmed that and the Failover records the override.
   *
   * <p>An isolated guest regains its quorum when the link returns. No control plane can tell
   * whether that is just before its write lands or just after, so the time of the decision counts.
   * In both cases the target has to wait for that guest, which {@link Oracle#checkStep} checks.
   */
  private void grantedInEmergency(
      Group group, List<Machine> machines, Ownership next, String from, String to) {
    Stored failover = failover(next).orElseThrow();
    boolean confirmed = truth.users().confirmation(failover.uid()).isPresent();
    boolean recorded =
        failover.at("status", "conditions").findValuesAsText("type").contains("SafetyOverridden");
    if (confirmed && recorded) {
      // A VM that a user has removed from the group at the lost site is transferred all the same.
      group.machines().stream()
          .filter(m ->
              machines.contains(m)
                  || (next.hasMember(m.name()) && !next.notRecovered().contains(m.name())))
          .forEach(m -> confirmedOff.transferred(m, from));
    }
    for (Machine machine : machines) {
      Optional<Guest> alive =
          world.kubeVirt(from).guest(machine).filter(g -> !g.isOff() && !writes.excused(g));
      cutOff.transferred(machine, from);
      if (!(confirmed && recorded)
          && alive.filter(guest -> guest.canWriteSince(decidedAt)).isPresent()) {
        found.accept(
            "SingleWriter",
            "ownership was transferred to " + to + " while " + alive.get() + " can write");
      }
      if (!writes.disturbed(group, from)) {
        upToDate(machine, to);
      }
    }
    loss.granted(failover.uid(), group, machines, from, to);
  }

  private void upToDate(Machine machine, String to) {
    for (String claim : machine.claims()) {
      if (truth.knownDisk(machine, claim).replicas().stream()
          .filter(r -> r.site().equals(to))
          .noneMatch(r -> r.upToDateSince(now.getAsLong() - STILL_BELIEVED))) {
        found.accept(
            "TargetHasAllWrites",
            "ownership was transferred to " + to + " without a usable disk for " + machine);
      }
    }
  }

  private void complete(Machine machine, Ownership next, String to) {
    for (String claim : machine.claims()) {
      DrbdResource resource = truth.knownDisk(machine, claim);
      if (resource.hasLostLastWriteInCrash()) {
        loss.mustReportCrash(next.lock().orElseThrow().uid(), machine, resource);
      } else if (resource.replicas().stream()
          .filter(r -> r.site().equals(to))
          .noneMatch(Replica::complete)) {
        List<String> all = resource.replicas().stream().map(Replica::described).toList();
        found.accept(
            "TargetHasAllWrites",
            "ownership was transferred to "
                + to
                + ", which is missing data of "
                + machine
                + ": "
                + all);
      }
    }
  }

  /**
   * A lock is released only after its Failover has ended, and only a Failover that may take the
   * lock does so.
   */
  private void lock(Group group, Change change, Ownership before, Ownership next) {
    if (before.lock().equals(next.lock())) {
      return;
    }
    before
        .lock()
        .flatMap(lock -> failover(change, lock))
        .filter(f -> f.text("status", "state").isEmpty())
        .ifPresent(f ->
            found.accept(
                "LockOutlastsOperation",
                group + " was taken from " + f.key() + ", which is still in progress"));
    if (next.lock().isEmpty()) {
      return;
    }
    Lock taken = next.lock().get();
    failover(change, taken)
        .filter(f -> f.at("spec", "dryRun").asBoolean())
        .ifPresent(
            f -> found.accept("DryRunTakesNoLock", f.key() + " is a dry run and locked " + group));
    next.locking()
        .ifPresent(own -> {
          if (!runs.add(new Run(requireNonNull(change.now()).uid(), own.origin(), own.name()))) {
            found.accept("FailoverRunsOnce", own.displayName() + " ran a second time");
          }
        });
  }

  private Optional<Stored> failover(Change change, Lock lock) {
    return world
        .at(World.QUORUM)
        .get(ResourceKind.FAILOVER, change.key().namespace(), lock.failover())
        .filter(f -> f.uid().equals(lock.uid()));
  }
}
