package io.siterecovery.failover.requests;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.request.RequestPolicy;
import io.siterecovery.failover.core.request.RequestPolicy.Place;
import io.siterecovery.failover.core.request.RequestPolicy.Step;
import io.siterecovery.failover.runtime.ReconcileLoop;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Copies objects between clusters: aliases to their canonical twins, and Failovers from workload
 * clusters to the operations in {@code dr-<d>}. Statuses go the other way.
 */
public final class Requests implements Capability {

    /** Alias kinds, each with its canonical kind. */
    private static final Map<ResourceKind, ResourceKind> ALIASES =
            Map.of(
                    ResourceKind.ALIAS_PROTECTION_GROUP, ResourceKind.PROTECTION_GROUP,
                    ResourceKind.ALIAS_FAILOVER, ResourceKind.FAILOVER,
                    ResourceKind.ALIAS_PROTECTION_REQUEST, ResourceKind.PROTECTION_REQUEST,
                    ResourceKind.ALIAS_DRBD_REPLICATION_POLICY,
                            ResourceKind.DRBD_REPLICATION_POLICY);

    private final String namespace;
    private final TenantView view;
    private final GroupViews views;
    private final RequestEffects effects;
    private final TenantRuntime runtime;

    /** One queue for each cluster, so that orders of one site never wait for another site. */
    private final Map<String, Cluster> clusters = new HashMap<>();

    private final class Cluster {
        private final ReconcileLoop loop;

        /**
         * Canonical objects to look at next. After a change that may concern any object, these are
         * all.
         */
        private final Set<Place> due = new LinkedHashSet<>();

        private boolean all;

        Cluster(String name) {
            loop = runtime.loop("requests on " + name, () -> look(name, this));
        }
    }

    public Requests(DeploymentServices services) {
        this.namespace = services.tenant().namespace();
        this.view = services.view();
        this.views = services.views();
        this.effects = new RequestEffects(services.ports(), view);
        this.runtime = services.runtime();
    }

    @Override
    public void changed(ChangeBatch batch) {
        if (batch.everything()) {
            noteAll();
        }
        batch.changes().forEach(this::note);
        for (Cluster cluster : clusters.values()) {
            if (cluster.all || !cluster.due.isEmpty()) {
                cluster.loop.wake();
            }
        }
    }

    @Override
    public void close() {
        clusters.values().forEach(cluster -> cluster.loop.close());
    }

    private void note(Change change) {
        switch (change) {
            case Change.Everything _, Change.Namespace _ -> noteAll();
            case Change.Wish(var group, _) -> note(group);
            case Change.Group(var group) -> note(group);
            case Change.Told(var group) -> note(group);
            case Change.Operation(var name, _) -> {
                note(new Place(FactKey.QUORUM, ResourceKind.FAILOVER, namespace, name));
                views.sites().forEach(site -> noteRequest(site.name(), name));
            }
            case Change.Edge(var key) -> noteEdge(key);
            case Change.Protection(var key) -> noteEdge(key);
            case Change.Machines _,
                    Change.Running _,
                    Change.Rewritten _,
                    Change.Overtaken _,
                    Change.Beats _,
                    Change.Test _ -> {}
        }
    }

    private void noteAll() {
        clusters().forEach(name -> cluster(name).all = true);
    }

    private void note(Place place) {
        cluster(place.cluster()).due.add(place);
    }

    private Cluster cluster(String name) {
        return clusters.computeIfAbsent(name, Cluster::new);
    }

    private void note(GroupId group) {
        note(new Place(FactKey.QUORUM, ResourceKind.PROTECTION_GROUP, namespace, group.name()));
        for (ClusterId site : views.sites()) {
            note(
                    new Place(
                            site.name(),
                            ResourceKind.PROTECTION_GROUP,
                            group.namespace(),
                            group.name()));
        }
    }

    /** Notes a request by the name of its operation, which contains the place of the request. */
    private void noteRequest(String site, String operation) {
        if (operation.startsWith(site + ".")) {
            String[] in = operation.substring(site.length() + 1).split("\\.", 2);
            if (in.length == 2) {
                note(new Place(site, ResourceKind.FAILOVER, in[0], in[1]));
            }
        }
    }

    private void noteEdge(FactKey key) {
        ALIASES.forEach(
                (alias, kind) -> {
                    if (key.kind().equals(alias.qualified())
                            || key.kind().equals(kind.qualified())) {
                        note(new Place(key.cluster(), kind, key.namespace(), key.name()));
                    }
                });
    }

    private Optional<Instant> look(String name, Cluster cluster) {
        Set<Place> places = cluster.all ? all(name) : new LinkedHashSet<>(cluster.due);
        boolean everything = cluster.all;
        cluster.all = false;
        cluster.due.clear();
        List<Step> steps = new ArrayList<>();
        for (Place place : places) {
            alias(place, steps);
            if (place.kind().equals(ResourceKind.FAILOVER)
                    && !place.cluster().equals(FactKey.QUORUM)) {
                request(place, steps);
            }
        }
        boolean done = false;
        try {
            await(Future.join(steps.stream().map(effects::carryOut).toList()));
            done = true;
        } finally {
            if (!done) {
                cluster.due.addAll(places);
                cluster.all |= everything;
            }
        }
        return Optional.empty();
    }

    private Set<Place> all(String cluster) {
        Set<Place> places = new LinkedHashSet<>();
        ALIASES.forEach((alias, kind) -> note(cluster, alias, kind, places));
        return places;
    }

    private List<String> clusters() {
        return Stream.concat(views.sites().stream().map(ClusterId::name), Stream.of(FactKey.QUORUM))
                .toList();
    }

    private void note(
            String cluster, ResourceKind aliasKind, ResourceKind kind, Set<Place> places) {
        for (ResourceKind either : List.of(aliasKind, kind)) {
            for (String in : view.namespaces(cluster, either)) {
                view.shelf(cluster, either, in)
                        .keySet()
                        .forEach(name -> places.add(new Place(cluster, kind, in, name)));
            }
        }
    }

    private void alias(Place place, List<Step> steps) {
        ResourceKind aliasKind =
                ALIASES.entrySet().stream()
                        .filter(entry -> entry.getValue().equals(place.kind()))
                        .map(Map.Entry::getKey)
                        .findFirst()
                        .orElseThrow();
        Place alias = new Place(place.cluster(), aliasKind, place.namespace(), place.name());
        add(
                steps,
                RequestPolicy.alias(
                        alias, fact(alias), place, fact(place), listed(place.cluster())));
    }

    private void request(Place place, List<Step> steps) {
        Optional<CustomResourceFact> request = fact(place);
        if (request.isEmpty()) {
            return;
        }
        Place operation =
                new Place(
                        FactKey.QUORUM,
                        ResourceKind.FAILOVER,
                        namespace,
                        place.cluster() + "." + place.namespace() + "." + place.name());
        add(
                steps,
                RequestPolicy.request(
                        place,
                        request.get(),
                        operation,
                        fact(operation),
                        listed(place.cluster()) && listed(FactKey.QUORUM)));
    }

    private Optional<CustomResourceFact> fact(Place at) {
        return view.get(
                CustomResourceFact.class, at.cluster(), at.kind(), at.namespace(), at.name());
    }

    private boolean listed(String cluster) {
        return view.reachability(cluster)
                .filter(r -> r.complete() && r.reachable())
                .map(ReachabilityFact::complete)
                .orElse(false);
    }

    private static void add(List<Step> steps, Step step) {
        if (!(step instanceof Step.Nothing)) {
            steps.add(step);
        }
    }
}
