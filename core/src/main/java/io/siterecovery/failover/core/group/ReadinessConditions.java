package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.group.GroupConditions.condition;

import io.siterecovery.failover.core.definition.Finding;
import io.siterecovery.failover.core.definition.Findings;
import io.siterecovery.failover.core.failover.GroupSeen;
import io.siterecovery.failover.core.failover.Readiness;
import io.siterecovery.failover.core.failover.Refusal;
import io.siterecovery.failover.core.group.GroupObservation.Definition;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.failover.core.taint.AffectedGroups;
import io.siterecovery.failover.core.taint.NodeTaint;
import io.siterecovery.failover.core.taint.Taints;
import io.siterecovery.model.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The conditions {@code ReadyForFailover} and {@code Synced}. They report at all times what a dry
 * run would report, as far as that is known without asking an API server.
 *
 * @param found findings about the group's definitions at the other site
 * @param warnings warnings about the holder's site, for example a disk without a replica
 */
record ReadinessConditions(GroupObservation seen, Findings found, List<String> warnings) {

    private static final String READY = "ReadyForFailover";
    private static final String SYNCED = "Synced";

    /**
     * @param ordered returns the group as the checks of a failover to the given site see it
     */
    Condition ready(Function<ClusterId, GroupSeen> ordered) {
        Optional<ClusterId> holder = seen.holder();
        Optional<ClusterId> other = holder.flatMap(this::otherThan);
        if (other.isEmpty()) {
            return condition(READY, "False", "NoHolder", "no site holds the group; see Owned");
        }
        Optional<Ownership.Lock> lock =
                seen.ownership().map(OwnershipSeen::ownership).flatMap(Ownership::lock);
        if (lock.isPresent()) {
            return condition(
                    READY,
                    "False",
                    "InOperation",
                    "an operation is under way: Failover " + lock.get().failover());
        }
        GroupSeen group = ordered.apply(other.get());
        Readiness readiness = Readiness.of(seen.group(), group, holder.get(), other.get());
        if (!readiness.wrong().isEmpty()) {
            return told("False", Readiness.together(readiness.wrong()));
        }
        if (!readiness.notYet().isEmpty()) {
            return told("Unknown", Readiness.together(readiness.notYet()));
        }
        return tainted(other.get()).orElseGet(() -> ready(other.get(), group.remarks()));
    }

    private Optional<ClusterId> otherThan(ClusterId holder) {
        return seen.sites().stream()
                .map(GroupObservation.Site::cluster)
                .filter(site -> !site.equals(holder))
                .findFirst();
    }

    private static Condition ready(ClusterId target, List<String> remarks) {
        String message = "nothing prevents a planned failover to " + target;
        return condition(READY, "True", "Ready", withRemarks(message, remarks));
    }

    private Condition told(String status, Refusal why) {
        List<String> also = findings();
        return condition(
                READY,
                status,
                why.reason(),
                why.message() + (also.isEmpty() ? "" : "\nAlso: " + String.join("; ", also)));
    }

    private static String withRemarks(String message, List<String> remarks) {
        return message + remarks.stream().map(r -> "; " + r).collect(Collectors.joining());
    }

    /**
     * Whether taints prevent a start. Only when a failover is ordered, the site's API server is
     * asked for other groups' VMs on the tainted nodes.
     */
    private Optional<Condition> tainted(ClusterId target) {
        List<NodeTaint> taints = seen.taints().toRemoveAt(target);
        if (taints.isEmpty()) {
            return Optional.empty();
        }
        String first =
                "taints have to be removed on %s first: %s; "
                        .formatted(target, Taints.seen(taints).described());
        AffectedGroups others = seen.taints().bystandersAt(target);
        return Optional.of(
                others.isEmpty()
                        ? told(
                                "Unknown",
                                new Refusal(
                                        "TaintsNotChecked",
                                        first
                                                + "a failover or a dry run checks whether that harms VMs of other groups"))
                        : told(
                                "False",
                                new Refusal(
                                        "UnsafeToRemoveTaints",
                                        first
                                                + "other Protection Groups have running VMs there: "
                                                + others.described(seen.group().namespace()))));
    }

    /** Why a planned failover is refused, whatever the state of the VMs. */
    Optional<Refusal> refusal() {
        return seen.standing()
                .refusesMoves()
                .map(why -> new Refusal("NotTakenOn", why))
                .or(
                        () ->
                                SpecReconciliation.condition(seen)
                                        .map(c -> new Refusal("Contested", c.message())));
    }

    /** Remarks that a dry run reports in addition. */
    List<String> remarks() {
        List<String> remarks = findings();
        seen.past()
                .estimate()
                .or(() -> new ProofByTest(seen).estimate())
                .ifPresent(e -> remarks.add("estimate: " + e));
        return remarks;
    }

    /** Findings that do not prevent a failover, but that users should know before it. */
    private List<String> findings() {
        List<String> findings = new ArrayList<>();
        paused().ifPresent(findings::add);
        if (!found.findings().isEmpty()) {
            findings.add("not all definitions there are as they should be; see " + SYNCED);
        }
        findings.addAll(found.waiting());
        findings.addAll(warnings);
        return findings;
    }

    private Optional<String> paused() {
        return seen.definition()
                .filter(Definition::paused)
                .map(
                        _ ->
                                "the group is paused: definitions at the other site may be older"
                                        + " than the VMs");
    }

    Condition synced() {
        if (paused().isPresent()) {
            return condition(
                    SYNCED,
                    "Unknown",
                    "Paused",
                    "definitions at the other site are left as they are while the group is paused;"
                            + " set spec.paused to false to have them kept again");
        }
        if (found.site().isEmpty()) {
            return condition(
                    SYNCED,
                    "Unknown",
                    "Pending",
                    "definitions are kept at the other site while one site holds the group, both"
                            + " answer, and nothing moves it");
        }
        ClusterId site = found.site().get();
        if (!found.findings().isEmpty()) {
            boolean prevents = found.findings().stream().anyMatch(Finding::prevents);
            return condition(
                    SYNCED,
                    "False",
                    prevents ? "NotCopied" : "Drifted",
                    site
                            + ": "
                            + String.join(
                                    "; ",
                                    found.findings().stream().map(Findings::described).toList()));
        }
        return found.looked()
                ? condition(
                        SYNCED,
                        "True",
                        "Copied",
                        "all %d definitions stand on %s".formatted(found.count(), site))
                : condition(SYNCED, "Unknown", "Copying", "being copied to " + site);
    }
}
