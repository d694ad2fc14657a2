package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.failover.PartialMove.Answer;
import io.siterecovery.failover.core.failover.Preflight.Seen;
import io.siterecovery.failover.core.failover.Preflight.Subject;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.proof.EmergencyProof;
import io.siterecovery.failover.core.proof.EmergencyProof.Situation;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Decides which VMs an order can take from one site to another, before anything is changed. */
record Candidates(
        FailoverOrder order, Seen seen, Subject.Known group, ClusterId source, ClusterId target) {

    /**
     * @param over the deadline has passed, so missing facts are not waited for any more
     */
    Answer toMove(boolean over) {
        Set<String> leftBefore = new TreeSet<>(ownership().leftBehindAt(source));
        Set<String> moving = members();
        moving.removeAll(leftBefore);
        Optional<Refusal> lost =
                group.parts().of(moving).stuck().onLostHosts(group.group(), source, target);
        if (order.isEmergency() && !order.isForced() && lost.isPresent()) {
            // The VMs on the lost hosts are the reason for the order: moving only the others would
            // leave them down.
            return new PartialMove.Stays(
                    group.seen().stuck().hostsStayAway()
                            ? new MoveCheck.Wrong(lost.get())
                            : new MoveCheck.NotYet(lost.get()));
        }
        PartialMove parting = new PartialMove(this::all, this::judge, target);
        Answer answer = order.mayPart() ? parting.each(moving, over) : whole(parting, moving, over);
        leftBefore.retainAll(members());
        return leftBefore.isEmpty() ? answer : answer.and(unfit(leftBefore));
    }

    /**
     * Moves all VMs or none. If only some could go, the refusal says so and names what keeps the
     * others.
     */
    private static Answer whole(PartialMove parting, Set<String> vms, boolean over) {
        Answer whole = parting.whole(vms);
        return whole instanceof PartialMove.Stays(MoveCheck.Wrong(var why))
                        && parting.each(vms, over) instanceof PartialMove.Goes(var left)
                ? new PartialMove.Stays(new MoveCheck.Wrong(PreflightRefusals.orWithout(why, left)))
                : whole;
    }

    /** Decides which VMs that were left behind can follow now. */
    Answer toRecall(Set<String> behind, boolean over) {
        return new PartialMove(this::all, this::judge, target).each(behind, over);
    }

    /** VMs that lack a definition or a node at the target, so that they cannot start there. */
    List<LeftBehind> unfit(Set<String> vms) {
        return vms.stream()
                .flatMap(
                        vm -> {
                            List<MissingPrerequisite> lacks =
                                    group.parts().of(Set.of(vm)).missingAtTarget();
                            return lacks.isEmpty()
                                    ? Stream.of()
                                    : Stream.of(
                                            new LeftBehind(
                                                    vm, MissingPrerequisite.remedy(lacks, target)));
                        })
                .toList();
    }

    Set<String> members() {
        Set<String> names = new TreeSet<>();
        group.seen().sides().values().stream()
                .flatMap(side -> side.vms().stream())
                .map(Vm::name)
                .forEach(names::add);
        return names;
    }

    private GroupSeen all(Set<String> vms) {
        return vms.containsAll(members()) ? group.seen() : group.parts().of(vms);
    }

    private Ownership ownership() {
        return group.seen().ownership().orElseThrow();
    }

    private MoveCheck judge(GroupSeen part) {
        return order.isEmergency() ? emergency(part) : planned(part);
    }

    private MoveCheck planned(GroupSeen part) {
        Readiness readiness = Readiness.of(group.group(), part, source, target);
        if (!readiness.wrong().isEmpty()) {
            return new MoveCheck.Wrong(Readiness.together(readiness.wrong()));
        }
        return readiness.notYet().isEmpty()
                ? new MoveCheck.Sound(Rule.P)
                : new MoveCheck.NotYet(Readiness.together(readiness.notYet()));
    }

    /**
     * In an emergency the source may be silent, the group may be Failed, and the replication may be
     * interrupted: none of these alone prevents the move.
     */
    private MoveCheck emergency(GroupSeen part) {
        if (!Readiness.answers(part, target)) {
            return new MoveCheck.NotYet(PreflightRefusals.targetSilent(target, seen.clusters()));
        }
        if (!part.missingAtTarget().isEmpty()) {
            Refusal lacks =
                    Readiness.definitionsMissing(group.group(), target, part.missingAtTarget());
            boolean mayCome =
                    part.copying()
                            && !part.missingAtTarget().stream()
                                    .allMatch(MissingPrerequisite::nowhere);
            return mayCome ? new MoveCheck.NotYet(lacks) : new MoveCheck.Wrong(lacks);
        }
        Optional<Refusal> attached = part.stuck().attached(group.group(), source);
        if (attached.isPresent() && Readiness.answers(part, source)) {
            return new MoveCheck.NotYet(attached.get());
        }
        return EmergencyPreflight.judge(
                group.group(),
                situation(part),
                seen.clusters().getOrDefault(source, Optional.empty()));
    }

    /** Flaws of target hosts that an emergency with {@code force: true} ignores. */
    List<String> passedOver() {
        return order.isEmergency()
                ? EmergencyProof.judge(situation(group.seen())).passedOver()
                : List.of();
    }

    private Situation situation(GroupSeen part) {
        return new Situation(
                part.replication(),
                source,
                target,
                Optional.empty(),
                Readiness.answers(part, source),
                Optional.empty(),
                order.isForced(),
                seen.now());
    }
}
