package io.siterecovery.failover.adapter;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.view.Ownerships;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.GroupOwnershipSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Reads and writes the GroupOwnerships in {@code dr-<d>}, with compare-and-set writes and
 * linearizable reads.
 */
public final class OwnershipStore {

  private static final ResourceKind KIND = ResourceKind.GROUP_OWNERSHIP;

  private final KubernetesApi quorum;
  private final String namespace;
  private final TenantView view;

  public OwnershipStore(KubernetesApi quorum, String namespace, TenantView view) {
    this.quorum = quorum;
    this.namespace = namespace;
    this.view = view;
  }

  public Future<ObservedOwnership> create(GroupId group, Ownership first) {
    return quorum
        .create(
            KIND,
            ResponseFacts.object(
                KIND,
                namespace,
                group.ownershipName(),
                Map.of(),
                Map.of("spec", ResourceJson.write(Ownerships.write(group, first)))))
        .map(this::updateView);
  }

  /** Writes the next ownership if the stored one has not changed since it was read. */
  public Future<ObservedOwnership> write(
      GroupId group, ObservedOwnership observed, Ownership next) {
    JsonPatch patch =
        JsonPatch.create()
            .testVersion(observed.resourceVersion())
            .test("/metadata/uid", observed.uid())
            .replace("/spec", ResourceJson.write(Ownerships.write(group, next)));
    return ResponseFacts.evictIfNotFound(
            view,
            key(group.ownershipName()),
            quorum.patch(KIND, namespace, group.ownershipName(), patch))
        .map(this::updateView)
        .recover(e -> refreshOnConflict(group, e));
  }

  /**
   * Deletes the ownership of a group that has no ProtectionGroup and no VM with its fencing token.
   * Fails if it has changed since it was read, because a recreated group reuses the object.
   */
  public Future<Void> delete(GroupId group, ObservedOwnership observed, Deletions deletions) {
    return ResponseFacts.evictIfNotFound(
        view,
        key(group.ownershipName()),
        deletions.deleteUnchanged(
            quorum,
            new KubernetesEvents.InvolvedObject(
                KIND, namespace, group.ownershipName(), observed.uid()),
            observed.resourceVersion(),
            DeletionReason.GROUP_RELEASED));
  }

  /** Reads the stored ownership from the API server. */
  public Future<Optional<ObservedOwnership>> read(GroupId group) {
    return quorum
        .get(KIND, namespace, group.ownershipName())
        .map(found -> found.map(this::updateView));
  }

  /** Reads all stored ownerships from the API server. */
  public Future<Map<GroupId, ObservedOwnership>> readAll() {
    return quorum
        .list(KIND, namespace, (String) null)
        .map(found -> {
          Map<GroupId, ObservedOwnership> all = new LinkedHashMap<>();
          for (GenericKubernetesResource each : found) {
            GroupOwnershipSpec spec = ResourceJson.spec(each, GroupOwnershipSpec.class);
            all.put(new GroupId(spec.namespace(), spec.group()), updateView(each));
          }
          return all;
        });
  }

  private Future<ObservedOwnership> refreshOnConflict(GroupId group, Throwable failed) {
    boolean lost = failed instanceof KubernetesFailure f && f.reason() == Reason.CONFLICT;
    return lost
        ? read(group).compose(now -> Future.failedFuture(failed))
        : Future.failedFuture(failed);
  }

  private FactKey key(String name) {
    return new FactKey(FactKey.QUORUM, KIND.qualified(), namespace, name);
  }

  private ObservedOwnership updateView(GenericKubernetesResource response) {
    CustomResourceFact fact = ResponseFacts.customResource(response);
    view.applyResponse(key(response.getMetadata().getName()), fact);
    return new ObservedOwnership(
        fact.meta().uid(),
        fact.meta().resourceVersion(),
        Ownerships.read(ResourceJson.read("spec", fact.spec(), GroupOwnershipSpec.class)));
  }
}
