package io.siterecovery.failover.groups;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.adapter.Deletions;
import io.siterecovery.failover.adapter.FenceWrites;
import io.siterecovery.failover.adapter.GroupObjects;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.deletion.Workloads.Used;
import io.siterecovery.failover.core.group.membership.AffinityPolicy;
import io.siterecovery.failover.core.group.membership.MemberRemoval;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.LeftoverClaim;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/** Releases VMs that were removed from their group, and deletes the resources synced for them. */
public final class MemberRemovalEffects {

  private final Ports ports;
  private final TenantView view;
  private final OwnershipStore ownerships;
  private final FenceWrites fences;
  private final GroupEffects effects;
  private final Deletions deletions;
  private final RemovedCopies copies;
  private final AffinityWrites affinities;

  public MemberRemovalEffects(
      Ports ports, TenantView view, OwnershipStore ownerships, FenceWrites fences) {
    this.ports = ports;
    this.view = view;
    this.ownerships = ownerships;
    this.fences = fences;
    this.deletions = new Deletions(ports);
    this.copies = new RemovedCopies(ports, view);
    this.affinities = new AffinityWrites(ports, view);
    this.effects = new GroupEffects(ports, view, ownerships, fences, new GroupObjects(ports, view));
  }

  /** The writes of a step, which are sent only if the step is still wanted. */
  @FunctionalInterface
  public interface Writes {
    Future<?> send();
  }

  Future<Set<Used>> inUse(GroupId group, List<MemberRemoval.Step> steps) {
    return copies.inUse(group, steps);
  }

  /**
   * Does the part of a step that is harmless if the step is abandoned. Each of the remaining writes
   * has a UID or resourceVersion precondition, so it cannot affect a new object with the same name.
   */
  public Future<Writes> prepare(GroupId group, MemberRemoval.Step step, Set<Used> inUse) {
    return switch (step) {
      case MemberRemoval.Step.Hold(_, var holds) ->
          ready(
              () -> Future.join(holds.stream().map(hold -> effects.execute(group, hold)).toList()));
      case MemberRemoval.Step.Delete delete ->
          copies
              .unseal(group, delete, inUse)
              .compose(unsealed -> ready(() -> copies.delete(unsealed)));
      case MemberRemoval.Step.RemoveToken token -> ready(() -> removeToken(group, token));
      case MemberRemoval.Step.Unfence(var at, var observed, var vms) ->
          ready(() -> fences.unfence(at, group.namespace(), observed, vms));
      case MemberRemoval.Step.UnfenceLast last -> ready(() -> unfenceLast(group, last));
      case MemberRemoval.Step.Forget(var observed, var vms) ->
          ready(() -> ownerships.write(group, observed, observed.ownership().without(vms)));
      case MemberRemoval.Step.RetireOwnership(var observed) ->
          ready(() -> ownerships.write(group, observed, observed.ownership().retired()));
      case MemberRemoval.Step.ForgetOwnership(var observed) ->
          ready(() -> deleted(ownerships.delete(group, observed, deletions)));
    };
  }

  private static Future<Writes> ready(Writes writes) {
    return Future.succeededFuture(writes);
  }

  private Future<?> removeToken(GroupId group, MemberRemoval.Step.RemoveToken step) {
    return Future.join(
            step.retained().stream()
                .map(volume -> restoreReclaimPolicy(step.at(), volume))
                .toList())
        .transform(_ -> removeAffinity(group, step.at(), step.vm(), step.observed()))
        .compose(left -> removeFencingToken(group, step.at(), step.vm(), left));
  }

  Future<?> unfenceLast(GroupId group, MemberRemoval.Step.UnfenceLast step) {
    return absent(step.goneFrom(), group.namespace(), step.vms())
        .compose(absent ->
            absent.isEmpty()
                ? Future.succeededFuture()
                : fences.unfence(step.at(), group.namespace(), step.observed(), absent));
  }

  /** Asks both sites first. If a watch lags, a disk could otherwise be open at both. */
  Future<?> unfence(LeftoverClaim claim) {
    String namespace = claim.group().namespace();
    ObjectRef pvc =
        new ObjectRef(
            ResourceKind.PERSISTENT_VOLUME_CLAIM, namespace, FenceEntries.name(claim.entry()));
    Future<Boolean> primary = isCurrent(ports.primary(), pvc);
    Future<Boolean> dr = isCurrent(ports.dr(), pvc);
    return Future.all(primary, dr)
        .compose(_ ->
            primary.result() && dr.result()
                ? fences.unfence(claim.site(), namespace, claim.fence(), Set.of(claim.entry()))
                : Future.succeededFuture());
  }

  private Future<Boolean> isCurrent(KubernetesApi cluster, ObjectRef object) {
    String seen = view.resourceVersion(cluster.name(), object);
    return cluster
        .get(object.kind(), object.namespace(), object.name())
        .map(found ->
            seen.equals(found.map(it -> it.getMetadata().getResourceVersion()).orElse("")));
  }

  private Future<Set<String>> absent(ClusterId at, String namespace, Set<String> vms) {
    KubernetesApi cluster = ports.cluster(at.name());
    Set<String> absent = new ConcurrentSkipListSet<>();
    return Future.all(
            vms.stream()
                .map(vm ->
                    cluster
                        .get(ResourceKind.VIRTUAL_MACHINE, namespace, vm)
                        .onSuccess(found -> {
                          if (found.isEmpty()) {
                            absent.add(vm);
                          }
                        }))
                .toList())
        .map(_ -> absent);
  }

  /**
   * Restores the reclaim policy of the volume. If the write fails, the volume stays retained, which
   * does no harm.
   */
  private Future<?> restoreReclaimPolicy(ClusterId at, MemberRemoval.ManagedObject volume) {
    KubernetesApi cluster = ports.cluster(at.name());
    return cluster
        .get(volume.kind(), "", volume.name())
        .compose(found -> {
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
    return call.recover(failure ->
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
