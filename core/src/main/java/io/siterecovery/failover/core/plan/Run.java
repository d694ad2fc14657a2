package io.siterecovery.failover.core.plan;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.testfailover.CopyNames;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ResourceJson;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** A RecoveryRun as it is stored. */
public record Run(String name, ObjectMeta meta, RecoveryRunSpec spec, RecoveryRunStatus status) {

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

    /** Whether its groups fail over independently, like plain Failovers. */
    public boolean isIndependent() {
        return spec.groups() != null;
    }

    public String testNamespace() {
        return Objects.requireNonNullElse(spec.testNamespace(), CopyNames.DEFAULT_NAMESPACE);
    }

    /**
     * The names of a namespace's copies in a test. Those of the plan's first namespace are
     * unchanged.
     */
    public CopyNames copyNames(String namespace) {
        return namespace.equals(namespaces().getFirst())
                ? CopyNames.UNCHANGED
                : CopyNames.apart(namespace);
    }

    /** The groups of a run that has started, in start order. */
    public List<GroupId> groups() {
        return plan().stages().stream()
                .flatMap(stage -> stage.namedGroups().stream())
                .map(group -> new GroupId(group.namespace(), group.name()))
                .toList();
    }

    List<String> namespaces() {
        return groups().stream().map(GroupId::namespace).distinct().toList();
    }

    /** Whether the next decision needs the target's capacity. */
    public boolean needsRoom() {
        return status.suspended() == null && !isIndependent();
    }

    /** The site of each hook that is running, by its Job. */
    public Map<String, ClusterId> runningHooks() {
        Map<String, ClusterId> jobs = new TreeMap<>();
        for (RecoveryRunStatus.Step step : steps()) {
            if (!step.isGroup()
                    && !ReachableStep.is(step)
                    && step.state() == RecoveryRunStatus.StepState.RUNNING) {
                jobs.put(Objects.requireNonNull(step.child()), siteOf(step.name()));
            }
        }
        return jobs;
    }

    ClusterId siteOf(String step) {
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
    List<String> unresolved() {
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
    String jobName(RecoveryPlanSpec.Step hook, int attempt) {
        String namespace =
                isTest() && hook.probe() != null ? testNamespace() : Hook.object(hook).namespace();
        String step =
                hook.name().length() <= 40
                        ? hook.name()
                        : hook.name().substring(0, 30) + CopyNames.apart(hook.name()).suffix();
        return namespace + "/" + childName(step, attempt);
    }

    private String childName(String step, int attempt) {
        String uid = meta.uid().replace("-", "");
        return "run-%s-%s-%d"
                .formatted(uid.substring(0, Math.min(12, uid.length())), step, attempt);
    }
}
