package io.siterecovery.failover.groups;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.adapter.FenceWrites;
import io.siterecovery.failover.adapter.GroupObjects;
import io.siterecovery.failover.adapter.OwnershipStore;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.core.group.GroupEffect;
import io.siterecovery.failover.core.group.GroupEffect.Means;
import io.siterecovery.failover.core.group.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.GroupEffect.Power;
import io.siterecovery.failover.core.group.PowerSwitch;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.Tolerations;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.vertx.core.Future;
import java.util.Optional;

/**
 * Carries out the effects that were decided for a group. Every write tests the version on which it
 * was decided. So an instance that was paused between decision and write does no harm.
 */
public final class GroupEffects {

    private final Ports tenant;
    private final TenantView view;
    private final OwnershipStore ownerships;
    private final FenceWrites fences;
    private final GroupObjects objects;

    public GroupEffects(
            Ports tenant,
            TenantView view,
            OwnershipStore ownerships,
            FenceWrites fences,
            GroupObjects objects) {
        this.tenant = tenant;
        this.view = view;
        this.ownerships = ownerships;
        this.fences = fences;
        this.objects = objects;
    }

    public Future<?> carryOut(GroupId group, GroupEffect effect) {
        return switch (effect) {
            case GroupEffect.CreateOwnership e -> ownerships.create(group, e.first());
            case GroupEffect.WriteOwnership e -> ownerships.write(group, e.seen(), e.next());
            case PatchVm e when starts(e) && !e.switchedBack().isEmpty() -> startAgain(group, e);
            case PatchVm e when e.means() == Means.QUIESCE ->
                    QuiescedGuests.stop(
                            tenant.cluster(e.cluster().name()),
                            group.namespace(),
                            e.name(),
                            view.launcherUids(e.cluster().name(), group.namespace(), e.name()),
                            () -> patchVm(group, e).mapEmpty());
            case PatchVm e -> patchVm(group, e);
            case GroupEffect.Fence e ->
                    fences.fence(
                            e.cluster(),
                            group.namespace(),
                            e.seen(),
                            e.vms(),
                            e.claim().toString());
            case GroupEffect.Unfence e ->
                    fences.unfence(e.cluster(), group.namespace(), e.seen(), e.vms());
            case GroupEffect.MakeCopy e -> objects.makeCopy(group, e);
            case GroupEffect.UpdateCopy e -> objects.updateCopy(group, e);
            case GroupEffect.Settle e -> objects.settle(group, e);
            case GroupEffect.RecordOrigin e -> objects.recordOrigin(group, e);
            case GroupEffect.SealCopy e -> objects.seal(group, e);
            case GroupEffect.DeleteCopy e -> objects.deleteCopy(group, e);
            case GroupEffect.WriteStatus e -> writeStatus(group, e);
        };
    }

    /** Completes with the resourceVersion that the group's object has then. */
    Future<String> writeStatus(GroupId group, GroupEffect.WriteStatus e) {
        return objects.writeStatus(group, e)
                .map(answer -> answer.getMetadata().getResourceVersion());
    }

    private Future<Void> startAgain(GroupId group, PatchVm e) {
        return migrationOf(group, e)
                .compose(
                        by -> by.isEmpty() ? patchVm(group, e).mapEmpty() : noteAway(group, e, by));
    }

    /**
     * The name of the live migration that moved a VM to another cluster; empty if there was none.
     * KubeVirt then switches the VM off here, and that must not count as a user's decision.
     */
    private Future<String> migrationOf(GroupId group, PatchVm e) {
        return tenant.cluster(e.cluster().name())
                .find(
                        ResourceKind.LIVE_MIGRATION,
                        group.namespace(),
                        null,
                        migration ->
                                migration.at("/spec/vmiName").asText().equals(e.name())
                                        && migration.path("spec").has("sendTo")
                                        && migration
                                                .at("/status/phase")
                                                .asText()
                                                .equals("Succeeded"))
                .map(found -> found.isEmpty() ? "" : found.getLast())
                .recover(
                        failure ->
                                // Roles of earlier releases do not permit this read.
                                failure instanceof KubernetesFailure f
                                                && (f.reason() == Reason.FORBIDDEN
                                                        || f.reason() == Reason.NOT_FOUND)
                                        ? Future.succeededFuture("")
                                        : Future.failedFuture(failure));
    }

    /**
     * Notes the migration on the VM instead of starting it. The start is decided again after that.
     */
    private Future<Void> noteAway(GroupId group, PatchVm e, String migration) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        ObjectNode metadata = patch.putObject("metadata");
        metadata.put("resourceVersion", e.seen().meta().resourceVersion());
        metadata.putObject("annotations").put(ApiGroups.MIGRATED_BY, migration);
        return write(group, e, patch)
                .compose(
                        _ ->
                                Future.failedFuture(
                                        new KubernetesFailure(
                                                Reason.CONFLICT, 409, "migrated by " + migration)));
    }

    /**
     * Writes a merge patch that carries the resourceVersion and the previous claim. It fails if the
     * VM has changed since. (A JSON patch could not add the first annotation.)
     */
    private Future<?> patchVm(GroupId group, PatchVm e) {
        return e.tolerates().isEmpty()
                ? patchVm(group, e, Optional.empty())
                : tenant.cluster(e.cluster().name())
                        .get(ResourceKind.VIRTUAL_MACHINE, group.namespace(), e.name())
                        .compose(
                                vm ->
                                        patchVm(
                                                group,
                                                e,
                                                vm.map(
                                                        v ->
                                                                Tolerations.with(
                                                                        KubernetesJson.tree(v),
                                                                        e.tolerates()))));
    }

    private Future<?> patchVm(GroupId group, PatchVm e, Optional<ArrayNode> tolerations) {
        VirtualMachineFact seen = e.seen();
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        ObjectNode metadata = patch.putObject("metadata");
        metadata.put("resourceVersion", seen.meta().resourceVersion());
        metadata.putObject("annotations").put(ApiGroups.CLAIM, e.claim().toString());
        if (e.means() == Means.START_REQUEST) {
            PowerSwitch.prepareRequest(patch);
        } else {
            PowerSwitch.write(patch, seen, e.power());
        }
        if (!e.switchedBack().isEmpty()) {
            patch.withObject("/metadata/annotations")
                    .put(ApiGroups.SWITCHED_BACK, e.switchedBack());
        }
        tolerations.ifPresent(
                all -> patch.withObject("/spec/template/spec").set("tolerations", all));
        Future<GenericKubernetesResource> written = write(group, e, patch);
        return e.means() == Means.START_REQUEST
                ? written.compose(vm -> requestStart(group, e, ResponseFacts.patched(seen, vm)))
                : written;
    }

    private Future<Void> requestStart(GroupId group, PatchVm e, VirtualMachineFact prepared) {
        PatchVm bySpec = new PatchVm(e.cluster(), e.name(), prepared, e.claim(), Power.START);
        return StartRequests.send(
                tenant.cluster(e.cluster().name()),
                group.namespace(),
                e.name(),
                () -> patchVm(group, bySpec).mapEmpty());
    }

    private Future<GenericKubernetesResource> write(GroupId group, PatchVm e, ObjectNode patch) {
        VirtualMachineFact seen = e.seen();
        FactKey key = key(e.cluster(), ResourceKind.VIRTUAL_MACHINE, group.namespace(), e.name());
        return ResponseFacts.forgetMissing(
                        view,
                        key,
                        tenant.cluster(e.cluster().name())
                                .mergePatch(
                                        ResourceKind.VIRTUAL_MACHINE,
                                        group.namespace(),
                                        e.name(),
                                        patch))
                .onSuccess(answer -> view.patched(key, ResponseFacts.patched(seen, answer)));
    }

    private static FactKey key(
            ClusterId cluster, ResourceKind kind, String namespace, String name) {
        return new FactKey(cluster.name(), kind.qualified(), namespace, name);
    }

    static boolean starts(GroupEffect effect) {
        return effect instanceof PatchVm vm && vm.power() == Power.START;
    }
}
