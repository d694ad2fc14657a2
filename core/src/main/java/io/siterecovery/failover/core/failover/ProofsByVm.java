package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.proof.DrbdCommand;
import io.siterecovery.failover.core.proof.DrbdCommands;
import io.siterecovery.failover.core.proof.Evidence;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.ProofGap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Collects the proofs of VMs that are judged one by one. */
final class ProofsByVm {

    private final Set<String> proven = new TreeSet<>();
    private final Map<String, Evidence> others = new TreeMap<>();
    private final Set<String> passedOver = new TreeSet<>();
    private Rule weakest = Rule.P;

    void count(String vm, Evidence evidence) {
        if (evidence.holds()) {
            proven.add(vm);
            passedOver.addAll(evidence.passedOver());
            weakest = weakest.compareTo(evidence.rule()) < 0 ? evidence.rule() : weakest;
        } else {
            others.put(vm, evidence);
        }
    }

    boolean anyProven() {
        return !proven.isEmpty();
    }

    /** The weakest rule among the proven VMs, which relies most on a user's confirmation. */
    Rule rule() {
        return weakest;
    }

    List<String> passedOver() {
        return List.copyOf(passedOver);
    }

    /** Whether at least one more VM may soon be proven without a user's action. */
    boolean anyMayPass() {
        return others.values().stream()
                .anyMatch(
                        e ->
                                !e.lacks().isEmpty()
                                        && e.lacks().stream().allMatch(ProofGap::mayPass));
    }

    /** Commands for VMs that need nothing else. */
    List<DrbdCommand> commands() {
        return others.values().stream()
                .filter(ProofsByVm::onlyWaitsForPeople)
                .flatMap(e -> e.commands().stream())
                .distinct()
                .toList();
    }

    List<LeftBehind> unproven(ClusterId target) {
        return left(target, _ -> true);
    }

    /** VMs that lack more than a user's command. */
    List<LeftBehind> lacking(ClusterId target) {
        return left(target, evidence -> !onlyWaitsForPeople(evidence));
    }

    private List<LeftBehind> left(ClusterId target, Predicate<Evidence> which) {
        return others.entrySet().stream()
                .filter(e -> which.test(e.getValue()))
                .map(e -> new LeftBehind(e.getKey(), why(e.getValue(), target)))
                .toList();
    }

    private static boolean onlyWaitsForPeople(Evidence evidence) {
        return evidence.lacks().isEmpty();
    }

    private static String why(Evidence evidence, ClusterId target) {
        return onlyWaitsForPeople(evidence)
                ? "%s; then fail over to %s again"
                        .formatted(DrbdCommands.manualAction(evidence.commands()), target)
                : "%s; when that is mended, order again to %s"
                        .formatted(Refusal.shown(evidence.missing()), target);
    }
}
