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
          ResourceKind.ALIAS_DRBD_REPLICATION_POLICY, ResourceKind.DRBD_REPLICATION_POLICY);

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
    batch.changes().forEach(this::onChange);
    for (Cluster cluster : clusters.values()) {
      if (cluster.all || !cluster.due.isEmpty()) {
        cluster.loop.enqueue();
      }
    }
  }

  private void onChange(Change change) {
    switch (change) {
      case Change.Everything _, Change.Namespace _ -> enqueueAll();
      case Change.GroupSpec(var group, _) -> onChange(group);
      case Change.Group(var group) -> onChange(group);
      case Change.GroupStatus(var group) -> onChange(group);
      case Change.Operation(var name, _) -> {
        onChange(new ObjectRef(FactKey.QUORUM, ResourceKind.FAILOVER, namespace, name));
        views.sites().forEach(site -> enqueueRequest(site.name(), name));
      }
      case Change.Resource(var key, _) -> enqueueAliased(key);
      case Change.Machines _,
          Change.Running _,
          Change.Written _,
          Change.Rewritten _,
          Change.Overtaken _,
          Change.HeartbeatsReceived _ -> {}
    }
  }

  private void enqueueAll() {
    clusters().forEach(name -> cluster(name).all = true);
  }

  private void onChange(ObjectRef ref) {
    cluster(ref.cluster()).due.add(ref);
  }

  private Cluster cluster(String name) {
    return clusters.computeIfAbsent(name, Cluster::new);
  }

  private void onChange(GroupId group) {
    onChange(new ObjectRef(FactKey.QUORUM, ResourceKind.PROTECTION_GROUP, namespace, group.name()));
    for (ClusterId site : views.sites()) {
      onChange(
          new ObjectRef(
              site.name(), ResourceKind.PROTECTION_GROUP, group.namespace(), group.name()));
    }
  }

  /** Enqueues a request by the name of its operation, which encodes the request's location. */
  private void enqueueRequest(String site, String operation) {
    if (operation.startsWith(site + ".")) {
      String[] in = operation.substring(site.length() + 1).split("\\.", 2);
      if (in.length == 2) {
        onChange(new ObjectRef(site, ResourceKind.FAILOVER, in[0], in[1]));
      }
    }
  }

  private void enqueueAliased(FactKey key) {
    ALIASES.forEach((alias, kind) -> {
      if (key.kind().equals(alias.qualified()) || key.kind().equals(kind.qualified())) {
        onChange(new ObjectRef(key.cluster(), kind, key.namespace(), key.name()));
      }
    });
  }

  private Optional<Instant> reconcile(String name, Cluster cluster) {
    Set<ObjectRef> refs = cluster.all ? all(name) : new LinkedHashSet<>(cluster.due);
    boolean everything = cluster.all;
    cluster.all = false;
    cluster.due.clear();
    List<Step> steps = new ArrayList<>();
    for (ObjectRef ref : refs) {
      alias(ref, steps);
      if (ref.kind().equals(ResourceKind.FAILOVER) && !ref.cluster().equals(FactKey.QUORUM)) {
        request(ref, steps);
      }
    }
    boolean done = false;
    try {
      await(Future.join(steps.stream().map(effects::execute).toList()));
      done = true;
    } finally {
      if (!done) {
        cluster.due.addAll(refs);
        cluster.all |= everything;
      }
    }
    return Optional.empty();
  }

  private Set<ObjectRef> all(String cluster) {
    Set<ObjectRef> refs = new LinkedHashSet<>();
    ALIASES.forEach((alias, kind) -> onChange(cluster, alias, kind, refs));
    return refs;
  }

  private List<String> clusters() {
    return Stream.concat(views.sites().stream().map(ClusterId::name), Stream.of(FactKey.QUORUM))
        .toList();
  }

  private void onChange(
      String cluster, ResourceKind aliasKind, ResourceKind kind, Set<ObjectRef> refs) {
    for (ResourceKind either : List.of(aliasKind, kind)) {
      for (String in : view.namespaces(cluster, either)) {
        view.list(cluster, either, in)
            .keySet()
            .forEach(name -> refs.add(new ObjectRef(cluster, kind, in, name)));
      }
    }
  }

  private void alias(ObjectRef ref, List<Step> steps) {
    ResourceKind aliasKind =
        ALIASES.entrySet().stream()
            .filter(entry -> entry.getValue().equals(ref.kind()))
            .map(Map.Entry::getKey)
            .findFirst()
            .orElseThrow();
    ObjectRef alias = new ObjectRef(ref.cluster(), aliasKind, ref.namespace(), ref.name());
    add(steps, RequestPolicy.alias(alias, fact(alias), ref, fact(ref), listed(ref.cluster())));
  }

  private void request(ObjectRef ref, List<Step> steps) {
    Optional<CustomResourceFact> request = fact(ref);
    if (request.isEmpty()) {
      return;
    }
    ObjectRef operation =
        new ObjectRef(
            FactKey.QUORUM,
            ResourceKind.FAILOVER,
            namespace,
            ref.cluster() + "." + ref.namespace() + "." + ref.name());
    add(
        steps,
        RequestPolicy.request(
            ref,
            request.get(),
            operation,
            fact(operation),
            listed(ref.cluster()) && listed(FactKey.QUORUM),
            view.clockAhead(ref.cluster())));
  }

  private Optional<CustomResourceFact> fact(ObjectRef at) {
    return view.get(CustomResourceFact.class, at.cluster(), at.kind(), at.namespace(), at.name());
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
