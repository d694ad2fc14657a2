package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.group.GroupEffect;
import io.siterecovery.failover.core.group.GroupObservation.Copy;
import io.siterecovery.failover.core.group.SpecReconciliation;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.Difference;
import io.siterecovery.platform.JsonPatch;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Writes the ProtectionGroup objects of both sites. Each write carries the version on which it was
 * decided, so it fails if the object has changed.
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
                .onSuccess(answer -> groupIs(e.cluster(), group, answer));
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
                                        "The original of this group no longer exists. This object is the"
                                                + " original now, and the VMs stay protected. To end the"
                                                + " protection, delete the group on "
                                                + e.cluster(),
                                        true,
                                        ports.clock().instant()));
    }

    public Future<?> seal(GroupId group, GroupEffect.SealCopy e) {
        return ResponseFacts.learn(
                view,
                key(e.cluster(), group),
                Seals.write(ports.cluster(e.cluster().name()), about(group, e.uid()), e.uid()));
    }

    private static Events.About about(GroupId group, String uid) {
        return new Events.About(
                ResourceKind.PROTECTION_GROUP, group.namespace(), group.name(), uid);
    }

    public Future<?> deleteCopy(GroupId group, GroupEffect.DeleteCopy e) {
        return ResponseFacts.forgetMissing(
                view,
                key(e.cluster(), group),
                deletions.deleteUnchanged(
                        ports.cluster(e.cluster().name()),
                        about(group, e.uid()),
                        e.resourceVersion(),
                        DeletionReason.GROUP_COPY_ORPHANED));
    }

    /** Updates a copy. The same write notes what was copied. */
    public Future<?> updateCopy(GroupId group, GroupEffect.UpdateCopy e) {
        JsonPatch patch =
                JsonPatch.create()
                        .testVersion(e.resourceVersion())
                        .replace("/spec", ResourceJson.write(e.spec()));
        Map<String, String> notes = notes(e.cluster(), group);
        if (notes.containsKey(ApiGroups.COPY_OF)) {
            patch.add(note(ApiGroups.COPIED_SPEC), SpecReconciliation.note(e.spec()));
            if (notes.containsKey(ApiGroups.ADOPT)) {
                patch.remove(note(ApiGroups.ADOPT));
            }
        }
        Optional<CustomResourceFact> before = fact(e.cluster(), group);
        return patchGroup(e.cluster(), group, patch)
                .onSuccess(_ -> before.ifPresent(copy -> reportPower(group, e, copy)));
    }

    /**
     * Only an original in {@code dr-<d>} sets this field, and that may undo an edit of the copy.
     */
    private void reportPower(GroupId group, GroupEffect.UpdateCopy e, CustomResourceFact before) {
        String was = before.spec().path("desiredState").asText("running");
        String now = Objects.requireNonNullElse(e.spec().desiredState(), "running");
        if (!was.equals(now)) {
            events.write(
                    ports.cluster(e.cluster().name()),
                    about(group, before.meta().uid()),
                    "DesiredStateSet",
                    "spec.desiredState was changed from %s to %s, because the group is defined in %s on the quorum cluster. Change this field there"
                            .formatted(was, now, ports.tenant().namespace()),
                    false,
                    ports.clock().instant());
        }
    }

    private static String note(String key) {
        return "/metadata/annotations/" + JsonPatch.escape(key);
    }

    private Map<String, String> notes(ClusterId cluster, GroupId group) {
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
        return ResponseFacts.learn(
                view,
                at,
                ports.cluster(at.cluster())
                        .mergePatch(
                                ResourceKind.PROTECTION_GROUP, at.namespace(), at.name(), patch));
    }

    /**
     * Writes the desiredState of a group, for users. No step of a failover depends on it. The patch
     * carries the version that was seen, so that it does not overwrite a later change by a user.
     */
    public Future<?> showDesiredState(
            ClusterId cluster, GroupId group, Copy seen, boolean running) {
        String wanted = running ? "running" : "stopped";
        if (wanted.equals(seen.spec().desiredState())) {
            return Future.succeededFuture();
        }
        return patchGroup(
                cluster,
                group,
                JsonPatch.create()
                        .testVersion(seen.meta().resourceVersion())
                        .add("/spec/desiredState", wanted));
    }

    private Future<?> patchGroup(ClusterId cluster, GroupId group, JsonPatch patch) {
        return ResponseFacts.learn(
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
        FactKey at = key(e.cluster(), group);
        JsonPatch patch = JsonPatch.create().add("/status", ResourceJson.write(e.status()));
        return ResponseFacts.learn(
                view,
                at,
                ports.cluster(at.cluster())
                        .patchStatus(
                                ResourceKind.PROTECTION_GROUP, at.namespace(), at.name(), patch));
    }

    private void groupIs(ClusterId cluster, GroupId group, GenericKubernetesResource answer) {
        view.answered(key(cluster, group), ResponseFacts.customResource(answer));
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
