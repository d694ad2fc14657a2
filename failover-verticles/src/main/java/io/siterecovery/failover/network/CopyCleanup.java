package io.siterecovery.failover.network;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.adapter.Deletions;
import io.siterecovery.failover.adapter.KubernetesEvents;
import io.siterecovery.failover.adapter.NamespaceWatches;
import io.siterecovery.failover.adapter.NetworkUsers;
import io.siterecovery.failover.adapter.ObjectUsers;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.deletion.Workloads.Used;
import io.siterecovery.failover.core.group.membership.MemberRemoval;
import io.siterecovery.failover.core.group.membership.SyncDirection;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.network.IncludedResources;
import io.siterecovery.failover.core.group.network.NetworkFeatures;
import io.siterecovery.failover.core.group.network.UnusedCopies;
import io.siterecovery.failover.core.network.Listing;
import io.siterecovery.failover.core.network.Route;
import io.siterecovery.failover.core.network.RouteNeeds;
import io.siterecovery.failover.core.network.SiteObjects;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.GroupViews;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Deletes the copies of Services, routes and policies that no group of their namespace includes any
 * more.
 */
final class CopyCleanup {
  /**
   * The groups of a busy namespace change all the time, and nothing is deleted for a minute anyway.
   */
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(5);

  private record Copy(ClusterId site, ObjectRef id, String uid) {}

  /** The state of a namespace that has, or recently had, a group with included resources. */
  private static final class Tracked {
    final Set<ResourceKind> kinds = new LinkedHashSet<>();
    final Map<Copy, Instant> unusedSince = new HashMap<>();
  }

  private final DeploymentServices services;
  private final TenantRuntime runtime;
  private final GroupViews views;
  private final NamespaceWatches watches;
  private final Deletions deletions;
  private final ReconcileQueue<String> queue;
  private final Map<String, Tracked> namespaces = new HashMap<>();

  CopyCleanup(DeploymentServices services, NamespaceWatches watches) {
    this.services = services;
    this.runtime = services.runtime();
    this.views = services.views();
    this.watches = watches;
    this.deletions = new Deletions(services.ports());
    this.queue = runtime.queue(_ -> Urgency.TELLS, this::reconcile);
  }

  /**
   * @param kinds that a group of the namespace syncs now
   */
  void enqueue(String namespace, List<ResourceKind> kinds) {
    if (!kinds.isEmpty()
        && namespaces.computeIfAbsent(namespace, _ -> new Tracked()).kinds.addAll(kinds)) {
      watch(namespace, Objects.requireNonNull(namespaces.get(namespace)).kinds);
    }
    if (namespaces.containsKey(namespace)) {
      queue.enqueue(namespace);
    }
  }

  private void watch(String namespace, Set<ResourceKind> kinds) {
    watches.set(this, namespace, needed(kinds), (_, _) -> queue.enqueue(namespace));
  }

  /** Routes are chosen through Services, and all others through VMs. */
  private static Set<ResourceKind> needed(Set<ResourceKind> kinds) {
    Set<ResourceKind> needed = new LinkedHashSet<>(kinds);
    if (!Collections.disjoint(kinds, Route.KINDS)) {
      needed.add(ResourceKind.SERVICE);
    }
    if (!kinds.isEmpty()) {
      needed.add(ResourceKind.VIRTUAL_MACHINE);
    }
    return needed;
  }

  private Optional<Instant> reconcile(String namespace) {
    Tracked tracked = namespaces.get(namespace);
    Instant now = runtime.now();
    if (tracked == null) {
      return Optional.empty();
    }
    queue.throttleUntil(namespace, now.plus(MIN_INTERVAL));
    List<GroupObservation> groups =
        views.groups().stream()
            .filter(group -> group.namespace().equals(namespace))
            .map(group -> views.observe(group, runtime.instanceId(), now))
            .toList();
    Set<ResourceKind> synced =
        groups.stream()
            .flatMap(group -> NetworkFeatures.of(group).syncedKinds().stream())
            .collect(Collectors.toSet());
    // Copies of a kind that may not be watched cannot be found.
    tracked.kinds.removeIf(kind ->
        !synced.contains(kind)
            && views.sites().stream()
                .anyMatch(
                    site -> objects(site, namespace).of(kind).state() == Listing.State.FORBIDDEN));
    if (!runtime.isActive()
        || !views.isQuorumListed()
        || !views.sites().stream()
            .allMatch(
                site -> views.known(site) && objects(site, namespace).knows(needed(tracked.kinds)))
        || !groups.stream().allMatch(CopyCleanup::isSettled)) {
      tracked.unusedSince.clear();
      return Optional.of(now.plus(MemberRemoval.DELETION_GRACE_PERIOD));
    }
    Map<Copy, JsonNode> unused = unused(namespace, groups, tracked.kinds);
    tracked.unusedSince.keySet().retainAll(unused.keySet());
    List<Instant> due = new ArrayList<>();
    unused.forEach((copy, object) -> {
      Instant at =
          tracked
              .unusedSince
              .computeIfAbsent(copy, _ -> now)
              .plus(MemberRemoval.DELETION_GRACE_PERIOD);
      if (now.isBefore(at)) {
        due.add(at);
      } else {
        tracked.unusedSince.remove(copy);
        delete(copy, object);
      }
    });
    if (due.isEmpty()) {
      release(namespace, tracked);
    }
    return due.stream().min(Comparator.naturalOrder());
  }

  /** Ends the watches that were kept only for the cleanup. */
  private void release(String namespace, Tracked tracked) {
    tracked.kinds.retainAll(
        views.groups().stream()
            .filter(group -> group.namespace().equals(namespace))
            .flatMap(group -> views.definition(group).stream())
            .flatMap(definition -> NetworkFeatures.of(definition.spec()).syncedKinds().stream())
            .collect(Collectors.toSet()));
    watch(namespace, tracked.kinds);
    if (tracked.kinds.isEmpty()) {
      namespaces.remove(namespace);
    }
  }

  /**
   * A group with missing VMs selects less than it needs. Its namespace may be being deleted by
   * mistake, and then the copies are all that is left.
   */
  private static boolean isSettled(GroupObservation group) {
    if (NetworkFeatures.of(group).syncedKinds().isEmpty()) {
      return group.definition().isPresent() || group.quorumClusterListed();
    }
    return SyncDirection.of(group)
        .flatMap(direction -> group.site(direction.from()))
        .filter(active ->
            active.members().stream()
                .allMatch(member -> member.vm().filter(vm -> !vm.meta().deleting()).isPresent()))
        .isPresent();
  }

  private Map<Copy, JsonNode> unused(
      String namespace, List<GroupObservation> groups, Set<ResourceKind> kinds) {
    Set<ObjectRef> included = new HashSet<>();
    for (GroupObservation group : groups) {
      boolean onlyReports =
          group
              .definition()
              .filter(definition -> !SyncDirection.correctsDrift(definition))
              .isPresent();
      views.sites().stream()
          .filter(site -> onlyReports || group.activeSite().filter(site::equals).isPresent())
          .forEach(site -> included.addAll(new IncludedResources(group, site).chosen()));
    }
    Map<Copy, JsonNode> unused = new LinkedHashMap<>();
    views
        .sites()
        .forEach(site ->
            users(site, namespace)
                .copies()
                .besides(included, kinds)
                .forEach((id, object) ->
                    unused.put(new Copy(site, id, object.at("/metadata/uid").asText()), object)));
    return unused;
  }

  /** A route's Secrets and ConfigMaps go first, because only the route names them. */
  private void delete(Copy copy, JsonNode object) {
    String namespace = copy.id().namespace();
    NetworkUsers users = users(copy.site(), namespace);

    if (await(users.isInUse(copy.id(), object))) {
      return;
    }
    KubernetesApi cluster = services.ports().cluster(copy.site().name());
    for (RouteNeeds.Need need : users.copies().neededOnlyBy(copy.id(), object)) {
      Optional<JsonNode> ours =
          await(cluster.get(need.kind(), namespace, need.name()))
              .map(KubernetesJson::tree)
              .filter(UnusedCopies::isOurs);
      Set<Used> used = Set.of(new Used(need.kind(), namespace, need.name()));
      if (ours.isPresent()
          && await(new ObjectUsers(cluster, namespace, Set.of()).inUse(used)).isEmpty()) {
        delete(cluster, need.kind(), ours.get());
      }
    }
    delete(cluster, copy.id().kind(), object);
  }

  private void delete(KubernetesApi cluster, ResourceKind kind, JsonNode object) {
    JsonNode meta = object.path("metadata");
    try {
      if (runtime.isActive()) {
        await(
            deletions.deleteUnchanged(
                cluster,
                new KubernetesEvents.InvolvedObject(
                    kind,
                    meta.path("namespace").asText(),
                    meta.path("name").asText(),
                    meta.path("uid").asText()),
                meta.path("resourceVersion").asText(),
                DeletionReason.COPY_UNUSED));
      }
    } catch (KubernetesFailure failure) {
      if (failure.reason() != Reason.NOT_FOUND) {
        throw failure;
      }
    }
  }

  private SiteObjects objects(ClusterId site, String namespace) {
    return services.view().network().at(site, namespace);
  }

  private NetworkUsers users(ClusterId site, String namespace) {
    return new NetworkUsers(services.ports(), services.view(), site, namespace);
  }
}
