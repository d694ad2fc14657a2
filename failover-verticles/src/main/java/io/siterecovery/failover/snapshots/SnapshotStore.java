package io.siterecovery.failover.snapshots;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.adapter.Deletions;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.adapter.SnapshotClasses;
import io.siterecovery.failover.adapter.SnapshotClasses.GroupSupport;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.SnapshotObservation;
import io.siterecovery.failover.core.group.model.SnapshotObservation.Snapshot;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.snapshot.ConsistencyGroup;
import io.siterecovery.failover.core.snapshot.SnapshotManifests;
import io.siterecovery.failover.core.snapshot.SnapshotManifests.Request;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesJson;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Reads and writes a schedule's snapshots, and keeps the view current. There is no watch: they
 * change only while one is in progress, and a watch would hold every tenant's.
 */
final class SnapshotStore {

  /** Notices snapshots that a user has deleted. */
  static final Duration LIST_INTERVAL = Duration.ofMinutes(5);

  private static final String DRIVER = "linstor.csi.linbit.com";

  private record Listing(GroupId group, ClusterId site) {}

  private final DeploymentServices services;
  private final TenantView view;
  private final Map<Listing, Instant> listedAt = new HashMap<>();

  /** The members at the last listing. A VM that joins may bring snapshots along. */
  private final Map<GroupId, List<String>> members = new HashMap<>();

  SnapshotStore(DeploymentServices services) {
    this.services = services;
    this.view = services.view();
  }

  /** Reads what may have changed at a site. */
  void refresh(GroupObservation observed, ClusterId site) {
    GroupId group = observed.group();
    Instant now = services.runtime().now();
    List<String> vms =
        observed.sites().stream()
            .flatMap(one -> one.members().stream())
            .filter(vm -> vm.vm().isPresent() && vm.takenBy().isEmpty())
            .map(Member::name)
            .distinct()
            .sorted()
            .toList();
    if (!vms.equals(members.put(group, vms))) {
      listedAt.keySet().removeIf(listing -> listing.group().equals(group));
    }
    Listing listing = new Listing(group, site);
    if (listedAt.getOrDefault(listing, Instant.EPOCH).plus(LIST_INTERVAL).isBefore(now)) {
      List<Snapshot> listed = new ArrayList<>(list(group, vms, site, ResourceKind.VM_SNAPSHOT));
      if (observed.sites().stream()
          .flatMap(one -> one.members().stream())
          .anyMatch(vm -> ConsistencyGroup.isUsedBy(observed, vm))) {
        SnapshotClasses.forGroups(api(site), DRIVER)
            .ifPresent(support -> listed.addAll(list(group, vms, site, kind(support))));
      }
      listedAt.put(listing, now);
      update(group, all -> all.with(site, listed));
      return;
    }
    for (Snapshot before : view.snapshots(group).inProgress()) {
      if (before.site().equals(site)) {
        Optional<Snapshot> after =
            await(api(site).get(before.kind(), group.namespace(), before.name()))
                .flatMap(object -> read(site, before.kind(), object));
        update(group, all -> after.map(all::with).orElseGet(() -> all.without(before)));
      }
    }
  }

  private List<Snapshot> list(GroupId group, List<String> vms, ClusterId site, ResourceKind kind) {
    List<Snapshot> all = new ArrayList<>();
    for (String selector : SnapshotManifests.selectors(group, vms)) {
      await(api(site).list(kind, group.namespace(), selector))
          .forEach(object -> read(site, kind, object).ifPresent(all::add));
    }
    return all;
  }

  /** Why the active site cannot take this VM's snapshot; empty once it is requested. */
  Optional<String> request(GroupObservation observed, Request request) {
    GroupId group = observed.group();
    ClusterId site = observed.activeSite().orElseThrow();
    Member vm = request.vm();
    if (!ConsistencyGroup.isUsedBy(observed, vm)) {
      GenericKubernetesResource object =
          await(api(site).get(ResourceKind.VIRTUAL_MACHINE, group.namespace(), vm.name()))
              .orElse(null);
      if (object == null) {
        return Optional.of("VM %s does not exist on %s".formatted(vm.name(), site));
      }
      create(
          group,
          site,
          ResourceKind.VM_SNAPSHOT,
          SnapshotManifests.of(group, request, KubernetesJson.tree(object)));
      return Optional.empty();
    }
    GroupSupport support = SnapshotClasses.forGroups(api(site), DRIVER).orElse(null);
    if (support == null) {
      return Optional.of(
          "VM %s has a consistency group, and %s has no VolumeGroupSnapshotClass for LINSTOR. Enable group snapshots there, and apply deploy/linstor/group-snapshot-class.yaml"
              .formatted(vm.name(), site));
    }
    create(
        group,
        site,
        kind(support),
        SnapshotManifests.ofConsistencyGroup(
            kind(support), support.snapshotClass(), group, request));
    return Optional.empty();
  }

  private static ResourceKind kind(GroupSupport support) {
    return ResourceKind.VOLUME_GROUP_SNAPSHOT.at(support.version());
  }

  private void create(GroupId group, ClusterId site, ResourceKind kind, ObjectNode manifest) {
    // After a lost response, or if another instance was faster, only a list shows the snapshot.
    Instant listed = listedAt.remove(new Listing(group, site));
    GenericKubernetesResource created =
        await(
            api(site)
                .create(
                    kind,
                    KubernetesJson.mapper()
                        .convertValue(manifest, GenericKubernetesResource.class)));
    listedAt.put(new Listing(group, site), Objects.requireNonNullElse(listed, Instant.EPOCH));
    read(site, kind, created).ifPresent(snapshot -> update(group, all -> all.with(snapshot)));
  }

  void delete(GroupId group, Snapshot snapshot, DeletionReason reason) {
    await(
        new Deletions(services.ports())
            .delete(
                api(snapshot.site()),
                snapshot.kind(),
                group.namespace(),
                snapshot.name(),
                snapshot.uid(),
                reason)
            .recover(e ->
                ResponseFacts.isNotFound(e) ? Future.succeededFuture() : Future.failedFuture(e)));
    update(group, all -> all.without(snapshot));
  }

  void setObstacle(GroupId group, Optional<String> why) {
    update(group, all -> all.withObstacle(why));
  }

  void setVmObstacles(GroupId group, Map<String, String> why) {
    update(group, all -> all.withObstacle(Optional.empty()).withVmObstacles(why));
  }

  void forget(GroupId group) {
    members.remove(group);
    listedAt.keySet().removeIf(listing -> listing.group().equals(group));
    view.applySnapshots(group, SnapshotObservation.NONE);
  }

  private void update(GroupId group, UnaryOperator<SnapshotObservation> change) {
    view.applySnapshots(group, change.apply(view.snapshots(group)));
  }

  private Optional<Snapshot> read(
      ClusterId site, ResourceKind kind, GenericKubernetesResource object) {
    return SnapshotManifests.read(
        site,
        kind,
        KubernetesJson.tree(object),
        services.runtime().now(),
        view.clockAhead(site.name()));
  }

  private KubernetesApi api(ClusterId site) {
    return services.ports().cluster(site.name());
  }
}
