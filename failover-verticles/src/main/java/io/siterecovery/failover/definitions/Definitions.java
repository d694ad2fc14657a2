package io.siterecovery.failover.definitions;

import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.definition.DefinitionPair;
import io.siterecovery.failover.core.definition.DefinitionPair.Way;
import io.siterecovery.failover.core.definition.Findings;
import io.siterecovery.failover.core.group.CopyDirection;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.group.Member;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.platform.Urgency;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps copies of each group's definitions at the site that does not hold it. Objects are read only
 * when a fact reports a change of one of the two. The findings are remembered and written to the
 * group's status.
 */
public final class Definitions implements Capability {

    private final DeploymentServices services;
    private final TenantRuntime runtime;
    private final TenantView view;
    private final GroupViews views;
    private final DefinitionWrites writes;
    private final Companions companions;
    private final NamespaceLimits limits;
    private final SharedNetworks networks;
    private final Consumer<GroupId> told;
    private final ReconcileQueue<GroupId> queue;
    private final Map<GroupId, DefinitionMemory> memories = new HashMap<>();
    private final Map<GroupId, DefinitionMemory> fetched = new HashMap<>();
    private final Map<GroupId, Findings> findings = new HashMap<>();

    /**
     * @param told called when the findings of a group have changed
     */
    public Definitions(DeploymentServices services, Consumer<GroupId> told) {
        this.services = services;
        this.runtime = services.runtime();
        this.view = services.view();
        this.views = services.views();
        this.writes = new DefinitionWrites(services.ports());
        this.companions = new Companions(services.ports());
        this.limits = new NamespaceLimits(services.ports());
        this.networks = new SharedNetworks(services.ports());
        this.told = told;
        this.queue = runtime.queue(_ -> Urgency.TELLS, this::keep);
    }

    @Override
    public void changed(ChangeBatch batch) {
        for (Change change : batch.changes()) {
            if (change instanceof Change.Rewritten vm) {
                views.with(vm).forEach(group -> lookAt(group, vm));
            }
        }
        batch.redefined().forEach(queue::wake);
    }

    @Override
    public void lookAt(GroupId group) {
        queue.wake(group);
    }

    /** Wakes the group, unless the fact reports our own write. */
    private void lookAt(GroupId group, Change.Rewritten vm) {
        DefinitionMemory memory = memories.get(group);
        if (memory == null || memory.needsPass(vm)) {
            queue.wake(group);
        }
    }

    @Override
    public void close() {
        queue.close();
    }

    public Findings findings(GroupId group) {
        return findings.getOrDefault(group, Findings.NONE);
    }

    private Optional<Instant> keep(GroupId group) {
        if (views.isInOperation(group)) {
            return Optional.empty();
        }
        GroupObservation seen = views.observe(group, runtime.instanceId(), runtime.now());
        Optional<Way> way = CopyDirection.of(seen);
        if (way.isEmpty() || !runtime.mayActFor(group, seen.ownership())) {
            if (seen.definition().isEmpty()) {
                memories.remove(group);
                fetched.remove(group);
                findings.remove(group);
                companions.forget(group);
            }
            return Optional.empty();
        }
        DefinitionMemory memory = memory(group, way.get(), seen);
        List<List<DefinitionPair>> phases = DefinitionPairs.of(view, seen, way.get());
        DefinitionPass pass = new DefinitionPass(services, writes, group, seen, memory);
        List<String> exceeded = limits.exceeded(seen, way.get());
        List<String> waiting =
                Stream.of(companions.waiting(group, seen, way.get()), exceeded)
                        .flatMap(List::stream)
                        .toList();
        SharedNetworks.Result shared = networks.check(seen, way.get(), findings(group).findings());
        memory.stillOn(
                seen.site(way.get().to()).stream()
                        .flatMap(site -> site.members().stream())
                        .filter(member -> member.vm().filter(vm -> !vm.halted()).isPresent())
                        .map(Member::name)
                        .collect(Collectors.toSet()));
        memory.beginPass();
        try {
            for (List<DefinitionPair> phase : phases) {
                if (!pass.look(phase)) {
                    break;
                }
            }
        } finally {
            if (memory.endPass()) {
                queue.wake(group);
            }
            tell(group, memory.findings(phases).and(shared.missing()).with(waiting));
        }
        phases.forEach(new CopyMarks(services, memory)::seal);
        Optional<Instant> back = fetch(group, way.get(), seen);
        return Stream.of(
                        memory.lookAgain(runtime.now()),
                        back,
                        companions.lookAgain(group),
                        shared.recheckAt(),
                        NamespaceLimits.lookAgain(exceeded, runtime.now()))
                .flatMap(Optional::stream)
                .min(Comparator.naturalOrder());
    }

    /**
     * Copies definitions of VMs that were left behind to the holder. The VMs can follow only after
     * that.
     */
    private Optional<Instant> fetch(GroupId group, Way way, GroupObservation seen) {
        if (seen.leftBehindAt(way.from()).isEmpty()) {
            fetched.remove(group);
            return Optional.empty();
        }
        Way back = new Way(way.to(), way.from());
        DefinitionMemory known = fetched.get(group);
        DefinitionMemory memory =
                known == null || !known.way.equals(back)
                        ? new DefinitionMemory(back, false, epoch(seen))
                        : known;
        fetched.put(group, memory);
        DefinitionPass pass = new DefinitionPass(services, writes, group, seen, memory);
        for (List<DefinitionPair> phase : DefinitionPairs.ofLeftBehind(view, seen, back)) {
            if (!pass.look(phase)) {
                break;
            }
        }
        return memory.lookAgain(runtime.now());
    }

    private DefinitionMemory memory(GroupId group, Way way, GroupObservation seen) {
        boolean mend = seen.definition().map(CopyDirection::mends).orElse(false);
        DefinitionMemory known = memories.get(group);
        if (known == null
                || !known.way.equals(way)
                || known.mend != mend
                || known.epoch != epoch(seen)) {
            known = new DefinitionMemory(way, mend, epoch(seen));
            memories.put(group, known);
        }
        return known;
    }

    private static long epoch(GroupObservation seen) {
        return seen.ownership().orElseThrow().ownership().epoch();
    }

    private void tell(GroupId group, Findings now) {
        Findings before = findings.put(group, now);
        if (!now.equals(before)) {
            told.accept(group);
        }
    }
}
