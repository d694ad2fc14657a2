package io.siterecovery.failover.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.group.membership.CopiedLabels;
import io.siterecovery.failover.core.group.membership.CopyOrigin;
import io.siterecovery.failover.core.group.membership.SpecReconciliation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.GroupObservation.Operation;
import io.siterecovery.failover.core.group.model.InvalidEdit;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.GroupOwnershipSpec;
import io.siterecovery.model.MalformedResource;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Tenant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The groups of a deployment, with their definitions and ownerships. */
final class GroupRegister {

    /** An ownership with its group. */
    private record Owned(GroupId group, ObservedOwnership observed) {}

    private final TenantView view;
    private final Tenant tenant;
    private final List<ClusterId> sites;
    private final Deployment deployment;
    private final CopyOrigins origins;
    private final ParsedResourceCache parsed = new ParsedResourceCache();

    /**
     * Definitions cached for the current view version, since each reconcile needs them many times.
     */
    private final Map<GroupId, Optional<Definition>> definitions = new HashMap<>();

    private long readAt = -1;
    private ActiveGroups counted = ActiveGroups.NONE;
    private long countedAt = -1;

    GroupRegister(TenantView view, Tenant tenant, List<ClusterId> sites, Deployment deployment) {
        this.view = view;
        this.tenant = tenant;
        this.sites = sites;
        this.deployment = deployment;
        this.origins = new CopyOrigins(view, tenant.namespace(), sites);
    }

    void dropCaches() {
        parsed.forget();
        definitions.clear();
    }

    /**
     * Every group that has an object or an ownership. An ownership that only has a history does not
     * count.
     */
    Set<GroupId> groups() {
        Set<GroupId> groups = new LinkedHashSet<>();
        for (ClusterId site : sites) {
            for (String namespace : view.namespaces(site.name(), ResourceKind.PROTECTION_GROUP)) {
                view.list(site.name(), ResourceKind.PROTECTION_GROUP, namespace)
                        .keySet()
                        .forEach(name -> groups.add(new GroupId(namespace, name)));
            }
        }
        quorumFacts(ResourceKind.PROTECTION_GROUP)
                .forEach((name, fact) -> quorumGroup(name, fact).ifPresent(groups::add));
        quorumFacts(ResourceKind.GROUP_OWNERSHIP)
                .forEach(
                        (name, fact) -> {
                            if (fact instanceof CustomResourceFact own) {
                                Owned owned = parsed.of(own, GroupRegister::owned);
                                if (counts(owned.observed(), owned.group())) {
                                    groups.add(owned.group());
                                }
                            }
                        });
        return groups;
    }

    /** Whether this is one of {@link #groups()}. */
    boolean has(GroupId group) {
        return sites.stream().anyMatch(site -> object(site, group).isPresent())
                || quorumFact(ResourceKind.PROTECTION_GROUP, group.name())
                        .flatMap(fact -> quorumGroup(group.name(), fact))
                        .filter(group::equals)
                        .isPresent()
                || ownership(group).filter(observed -> counts(observed, group)).isPresent();
    }

    private boolean counts(ObservedOwnership observed, GroupId group) {
        return deployment.leaving(group.namespace()) || !observed.ownership().isRetired();
    }

    Optional<ObservedOwnership> ownership(GroupId group) {
        return quorumFact(ResourceKind.GROUP_OWNERSHIP, group.ownershipName())
                .map(fact -> parsed.of(fact, GroupRegister::owned).observed());
    }

    static boolean hasActiveSite(ObservedOwnership observed) {
        return !(observed.ownership().owner() instanceof Owner.Unclaimed);
    }

    ActiveGroups activeGroups() {
        if (countedAt != view.factsVersion()) {
            counted = count();
            countedAt = view.factsVersion();
        }
        return counted;
    }

    private ActiveGroups count() {
        int groups = 0;
        int machines = 0;
        int inOperation = 0;
        long atRisk = 0;
        boolean riskUnknown = false;
        for (ClusterFact fact : quorumFacts(ResourceKind.GROUP_OWNERSHIP).values()) {
            if (fact instanceof CustomResourceFact own) {
                Owned owned = parsed.of(own, GroupRegister::owned);
                if (hasActiveSite(owned.observed())) {
                    groups++;
                    machines += members(owned.group(), definition(owned.group())).size();
                    inOperation += owned.observed().ownership().lock().isPresent() ? 1 : 0;
                    JsonNode risk = atRisk(owned);
                    atRisk += risk.path("bytes").asLong();
                    riskUnknown |= risk.path("unknown").asBoolean();
                }
            }
        }
        return new ActiveGroups(groups, machines, inOperation, atRisk, riskUnknown);
    }

    /** The status at a site that is unreachable is not updated, so the other one counts then. */
    private JsonNode atRisk(Owned owned) {
        return sites.stream()
                .sorted(
                        Comparator.comparing((ClusterId site) -> !isReachable(site))
                                .thenComparing(
                                        site -> !owned.observed().ownership().owner().isAt(site)))
                .flatMap(site -> object(site, owned.group()).stream())
                .map(group -> group.status().path("dataAtRisk"))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    private boolean isReachable(ClusterId site) {
        return view.reachability(site.name()).filter(ReachabilityFact::reachable).isPresent();
    }

    /** The Failover that has the lock. Another one with the same name does not count. */
    Optional<Operation> operation(Ownership.Lock lock) {
        return quorumFact(ResourceKind.FAILOVER, lock.failover())
                .filter(f -> f.meta().uid().equals(lock.uid()))
                .map(
                        f -> {
                            FailoverStatus stored = parsed.of(f, GroupRegister::readStatus);

                            String type = f.spec().path("failoverType").asText();
                            return new Operation(
                                    lock.uid(),
                                    FailoverStep.parse(stored.step()),
                                    type.equals("emergency") || goesOnWithoutSource(stored));
                        });
    }

    /** The lost site has tainted the target's nodes, as in an emergency. */
    private boolean goesOnWithoutSource(FailoverStatus failover) {
        return failover.conditions() != null
                && failover.conditions().stream()
                        .anyMatch(c -> c.type().equals("VerifiedWhileHeld"))
                && view.reachability(String.valueOf(failover.sourceCluster()))
                        .filter(site -> !site.reachable())
                        .isPresent();
    }

    /** The group's object in {@code dr-<d>}, if it is defined there. */
    Optional<Copy> quorumCopy(GroupId group) {
        return quorumFact(ResourceKind.PROTECTION_GROUP, group.name())
                .filter(_ -> !deployment.leaving(group.namespace()))
                .filter(f -> quorumGroup(group.name(), f).filter(group::equals).isPresent())
                .flatMap(this::copy);
    }

    /** The object as it is stored, even if it is invalid. */
    Optional<Copy> storedObject(ClusterId site, GroupId group) {
        return object(site, group).flatMap(this::copy);
    }

    Optional<Copy> siteCopy(ClusterId site, GroupId group) {
        return object(site, group)
                .flatMap(this::copy)
                .map(copy -> origins.asObserved(site, group, copy, () -> ownership(group)))
                .filter(
                        copy ->
                                !deployment.leaving(group.namespace())
                                        || CopyOrigin.isDeletable(group, copy))
                .filter(
                        copy ->
                                InvalidGroups.fault(copy.spec(), group.namespace(), tenant)
                                        .isEmpty())
                .map(copy -> copy.isManagedCopy() ? copy : recreated(site, group, copy));
    }

    Optional<InvalidEdit> invalidEdit(ClusterId site, GroupId group) {
        return object(site, group)
                .flatMap(fact -> copy(fact).map(copy -> new InvalidEdit(copy, fault(group, fact))))
                .filter(edit -> !edit.why().isEmpty() && definition(group).isPresent());
    }

    /**
     * Treats an object as the copy if a user created it while the original's site was unreachable,
     * or if it was the copy before.
     */
    private Copy recreated(ClusterId site, GroupId group, Copy object) {
        return sites.stream()
                .filter(other -> !other.equals(site))
                .filter(other -> wasLostBefore(other, object) || CopyOrigin.wasCopy(object))
                .flatMap(other -> object(other, group).stream())
                .flatMap(fact -> copy(fact).stream())
                .filter(original -> !original.isManagedCopy())
                .filter(original -> !CopyOrigin.wasCopy(object) || !CopyOrigin.wasCopy(original))
                .findFirst()
                .map(original -> SpecReconciliation.asRecreatedCopy(original, object))
                .orElse(object);
    }

    private boolean wasLostBefore(ClusterId site, Copy object) {
        return view.reachability(site.name())
                .filter(r -> !r.reachable() && r.since().isBefore(object.meta().createdAt()))
                .isPresent();
    }

    /** The definition of a group by a user, on any cluster. */
    Optional<Definition> definition(GroupId group) {
        if (readAt != view.version()) {
            readAt = view.version();
            definitions.clear();
        }
        Optional<Definition> known = definitions.get(group);
        if (known == null) {
            known = readDefinition(group);
            definitions.put(group, known);
        }
        return known;
    }

    private Optional<Definition> readDefinition(GroupId group) {
        Optional<Definition> quorumCopy =
                quorumCopy(group).map(c -> new Definition(Optional.empty(), c.meta(), c.spec()));
        if (quorumCopy.isPresent()) {
            return quorumCopy;
        }
        for (ClusterId site : sites) {
            Optional<Copy> written = siteCopy(site, group).filter(copy -> !copy.isManagedCopy());
            if (written.isPresent()) {
                return written.map(
                        c ->
                                new Definition(
                                        Optional.of(site), c.meta(), governing(site, group, c)));
            }
        }
        return deployment.leaving(group.namespace())
                ? Optional.empty()
                : Stream.concat(
                                lastValidOnQuorumCluster(group).stream(),
                                sites.stream().flatMap(site -> lastValid(site, group).stream()))
                        .findFirst()
                        .or(() -> unseenOriginal(group));
    }

    /** After Kafka has lost its data, only the copy shows what an unreachable site has defined. */
    private Optional<Definition> unseenOriginal(GroupId group) {
        return sites.stream()
                .filter(site -> object(site, group).isEmpty())
                .filter(
                        site ->
                                view.reachability(site.name())
                                        .filter(r -> !r.reachable() && !r.complete())
                                        .isPresent())
                .flatMap(
                        site ->
                                copies(group, sites)
                                        .map(
                                                c ->
                                                        new Definition(
                                                                Optional.of(site),
                                                                c.meta(),
                                                                c.spec())))
                .findFirst();
    }

    private Optional<Definition> lastValidOnQuorumCluster(GroupId group) {
        return quorumFact(ResourceKind.PROTECTION_GROUP, group.name())
                .flatMap(this::copy)
                .flatMap(
                        now ->
                                lastValid(
                                        Optional.empty(),
                                        now,
                                        copies(group, sites)
                                                .filter(copy -> copy.isOf(now.meta().uid()))
                                                .sorted(
                                                        Comparator.comparing(
                                                                GroupRegister::isAsCopied))));
    }

    /** An edited copy stands in for an invalid original, or its edit would overwrite that. */
    private static boolean isAsCopied(Copy copy) {
        return SpecReconciliation.note(copy.spec())
                .equals(copy.meta().annotations().get(ApiGroups.COPIED_SPEC));
    }

    private Optional<Definition> lastValid(ClusterId written, GroupId group) {
        List<ClusterId> others = sites.stream().filter(site -> !site.equals(written)).toList();
        return object(written, group)
                .flatMap(this::copy)
                .filter(copy -> !copy.isManagedCopy())
                .flatMap(now -> lastValid(Optional.of(written), now, copies(group, others)));
    }

    private Stream<Copy> copies(GroupId group, List<ClusterId> at) {
        return at.stream()
                .flatMap(site -> siteCopy(site, group).stream())
                .filter(Copy::isManagedCopy);
    }

    /**
     * The last valid definition of an object that is invalid now, from its copy. One invalid member
     * must not end the protection of the others.
     */
    private static Optional<Definition> lastValid(
            Optional<ClusterId> written, Copy now, Stream<Copy> copies) {
        return copies.findFirst()
                .map(
                        copy ->
                                new ProtectionGroupSpec(
                                        copy.spec().virtualMachines(),
                                        now.spec().desiredState(),
                                        copy.spec().replicationPolicy(),
                                        now.spec().paused(),
                                        copy.spec().priority(),
                                        copy.spec().driftPolicy(),
                                        now.spec().vmPower(),
                                        now.spec().testSchedule(),
                                        now.spec().shutdown(),
                                        copy.spec().selector(),
                                        copy.spec().include(),
                                        copy.spec().keepAddresses(),
                                        copy.spec().dns(),
                                        now.spec().rpoSeconds()))
                .map(spec -> new Definition(written, now.meta(), spec));
    }

    /** The definition that applies, including changes that users made in the copy. */
    private ProtectionGroupSpec governing(ClusterId written, GroupId group, Copy original) {
        return sites.stream()
                .filter(site -> !site.equals(written))
                .flatMap(site -> siteCopy(site, group).stream())
                .filter(Copy::isManagedCopy)
                .findFirst()
                .map(copy -> new SpecReconciliation(original, copy).effectiveSpec())
                .orElse(original.spec());
    }

    /**
     * The group has a definition that cannot be read. This must not be taken for a deleted group.
     */
    boolean isInvalid(GroupId group) {
        return !deployment.leaving(group.namespace())
                && (sites.stream()
                                .flatMap(site -> object(site, group).stream())
                                .anyMatch(fact -> isInvalid(group, fact))
                        || (quorumFault(group.name()).isPresent() && !isWrittenAtSite(group)));
    }

    /** Whether the definition was on a quorum cluster that this one has replaced. */
    boolean awaitsRestore(GroupId group) {
        return !deployment.leaving(group.namespace())
                && copies(group, sites).anyMatch(origins::outlivedQuorum);
    }

    /** While the original's site is unreachable, users can add labels to the copy. */
    Map<String, String> labels(GroupId group, Definition definition) {
        Optional<ClusterId> at = definition.at();
        Stream<CustomResourceFact> objects =
                at.isEmpty()
                        ? quorumFact(ResourceKind.PROTECTION_GROUP, group.name()).stream()
                        : sites.stream()
                                .filter(site -> site.equals(at.get()) || !isReachable(at.get()))
                                .sorted(Comparator.comparing(site -> !site.equals(at.get())))
                                .flatMap(site -> object(site, group).stream());
        return CopiedLabels.of(objects.toList());
    }

    String origin(Definition definition) {
        return origins.of(definition.at());
    }

    private boolean isWrittenAtSite(GroupId group) {
        return definition(group).flatMap(Definition::at).isPresent();
    }

    private boolean isInvalid(GroupId group, CustomResourceFact fact) {
        return !fault(group, fact).isEmpty();
    }

    private String fault(GroupId group, CustomResourceFact fact) {
        return copy(fact)
                .map(copy -> InvalidGroups.fault(copy.spec(), group.namespace(), tenant))
                .orElseGet(() -> InvalidGroups.fault(fact, group.namespace(), tenant));
    }

    /** The validation error in a group's definition; empty if it is valid. */
    Optional<String> fault(GroupId group) {
        return sites.stream()
                .flatMap(site -> object(site, group).stream())
                .map(fact -> fault(group, fact))
                .filter(fault -> !fault.isEmpty())
                .findFirst()
                .or(() -> quorumFault(group.name()));
    }

    /** The validation error in an object in {@code dr-<d>}; empty if it is valid. */
    Optional<String> quorumFault(String name) {
        return quorumFact(ResourceKind.PROTECTION_GROUP, name)
                .map(fact -> InvalidGroups.fault(fact, null, tenant))
                .filter(fault -> !fault.isEmpty());
    }

    /**
     * The members of a group. Without a definition, these are the VMs that carry its fencing token.
     */
    List<String> members(GroupId group, Optional<Definition> definition) {
        return named(group, definition).orElseGet(() -> withFencingToken(group));
    }

    /** The members that a definition lists; empty if there is no definition. */
    Optional<List<String>> named(GroupId group, Optional<Definition> definition) {
        return definition
                .map(Definition::spec)
                .or(
                        () ->
                                sites.stream()
                                        .flatMap(site -> siteCopy(site, group).stream())
                                        .map(Copy::spec)
                                        .findFirst())
                .map(GroupRegister::names);
    }

    static List<String> names(ProtectionGroupSpec spec) {
        return spec.virtualMachines().stream().map(ProtectionGroupSpec.Member::name).toList();
    }

    List<String> withFencingToken(GroupId group) {
        return List.copyOf(view.withFencingToken(owner(group), group.namespace()));
    }

    /** The prefix of a group's fencing tokens. */
    String owner(GroupId group) {
        return tenant.name() + "/" + group.ownershipName();
    }

    private static Owned owned(CustomResourceFact fact) {
        GroupOwnershipSpec spec = ResourceJson.read("spec", fact.spec(), GroupOwnershipSpec.class);
        return new Owned(
                new GroupId(spec.namespace(), spec.group()),
                new ObservedOwnership(
                        fact.meta().uid(), fact.meta().resourceVersion(), Ownerships.read(spec)));
    }

    private static FailoverStatus readStatus(CustomResourceFact failover) {
        return ResourceJson.read("status", failover.status(), FailoverStatus.class);
    }

    private Optional<Copy> copy(CustomResourceFact fact) {
        return parsed.of(fact, GroupRegister::readCopy);
    }

    private static Optional<Copy> readCopy(CustomResourceFact fact) {
        try {
            return Optional.of(
                    new Copy(
                            fact.meta(),
                            ResourceJson.read("spec", fact.spec(), ProtectionGroupSpec.class),
                            ResourceJson.read(
                                    "status", fact.status(), ProtectionGroupStatus.class)));
        } catch (MalformedResource unreadable) {
            return Optional.empty();
        }
    }

    private Optional<CustomResourceFact> object(ClusterId site, GroupId group) {
        return view.get(
                CustomResourceFact.class,
                site.name(),
                ResourceKind.PROTECTION_GROUP,
                group.namespace(),
                group.name());
    }

    private Map<String, ClusterFact> quorumFacts(ResourceKind kind) {
        return view.list(FactKey.QUORUM, kind, tenant.namespace());
    }

    private Optional<CustomResourceFact> quorumFact(ResourceKind kind, String name) {
        return view.get(CustomResourceFact.class, FactKey.QUORUM, kind, tenant.namespace(), name);
    }

    /** The group of an object in {@code dr-<d>}. Its namespace is that of its VMs. */
    private Optional<GroupId> quorumGroup(String name, ClusterFact fact) {
        if (!(fact instanceof CustomResourceFact resource)) {
            return Optional.empty();
        }
        return copy(resource)
                .map(
                        c ->
                                c.spec().virtualMachines().stream()
                                        .map(ProtectionGroupSpec.Member::namespace)
                                        .distinct()
                                        .toList())
                .filter(namespaces -> namespaces.size() == 1 && namespaces.getFirst() != null)
                .map(namespaces -> new GroupId(String.valueOf(namespaces.getFirst()), name));
    }
}
