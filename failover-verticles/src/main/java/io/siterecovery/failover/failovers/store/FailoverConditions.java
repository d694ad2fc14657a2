package io.siterecovery.failover.failovers.store;

import io.siterecovery.failover.core.failover.FailoverOrder;
import io.siterecovery.failover.core.failover.FailoverPlan;
import io.siterecovery.failover.core.failover.FailoverState;
import io.siterecovery.failover.core.failover.FailoverState.AwaitingOperator;
import io.siterecovery.failover.core.failover.FailoverState.Closing;
import io.siterecovery.failover.core.failover.FailoverState.Completed;
import io.siterecovery.failover.core.failover.FailoverState.Failed;
import io.siterecovery.failover.core.failover.FailoverState.Granting;
import io.siterecovery.failover.core.failover.FailoverState.Pending;
import io.siterecovery.failover.core.failover.FailoverState.Proving;
import io.siterecovery.failover.core.failover.FailoverState.Rehearsed;
import io.siterecovery.failover.core.failover.FailoverState.RemovingTaints;
import io.siterecovery.failover.core.failover.FailoverState.RollingBack;
import io.siterecovery.failover.core.failover.FailoverState.StartingVms;
import io.siterecovery.failover.core.failover.FailoverState.StoppingVms;
import io.siterecovery.failover.core.failover.LeftBehind;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.taint.TaintRemovalPlan;
import io.siterecovery.failover.failovers.store.FailoverRecords.Stored;
import io.siterecovery.model.Condition;
import io.siterecovery.model.FailoverStatus;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The conditions of a Failover. A condition stays true until an undo or the end of the failover
 * sets it to false.
 */
final class FailoverConditions {

    private static final String PASSED_OVER =
            "taints removed by force although these groups have running VMs there: ";

    private static final String OVERRIDDEN = "SafetyOverridden";
    private static final String CONFIRMED = "Confirmed";

    private static final String ORDERED = " (ordered with force through ";

    /** The reason if an admission policy of the cluster refuses to start the VMs. */
    private static final String ADMISSION = "Admission";

    private final Map<String, Condition> all = new LinkedHashMap<>();
    private final FailoverOrder order;
    private final Instant now;

    private FailoverConditions(FailoverOrder order, @Nullable List<Condition> before, Instant now) {
        this.order = order;
        if (before != null) {
            before.forEach(c -> all.put(c.type(), c));
        }
        this.now = now;
    }

    static List<Condition> of(Stored stored, FailoverState next, Progress progress, Instant now) {
        FailoverStatus before = stored.status();
        FailoverConditions conditions =
                new FailoverConditions(stored.order(), before.conditions(), now);
        conditions.reach(next, progress, String.valueOf(before.sourceCluster()));
        if (progress.program() != null) {
            conditions.onTheWordOf(progress.program());
        }
        return List.copyOf(conditions.all.values());
    }

    private void reach(FailoverState next, Progress progress, String source) {
        switch (next) {
            case Pending _, Closing _, AwaitingOperator _ -> {}
            case StoppingVms s -> {
                locked(s.plan());
                fenced(s.plan(), progress.fence());
            }
            case Proving s -> {
                locked(s.plan());
                if (!all.containsKey("SourceFenced")) {
                    set(
                            "SourceFenced",
                            "Unknown",
                            "Pending",
                            s.plan().source() + " was not reached; only DRBD holds it");
                }
            }
            case Granting s -> proven(s);
            case RemovingTaints s -> {
                set("Granted", "True", "Granted", "to " + s.plan().target());
                untainted(s.work());
            }
            case StartingVms s -> {
                set("Granted", "True", "Granted", "to " + s.plan().target());
                leftBehind(s.plan());
                s.work().ifPresent(this::untainted);
            }
            case RollingBack _ -> {
                // The source stays fenced until it has the group again.
                if (progress.closedEpoch() == null) {
                    givenBack(source);
                }
            }
            case Completed _ when order.isReprotect() ->
                    ended("True", "Completed", FailoverStatuses.message(order, next));
            case Completed c -> {
                leftBehind(c.plan());
                set("TargetRunning", "True", "Running", "on " + c.plan().target());
                ended("True", "Completed", FailoverStatuses.message(order, next));
            }
            case Rehearsed _ -> ended("True", "DryRun", FailoverStatuses.message(order, next));
            case Failed f -> {
                if (f.undone()) {
                    givenBack(source);
                    set("RolledBack", "True", "Undone", "given back");
                }
                ended("False", f.why().reason(), FailoverStatuses.message(order, next));
            }
        }
    }

    private void locked(FailoverPlan plan) {
        set("LockHeld", "True", "Closed", plan.group() + " is ours");
    }

    /**
     * @param by absent if this instance has not checked the fence; the condition then stays as it
     *     is
     */
    private void fenced(FailoverPlan plan, @Nullable String by) {
        if (by == null && all.containsKey("SourceFenced")) {
            return;
        }
        if (ADMISSION.equals(by)) {
            set("SourceFenced", "True", ADMISSION, "VMs cannot be started on " + plan.source());
        } else {
            set(
                    "SourceFenced",
                    "True",
                    "Reactive",
                    "no admission policy on "
                            + plan.source()
                            + ": VMs started there are stopped again within seconds");
        }
    }

    private void proven(Granting s) {
        String source = s.plan().source().name();
        String how =
                switch (s.by()) {
                    case P -> "nothing runs on " + source + ", all data is on " + s.plan().target();
                    case R -> "nothing runs on " + source;
                    case Q -> "DRBD's quorum lets nothing on " + source + " write any more";
                    case F ->
                            "hosts of %s are silent, and a human has confirmed that they are off"
                                    .formatted(source);
                };
        set("SourceStopped", "True", s.by().name(), how);
        if (s.by() == Rule.F) {
            set(
                    OVERRIDDEN,
                    "True",
                    CONFIRMED,
                    "nothing proved that "
                            + source
                            + " had stopped: confirmed by the user who ordered this with force"
                            + (s.passedOver().isEmpty() ? "" : "; " + without(s)));
        } else if (!s.passedOver().isEmpty()) {
            set(OVERRIDDEN, "True", "HostsPassedOver", without(s));
        }
    }

    private static String without(Granting s) {
        return "hosts passed over, since another one at %s has all data: %s"
                .formatted(s.plan().target(), String.join(", ", s.passedOver()));
    }

    private void leftBehind(FailoverPlan plan) {
        if (!plan.leftBehind().isEmpty()) {
            set(
                    "LeftBehind",
                    "True",
                    "HeldStopped",
                    (plan.holdsLeftBehind()
                                    ? "held stopped on both sites: "
                                    : "not started on " + plan.target() + ": ")
                            + LeftBehind.shown(plan.leftBehind()));
        }
    }

    private void givenBack(String source) {
        String message = source + " holds the group again";
        takeBack("SourceFenced", "GivenBack", message);
        takeBack("SourceStopped", "GivenBack", message);
    }

    private void ended(String succeeded, String reason, String message) {
        takeBack("LockHeld", "Released", "the operation has ended");
        set("Succeeded", succeeded, reason, message);
    }

    private void untainted(TaintRemovalPlan work) {
        if (!work.waitsFor().isEmpty()) {
            set("TaintsRemoved", "False", "Waiting", work.waitsFor());
        } else if (!work.removed().isEmpty()) {
            set("TaintsRemoved", "True", "Removed", String.join(", ", work.removed()));
        }
        if (!work.despite().isEmpty()) {
            overridden(work.despite());
        }
    }

    /** Other skipped VMs stay in the condition. */
    private void overridden(List<String> groups) {
        String forced = PASSED_OVER + String.join(", ", groups);
        Optional<Condition> before =
                Optional.ofNullable(all.get(OVERRIDDEN))
                        .filter(c -> !c.reason().equals("TaintsRemoved"));
        set(
                OVERRIDDEN,
                "True",
                before.map(Condition::reason).orElse("TaintsRemoved"),
                before.map(c -> c.message().split("; " + PASSED_OVER, 2)[0] + "; " + forced)
                        .orElse(forced));
    }

    /** The field manager's name is what the program calls itself. It is not verified. */
    private void onTheWordOf(String orderer) {
        Condition overridden = all.get(OVERRIDDEN);
        if (overridden != null && !overridden.message().contains(ORDERED)) {
            String message = overridden.message() + ORDERED + orderer + ", unverified)";
            set(OVERRIDDEN, "True", overridden.reason(), message);
        }
    }

    /** Sets a condition to false, if it was ever true. */
    private void takeBack(String type, String reason, String message) {
        if (all.containsKey(type)) {
            set(type, "False", reason, message);
        }
    }

    private void set(String type, String status, String reason, String message) {
        Condition old = all.get(type);
        Instant since =
                old != null && old.status().equals(status) && old.lastTransitionTime() != null
                        ? old.lastTransitionTime()
                        : now;
        all.put(type, new Condition(type, status, reason, message, since, null));
    }
}
