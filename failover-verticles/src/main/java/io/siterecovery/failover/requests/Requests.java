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
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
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
 * Mirrors objects: aliases to their canonical kinds, and Failovers on workload clusters to
 * operations in {@code dr-<d>}. Statuses are mirrored back.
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

    /** One queue per cluster, so that requests from one site never wait for another site. */
    private final Map<String, Cluster> clusters = new HashMap<>();

    private final class Cluster {
        private final ReconcileLoop loop;

        /** Canonical objects to reconcile next, unless {@link #all} is set. */
        private final Set<ObjectRef> due = new LinkedHashSet<>();

        private boolean all;

        Cluster(String name) {
            loop = runtime.loop("requests on " + name, () -> reconcile(name, this));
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
            enqueueAll();
        }
        batch.changes().forEach(this::note);
        for (Cluster cluster : clusters.values()) {
            if (cluster.all || !cluster.due.isEmpty()) {
                cluster.loop.enqueue();
            }
        }
    }

    private void note(Change change) {
        switch (change) {
            case Change.Everything _, Change.Namespace _ -> enqueueAll();
            case Change.GroupSpec(var group, _) -> note(group);
            case Change.Group(var group) -> note(group);
            case Change.GroupStatus(var group) -> note(group);
            case Change.Operation(var name, _) -> {
                note(new ObjectRef(FactKey.QUORUM, ResourceKind.FAILOVER, namespace, name));
                views.sites().forEach(site -> enqueueRequest(site.name(), name));
            }
            case Change.Resource(var key, _) -> enqueueAliased(key);
            case Change.Machines _,
                    Change.Running _,
                    Change.Rewritten _,
                    Change.Overtaken _,
                    Change.HeartbeatsReceived _ -> {}
        }
    }

    private void enqueueAll() {
        clusters().forEach(name -> cluster(name).all = true);
    }

    private void note(ObjectRef place) {
        cluster(place.cluster()).due.add(place);
    }

    private Cluster cluster(String name) {
        return clusters.computeIfAbsent(name, Cluster::new);
    }

    private void note(GroupId group) {
        note(new ObjectRef(FactKey.QUORUM, ResourceKind.PROTECTION_GROUP, namespace, group.name()));
        for (ClusterId site : views.sites()) {
            note(
                    new ObjectRef(
                            site.name(),
                            ResourceKind.PROTECTION_GROUP,
                            group.namespace(),
                            group.name()));
        }
    }

    /** Enqueues a request by the name of its operation, which encodes the request's location. */
    private void enqueueRequest(String site, String operation) {
        if (operation.startsWith(site + ".")) {
            String[] in = operation.substring(site.length() + 1).split("\\.", 2);
            if (in.length == 2) {
                note(new ObjectRef(site, ResourceKind.FAILOVER, in[0], in[1]));
            }
        }
    }

    private void enqueueAliased(FactKey key) {
        ALIASES.forEach(
                (alias, kind) -> {
                    if (key.kind().equals(alias.qualified())
                            || key.kind().equals(kind.qualified())) {
                        note(new ObjectRef(key.cluster(), kind, key.namespace(), key.name()));
                    }
                });
    }

    private Optional<Instant> reconcile(String name, Cluster cluster) {
        Set<ObjectRef> places = cluster.all ? all(name) : new LinkedHashSet<>(cluster.due);
        boolean everything = cluster.all;
        cluster.all = false;
        cluster.due.clear();
        List<Step> steps = new ArrayList<>();
        for (ObjectRef place : places) {
            alias(place, steps);
            if (place.kind().equals(ResourceKind.FAILOVER)
                    && !place.cluster().equals(FactKey.QUORUM)) {
                request(place, steps);
            }
        }
        boolean done = false;
        try {
            await(Future.join(steps.stream().map(effects::execute).toList()));
            done = true;
        } finally {
            if (!done) {
                cluster.due.addAll(places);
                cluster.all |= everything;
            }
        }
        return Optional.empty();
    }

    private Set<ObjectRef> all(String cluster) {
        Set<ObjectRef> places = new LinkedHashSet<>();
        ALIASES.forEach((alias, kind) -> note(cluster, alias, kind, places));
        return places;
    }

    private List<String> clusters() {
        return Stream.concat(views.sites().stream().map(ClusterId::name), Stream.of(FactKey.QUORUM))
                .toList();
    }

    private void note(
            String cluster, ResourceKind aliasKind, ResourceKind kind, Set<ObjectRef> places) {
        for (ResourceKind either : List.of(aliasKind, kind)) {
            for (String in : view.namespaces(cluster, either)) {
                view.list(cluster, either, in)
                        .keySet()
                        .forEach(name -> places.add(new ObjectRef(cluster, kind, in, name)));
            }
        }
    }

    private void alias(ObjectRef place, List<Step> steps) {
        ResourceKind aliasKind =
                ALIASES.entrySet().stream()
                        .filter(entry -> entry.getValue().equals(place.kind()))
                        .map(Map.Entry::getKey)
                        .findFirst()
                        .orElseThrow();
        ObjectRef alias =
                new ObjectRef(place.cluster(), aliasKind, place.namespace(), place.name());
        add(
                steps,
                RequestPolicy.alias(
                        alias, fact(alias), place, fact(place), listed(place.cluster())));
    }

    private void request(ObjectRef place, List<Step> steps) {
        Optional<CustomResourceFact> request = fact(place);
        if (request.isEmpty()) {
            return;
        }
        ObjectRef operation =
                new ObjectRef(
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

    private Optional<CustomResourceFact> fact(ObjectRef at) {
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
