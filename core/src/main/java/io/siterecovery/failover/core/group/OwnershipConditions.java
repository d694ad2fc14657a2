package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.group.GroupConditions.condition;

import io.siterecovery.failover.core.failover.NextStep;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.model.Condition;
import java.util.List;
import java.util.Optional;

/**
 * The conditions Owned and Fenced: which site holds a group, and whether the other site is
 * prevented from starting it.
 */
record OwnershipConditions(GroupObservation seen) {

    /** Reason of a condition while the cluster is being asked for the answer. */
    static final String ASKED = "Asked";

    private static final String STOPPED = "Stopped";

    Condition owned() {
        Optional<String> frozen = GroupPolicy.frozenBy(seen);
        if (frozen.isPresent()) {
            return condition(
                    "Owned",
                    "Unknown",
                    "Frozen",
                    frozen.get()
                            + ", later than what the quorum cluster knows; nothing is touched. "
                            + HolderSelection.byHand(seen).orElseGet(this::forget));
        }
        Holder holder =
                seen.ownership().map(o -> o.ownership().holder()).orElse(new Holder.Unclaimed());
        return switch (holder) {
            case Holder.At(var at) -> condition("Owned", "True", "Held", "may run on " + at);
            case Holder.Moving(var from, var to) -> moving(from, to);
            case Holder.Unclaimed() ->
                    condition(
                            "Owned",
                            "False",
                            "Unclaimed",
                            HolderSelection.byHand(seen)
                                    .or(() -> HolderSelection.obstacle(seen))
                                    .orElse(
                                            "not yet seen running on exactly one site; nothing is"
                                                    + " started or stopped until then"));
        };
    }

    private String forget() {
        return "If VMs were force-started, or it was restored from a backup, run pgctl unfreeze. Without pgctl: kubectl delete groupownership "
                + seen.group().ownershipName()
                + " -n dr-"
                + seen.deployment()
                + ", and the site with the latest claims holds the group again";
    }

    /** If no operation moves the group, a user may have to act. */
    private Condition moving(ClusterId from, ClusterId to) {
        boolean moved = seen.ownership().flatMap(o -> o.ownership().lock()).isPresent();
        return moved
                ? condition("Owned", "False", "Moving", "moving from " + from + " to " + to)
                : condition(
                        "Owned",
                        "False",
                        "LeftBetween",
                        "runs nowhere: an operation ended between "
                                + from
                                + " and "
                                + to
                                + "; "
                                + NextStep.leftBetween(seen.group(), from, to, seen.deployment()));
    }

    /**
     * Present while the group is stopped on purpose. The object on the standby site always says
     * {@code stopped}, so without this the desired state would be lost with the active site.
     *
     * @param old the stored conditions, which stay while the desired state is unknown
     */
    Optional<Condition> stopped(List<Condition> old) {
        Optional<Ownership> ownership = seen.ownership().map(OwnershipSeen::ownership);
        Optional<Boolean> stopped =
                ownership
                        .flatMap(Ownership::meant)
                        .map(Ownership.Meant.STOPPED::equals)
                        .or(
                                () ->
                                        ownership
                                                .flatMap(o -> o.holder().home())
                                                .flatMap(seen::site)
                                                .flatMap(Site::copy)
                                                .map(
                                                        copy ->
                                                                "stopped"
                                                                        .equals(
                                                                                copy.spec()
                                                                                        .desiredState())));
        return stopped.orElseGet(() -> old.stream().anyMatch(c -> c.type().equals(STOPPED)))
                ? Optional.of(
                        condition(
                                STOPPED,
                                "True",
                                "DesiredState",
                                "desiredState is stopped at the active site"))
                : Optional.empty();
    }

    /** Whether the site that does not hold the group is prevented from starting its VMs. */
    Optional<Condition> fenced() {
        Optional<ClusterId> holder = seen.holder();
        if (holder.isEmpty()) {
            return Optional.empty();
        }
        return seen.sites().stream()
                .filter(s -> !s.cluster().equals(holder.get()))
                .findFirst()
                .map(this::fenced);
    }

    private Condition fenced(Site other) {
        if (!other.known()) {
            return condition(
                    "Fenced",
                    "Unknown",
                    "Pending",
                    other.cluster() + " was not reached; only DRBD holds it");
        }
        MisplacedMembers misplaced = new MisplacedMembers(seen);
        boolean listed =
                other.members().stream()
                        .filter(m -> !misplaced.includes(other, m))
                        .allMatch(m -> other.fencedBy(m.name()).isPresent());
        if (!listed) {
            return condition("Fenced", "False", "Pending", "being fenced on " + other.cluster());
        }
        if (other.fenceHolds().isEmpty()) {
            return condition(
                    "Fenced",
                    "True",
                    ASKED,
                    other.cluster() + " is being asked whether it refuses to start VMs");
        }
        return other.fenceHolds().get()
                ? condition(
                        "Fenced",
                        "True",
                        "Admission",
                        other.cluster() + " refuses to start the VMs")
                : condition(
                        "Fenced",
                        "True",
                        "Reactive",
                        "no admission policy on "
                                + other.cluster()
                                + ": VMs started there are stopped again within seconds");
    }
}
