package io.siterecovery.simulator.oracle;

import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.world.ApiServer.Change;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Guest;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.World;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * RecoverableVmsRun: if a site is down and a user forces its groups to fail over, every recoverable
 * VM starts promptly, even if other members of its group have faults.
 *
 * <p>This is checked only while no other fault is active. It uses the simulation's true state, not
 * the control plane's view.
 */
public final class RescueRules {

  /** Time for a rejected request, a retry, verifying replication and starting the VM. */
  private static final long SOON = 90 * EventQueue.SECOND;

  /** Time from the transfer of ownership until a VM is started: a few calls to a reachable site. */
  private static final long AT_ONCE = 4 * EventQueue.SECOND;

  /** The interval of probes after a failure, and the deadline of one. */
  private static final long NEXT_PROBE = 3 * EventQueue.SECOND;

  /**
   * A reachable API server is probed again after ten seconds. Until then the control plane may
   * assume that it is still reachable.
   */
  private static final long TIME_TO_DETECT_OUTAGE = 15 * EventQueue.SECOND;

  private final World world;
  private final StoredState truth;
  private final OwnershipRules ownerships;
  private final LongSupplier time;
  private final RunTrace trace;
  private final Violations found;
  private final Map<Machine, Long> able = new HashMap<>();
  private final Map<Machine, Long> granted = new HashMap<>();
  private final Set<Machine> started = new HashSet<>();
  private final Map<Machine, String> reported = new HashMap<>();
  private final Map<Group, List<String>> edits = new HashMap<>();
  private final Map<Group, Boolean> dryRunPassed = new HashMap<>();

  /**
   * The UID of the Failover that held each group's lock when its last dry run ended; empty if none
   * did.
   */
  private final Map<Group, String> lockedAtDryRun = new HashMap<>();

  private String target = "";
  private long lostAt;
  private long began;
  private boolean wasCalm;

  RescueRules(
      World world,
      StoredState truth,
      OwnershipRules ownerships,
      LongSupplier time,
      RunTrace trace,
      Violations found) {
    this.world = world;
    this.truth = truth;
    this.ownerships = ownerships;
    this.time = time;
    this.trace = trace;
    this.found = found;
  }

  /**
   * From now on, all VMs that can run at the remaining site must run there.
   *
   * @param lostAt when the other site was lost
   * @param calm whether no other fault occurred earlier, so that each group was observed running
   */
  public void begin(String site, long lostAt, boolean calm) {
    target = site;
    this.lostAt = lostAt;
    granted.clear();
    began = Math.max(time.getAsLong(), lostAt + TIME_TO_DETECT_OUTAGE);
    wasCalm = calm;
  }

  public void end() {
    target = "";
  }

  /** A user has edited this list at the remaining site. */
  public void edited(Group group, List<String> members) {
    edits.put(group, members);
  }

  /** A user has deleted a PVC that is in use, so stopping the VM would destroy its disk. */
  public void deleted(Group group, Machine machine, String claim) {
    if (!truth.isMember(group, machine) || !machineRuns(machine)) {
      return;
    }
    boolean reported =
        truth.definitions(group).stream()
            .map(d -> d.at("status").toString())
            .anyMatch(
                status -> status.contains("PVC " + claim) && status.contains("is being deleted"));
    if (!reported) {
      found.accept(
          "PvcDeletionIsReported",
          group + " does not report that PVC " + claim + " is being deleted");
    }
  }

  private boolean machineRuns(Machine machine) {
    return world.guests(machine).anyMatch(Guest::isRunning);
  }

  /**
   * At the end, each object of the group has the spec that users wrote last. A conflicting or
   * invalid spec stays as the user wrote it.
   */
  public void check() {
    edits.forEach((group, members) ->
        truth.definitions(group).stream()
            .filter(d -> !StoredState.names(d).equals(members))
            .filter(d -> !isContested(group, d))
            .filter(d -> !truth.isReportedInvalid(group, d))
            .findFirst()
            .ifPresent(d ->
                found.accept(
                    "EditsReachBothSites",
                    "%s on %s lists %s, but users last wrote %s"
                        .formatted(d.key(), d.uid(), StoredState.names(d), members))));
  }

  private boolean isContested(Group group, Stored definition) {
    return truth.users().haveContested(group)
        && definition.at("status").toString().contains("Contested");
  }

  /** A user's later edit takes precedence, whichever site it was made at. */
  private void listed(Change change) {
    Stored now = change.now();
    if (now == null
        || change.before() == null
        || !change.author().human()
        || !change.key().kind().equals(ResourceKind.PROTECTION_GROUP)
        || StoredState.names(now).equals(StoredState.names(change.before()))) {
      return;
    }
    edits.keySet().stream()
        .filter(group -> StoredState.isOf(group, now))
        .findFirst()
        .ifPresent(group -> edits.put(group, StoredState.names(now)));
  }

  /** A user who deletes the only object that has an edit deletes the edit too. */
  private void forgetDeletedEdits(Change change) {
    Stored now = change.now();
    if (change.author().human()
        && change.key().kind().equals(ResourceKind.PROTECTION_GROUP)
        && (now == null || now.deleting())) {
      edits
          .entrySet()
          .removeIf(edit ->
              StoredState.isOf(edit.getKey(), change.key())
                  && truth.definitions(edit.getKey()).stream()
                      .noneMatch(
                          d -> !d.deleting() && StoredState.names(d).equals(edit.getValue())));
    }
  }

  /** One request must be enough: it may be slow, but must not give up on recoverable VMs. */
  void landed(Change change) {
    listed(change);
    forgetDeletedEdits(change);
    Stored now = change.now();
    if (target.isEmpty()
        || now == null
        || !change.key().kind().equals(ResourceKind.FAILOVER)
        || !change.server().name().equals(World.QUORUM)
        || !now.text("spec", "force").equals("true")
        || StoredState.micros(now.text("metadata", "creationTimestamp")) < began) {
      return;
    }
    boolean ends =
        !now.text("status", "state").isEmpty()
            && (change.before() == null || change.before().text("status", "state").isEmpty());
    if (ends) {
      world.layout().groups().stream()
          .filter(g -> now.key().namespace().equals("dr-" + g.deployment()))
          .filter(g -> now.text("spec", "protectionGroup").equals(g.name()))
          .findFirst()
          .ifPresent(g -> ended(g, now));
    }
  }

  private void ended(Group group, Stored failover) {
    boolean failed =
        failover.text("status", "state").equals("Failed") && !truth.users().hasCancelled(failover);
    String holder =
        truth.ownership(group).flatMap(Ownership::lock).map(lock -> lock.uid()).orElse("");
    if (failover.at("spec", "dryRun").asBoolean()) {
      dryRunPassed.put(group, failover.text("status", "state").equals("Completed"));
      lockedAtDryRun.put(group, holder);
      return;
    }
    boolean promised = dryRunPassed.getOrDefault(group, false);
    dryRunPassed.remove(group);
    // A dry run reserves nothing, so it cannot know that another user's Failover takes the lock
    // afterwards.
    boolean overtaken =
        failover.text("status", "operation", "refusalReason").equals("LockHeld")
            && !holder.isEmpty()
            && !holder.equals(failover.uid())
            && !holder.equals(lockedAtDryRun.get(group));
    if (failed && promised) {
      found.unless(
          Excuses.when(overtaken, Excuse.LOCKED_AFTER_DRY_RUN),
          "DryRunPredictsResult",
          "the dry run passed, but %s failed: %s"
              .formatted(failover.key().name(), failover.text("status", "message")));
    }
    // An earlier operation may still be finishing. The operator retries afterwards.
    boolean busy =
        truth
            .ownership(group)
            .flatMap(Ownership::lock)
            .filter(lock -> !lock.uid().equals(failover.uid()))
            .isPresent();
    // An API server that has recovered counts as unreachable until its next probe.
    boolean unprobed =
        failover.text("status", "operation", "refusalReason").equals("ApiOnlyDown")
            && world.hasOutageEndedWithin(NEXT_PROBE);
    group.machines().stream()
        .filter(_ -> !busy && !unprobed)
        .filter(m -> failed && !obstacles().runs(m) && obstacles().of(group, m).isEmpty())
        .forEach(m -> refused(m, failover));
  }

  private void refused(Machine machine, Stored failover) {
    found.unless(
        survivorsCutOff(machine, failover.text("status", "message")),
        "NoNeedlessRefusal",
        "%s could run on %s, but %s failed: %s"
            .formatted(machine, target, failover.key().name(), failover.text("status", "message")));
  }

  /**
   * Checks all VMs from time to time.
   *
   * @return whether no recoverable VM is still awaited
   */
  public boolean checkStep() {
    boolean all = true;
    for (Group group : world.layout().groups()) {
      for (Machine machine : group.machines()) {
        all &= checkStep(group, machine);
      }
    }
    return all;
  }

  private boolean checkStep(Group group, Machine machine) {
    if (obstacles().runs(machine)) {
      able.remove(machine);
      return true;
    }
    Optional<String> obstacle = obstacles().of(group, machine);
    if (obstacle.isPresent()) {
      able.remove(machine);
      if (!obstacle.get().equals(reported.put(machine, obstacle.get()))) {
        trace.log("oracle", () -> machine + " cannot be recovered: " + obstacle.get());
      }
      return !RecoveryObstacles.PASSING.contains(obstacle.get());
    }
    long since = able.computeIfAbsent(machine, _ -> time.getAsLong());
    if (time.getAsLong() - since > SOON) {
      found.unless(
          survivorsCutOff(machine, lastStatusMessage(group))
              .or(() ->
                  truth
                      .excuses()
                      .quorumAtLostSite(
                          group, machine, target, ownerships.hasMovedSince(group, lostAt))),
          "RecoverableVmsRun",
          "%s could run on %s but is not running: %s"
              .formatted(machine, target, lastStatusMessage(group)));
      return true;
    }
    if (truth.heldAt(group, target)) {
      startsAtOnce(group, machine, since);
    }
    return false;
  }

  /** An unreachable site must not delay VMs once this site owns their group. */
  private void startsAtOnce(Group group, Machine machine, long ableSince) {
    // Such a VM has not been transferred. RecoverableVmsRun still applies to it.
    if (truth.isLeftBehind(group, machine)
        || (truth.mayNotHaveJoined(group, machine) && !truth.hasJoined(group, machine))) {
      granted.remove(machine);
      return;
    }
    long since = granted.computeIfAbsent(machine, _ -> time.getAsLong());
    // A VM that is being rescheduled has no guest for a moment.
    if (world.kubeVirt(target).guest(machine).isPresent()) {
      started.add(machine);
    }
    if (ableSince < since && time.getAsLong() - since > AT_ONCE && !started.contains(machine)) {
      found.accept(
          "VmsStartPromptly",
          "%s was transferred to %s %d s ago, but %s has not been started"
              .formatted(
                  group, target, (time.getAsLong() - since) / EventQueue.SECOND, machine.name()));
    }
  }

  private Optional<Excuse> survivorsCutOff(Machine machine, String message) {
    Excuses excuses = truth.excuses();
    return excuses
        .survivorsCutOff(machine, target)
        // Without other faults, the agents' reports show that another replica is as recent.
        .or(() -> excuses.outdatedSurvivorCutOff(machine, target, message).filter(_ -> !wasCalm));
  }

  private RecoveryObstacles obstacles() {
    return new RecoveryObstacles(world, truth, target, edits, began, wasCalm);
  }

  private String lastStatusMessage(Group group) {
    return world
        .at(World.QUORUM)
        .list(ResourceKind.FAILOVER, "dr-" + group.deployment())
        .filter(f -> f.text("spec", "protectionGroup").equals(group.name()))
        .max(Comparator.comparingLong(RecoveryObstacles::made))
        .map(f -> f.key().name() + " " + f.text("status", "message"))
        .orElse("no failover was requested");
  }
}
