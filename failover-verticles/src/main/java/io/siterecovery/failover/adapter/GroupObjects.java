package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.group.membership.CopyOrigin;
import io.siterecovery.failover.core.group.membership.SpecReconciliation;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.Difference;
import io.siterecovery.platform.JsonPatch;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Writes the ProtectionGroup objects at both sites. Each write carries the observed
 * resourceVersion, so it fails if the object has changed.
 */
public final class GroupObjects {

  private final Ports ports;
  private final TenantView view;
  private final ResourceStore<ProtectionGroupSpec, ProtectionGroupStatus> groups;

  public GroupObjects(Ports ports, TenantView view) {
    this.ports = ports;
    this.view = view;
    this.groups = new ResourceStore<>(ports, view, TypedKind.PROTECTION_GROUP);
  }

  public Future<?> makeCopy(GroupId group, GroupEffect.MakeCopy e) {
    return at(e.cluster(), group)
        .create(
            ResponseFacts.object(
                ResourceKind.PROTECTION_GROUP,
                group.namespace(),
                group.name(),
                Map.of(
                    ApiGroups.COPY_OF,
                    e.copyOf(),
                    ApiGroups.SEAL,
                    Provenance.pendingSeal(group.namespace(), group.name()),
                    ApiGroups.COPIED_FROM,
                    e.origin(),
                    ApiGroups.COPIED_SPEC,
                    SpecReconciliation.digest(e.spec())),
                Map.of("spec", ResourceJson.write(e.spec()))));
  }

  /** Reads a group's object at a site into the view. */
  public Future<?> refresh(ClusterId site, GroupId group) {
    return at(site, group).read();
  }

  public Future<?> recordOrigin(GroupId group, GroupEffect.RecordOrigin e) {
    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    ObjectNode metadata = patch.putObject("metadata");
    metadata.put("resourceVersion", e.resourceVersion());
    ObjectNode annotations = metadata.putObject("annotations");
    annotations.put(ApiGroups.COPIED_FROM, e.origin().orElse(null));
    if (e.origin().isPresent()) {
      return at(e.cluster(), group).mergePatch(patch);
    }
    annotations.putNull(ApiGroups.COPY_OF);
    return at(e.cluster(), group)
        .mergePatch(patch)
        .onSuccess(kept ->
            at(e.cluster(), group)
                .recordEvent(
                    kept.meta().uid(),
                    "GroupKept",
                    "The original ProtectionGroup no longer exists, so this copy has replaced it and"
                        + " the VMs remain protected. To stop protecting them, delete the group on "
                        + e.cluster(),
                    true,
                    ports.clock().instant()));
  }

  public Future<?> recordLabels(GroupId group, GroupEffect.RecordLabels e) {
    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    patch
        .putObject("metadata")
        .put("resourceVersion", e.resourceVersion())
        .putObject("annotations")
        .put(ApiGroups.COPIED_LABELS, e.annotation().isEmpty() ? null : e.annotation());
    return at(e.cluster(), group).mergePatch(patch);
  }

  public Future<?> seal(GroupId group, GroupEffect.SealCopy e) {
    return at(e.cluster(), group).seal(e.uid());
  }

  public Future<?> deleteCopy(GroupId group, GroupEffect.DeleteCopy e) {
    return at(e.cluster(), group)
        .deleteUnchanged(e.uid(), e.resourceVersion(), DeletionReason.GROUP_COPY_ORPHANED);
  }

  /** Updates a copy and, in the same write, records the spec that was synced. */
  public Future<?> updateCopy(GroupId group, GroupEffect.UpdateCopy e) {
    JsonPatch patch =
        JsonPatch.create()
            .testVersion(e.resourceVersion())
            .replace("/spec", ResourceJson.write(e.spec()));
    var before =
        view.resource(
            TypedKind.PROTECTION_GROUP, e.cluster().name(), group.namespace(), group.name());
    Map<String, String> annotations =
        before.map(copy -> copy.meta().annotations()).orElse(Map.of());
    if (annotations.containsKey(ApiGroups.COPY_OF)) {
      patch.add(annotationPath(ApiGroups.COPIED_SPEC), SpecReconciliation.digest(e.spec()));
      if (annotations.containsKey(ApiGroups.ADOPT)) {
        patch.remove(annotationPath(ApiGroups.ADOPT));
      }
    }
    return at(e.cluster(), group)
        .patch(patch)
        .onSuccess(_ -> before.ifPresent(copy -> reportPower(group, e, copy)))
        .onSuccess(_ -> before.ifPresent(copy -> reportRevertedEdit(group, e, copy)));
  }

  private void reportRevertedEdit(
      GroupId group,
      GroupEffect.UpdateCopy e,
      TypedResource<ProtectionGroupSpec, ProtectionGroupStatus> before) {
    String copied = before.meta().annotations().get(ApiGroups.COPIED_SPEC);
    boolean reverted =
        copied != null
            && CopyOrigin.isOfQuorum(before.meta())
            && before
                .readableSpec()
                .map(SpecReconciliation::digest)
                .filter(
                    was -> !was.equals(copied) && !was.equals(SpecReconciliation.digest(e.spec())))
                .isPresent();
    if (reverted) {
      at(e.cluster(), group)
          .recordEvent(
              before.meta().uid(),
              "EditReverted",
              "An edit of this copy was reverted, because the group is defined on the quorum cluster. To change it, edit the ProtectionGroup in %s there, or ask the deployment's administrator"
                  .formatted(ports.tenant().namespace()),
              true,
              ports.clock().instant());
    }
  }

  /** Only an original in {@code dr-<d>} sets this field, and doing so may revert a user's edit. */
  private void reportPower(
      GroupId group,
      GroupEffect.UpdateCopy e,
      TypedResource<ProtectionGroupSpec, ProtectionGroupStatus> before) {
    String was = before.readableSpec().map(ProtectionGroupSpec::desiredState).orElse("running");
    String now = Objects.requireNonNullElse(e.spec().desiredState(), "running");
    if (!was.equals(now)) {
      at(e.cluster(), group)
          .recordEvent(
              before.meta().uid(),
              "DesiredStateSet",
              "spec.desiredState was reset from %s to %s to match the ProtectionGroup in %s on the quorum cluster. To change it, edit that ProtectionGroup"
                  .formatted(was, now, ports.tenant().namespace()),
              false,
              ports.clock().instant());
    }
  }

  private static String annotationPath(String key) {
    return "/metadata/annotations/" + JsonPatch.escape(key);
  }

  /** Writes a merge patch, because a JSON patch could not add the first annotation. */
  public Future<?> settle(GroupId group, GroupEffect.Settle e) {
    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    patch.set(
        "spec",
        Difference.patch(ResourceJson.write(e.spec()), ResourceJson.write(e.observed().spec())));
    ObjectNode metadata = patch.putObject("metadata");
    metadata.put("resourceVersion", e.observed().meta().resourceVersion());
    ObjectNode annotations = metadata.putObject("annotations").putNull(ApiGroups.ADOPT);
    e.annotations().forEach(annotations::put);
    return at(e.cluster(), group).mergePatch(patch);
  }

  /**
   * Writes a group's desiredState, for information only: no failover step depends on it. The patch
   * carries the observed resourceVersion, so it cannot overwrite a later edit by a user.
   */
  public Future<?> setDesiredState(
      ClusterId cluster, GroupId group, Copy observed, boolean running) {
    String wanted = running ? "running" : "stopped";
    if (wanted.equals(observed.spec().desiredState())) {
      return Future.succeededFuture();
    }
    return at(cluster, group)
        .patch(
            JsonPatch.create()
                .testVersion(observed.meta().resourceVersion())
                .add("/spec/desiredState", wanted));
  }

  /** Replaces the members in the user's object, unless that has changed since it was observed. */
  public Future<?> setMembers(
      Optional<ClusterId> site,
      GroupId group,
      String resourceVersion,
      List<ProtectionGroupSpec.Member> members) {
    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    patch.putObject("metadata").put("resourceVersion", resourceVersion);
    patch.putObject("spec").set("virtualMachines", ResourceJson.mapper().valueToTree(members));
    return at(site, group).mergePatch(patch);
  }

  public Future<CustomResourceFact> writeStatus(GroupId group, GroupEffect.WriteStatus e) {
    return at(e.cluster(), group).overwriteStatus(ResourceJson.write(e.status()));
  }

  private ResourceHandle at(Optional<ClusterId> site, GroupId group) {
    return site.map(cluster -> at(cluster, group)).orElseGet(() -> groups.named(group.name()));
  }

  private ResourceHandle at(ClusterId site, GroupId group) {
    return groups.at(site.name(), group.namespace(), group.name());
  }
}
