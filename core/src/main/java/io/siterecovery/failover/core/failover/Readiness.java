package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.failover.GroupSeen.Health.Verdict;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.Observation.Vm;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The reasons against a planned failover of a group. Orders, dry runs and the condition
 * ReadyForFailover use the same reasons.
 *
 * @param wrong all reasons, if at least one of them is known to be true; otherwise empty
 * @param notYet all reasons, if they are only unknown or about to pass
 */
public record Readiness(List<Refusal> wrong, List<Refusal> notYet) {

    public Readiness {
        wrong = List.copyOf(wrong);
        notYet = List.copyOf(notYet);
    }

    public static Readiness of(GroupId group, GroupSeen at, ClusterId source, ClusterId target) {
        List<Refusal> wrong = new ArrayList<>();
        List<Refusal> notYet = new ArrayList<>();
        at.refused().ifPresent(wrong::add);
        at.failure().ifPresent(failure -> wrong.add(groupFailed(group, failure)));
        List<String> ofReplication =
                Stream.of(at.health().reason()).filter(r -> !r.isEmpty()).toList();
        Stream.of(source, target)
                .filter(site -> !answers(at, site))
                .forEach(site -> notYet.add(notAnswering(group, site, target).seen(ofReplication)));
        at.stuck().locked(group, source).ifPresent(notYet::add);
        at.stuck().leftoverPrimaries(group).ifPresent(wrong::add);
        // It is not known what a silent site lacks, and its replication may recover when it
        // returns.
        boolean silent = !answers(at, source) || !answers(at, target);
        if (answers(at, target) && !at.missingAtTarget().isEmpty()) {
            // Missing definitions are about to be copied, but no node comes by waiting.
            boolean passes =
                    at.copying()
                            && !at.missingAtTarget().stream().allMatch(MissingPrerequisite::isNode);
            (passes || silent ? notYet : wrong)
                    .add(definitionsMissing(group, target, at.missingAtTarget()));
        }
        // The replication to a silent site cannot be repaired, so it is only named as seen.
        if (at.health().verdict() != Verdict.HEALTHY && !silent) {
            (at.health().verdict() == Verdict.UNKNOWN ? notYet : wrong)
                    .add(PreflightRefusals.replication(group, at.health()));
        }
        // Reasons that a user has to act on first are listed first.
        List<Refusal> all =
                Stream.of(
                                at.stuck().onLostHosts(group, source, target),
                                at.stuck().attached(group, source))
                        .flatMap(Optional::stream)
                        .collect(Collectors.toCollection(ArrayList::new));
        all.addAll(wrong);
        all.addAll(notYet);
        boolean known = !wrong.isEmpty() || at.stuck().hostsStayAway();
        return known ? new Readiness(all, List.of()) : new Readiness(List.of(), all);
    }

    static boolean answers(GroupSeen at, ClusterId site) {
        Side side = at.sides().get(site);
        return side != null && side.reachable();
    }

    static List<Vm> vms(GroupSeen at, ClusterId site) {
        Side side = at.sides().get(site);
        return side == null ? List.of() : side.vms();
    }

    private static Refusal notAnswering(GroupId group, ClusterId silent, ClusterId target) {
        return Refusal.of(
                        "NotAnswering",
                        "%s did not answer, and a planned failover needs both sites",
                        silent)
                .next(
                        silent.equals(target)
                                ? "see whether its API server runs and can be reached"
                                : "see whether it is lost. If so, order an emergency: %s",
                        NextStep.emergency(group, target));
    }

    static Refusal groupFailed(GroupId group, String failure) {
        return Refusal.of("GroupFailed", "%s is Failed", group)
                .next("mend what %s lists", NextStep.describe(group))
                .seen(List.of(failure));
    }

    static Refusal definitionsMissing(
            GroupId group, ClusterId target, List<MissingPrerequisite> missing) {
        if (missing.stream().allMatch(MissingPrerequisite::isNode)) {
            return Refusal.of("NoFitNode", "no node of %s takes all VMs of %s", target, group)
                    .next("change a node there, or what the VM asks of it")
                    .seen(
                            List.of(
                                    "%s lacks %s"
                                            .formatted(
                                                    target, MissingPrerequisite.shown(missing))));
        }
        List<String> unknown =
                missing.stream()
                        .filter(MissingPrerequisite::nowhere)
                        .flatMap(m -> m.vm().stream())
                        .distinct()
                        .toList();
        Refusal cannotStart =
                Refusal.of("DefinitionsMissing", "%s cannot start on %s", group, target);
        return (unknown.isEmpty()
                        ? cannotStart.next(
                                "see why its definitions were not copied: condition Synced of %s",
                                NextStep.describe(group))
                        : cannotStart.next(
                                "no site has a VM %s: correct the name with %s, or take it out",
                                String.join(", ", unknown), NextStep.edit(group)))
                .seen(missing.stream().map(m -> seen(target, m)).distinct().toList());
    }

    /**
     * One sentence each, so that no command in it is cut. Findings that name no VM are sentences
     * already.
     */
    private static String seen(ClusterId target, MissingPrerequisite missing) {
        return missing.vm().isPresent()
                ? "%s lacks %s".formatted(target, missing.what())
                : missing.what();
    }

    /** Combines all reasons into one refusal. */
    public static Refusal together(List<Refusal> findings) {
        return Refusal.together(findings);
    }
}
