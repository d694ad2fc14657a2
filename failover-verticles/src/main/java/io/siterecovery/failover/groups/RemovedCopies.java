package io.siterecovery.failover.groups;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.adapter.Deletions;
import io.siterecovery.failover.adapter.KubernetesEvents.InvolvedObject;
import io.siterecovery.failover.adapter.ObjectUsers;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.adapter.RetainedVolumes;
import io.siterecovery.failover.adapter.Seals;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.deletion.Workloads.Used;
import io.siterecovery.failover.core.group.membership.MemberRemoval;
import io.siterecovery.failover.core.group.membership.MemberRemoval.ManagedObject;
import io.siterecovery.failover.core.group.membership.MemberRemoval.Step;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Deletes the standby copies of a VM that has left its group.
 *
 * <p>A deletion can arrive at any later time, because an instance can freeze while it sends one.
 * The VM may have rejoined by then. Its copies still have their UIDs, and nothing in them has to
 * change, so no precondition would fail. The copies are therefore unsealed first, and deleted only
 * in the version that this write returns. Resource sync seals the copies of every member, so that a
 * rejoin makes those versions stale. The caller checks between the two writes that the VM has not
 * rejoined already.
 */
final class RemovedCopies {

  /** The copies of one VM that may be deleted. Those that were gone already are left out. */
  record Unsealed(KubernetesApi cluster, List<Version> dependencies, List<Version> vm) {}

  record Version(InvolvedObject object, String resourceVersion) {}

  private final Ports ports;
  private final TenantView view;
  private final Deletions deletions;

  RemovedCopies(Ports ports, TenantView view) {
    this.ports = ports;
    this.view = view;
    this.deletions = new Deletions(ports);
  }

  /** The copies in these steps that other workloads use. One scan covers all removed VMs. */
  Future<Set<Used>> inUse(GroupId group, List<Step> steps) {
    List<Step.Delete> deletes =
        steps.stream().filter(Step.Delete.class::isInstance).map(Step.Delete.class::cast).toList();
    if (deletes.isEmpty()) {
      return Future.succeededFuture(Set.of());
    }
    return new ObjectUsers(
            ports.cluster(deletes.getFirst().at().name()),
            group.namespace(),
            deletes.stream().map(step -> step.vm().name()).collect(Collectors.toSet()))
        .inUse(
            deletes.stream()
                .flatMap(step -> step.copies().stream())
                .map(ManagedObject::asUsed)
                .collect(Collectors.toSet()));
  }

  /** Unseals nothing if the original is gone, or if one of the volumes is not retained. */
  Future<Unsealed> unseal(GroupId group, Step.Delete step, Set<Used> inUse) {
    KubernetesApi cluster = ports.cluster(step.at().name());
    List<ManagedObject> unused = step.unused(inUse);
    return requireOriginal(group, step)
        .compose(_ -> requireRetained(cluster, unused))
        .compose(_ -> unseal(cluster, unused))
        .compose(dependencies ->
            unseal(cluster, List.of(step.vm())).map(vm -> new Unsealed(cluster, dependencies, vm)));
  }

  /** Fails if a copy has changed since it was unsealed. The VM then stays for the next attempt. */
  Future<?> delete(Unsealed copies) {
    return delete(copies.cluster(), copies.dependencies())
        .compose(_ -> delete(copies.cluster(), copies.vm()));
  }

  /** Asks the active site itself, because its watch may not have reported a deletion yet. */
  private Future<?> requireOriginal(GroupId group, Step.Delete step) {
    if (MemberRemoval.isDisposable(group)) {
      return Future.succeededFuture();
    }
    KubernetesApi active =
        step.at().name().equals(ports.tenant().primary()) ? ports.dr() : ports.primary();
    return active
        .get(ResourceKind.VIRTUAL_MACHINE, group.namespace(), step.vm().name())
        .compose(found ->
            found.filter(vm -> vm.getMetadata().getDeletionTimestamp() == null).isPresent()
                ? Future.succeededFuture()
                : Future.failedFuture(
                    new KubernetesFailure(
                        KubernetesFailure.Reason.CONFLICT,
                        409,
                        "the original of VM " + step.vm().name() + " has just been deleted")));
  }

  private static Future<?> requireRetained(KubernetesApi cluster, List<ManagedObject> copies) {
    return Future.all(
        copies.stream()
            .filter(copy -> copy.kind().equals(ResourceKind.PERSISTENT_VOLUME))
            .map(volume -> RetainedVolumes.check(cluster, volume.name()))
            .toList());
  }

  private Future<List<Version>> unseal(KubernetesApi cluster, List<ManagedObject> copies) {
    List<Future<Optional<Version>>> writes =
        copies.stream().map(copy -> unseal(cluster, copy)).toList();
    return Future.join(writes)
        .map(_ -> writes.stream().flatMap(write -> write.result().stream()).toList());
  }

  private Future<Optional<Version>> unseal(KubernetesApi cluster, ManagedObject copy) {
    InvolvedObject object =
        new InvolvedObject(copy.kind(), copy.namespace(), copy.name(), copy.uid());
    return unlessGone(
        cluster,
        object,
        Seals.write(cluster, object, Provenance.pendingSeal(copy.namespace(), copy.name()))
            .map(written -> new Version(object, written.getMetadata().getResourceVersion())));
  }

  private Future<?> delete(KubernetesApi cluster, List<Version> copies) {
    return Future.join(copies.stream().map(copy -> delete(cluster, copy)).toList());
  }

  private Future<?> delete(KubernetesApi cluster, Version copy) {
    return unlessGone(
        cluster,
        copy.object(),
        deletions.deleteUnchanged(
            cluster, copy.object(), copy.resourceVersion(), DeletionReason.MEMBER_REMOVED));
  }

  private <T> Future<Optional<T>> unlessGone(
      KubernetesApi cluster, InvolvedObject object, Future<T> write) {
    FactKey key =
        new FactKey(cluster.name(), object.kind().qualified(), object.namespace(), object.name());
    return ResponseFacts.evictIfNotFound(view, key, write)
        .map(Optional::ofNullable)
        .recover(failure ->
            ResponseFacts.isNotFound(failure)
                ? Future.succeededFuture(Optional.empty())
                : Future.failedFuture(failure));
  }
}
