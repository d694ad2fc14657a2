package io.siterecovery.failover.core.plan.model;

import io.siterecovery.common.SiteRecoveries;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.failover.FailoverTimeouts;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.testfailover.CloneNames;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.RecoveryDecisionSpec;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.RunNames;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A RecoveryRun as it is stored. */
public record Run(String name, ObjectMeta meta, RecoveryRunSpec spec, RecoveryRunStatus status) {

  /** How often an unfinished run must be reconciled, so that its status does not look stale. */
  public static final Duration HEARTBEAT_INTERVAL = Duration.ofMinutes(1);

  private static final int MAX_PREFIX = 200;

  public static Run of(String name, CustomResourceFact fact) {
    return new Run(
        name,
        fact.meta(),
        ResourceJson.read("spec", fact.spec(), RecoveryRunSpec.class),
        ResourceJson.read("status", fact.status(), RecoveryRunStatus.class));
  }

  public Run with(RecoveryRunStatus next) {
    return new Run(name, meta, spec, next);
  }

  public String type() {
    return Objects.requireNonNullElse(spec.type(), RecoveryRunSpec.PLANNED);
  }

  public boolean isEmergency() {
    return type().equals(RecoveryRunSpec.EMERGENCY);
  }

  public boolean isTest() {
    return type().equals(RecoveryRunSpec.TEST);
  }

  /** Whether it has groups that follow their own plans. {@code SitePolicy} decides such a run. */
  public boolean isSiteRecovery() {
    return SiteRecoveries.includes(spec);
  }

  public boolean isUnattended() {
    return Boolean.TRUE.equals(spec.unattended());
  }

  /**
   * The entries of {@code spec.groups}, or those that the run chose; of several for one group, the
   * first.
   */
  public List<RecoveryRunSpec.Group> listed() {
    Set<GroupId> visited = new HashSet<>();
    return Optional.ofNullable(spec.groups())
        .or(() -> Optional.ofNullable(status.plan()).map(RecoveryRunStatus.Plan::groups))
        .orElse(List.of())
        .stream()
        .filter(group -> visited.add(idOf(group)))
        .toList();
  }

  public static GroupId idOf(RecoveryRunSpec.Group group) {
    return new GroupId(group.namespace(), group.name());
  }

  /** The plans that a site recovery follows. Each takes one of its steps. */
  public List<String> plans() {
    return listed().stream()
        .filter(_ -> isSiteRecovery())
        .flatMap(group -> Stream.ofNullable(group.plan()))
        .distinct()
        .limit(RecoveryPlanSpec.MAX_STEPS)
        .toList();
  }

  public boolean isForced(GroupId group) {
    return Boolean.TRUE.equals(spec.force())
        || listed().stream()
            .anyMatch(own -> idOf(own).equals(group) && Boolean.TRUE.equals(own.force()));
  }

  /**
   * What a run creates inherits its timeouts, its requester and its latest confirmation.
   *
   * @param decisions including those that are not stored yet
   */
  public Map<String, String> childAnnotations(List<RecoveryRunStatus.Decision> decisions) {
    Map<String, String> annotations = new TreeMap<>(meta.annotations());
    annotations
        .keySet()
        .retainAll(FailoverTimeouts.NAMES.stream().map(ApiGroups.PREFIX::concat).toList());
    annotations.put(ApiGroups.RUN_UID, meta.uid());
    decisions.reversed().stream()
        .filter(decision -> decision.action() == RecoveryDecisionSpec.Action.CONFIRM)
        .findFirst()
        .ifPresent(decision -> annotations.put(ApiGroups.CONFIRMATION_UID, decision.uid()));
    return annotations;
  }

  /** The name of the run in which a site recovery follows a plan. Users have to type it. */
  public String childRunName(String plan) {
    String prefix = plan.length() <= MAX_PREFIX ? plan : "plan" + CloneNames.apart(plan).suffix();
    return "%s-%.8s".formatted(prefix, meta.uid().replace("-", ""));
  }

  public String testNamespace() {
    return Objects.requireNonNullElse(spec.testNamespace(), CloneNames.DEFAULT_NAMESPACE);
  }

  /**
   * The names of a namespace's copies in a test. Those of the plan's first namespace are unchanged.
   */
  public CloneNames copyNames(String namespace) {
    return namespace.equals(namespaces().getFirst())
        ? CloneNames.UNCHANGED
        : CloneNames.apart(namespace);
  }

  /** The groups of a run that has started, in start order. */
  public List<GroupId> groups() {
    return plan().stages().stream()
        .flatMap(stage -> stage.namedGroups().stream())
        .map(group -> new GroupId(group.namespace(), group.name()))
        .toList();
  }

  public List<String> namespaces() {
    return groups().stream().map(GroupId::namespace).distinct().toList();
  }

  /** The heartbeat to store. It moves once an interval, so that a waiting run is rarely written. */
  public Instant heartbeat(Instant now) {
    Instant last = status.heartbeatAt();
    return last != null && now.isBefore(last.plus(HEARTBEAT_INTERVAL)) ? last : now;
  }

  /** Whether the next decision needs the target's capacity. */
  public boolean needsCapacity() {
    return status.suspended() == null;
  }

  /** The site of each hook that is running, by its Job. */
  public Map<String, ClusterId> runningHooks() {
    Map<String, ClusterId> jobs = new TreeMap<>();
    for (RecoveryRunStatus.Step step : steps()) {
      if (!step.isGroup()
          && !isSiteRecovery()
          && !Steps.isReachableStep(step)
          && step.state() == RecoveryRunStatus.StepState.RUNNING) {
        jobs.put(Objects.requireNonNull(step.child()), siteOf(step.name()));
      }
    }
    return jobs;
  }

  public ClusterId siteOf(String step) {
    return Hook.of(plan()).stream()
            .anyMatch(hook -> hook.atSource() && hook.step().name().equals(step))
        ? source()
        : target();
  }

  /** Whether a user has asked a finished run to restart the VMs that it suspended. */
  public boolean awaitsRelease() {
    return hasEnded()
        && Boolean.TRUE.equals(spec.release())
        && status.releasedAt() == null
        && !suspended().isEmpty();
  }

  public List<String> suspended() {
    return Objects.requireNonNullElse(status.suspended(), List.of());
  }

  public boolean isDryRun() {
    return Boolean.TRUE.equals(spec.dryRun());
  }

  public boolean isCancelled() {
    return meta.deleting() || Boolean.TRUE.equals(spec.cancel());
  }

  /** Whether its plan is resolved and stored. */
  public boolean hasStarted() {
    return status.plan() != null;
  }

  public boolean hasEnded() {
    return status.state() != null;
  }

  /** The resolved plan of a run that has started. */
  public RecoveryPlanSpec plan() {
    return Objects.requireNonNull(status.plan()).resolved();
  }

  /** The problems of the plan that an emergency run goes on without. */
  public List<String> unresolved() {
    return Objects.requireNonNullElse(
        Objects.requireNonNull(status.plan()).unresolved(), List.of());
  }

  public ClusterId source() {
    return new ClusterId(Objects.requireNonNull(status.sourceCluster()));
  }

  public ClusterId target() {
    return new ClusterId(Objects.requireNonNull(status.targetCluster()));
  }

  public List<RecoveryRunStatus.Step> steps() {
    return Objects.requireNonNullElse(status.steps(), List.of());
  }

  public List<RecoveryRunStatus.Decision> decisions() {
    return Objects.requireNonNullElse(status.decisions(), List.of());
  }

  /** The name of an attempt's Failover. The next instance derives the same one, and finds it. */
  public String childName(GroupId group, int attempt) {
    return childName(group.ownershipName(), attempt);
  }

  /** The Job of an attempt, as {@code <namespace>/<name>}. Its name must fit into a label. */
  public String jobName(RecoveryPlanSpec.Step hook, int attempt) {
    String namespace =
        isTest() && hook.probe() != null ? testNamespace() : Hook.object(hook).namespace();
    String step =
        hook.name().length() <= 40
            ? hook.name()
            : hook.name().substring(0, 30) + CloneNames.apart(hook.name()).suffix();
    return namespace + "/" + childName(step, attempt);
  }

  /** Whether the Failover is that of one of the step's attempts. */
  public boolean isChild(RecoveryRunStatus.Step step, String failover) {
    return IntStream.rangeClosed(1, step.attempt())
        .mapToObj(attempt -> childName(GroupId.parse(step.name()), attempt))
        .anyMatch(failover::equals);
  }

  private String childName(String step, int attempt) {
    return RunNames.child(meta.uid(), step, attempt);
  }
}
