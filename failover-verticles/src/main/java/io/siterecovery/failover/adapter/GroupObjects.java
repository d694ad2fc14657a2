package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.group.membership.SpecReconciliation;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionGroupSpec;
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
    private final Deletions deletions;
    private final Events events;

    public GroupObjects(Ports ports, TenantView view) {
        this.ports = ports;
        this.view = view;
        this.deletions = new Deletions(ports);
        this.events = new Events(ports);
    }

    public Future<?> makeCopy(GroupId group, GroupEffect.MakeCopy e) {
        return ports.cluster(e.cluster().name())
                .create(
                        ResourceKind.PROTECTION_GROUP,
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
                                        SpecReconciliation.note(e.spec())),
                                Map.of("spec", ResourceJson.write(e.spec()))))
                .onSuccess(response -> updateView(e.cluster(), group, response));
    }

    /** Reads a group's object at a site into the view. */
    public Future<?> refresh(ClusterId site, GroupId group) {
        return ports.cluster(site.name())
                .get(ResourceKind.PROTECTION_GROUP, group.namespace(), group.name())
                .onSuccess(found -> found.ifPresent(object -> updateView(site, group, object)));
    }

    public Future<?> recordOrigin(GroupId group, GroupEffect.RecordOrigin e) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        ObjectNode metadata = patch.putObject("metadata");
        metadata.put("resourceVersion", e.resourceVersion());
        ObjectNode annotations = metadata.putObject("annotations");
        annotations.put(ApiGroups.COPIED_FROM, e.origin().orElse(null));
        if (e.origin().isPresent()) {
            return mergeGroup(e.cluster(), group, patch);
        }
        annotations.putNull(ApiGroups.COPY_OF);
        return mergeGroup(e.cluster(), group, patch)
                .onSuccess(
                        kept ->
                                events.write(
                                        ports.cluster(e.cluster().name()),
                                        about(group, kept.getMetadata().getUid()),
                                        "GroupKept",
                                        "The original ProtectionGroup no longer exists, so this copy has replaced it and"
                                                + " the VMs remain protected. To stop protecting them, delete the group on "
                                                + e.cluster(),
                                        true,
                                        ports.clock().instant()));
    }

    public Future<?> recordLabels(GroupId group, GroupEffect.RecordLabels e) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.putObject("metadata")
                .put("resourceVersion", e.resourceVersion())
                .putObject("annotations")
                .put(ApiGroups.COPIED_LABELS, e.note().isEmpty() ? null : e.note());
        return mergeGroup(e.cluster(), group, patch);
    }

    public Future<?> seal(GroupId group, GroupEffect.SealCopy e) {
        return ResponseFacts.storeResponse(
                view,
                key(e.cluster(), group),
                Seals.write(ports.cluster(e.cluster().name()), about(group, e.uid()), e.uid()));
    }

    private static Events.InvolvedObject about(GroupId group, String uid) {
        return new Events.InvolvedObject(
                ResourceKind.PROTECTION_GROUP, group.namespace(), group.name(), uid);
    }

    public Future<?> deleteCopy(GroupId group, GroupEffect.DeleteCopy e) {
        return ResponseFacts.evictIfNotFound(
                view,
                key(e.cluster(), group),
                deletions.deleteUnchanged(
                        ports.cluster(e.cluster().name()),
                        about(group, e.uid()),
                        e.resourceVersion(),
                        DeletionReason.GROUP_COPY_ORPHANED));
    }

    /** Updates a copy and, in the same write, records the spec that was synced. */
    public Future<?> updateCopy(GroupId group, GroupEffect.UpdateCopy e) {
        JsonPatch patch =
                JsonPatch.create()
                        .testVersion(e.resourceVersion())
                        .replace("/spec", ResourceJson.write(e.spec()));
        Map<String, String> notes = annotations(e.cluster(), group);
        if (notes.containsKey(ApiGroups.COPY_OF)) {
            patch.add(annotationPath(ApiGroups.COPIED_SPEC), SpecReconciliation.note(e.spec()));
            if (notes.containsKey(ApiGroups.ADOPT)) {
                patch.remove(annotationPath(ApiGroups.ADOPT));
            }
        }
        Optional<CustomResourceFact> before = fact(e.cluster(), group);
        return patchGroup(e.cluster(), group, patch)
                .onSuccess(_ -> before.ifPresent(copy -> reportPower(group, e, copy)));
    }

    /**
     * Only an original in {@code dr-<d>} sets this field, and doing so may revert a user's edit.
     */
    private void reportPower(GroupId group, GroupEffect.UpdateCopy e, CustomResourceFact before) {
        String was = before.spec().path("desiredState").asText("running");
        String now = Objects.requireNonNullElse(e.spec().desiredState(), "running");
        if (!was.equals(now)) {
            events.write(
                    ports.cluster(e.cluster().name()),
                    about(group, before.meta().uid()),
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

    private Map<String, String> annotations(ClusterId cluster, GroupId group) {
        return fact(cluster, group).map(fact -> fact.meta().annotations()).orElse(Map.of());
    }

    private Optional<CustomResourceFact> fact(ClusterId cluster, GroupId group) {
        return view.get(
                CustomResourceFact.class,
                cluster.name(),
                ResourceKind.PROTECTION_GROUP,
                group.namespace(),
                group.name());
    }

    /** Writes a merge patch, because a JSON patch could not add the first annotation. */
    public Future<?> settle(GroupId group, GroupEffect.Settle e) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.set(
                "spec",
                Difference.patch(
                        ResourceJson.write(e.spec()), ResourceJson.write(e.seen().spec())));
        ObjectNode metadata = patch.putObject("metadata");
        metadata.put("resourceVersion", e.seen().meta().resourceVersion());
        ObjectNode annotations = metadata.putObject("annotations").putNull(ApiGroups.ADOPT);
        e.notes().forEach(annotations::put);
        return merge(key(e.cluster(), group), patch);
    }

    private Future<GenericKubernetesResource> mergeGroup(
            ClusterId cluster, GroupId group, ObjectNode patch) {
        return merge(key(cluster, group), patch);
    }

    private Future<GenericKubernetesResource> merge(FactKey at, ObjectNode patch) {
        return ResponseFacts.storeResponse(
                view,
                at,
                ports.cluster(at.cluster())
                        .mergePatch(
                                ResourceKind.PROTECTION_GROUP, at.namespace(), at.name(), patch));
    }

    /**
     * Writes a group's desiredState, for information only: no failover step depends on it. The
     * patch carries the observed resourceVersion, so it cannot overwrite a later edit by a user.
     */
    public Future<?> setDesiredState(
            ClusterId cluster, GroupId group, Copy observed, boolean running) {
        String wanted = running ? "running" : "stopped";
        if (wanted.equals(observed.spec().desiredState())) {
            return Future.succeededFuture();
        }
        return patchGroup(
                cluster,
                group,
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
        return merge(key(site, group), patch);
    }

    private Future<?> patchGroup(ClusterId cluster, GroupId group, JsonPatch patch) {
        return ResponseFacts.storeResponse(
                view,
                key(cluster, group),
                ports.cluster(cluster.name())
                        .patch(
                                ResourceKind.PROTECTION_GROUP,
                                group.namespace(),
                                group.name(),
                                patch));
    }

    public Future<GenericKubernetesResource> writeStatus(GroupId group, GroupEffect.WriteStatus e) {
        return patchStatus(
                key(e.cluster(), group),
                JsonPatch.create().add("/status", ResourceJson.write(e.status())));
    }

    private Future<GenericKubernetesResource> patchStatus(FactKey at, JsonPatch patch) {
        return ResponseFacts.storeResponse(
                view,
                at,
                ports.cluster(at.cluster())
                        .patchStatus(
                                ResourceKind.PROTECTION_GROUP, at.namespace(), at.name(), patch));
    }

    private void updateView(ClusterId cluster, GroupId group, GenericKubernetesResource response) {
        view.applyResponse(key(cluster, group), ResponseFacts.customResource(response));
    }

    private FactKey key(Optional<ClusterId> site, GroupId group) {
        return site.map(cluster -> key(cluster, group))
                .orElseGet(
                        () ->
                                new FactKey(
                                        FactKey.QUORUM,
                                        ResourceKind.PROTECTION_GROUP.qualified(),
                                        ports.tenant().namespace(),
                                        group.name()));
    }

    private static FactKey key(ClusterId cluster, GroupId group) {
        return new FactKey(
                cluster.name(),
                ResourceKind.PROTECTION_GROUP.qualified(),
                group.namespace(),
                group.name());
    }
}
