package io.siterecovery.failover.core.status;

import static io.siterecovery.failover.core.status.FindingLists.firstLine;
import static io.siterecovery.model.UserText.count;
import static io.siterecovery.model.UserText.names;

import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.model.Availability;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ConditionType;
import io.siterecovery.model.Finding;
import io.siterecovery.model.Finding.Action;
import io.siterecovery.model.Finding.Subject;
import io.siterecovery.model.FindingBuilder;
import io.siterecovery.model.ManualCommand;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import io.siterecovery.model.UserText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The findings about one group. They are stored in its status, where users without access to the
 * quorum cluster can read them.
 */
public final class GroupFindings {

  /** How long a VM that ran at both sites is a warning after its restart. The record stays. */
  private static final Duration DOUBLE_RUN_WARNING = Duration.ofDays(1);

  private static final Action EXPLAIN = Action.of(Action.EXPLAIN);

  /**
   * What the status does not say.
   *
   * @param unreachable the sites whose objects are not known
   * @param rebuilding the progress of each disk that a replaced site lacks
   * @param outOfService nodes that are ready, and still have the taint
   * @param drained nodes whose replicas are down because of a drain
   * @param unprotectedDisks a sentence about each disk that a failover would leave behind
   * @param secondPrimaries a sentence about each disk that is also open at the standby site
   * @param storageFails whether a fault of its storage keeps a VM from writing
   * @param terminatingPvcs a sentence about each PVC below DRBD that is being deleted
   * @param resumeCommands a sentence for each node on which a pause of writes has overrun
   * @param crashes a sentence about each VM that may have lost writes in a crash
   */
  public record Context(
      List<String> sites,
      Set<String> unreachable,
      List<String> rebuilding,
      List<ManualCommand> rebuildCommands,
      List<String> replicationMismatches,
      List<String> unsafeClasses,
      List<DownNode> downNodes,
      List<Replication.Host> outOfService,
      List<Replication.Host> drained,
      List<String> unprotectedDisks,
      List<DoubleWriter> doubleWriters,
      List<String> secondPrimaries,
      boolean storageFails,
      List<String> resumeCommands,
      List<ReplacedDisk> replacedDisks,
      List<String> terminatingPvcs,
      List<String> crashes,
      Instant now) {}

  private final ReportedGroup group;
  private final Context context;
  private final @Nullable List<Condition> conditions;
  private final List<Finding> found = new ArrayList<>();

  private GroupFindings(ReportedGroup group, Context context) {
    this.group = group;
    this.context = context;
    this.conditions = group.status().conditions();
  }

  /**
   * @param unexcused the status without the problems that routine work explains, if there is any
   */
  public static List<Finding> of(
      ReportedGroup group,
      Optional<ProtectionGroupStatus> unexcused,
      Context context,
      @Nullable List<Finding> stored) {
    List<Finding> found = new GroupFindings(group, context).evaluated();
    if (unexcused.isPresent() && stored != null) {
      ReportedGroup rest = new ReportedGroup(group.id(), unexcused.get(), group.rpoSeconds());
      found = excusing(found, new GroupFindings(rest, context).evaluated(), stored);
    }
    return FindingLists.ordered(found, stored, context.now());
  }

  /** Routine work excuses only new warnings, and must not make a group look repaired. */
  private static List<Finding> excusing(
      List<Finding> all, List<Finding> unexcused, List<Finding> stored) {
    Predicate<Finding> isWarning = one -> one.severity().equals(Finding.WARNING);
    Predicate<Finding> isNew = one -> stored.stream().noneMatch(old -> old.key().equals(one.key()));
    boolean looksRepaired =
        FindingLists.blocker(stored).isPresent() && FindingLists.blocker(unexcused).isEmpty();
    return Stream.concat(
            unexcused.stream().filter(isWarning),
            all.stream().filter(one -> looksRepaired || !isWarning.and(isNew).test(one)))
        .toList();
  }

  private List<Finding> evaluated() {
    evaluate();
    return found;
  }

  /** For an object that does not define a group. */
  public static Finding invalid(GroupId group, String why) {
    return FindingType.VALIDATION_FAILED
        .raise(Subject.group(group.namespace(), group.name()), group + ": Validation failed")
        .withDetails(firstLine(why));
  }

  private void evaluate() {
    doubleWriters();
    String owned = ConditionType.OWNED.reasonIn(conditions);
    if (owned.equals("Moving")
        || ConditionType.READY_FOR_FAILOVER.reasonIn(conditions).equals("InOperation")) {
      found.add(raise(FindingType.IN_OPERATION, "a failover or a repair is in progress"));
      return;
    }
    ifProblem(ConditionType.VALIDATION_FAILED, FindingType.VALIDATION_FAILED, "Validation failed");
    String active = group.status().activeCluster();
    if (owned.equals("Frozen")) {
      found.add(
          raise(
                  FindingType.FROZEN,
                  "not managed, because its VMs were started without the control plane, or the quorum cluster was restored")
              .withAction(Action.of(Action.UNFREEZE)));
    } else if (owned.equals("LeftBetween")) {
      found.add(
          raise(FindingType.LEFT_BETWEEN, "its VMs are down, because a failover was interrupted")
              .withAction(EXPLAIN));
    } else if (active != null) {
      evaluateAt(active, context.sites().get(context.sites().getFirst().equals(active) ? 1 : 0));
    } else if (found.isEmpty()) {
      ifProblem(
          ConditionType.OWNED,
          FindingType.UNCLAIMED,
          "not protected yet, because it has no active site");
    }
  }

  /**
   * No state of the group hides this finding. Because it is raised first, it replaces the other
   * findings of its type, whose repairs have to wait until only one guest writes.
   */
  private void doubleWriters() {
    List<DoubleWriter> vms = context.doubleWriters();
    if (vms.isEmpty()) {
      return;
    }
    String namespace = group.id().namespace();
    found.add(
        raise(
                FindingType.SPLIT_BRAIN_SUSPECTED,
                "%s running at both sites on the same disk, which corrupts it: %s"
                    .formatted(count(vms.size(), "VM"), names(vms, DoubleWriter::vm)))
            .withSubjects(vms.stream().map(one -> Subject.vm(namespace, one.vm())).toList())
            .withDetails(vms.stream().map(one -> one.nextStep(namespace)).toList()));
  }

  private void evaluateAt(String active, String standby) {
    boolean runsAlone = context.unreachable().equals(Set.of(standby)) && lacksSecondReplica();
    if (runsAlone) {
      found.add(
          raise(
              FindingType.NOT_REPLICATED,
              "running on %s, not replicated, because %s is unreachable"
                  .formatted(active, standby)));
    }
    context.sites().stream()
        .filter(site -> context.unreachable().contains(site) && !runsAlone)
        .findFirst()
        .ifPresent(site ->
            found.add(
                raise(
                        FindingType.NOT_ANSWERING,
                        "the control plane cannot read " + site,
                        ConditionType.READY_FOR_FAILOVER)
                    .withAction(EXPLAIN)));
    if (context.unreachable().contains(active)) {
      notRecoverable();
      return;
    }
    nodes(standby);
    availability(active, standby);
    notRecovered(active);
    splitBrain(active);
    secondPrimaries(standby);
    replication(standby);
    readiness(standby);
    DiskFindings.replaced(group, context.replacedDisks()).ifPresent(found::add);
    DiskFindings.terminating(group, context.terminatingPvcs()).ifPresent(found::add);
    upkeep();
    if (!active.equals(context.sites().getFirst())) {
      found.add(raise(FindingType.FAILBACK_PENDING, "failed over to " + active));
    }
  }

  private void nodes(String standby) {
    Optional<String> other = Optional.of(standby).filter(_ -> context.unreachable().isEmpty());
    context.downNodes().forEach(node -> NodeFindings.of(group, node, other).ifPresent(found::add));
    context.outOfService().forEach(host -> found.add(NodeFindings.stillOutOfService(host)));
    context.drained().forEach(host -> found.add(NodeFindings.drained(host)));
  }

  /** Whether a node's finding explains the state of the replicas. */
  private boolean lacksNode() {
    return found.stream().anyMatch(NodeFindings::isAboutNode);
  }

  private boolean isDownWithNode(MemberStatus vm) {
    return context.downNodes().stream().anyMatch(node -> node.vms().contains(vm.name()));
  }

  private boolean lacksSecondReplica() {
    return !group.hasDiverged()
        && "Degraded".equals(group.status().replicationHealth())
        && !group.isInSync();
  }

  private void availability(String active, String standby) {
    // Only then does the standby site have all writes, and no failover can lose any.
    boolean canFailOver =
        context.storageFails()
            && context.unreachable().isEmpty()
            && group.isInSync()
            && ConditionType.READY_FOR_EMERGENCY.problemIn(conditions).isEmpty();
    Optional<DownNode> cause =
        context.downNodes().stream()
            .filter(node -> node.confirmed() && node.hasReplica())
            .findFirst();
    ofVms(
            FindingType.CANNOT_WRITE,
            "cannot write on "
                + active
                + cause.map(node -> " while " + node.name() + " is down").orElse(""),
            vm -> vm.availability() == Availability.CANNOT_WRITE)
        .map(finding ->
            finding.withAction(
                canFailOver
                    ? Action.emergencyTo(Action.FAIL_OVER, standby, false)
                    : cause.isEmpty() ? EXPLAIN : null))
        .map(finding -> DiskFindings.withResumeCommands(finding, context.resumeCommands()))
        .or(() -> DiskFindings.paused(group, context.resumeCommands()))
        .ifPresent(found::add);
    ofVms(
            FindingType.NOT_RUNNING,
            "not running on " + active,
            vm ->
                vm.availability() == Availability.DOWN
                    && !ReportedGroup.isNotRecovered(vm)
                    && !isDownWithNode(vm))
        .ifPresent(found::add);
    ofVms(
            FindingType.STATE_UNKNOWN,
            "not confirmed as running by a node agent",
            vm -> vm.availability() == Availability.UNKNOWN && !isDownWithNode(vm))
        .ifPresent(found::add);
  }

  private void notRecovered(String active) {
    ofVms(
            FindingType.NOT_RECOVERABLE,
            "cannot be recovered",
            vm -> ReportedGroup.isNotRecovered(vm) && !group.canStart(vm))
        .map(finding -> FindingBuilder.builder(finding).severity(Finding.CRITICAL).build())
        .map(finding ->
            context.unreachable().isEmpty()
                ? finding
                : SnapshotAdvice.addTo(
                    finding, group, group.vms().filter(ReportedGroup::isNotRecovered)))
        .ifPresent(found::add);
    // If the group is failed over, the failback starts these VMs too.
    boolean canStart = group.isReady() && active.equals(context.sites().getFirst());
    ofVms(
            FindingType.LEFT_BEHIND,
            "not recovered, and not started",
            vm -> ReportedGroup.isNotRecovered(vm) && group.canStart(vm))
        .map(finding -> finding.withAction(canStart ? Action.to(Action.FAIL_OVER, active) : null))
        .ifPresent(found::add);
  }

  private void splitBrain(String active) {
    String repair = ConditionType.REPROTECTING.reasonIn(conditions);
    if (group.hasDiverged()) {
      found.add(
          raise(
                  FindingType.SPLIT_BRAIN_SUSPECTED,
                  "Split brain: both sites have written different data",
                  ConditionType.SPLIT_BRAIN_SUSPECTED)
              .withAction(
                  context.unreachable().isEmpty() && !group.wasStandAlone()
                      ? Action.to(Action.REPAIR, active)
                      : null));
      return;
    }
    ifProblem(
        ConditionType.SPLIT_BRAIN_SUSPECTED,
        FindingType.SPLIT_BRAIN_SUSPECTED,
        "Split brain: VMs have run at both sites");
    if (repair.equals("StandAlone") || (group.wasStandAlone() && context.unreachable().isEmpty())) {
      found.add(
          raise(
              FindingType.STAND_ALONE,
              "its replicas have stopped connecting",
              ConditionType.REPROTECTING));
    } else if (repair.equals("ReplicasDiffer")) {
      found.add(
          raise(
              FindingType.REPLICAS_DIFFER,
              "its replicas differ, and either copy may be corrupt",
              ConditionType.REPROTECTING));
    }
    ofVms(
            FindingType.RAN_AT_BOTH_SITES,
            "ran at both sites within the last day, and may have damaged file systems",
            vm ->
                vm.ranAtBothSites() != null
                    && vm.ranAtBothSites().restarted()
                    && vm.ranAtBothSites().at().plus(DOUBLE_RUN_WARNING).isAfter(context.now()))
        // The details describe the present, and would read like evidence of the damage.
        .map(finding -> finding.withDetails(List.of()))
        .ifPresent(found::add);
  }

  private void secondPrimaries(String standby) {
    if (!context.secondPrimaries().isEmpty() && context.doubleWriters().isEmpty()) {
      found.add(
          raise(
                  FindingType.SECOND_PRIMARY,
                  "a disk is also open on %s, and a write there would corrupt it"
                      .formatted(standby))
              .withDetails(context.secondPrimaries()));
    }
  }

  private void replication(String standby) {
    if (lacksSecondReplica() && context.unreachable().isEmpty() && !lacksNode()) {
      found.add(raise(FindingType.NO_SECOND_REPLICA, standby + " has no up-to-date replica"));
    }
    ConditionType.REPLICAS_REBUILT
        .in(conditions)
        .ifPresent(_ ->
            found.add(
                raise(FindingType.REPLICAS_REBUILT, "the new cluster lacks replicas")
                    .withDetails(
                        context.rebuilding().stream()
                            .map(disk -> group.id() + ": " + disk)
                            .toList())
                    .withAction(
                        context.rebuildCommands().isEmpty()
                            ? null
                            : Action.run(context.rebuildCommands()))));
  }

  /** A group that cannot fail over for a cause found above gets no second finding for it. */
  private void readiness(String standby) {
    if (isUnexplained()) {
      notRecoverable();
    }
    notReady(ConditionType.READY_FOR_FAILOVER, "a planned failover");
    notReady(ConditionType.READY_FOR_EMERGENCY, "an emergency failover");
    if (!lacksNode()
        && group.vms().noneMatch(vm -> vm.availability() == Availability.CANNOT_WRITE)) {
      ifProblem(
          ConditionType.TOLERATES_STANDBY_LOSS,
          FindingType.PRODUCTION_FREEZES,
          "its VMs would freeze if %s or the link to it failed".formatted(standby));
    }
    if (!lacksNode()
        && ConditionType.READY_FOR_EMERGENCY.reasonIn(conditions).equals("ConfirmationNeeded")) {
      found.add(
          raise(
              FindingType.CONFIRMATION_NEEDED,
              "after a site loss, it can be recovered only once you confirm that the site is off"));
    }
  }

  private boolean isUnexplained() {
    return context.unreachable().isEmpty() && FindingLists.blocker(found).isEmpty();
  }

  private void notRecoverable() {
    if (ConditionType.READY_FOR_EMERGENCY.reasonIn(conditions).equals("NotRecoverable")) {
      Finding finding =
          FindingType.NOT_RECOVERABLE.raise(
              group.subject(),
              group.id() + ": not all of its VMs can be recovered at the other site",
              !context.unreachable().isEmpty());
      boolean isStranded = !context.unreachable().isEmpty();
      Finding detailed =
          finding.withDetails(
              Stream.concat(
                      firstLine(
                          ConditionType.READY_FOR_EMERGENCY
                              .in(conditions)
                              .map(Condition::message)
                              .orElse(""))
                          .stream(),
                      isStranded
                          ? group
                              .vms()
                              .flatMap(ReportedGroup::unusableDisks)
                              .limit(UserText.MAX_NAMED)
                          : SnapshotAdvice.duringResync(group))
                  .toList());
      found.add(isStranded ? SnapshotAdvice.addTo(detailed, group, group.vms()) : detailed);
    }
  }

  private void notReady(ConditionType type, String operation) {
    type.in(conditions)
        .filter(ready -> !ready.status().equals("True") && isUnexplained())
        .ifPresent(ready ->
            found.add(
                Finding.of(
                        Finding.WARNING,
                        ready.reason(),
                        group.subject(),
                        group.id() + " is not ready for " + operation)
                    .withDetails(firstLine(ready.message()))));
  }

  private void upkeep() {
    if (group.vms().anyMatch(vm -> vm.availability() == Availability.RUNNING)
        && group.vms().noneMatch(this::isDownWithNode)) {
      ifProblem(
          ConditionType.REACHABLE, FindingType.NOT_REACHABLE, "clients may not reach its VMs");
    }
    ifProblem(
        ConditionType.POWER_CONTESTED,
        FindingType.POWER_CONTESTED,
        "another tool keeps starting or stopping its VMs");
    ifProblem(
        ConditionType.MIGRATED_AWAY,
        FindingType.MIGRATED_AWAY,
        "a VM was migrated to another cluster");
    if (isUnexplained()) {
      ifProblem(
          ConditionType.SYNCED,
          FindingType.DRIFTED,
          "some of its resources differ at the standby site");
    }
    if (!context.replicationMismatches().isEmpty()) {
      found.add(
          raise(FindingType.REPLICATION_MISMATCH, "DRBD does not replicate as was asked for")
              .withDetails(context.replicationMismatches()));
    }
    if (!context.crashes().isEmpty()) {
      found.add(
          raise(FindingType.EARLIER_CRASH, "writes may have been lost when a node crashed")
              .withDetails(context.crashes()));
    }
    if (!context.unprotectedDisks().isEmpty()) {
      found.add(
          raise(
                  FindingType.UNPROTECTED_DISK,
                  "a failover would leave %s behind"
                      .formatted(count(context.unprotectedDisks().size(), "disk")))
              .withDetails(context.unprotectedDisks()));
    }
    if (!context.unsafeClasses().isEmpty()) {
      found.add(
          raise(FindingType.UNSAFE_STORAGE_CLASS, "its storage settings let LINSTOR lose data")
              .withDetails(context.unsafeClasses()));
    }
    ifProblem(
        ConditionType.SNAPSHOTS_CURRENT,
        FindingType.NO_RECENT_SNAPSHOT,
        "a scheduled snapshot is overdue, has failed, or cannot be restored");
    if (Set.of("", "NeverTested").contains(ConditionType.TESTED.reasonIn(conditions))) {
      found.add(raise(FindingType.NEVER_TESTED, "no test failover has run yet"));
    } else {
      ifProblem(
          ConditionType.TESTED,
          FindingType.NOT_TESTED,
          "its last test failover failed, or is overdue");
    }
  }

  private Optional<Finding> ofVms(
      FindingType type, String predicate, Predicate<MemberStatus> which) {
    List<MemberStatus> vms = group.vms().filter(which).toList();
    if (vms.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        raise(
                type,
                "%d of %s %s: %s"
                    .formatted(
                        vms.size(),
                        count(group.vms().count(), "VM"),
                        predicate,
                        names(vms, MemberStatus::name)))
            .withSubjects(
                vms.stream().map(vm -> Subject.vm(group.id().namespace(), vm.name())).toList())
            .withDetails(vms.stream().limit(UserText.MAX_NAMED).map(this::described).toList()));
  }

  private String described(MemberStatus vm) {
    if (vm.state().equals("Missing")) {
      return DiskFindings.missingVm(group.id(), vm.name());
    }
    if (vm.reason() != null) {
      return vm.name() + ": " + String.join("", firstLine(vm.reason()));
    }
    return vm.availability() == Availability.DOWN
        ? vm.name() + " is " + vm.state().toLowerCase(Locale.ROOT)
        : "";
  }

  private void ifProblem(ConditionType condition, FindingType type, String text) {
    condition.problemIn(conditions).ifPresent(_ -> found.add(raise(type, text, condition)));
  }

  private Finding raise(FindingType type, String text, ConditionType cause) {
    return raise(type, text)
        .withDetails(firstLine(cause.in(conditions).map(Condition::message).orElse("")));
  }

  private Finding raise(FindingType type, String text) {
    return type.raise(group.subject(), group.id() + ": " + text);
  }
}
