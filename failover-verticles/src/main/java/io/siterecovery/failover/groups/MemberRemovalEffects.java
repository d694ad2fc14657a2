package io.siterecovery.failover.groups;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.adapter.Deletions;
import io.siterecovery.failover.adapter.FenceWrites;
import io.siterecovery.failover.adapter.GroupObjects;
import io.siterecovery.failover.adapter.ObjectUsers;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.adapter.RetainedVolumes;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.deletion.Workloads.Used;
import io.siterecovery.failover.core.group.membership.AffinityPolicy;
import io.siterecovery.failover.core.group.membership.MemberRemoval;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;

/** Releases VMs that were removed from their group, and deletes the resources synced for them. */
public final class MemberRemovalEffects {

  private final Ports ports;
  private final TenantView view;
  private final OwnershipStore ownerships;
  private final FenceWrites fences;
  private final GroupEffects effects;
  private final Deletions deletions;
  private final AffinityWrites affinities;

  public MemberRemovalEffects(
      Ports ports, TenantView view, OwnershipStore ownerships, FenceWrites fences) {
    this.ports = ports;
    this.view = view;
    this.ownerships = ownerships;
    this.fences = fences;
    this.deletions = new Deletions(ports);
    this.affinities = new AffinityWrites(ports, view);
    this.effects = new GroupEffects(ports, view, ownerships, fences, new GroupObjects(ports, view));
  }

  /** The copies in these steps that other workloads use. One scan covers all removed VMs. */
  Future<Set<Used>> inUse(GroupId group, List<MemberRemoval.Step> steps) {
    List<MemberRemoval.Step.Delete> deletes =
        steps.stream()
            .filter(MemberRemoval.Step.Delete.class::isInstance)
            .map(MemberRemoval.Step.Delete.class::cast)
            .toList();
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
                .map(MemberRemoval.ManagedObject::asUsed)
                .collect(Collectors.toSet()));
  }

  /**
   * Each write has a UID or resourceVersion precondition, so it cannot affect a new object with the
   * same name.
   */
  public Future<?> execute(GroupId group, MemberRemoval.Step step, Set<Used> inUse) {
    return switch (step) {
      case MemberRemoval.Step.Hold(_, var holds) ->
          Future.join(holds.stream().map(hold -> effects.execute(group, hold)).toList());
      case MemberRemoval.Step.Delete copies ->
          requireOriginal(group, copies)
              .compose(_ -> delete(copies.at(), copies.unused(inUse)))
              .compose(_ -> delete(copies.at(), List.of(copies.vm())));
      case MemberRemoval.Step.RemoveToken(var at, var vm, var observed, var retained) ->
          Future.join(retained.stream().map(volume -> restoreReclaimPolicy(at, volume)).toList())
              .transform(_ -> removeAffinity(group, at, vm, observed))
              .compose(left -> removeFencingToken(group, at, vm, left));
      case MemberRemoval.Step.Unfence(var at, var observed, var vms) ->
          fences.unfence(at, group.namespace(), observed, vms);
      case MemberRemoval.Step.UnfenceLast(var at, var observed, var vms, var goneFrom) ->
          absent(goneFrom, group.namespace(), vms)
              .compose(
                  absent ->
                      absent.isEmpty()
                          ? Future.succeededFuture()
                          : fences.unfence(at, group.namespace(), observed, absent));
      case MemberRemoval.Step.ForgetLeftBehind(var observed, var vms) ->
          ownerships.write(group, observed, observed.ownership().recalled(vms));
      case MemberRemoval.Step.RetireOwnership(var observed) ->
          ownerships.write(group, observed, observed.ownership().retired());
      case MemberRemoval.Step.ForgetOwnership(var observed) ->
          deleted(ownerships.delete(group, observed, deletions));
    };
  }

  /** Asks the active site itself, because its watch may not have reported a deletion yet. */
  private Future<?> requireOriginal(GroupId group, MemberRemoval.Step.Delete copies) {
    if (MemberRemoval.isDisposable(group)) {
      return Future.succeededFuture();
    }
    KubernetesApi active =
        copies.at().name().equals(ports.tenant().primary()) ? ports.dr() : ports.primary();
    return active
        .get(ResourceKind.VIRTUAL_MACHINE, group.namespace(), copies.vm().name())
        .compose(
            found ->
                found.filter(vm -> vm.getMetadata().getDeletionTimestamp() == null).isPresent()
                    ? Future.succeededFuture()
                    : Future.failedFuture(
                        new KubernetesFailure(
                            KubernetesFailure.Reason.CONFLICT,
                            409,
                            "the original of VM "
                                + copies.vm().name()
                                + " has just been deleted")));
  }

  private Future<Set<String>> absent(ClusterId at, String namespace, Set<String> vms) {
    KubernetesApi cluster = ports.cluster(at.name());
    Set<String> absent = new ConcurrentSkipListSet<>();
    return Future.all(
            vms.stream()
                .map(
                    vm ->
                        cluster
                            .get(ResourceKind.VIRTUAL_MACHINE, namespace, vm)
                            .onSuccess(
                                found -> {
                                  if (found.isEmpty()) {
                                    absent.add(vm);
                                  }
                                }))
                .toList())
        .map(_ -> absent);
  }

  /** Deletes all objects, or none if one of the volumes is not retained. */
  private Future<?> delete(ClusterId at, List<MemberRemoval.ManagedObject> objects) {
    KubernetesApi cluster = ports.cluster(at.name());
    return Future.all(
            objects.stream()
                .filter(o -> o.kind().equals(ResourceKind.PERSISTENT_VOLUME))
                .map(o -> RetainedVolumes.check(cluster, o.name()))
                .toList())
        .compose(_ -> Future.join(objects.stream().map(o -> deleted(delete(cluster, o))).toList()));
  }

  private Future<Void> delete(KubernetesApi cluster, MemberRemoval.ManagedObject object) {
    return ResponseFacts.evictIfNotFound(
        view,
        new FactKey(cluster.name(), object.kind().qualified(), object.namespace(), object.name()),
        deletions.delete(
            cluster,
            object.kind(),
            object.namespace(),
            object.name(),
            object.uid(),
            DeletionReason.MEMBER_REMOVED));
  }

  /**
   * Restores the reclaim policy of the volume. If the write fails, the volume stays retained, which
   * does no harm.
   */
  private Future<?> restoreReclaimPolicy(ClusterId at, MemberRemoval.ManagedObject volume) {
    KubernetesApi cluster = ports.cluster(at.name());
    return cluster
        .get(volume.kind(), "", volume.name())
        .compose(
            found -> {
              String policy = found.map(MemberRemovalEffects::formerPolicy).orElse("");
              if (policy.isEmpty()) {
                return Future.succeededFuture();
              }
              ObjectNode patch = JsonNodeFactory.instance.objectNode();
              patch
                  .putObject("metadata")
                  .put("resourceVersion", found.get().getMetadata().getResourceVersion())
                  .putObject("annotations")
                  .putNull(ApiGroups.RECLAIM_POLICY);
              patch.putObject("spec").put("persistentVolumeReclaimPolicy", policy);
              return cluster.mergePatch(volume.kind(), "", volume.name(), patch);
            });
  }

  private static String formerPolicy(GenericKubernetesResource volume) {
    Map<String, String> annotations = volume.getMetadata().getAnnotations();
    return annotations == null ? "" : annotations.getOrDefault(ApiGroups.RECLAIM_POLICY, "");
  }

  private static Future<Void> deleted(Future<Void> call) {
    return call.recover(
        failure ->
            ResponseFacts.isNotFound(failure)
                ? Future.succeededFuture()
                : Future.failedFuture(failure));
  }

  /**
   * A deployment that is being removed may end with the last fencing token, so this comes first. If
   * it cannot be done now, {@link ReplicaAffinities} does it later.
   */
  private Future<VirtualMachineFact> removeAffinity(
      GroupId group, ClusterId at, String vm, VirtualMachineFact observed) {
    if (AffinityPolicy.current(observed).isEmpty()) {
      return Future.succeededFuture(observed);
    }
    return affinities
        .write(key(group, at, vm), observed, Map.of())
        .map(written -> written.map(now -> ResponseFacts.patched(observed, now)).orElse(observed))
        .otherwise(observed);
  }

  private static FactKey key(GroupId group, ClusterId at, String vm) {
    return new FactKey(at.name(), ResourceKind.VIRTUAL_MACHINE.qualified(), group.namespace(), vm);
  }

  private Future<?> removeFencingToken(
      GroupId group, ClusterId at, String vm, VirtualMachineFact observed) {
    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    ObjectNode metadata = patch.putObject("metadata");
    metadata.put("resourceVersion", observed.meta().resourceVersion());
    metadata.putObject("annotations").putNull(ApiGroups.CLAIM);
    FactKey key = key(group, at, vm);
    return ResponseFacts.evictIfNotFound(
            view,
            key,
            ports
                .cluster(at.name())
                .mergePatch(ResourceKind.VIRTUAL_MACHINE, group.namespace(), vm, patch))
        .onSuccess(response -> view.patched(key, ResponseFacts.patched(observed, response)));
  }
}
