package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.diagnosis.Diagnosis;
import io.siterecovery.failover.core.diagnosis.Verdict;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.proof.EmergencyProof;
import io.siterecovery.failover.core.proof.EmergencyProof.Situation;
import io.siterecovery.failover.core.proof.Evidence;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.ProofGap;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Judges an emergency before anything is changed. If its proof would fail after Close, the order is
 * refused now, and the group runs on. Pure.
 */
final class EmergencyPreflight {

    /**
     * With default settings DRBD notices a dead host within 20 s, and its report takes a moment.
     * Until then a site without power looks like a site where only the API server is silent.
     */
    private static final Duration DRBD_NOTICES = Duration.ofSeconds(25);

    /**
     * The runbook has the command for each state of a disk, also if newer data are lost for good.
     */
    private static final String REPAIR =
            "repair what was seen (pgctl explain disk), then order again under another name";

    static MoveCheck judge(GroupId group, Situation situation, Optional<Diagnosis> source) {
        ClusterId from = situation.source();
        String seen = source.map(Diagnosis::described).orElse(from + " is not diagnosed yet");
        Verdict verdict = source.map(Diagnosis::verdict).orElse(Verdict.UNKNOWN);
        if (!situation.sourceAnswers() && verdict == Verdict.API_ONLY_DOWN) {
            Refusal alive = alive(group, from, seen);
            boolean noticed =
                    source.filter(d -> !d.since().plus(DRBD_NOTICES).isAfter(situation.now()))
                            .isPresent();
            return noticed ? new MoveCheck.Wrong(alive) : new MoveCheck.NotYet(alive);
        }
        List<ProofGap> never = EmergencyProof.never(situation);
        if (!never.isEmpty()) {
            return refused(never, never(group, situation.target(), said(never), seen));
        }
        Evidence evidence = EmergencyProof.judge(situation);
        Optional<Refusal> unread = unread(group, source);
        if (!situation.confirmed()
                && evidence.commands().stream()
                        .anyMatch(c -> c.agentCanRun() && PendingCommands.isPromotion(c))) {
            return new MoveCheck.Wrong(promotionUnconfirmed(group, situation.target(), seen));
        }
        if (evidence.lacks().isEmpty()) {
            boolean certain =
                    evidence.rule() != Rule.F
                            || situation.sourceAnswers()
                            || source.filter(EmergencyPreflight::isSilent).isPresent();
            return certain
                    ? new MoveCheck.Sound(evidence.rule())
                    : new MoveCheck.NotYet(unread.orElseGet(() -> notConfirmed(group, from, seen)));
        }
        boolean heard = EmergencyProof.isHeard(situation);
        Refusal refusal = refusal(group, situation, evidence.missing(), seen, heard, unread);
        boolean mayChange =
                !heard
                        || unread.isPresent()
                        || (!situation.sourceAnswers()
                                && source.filter(Diagnosis::confirmed).isEmpty());
        return mayChange ? new MoveCheck.NotYet(refusal) : refused(evidence.lacks(), refusal);
    }

    private static Refusal refusal(
            GroupId group,
            Situation situation,
            List<String> missing,
            String seen,
            boolean heard,
            Optional<Refusal> unread) {
        ClusterId to = situation.target();
        Refusal repair = notProven(group, to, missing, seen);
        boolean forceHelps =
                heard
                        && !situation.confirmed()
                        && EmergencyProof.judge(situation.asConfirmed()).lacks().stream()
                                .allMatch(ProofGap::mayPass);
        if (!forceHelps) {
            return repair;
        }
        return situation.sourceAnswers()
                ? repair.next(
                        "%s. To move it without the hosts of %s that were seen, %s",
                        repair.next(), to, NextStep.confirmed(group, to))
                : unread.orElseGet(() -> unconfirmed(group, situation.source(), to, missing, seen));
    }

    /**
     * Whether the source does not answer, for certain. After a start of the control plane a live
     * site looks silent until its objects are listed; then its VMs can be stopped.
     */
    private static boolean isSilent(Diagnosis source) {
        return source.confirmed() && source.unread().isEmpty();
    }

    /** Refuses at once, unless all gaps may close by themselves. */
    private static MoveCheck refused(List<ProofGap> lacks, Refusal why) {
        return lacks.stream().allMatch(ProofGap::mayPass)
                ? new MoveCheck.NotYet(why)
                : new MoveCheck.Wrong(why);
    }

    private static Refusal alive(GroupId group, ClusterId from, String seen) {
        return Refusal.of(
                        "ApiOnlyDown",
                        "only the API of %s is silent: the VMs of %s are alive there and writing,"
                                + " or a live host can start them again; nothing was changed",
                        from,
                        group)
                .next(
                        "repair that API server; an emergency would only interrupt the VMs. If they"
                                + " have to move before that, power off their hosts, then order"
                                + " again under another name")
                .seen(List.of(seen));
    }

    private static Refusal never(GroupId group, ClusterId to, List<String> faults, String seen) {
        return Refusal.of(
                        "NeverSafe",
                        "%s may not start on %s as its disks are, and force does not change that",
                        group,
                        to)
                .next(REPAIR)
                .seen(first(seen, faults));
    }

    private static Refusal notConfirmed(GroupId group, ClusterId from, String seen) {
        return Refusal.of(
                        "NotSilentForSure",
                        "it is not certain that %s is lost, so %s stays where it is",
                        from,
                        group)
                .next(
                        "when kubectl get protectionzones -A on the quorum cluster shows it as"
                                + " SiteDown, order again under another name")
                .seen(List.of(seen));
    }

    /**
     * The refusal for a source that answers, but whose objects cannot be read. A user's word is not
     * enough there: the cluster may start VMs on other hosts, and nothing would stop them. Without
     * its API server, VMs that run there run on, so both have to be off.
     */
    private static Optional<Refusal> unread(GroupId group, Optional<Diagnosis> source) {
        return source.filter(site -> !site.unread().isEmpty())
                .map(
                        site ->
                                Refusal.of(
                                                "NotSilentForSure",
                                                "%s answers, but the control plane cannot read all"
                                                        + " of its objects, so it cannot stop %s"
                                                        + " there",
                                                site.site(),
                                                group)
                                        .next(
                                                "see whether its API server is sound and gives the"
                                                        + " control plane's account its rights"
                                                        + " (rbac-workload.yaml). If that cannot be"
                                                        + " mended, switch that API server off, so"
                                                        + " that nothing starts there, and make sure"
                                                        + " that %s runs nothing of %s (power off its"
                                                        + " hosts, or cut its storage network); then"
                                                        + " order again with force: true under"
                                                        + " another name",
                                                site.site(), group)
                                        .seen(List.of(site.unread())));
    }

    private static Refusal notProven(
            GroupId group, ClusterId to, List<String> missing, String seen) {
        return Refusal.of(
                        "DataNotProven",
                        "%s may not start on %s: nothing proves that its disks there are complete",
                        group,
                        to)
                .next(REPAIR)
                .seen(first(seen, missing));
    }

    private static Refusal unconfirmed(
            GroupId group, ClusterId from, ClusterId to, List<String> missing, String seen) {
        return Refusal.of(
                        "ConfirmationNeeded",
                        "%s is silent, and nothing proves that %s has stopped there",
                        from,
                        group)
                .next(
                        "make sure that %s runs nothing of it (power it off, or cut its storage"
                                + " network), then order again with force: true. To do so, %s",
                        from, NextStep.confirmed(group, to))
                .seen(first(seen, missing));
    }

    /** Refused before the VMs are stopped, because they could not start at the target. */
    private static Refusal promotionUnconfirmed(GroupId group, ClusterId to, String seen) {
        return Refusal.of(
                        "ConfirmationNeeded",
                        "DRBD on %s has no quorum for disks of %s, and node agents force a promotion only after your confirmation",
                        to,
                        group)
                .next(
                        "to continue with the data on %s, run pgctl failover %s -n %s --emergency --force",
                        to, group.name(), group.namespace())
                .seen(List.of(seen));
    }

    private static List<String> first(String seen, List<String> faults) {
        return Stream.concat(Stream.of(seen), faults.stream()).toList();
    }

    private static List<String> said(List<ProofGap> lacks) {
        return lacks.stream().map(ProofGap::what).toList();
    }

    private EmergencyPreflight() {}
}
