package io.siterecovery.failover.failovers;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.failovers.store.FailoverStore;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the failovers that have not ended. The objects of ended ones stay for years. */
final class OpenFailovers {

    private final TenantView view;
    private final GroupViews views;
    private final FailoverStore store;
    private final String namespace;

    /** The names of open failovers, each with the group that it names. */
    private final Map<String, String> groups = new LinkedHashMap<>();

    OpenFailovers(TenantView view, GroupViews views, FailoverStore store, String namespace) {
        this.view = view;
        this.views = views;
        this.store = store;
        this.namespace = namespace;
    }

    /** Whether a failover is open, without decompressing the view. */
    boolean isAny() {
        return !groups.isEmpty();
    }

    /** Names of open failovers, and of ended ones that still have the lock of a group. */
    Set<String> all() {
        Set<String> locked =
                views.groups().stream()
                        .flatMap(group -> views.ownership(group).stream())
                        .flatMap(seen -> seen.ownership().lock().stream())
                        .map(Ownership.Lock::uid)
                        .collect(Collectors.toSet());
        Set<String> all = new LinkedHashSet<>();
        groups.clear();
        view.shelf(FactKey.QUORUM, ResourceKind.FAILOVER, namespace)
                .forEach(
                        (name, fact) -> {
                            if (fact instanceof CustomResourceFact failover) {
                                note(name, failover);
                                if (groups.containsKey(name)
                                        || locked.contains(failover.meta().uid())) {
                                    all.add(name);
                                }
                            }
                        });
        return all;
    }

    /** Names of failovers that have changed, or whose group has changed. */
    Set<String> concernedBy(Collection<GroupId> changed, Collection<Change> changes) {
        Set<String> concerned = new LinkedHashSet<>();
        for (GroupId group : changed) {
            views.ownership(group)
                    .flatMap(seen -> seen.ownership().lock())
                    .ifPresent(lock -> concerned.add(lock.failover()));
        }
        for (Change change : changes) {
            if (change instanceof Change.Operation(var name, _)) {
                concerned.add(name);
                store.seen(name)
                        .ifPresentOrElse(
                                failover -> note(name, failover), () -> groups.remove(name));
            }
        }
        boolean beats = changes.contains(new Change.Beats());
        Set<String> names = changed.stream().map(GroupId::name).collect(Collectors.toSet());
        groups.forEach(
                (name, group) -> {
                    if (beats || names.contains(group)) {
                        concerned.add(name);
                    }
                });
        concerned.removeIf(name -> store.seen(name).isEmpty());
        return concerned;
    }

    /** A change of its group no longer concerns this failover, until {@link #resume}. */
    void suspend(String name) {
        groups.remove(name);
    }

    void resume(String name) {
        store.seen(name).ifPresent(failover -> note(name, failover));
    }

    private void note(String name, CustomResourceFact failover) {
        if (!RequestPolicy.hasEnded(failover) || FailoverStore.isHeld(failover)) {
            groups.put(name, failover.spec().path("protectionGroup").asText());
        } else {
            groups.remove(name);
        }
    }
}
