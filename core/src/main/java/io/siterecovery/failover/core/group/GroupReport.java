package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.group.GroupConditions.condition;

import io.siterecovery.failover.core.definition.DefinitionPair.Way;
import io.siterecovery.failover.core.definition.Findings;
import io.siterecovery.failover.core.diagnosis.RiskRecord;
import io.siterecovery.failover.core.failover.GroupSeen;
import io.siterecovery.failover.core.failover.GroupSeen.Health;
import io.siterecovery.failover.core.failover.MissingPrerequisite;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.failover.Observation.Side;
import io.siterecovery.failover.core.failover.StopObstacles;
import io.siterecovery.failover.core.group.GroupEffect.WriteStatus;
import io.siterecovery.failover.core.group.GroupObservation.Copy;
import io.siterecovery.failover.core.group.GroupObservation.Definition;
import io.siterecovery.failover.core.group.GroupObservation.Site;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.Holder;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionGroupStatus.DataAtRisk;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Composes the status for each of a group's objects. */
public final class GroupReport {

    /** Limit of the CRD schema: the API server refuses a status that exceeds it. */
    private static final int MOST_WARNINGS = 256;

    private final GroupObservation seen;
    private final List<ClusterId> sites;
    private final ReplicationHealth replication;
    private final StartResources startResources;
    private final UnmovedVms unmoved;
    private final RestingVms resting;
    private final ProofByTest tests;
    private final DivergedVms diverged;
    private final MemberStatuses memberStatuses;
    private final SiteLossConditions siteLoss;

    /**
     * These values are computed when they are first needed, because most decisions need only a few
     * of them.
     */
    private final Map<ClusterId, Validation> validations = new HashMap<>();

    private @Nullable Kept kept;
    private @Nullable ReadinessConditions readiness;

    private @Nullable List<Condition> shared;

    /** The site to which definitions are copied now, and the findings about its copies. */
    private record Kept(Optional<ClusterId> at, Findings found) {}

    public GroupReport(GroupObservation seen) {
        this.seen = seen;
        this.sites = seen.sites().stream().map(Site::cluster).toList();
        this.replication =
                new ReplicationHealth(seen.replication(), sites, seen.holder(), seen.now());
        this.resting = new RestingVms(seen);
        this.tests = new ProofByTest(seen);
        this.startResources = new StartResources(seen);
        this.unmoved = UnmovedVms.of(seen, startResources);
        this.diverged = new DivergedVms(seen);
        this.memberStatuses = new MemberStatuses(seen, replication, unmoved, diverged);
        this.siteLoss = new SiteLossConditions(seen);
    }

    /**
     * Why the group is {@code Failed}: all faults at the site where its VMs run. If that site is
     * silent, no fault is known.
     */
    public Optional<String> failure() {
        return primarySite()
                .filter(Site::known)
                .map(this::validation)
                .filter(v -> !v.faults().isEmpty())
                .map(v -> String.join("; ", v.faults()));
    }

    /** Whether at least one member can be protected at the site where the group's VMs run. */
    boolean hasFitMembers() {
        return seen.standing().refusesClaim().isEmpty()
                && primarySite()
                        .filter(Site::known)
                        .map(this::validation)
                        .filter(v -> v.sound() > 0)
                        .isPresent();
    }

    /** The health of the group's replication, judged for a failover away from its holder. */
    public Health health() {
        return replication.verdict();
    }

    /** The status of a ProtectionGroup object that does not define a valid group. */
    public static ProtectionGroupStatus ofMisfit(String why, long generation, Instant now) {
        Condition failed = condition("ValidationFailed", "True", "InvalidConfiguration", why);
        return new ProtectionGroupStatus(
                generation,
                "Failed",
                0,
                null,
                "unknown",
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                List.of(
                        new Condition(
                                failed.type(),
                                failed.status(),
                                failed.reason(),
                                failed.message(),
                                now,
                                generation)));
    }

    /**
     * The group as the checks of an ordered failover see it. In an emergency a missing definition,
     * such as a Secret that was not copied, does not prevent the failover: the VMs start with what
     * the target has.
     */
    public GroupSeen asOrderedTo(Optional<ClusterId> target, boolean emergency) {
        Map<ClusterId, Side> sides = new LinkedHashMap<>();
        seen.sites().forEach(site -> sides.put(site.cluster(), seen.side(site)));
        List<MissingPrerequisite> missing = new ArrayList<>();
        target.flatMap(seen::site).map(startResources::missingAt).ifPresent(missing::addAll);
        if (!emergency) {
            target.flatMap(seen::site).map(StartResources::withoutNode).ifPresent(missing::addAll);
            target.map(kept().found()::preventing)
                    .ifPresent(
                            all -> all.forEach(what -> missing.add(new MissingPrerequisite(what))));
        }
        return new GroupSeen(
                seen.ownership()
                        .map(OwnershipSeen::ownership)
                        .map(o -> o.leavingAlso(leftAtHolder())),
                failure().or(() -> GroupPolicy.frozenBy(seen)).or(() -> unfitClasses(target)),
                health(),
                missing,
                sides,
                seen.replication(),
                target.filter(this::isBeingCopiedTo).isPresent(),
                emergency ? Optional.empty() : readinessConditions().refusal(),
                GroupPolicy.frozenBy(seen),
                emergency ? siteLoss.remarks(target) : readinessConditions().remarks(),
                target.map(to -> StuckVms.of(seen, to)).orElse(StopObstacles.NOTHING));
    }

    private Set<String> leftAtHolder() {
        return seen.holder().map(seen::leftBehindAt).orElse(Set.of());
    }

    private Optional<String> unfitClasses(Optional<ClusterId> target) {
        return target.flatMap(seen::site)
                .filter(Site::known)
                .flatMap(s -> Validation.unfitClasses(s, new ReplicatedDisks(seen)));
    }

    private ReadinessConditions readinessConditions() {
        ReadinessConditions known = readiness;
        if (known == null) {
            known = new ReadinessConditions(seen, kept().found(), readinessWarnings());
            readiness = known;
        }
        return known;
    }

    private List<String> readinessWarnings() {
        List<String> warnings = new ArrayList<>(replication.remarks());
        warnings.addAll(TwoPrimaries.remarks(seen));
        primarySite()
                .filter(Site::known)
                .map(site -> validation(site).warnings())
                .ifPresent(warnings::addAll);
        return warnings;
    }

    private boolean isBeingCopiedTo(ClusterId site) {
        return kept().at().filter(site::equals).isPresent()
                && kept().found().preventing(site).isEmpty();
    }

    /** Whether definitions at the other site still have to be compared or copied. */
    boolean awaitsDefinitions() {
        return kept().at().isPresent() && !kept().found().looked();
    }

    private Kept kept() {
        Kept known = kept;
        if (known == null) {
            Optional<ClusterId> at = CopyDirection.of(seen).map(Way::to);
            // Older findings are outdated as soon as definitions are no longer copied to that site.
            boolean current = at.isPresent() && seen.definitions().site().equals(at);
            known = new Kept(at, current ? seen.definitions() : Findings.NONE);
            kept = known;
        }
        return known;
    }

    List<WriteStatus> statuses(Predicate<Copy> which) {
        List<WriteStatus> writes = new ArrayList<>();
        for (Site site : seen.sites()) {
            if (site.known()) {
                site.copy()
                        .filter(which)
                        .ifPresent(copy -> write(Optional.of(site.cluster()), copy, site, writes));
            }
        }
        return writes;
    }

    /**
     * The new status of the group's object in {@code dr-<d>}, if the group was defined there; empty
     * if it is unchanged.
     */
    public Optional<ProtectionGroupStatus> ofHub(Copy hub) {
        return primarySite().map(site -> status(hub, site)).filter(s -> !same(s, hub.status()));
    }

    private void write(
            Optional<ClusterId> cluster, Copy copy, Site site, List<WriteStatus> writes) {
        ProtectionGroupStatus fresh = status(copy, site);
        if (!same(fresh, copy.status())) {
            writes.add(new WriteStatus(cluster, copy.meta().resourceVersion(), fresh));
        }
    }

    private static boolean same(ProtectionGroupStatus fresh, ProtectionGroupStatus stored) {
        return fresh.equals(stored);
    }

    private Validation validation(Site site) {
        return validations.computeIfAbsent(site.cluster(), _ -> validated(site));
    }

    private Validation validated(Site site) {
        boolean primary = primarySite().filter(site::equals).isPresent();
        boolean unclaimed =
                seen.ownership()
                        .map(o -> o.ownership().holder() instanceof Holder.Unclaimed)
                        .orElse(true);
        boolean wishedRunning = seen.definition().filter(d -> !d.wishesStopped()).isPresent();
        Optional<String> refused = unclaimed ? seen.standing().refusesClaim() : Optional.empty();
        return primary
                ? Validation.asPrimary(
                                site,
                                member ->
                                        wishedRunning
                                                && (unclaimed
                                                        ? !HolderSelection.wasHeld(seen)
                                                                && member.power() == Power.DOWN
                                                        : resting.neverRan(site, member))
                                                && !resting.areOwned(),
                                seen.bootOrder(),
                                new ReplicatedDisks(seen))
                        .and(refused)
                        .and(new MisplacedMembers(seen).fault())
                : Validation.asStandby(
                        site,
                        seen.bootOrder(),
                        isBeingCopiedTo(site.cluster()),
                        new ReplicatedDisks(seen));
    }

    /**
     * The site that holds the group, or that is about to. If there is none, this is the site where
     * the group was defined, or else the site where its VMs run.
     */
    private Optional<Site> primarySite() {
        Optional<ClusterId> holder = seen.ownership().flatMap(o -> o.ownership().holder().home());
        return holder.or(() -> HolderSelection.holder(seen))
                .or(() -> seen.definition().flatMap(Definition::at))
                .or(
                        () ->
                                seen.sites().stream()
                                        .filter(Site::anyRunning)
                                        .map(Site::cluster)
                                        .findFirst())
                .or(() -> sites.stream().findFirst())
                .flatMap(seen::site);
    }

    private ProtectionGroupStatus status(Copy copy, Site site) {
        // VMs beyond the deployment's limit appear as a fault in the status only. They do not
        // prevent a failover, because the group moves without them.
        Validation validation = validation(site).and(seen.standing().refusesMembers());
        ProtectionGroupStatus before = copy.status();
        Optional<Ownership> ownership = seen.ownership().map(OwnershipSeen::ownership);
        List<MemberStatus> members = memberStatuses.of(site, before);
        DataAtRisk risk = siteLoss.dataAtRisk(before.dataAtRisk());
        return new ProtectionGroupStatus(
                copy.meta().generation(),
                validation.faults().isEmpty() ? "Active" : "Failed",
                validation.sound(),
                replicationType(copy.spec()),
                memberStatuses.currentState(site),
                word(health()),
                replication.syncState(),
                warnings(validation),
                seen.holder().map(ClusterId::name).orElse(null),
                ownership.map(Ownership::epoch).orElse(null),
                members.isEmpty() ? null : members,
                risk,
                conditions(validation, before, copy.meta().generation()),
                tests.last().orElse(null),
                RiskRecord.with(before.pastDataAtRisk(), risk, seen.now()));
    }

    private List<Condition> conditions(
            Validation validation, ProtectionGroupStatus before, long generation) {
        List<Condition> old = before.conditions() == null ? List.of() : before.conditions();
        List<Condition> fresh = new ArrayList<>();
        fresh.add(
                validation.faults().isEmpty()
                        ? condition("ValidationFailed", "False", "Valid", "")
                        : condition(
                                "ValidationFailed",
                                "True",
                                "InvalidConfiguration",
                                String.join("; ", validation.faults())));
        fresh.addAll(shared());
        new OwnershipConditions(seen).stopped(old).ifPresent(fresh::add);
        fresh.add(new EmergencyAftermath(seen, health(), diverged).splitBrain(old));
        return GroupConditions.merge(fresh, old, generation, seen.now());
    }

    /** Conditions that are the same on all objects of the group. */
    private List<Condition> shared() {
        List<Condition> known = shared;
        if (known == null) {
            OwnershipConditions ownershipConditions = new OwnershipConditions(seen);
            known = new ArrayList<>(List.of(ownershipConditions.owned()));
            ownershipConditions.fenced().ifPresent(known::add);
            unmoved.condition().ifPresent(known::add);
            SpecReconciliation.condition(seen).ifPresent(known::add);
            PowerConflict.condition(seen).ifPresent(known::add);
            new MigratedVms(seen).condition().ifPresent(known::add);
            known.add(readinessConditions().synced());
            known.add(readinessConditions().ready(to -> asOrderedTo(Optional.of(to), false)));
            known.addAll(siteLoss.conditions());
            known.add(replicated());
            ReplicaRebuild.condition(seen).ifPresent(known::add);
            known.add(new EmergencyAftermath(seen, health(), diverged).reprotecting());
            tests.condition().ifPresent(known::add);
            shared = known;
        }
        return known;
    }

    private Condition replicated() {
        return condition(
                "ReplicationHealthy",
                switch (health().verdict()) {
                    case HEALTHY -> "True";
                    case DEGRADED -> "False";
                    case UNKNOWN -> "Unknown";
                },
                word(health()),
                health().reason());
    }

    /**
     * Whether VMs run at a site that does not hold the group. The decision that stops these VMs
     * also reports them, because later they no longer run.
     */
    public boolean isSplitBrainSuspected() {
        return !EmergencyAftermath.runningElsewhere(seen).isEmpty()
                || !new DoubleRuns(seen).now().isEmpty();
    }

    private static String replicationType(ProtectionGroupSpec spec) {
        return spec.replicationPolicy() != null && spec.replicationPolicy().type() != null
                ? spec.replicationPolicy().type()
                : "synchronous";
    }

    private static String word(Health health) {
        return switch (health.verdict()) {
            case HEALTHY -> "Healthy";
            case DEGRADED -> "Degraded";
            case UNKNOWN -> "Unknown";
        };
    }

    private static @Nullable List<String> warnings(Validation validation) {
        List<String> all = validation.warnings();
        return all.isEmpty() ? null : all.stream().limit(MOST_WARNINGS).toList();
    }
}
