package io.siterecovery.failover.groups;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.adapter.Deletions;
import io.siterecovery.failover.adapter.Fallbacks;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.adapter.StartRequests;
import io.siterecovery.failover.core.group.Fallback;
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
import java.util.function.Consumer;

/**
 * Carries out the writes to the VMs of a group. Each fails if the VM has changed since it was seen.
 */
final class VmWrites {

    private final Ports tenant;
    private final TenantView view;
    private final Fallbacks fallbacks;
    private final Deletions deletions;

    VmWrites(Ports tenant, TenantView view) {
        this.tenant = tenant;
        this.view = view;
        this.fallbacks = new Fallbacks(tenant);
        this.deletions = new Deletions(tenant);
    }

    Future<?> patch(GroupId group, PatchVm e) {
        Future<?> written;
        if (e.halts() && e.seen().hasPendingStart()) {
            written = cancelStartAndHalt(group, e);
        } else if (e.power() == Power.START && !e.switchedBack().isEmpty()) {
            written = startAgain(group, e);
        } else {
            written = patchOrQuiesce(group, e);
        }
        return written.onSuccess(_ -> Fallback.of(e).ifPresent(reporter(group, e)));
    }

    Future<?> unpin(GroupId group, GroupEffect.UnpinRevisions e) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.putObject("metadata").put("resourceVersion", e.seen().meta().resourceVersion());
        e.fields().forEach(field -> patch.withObject("/spec/" + field).putNull("revisionName"));
        return write(e.cluster(), group, e.name(), e.seen(), patch);
    }

    /**
     * Cancels the request first, because KubeVirt would undo the halt. If the request is the only
     * sign that the VM should run, that is recorded before, in case the sequence is interrupted.
     */
    private Future<?> cancelStartAndHalt(GroupId group, PatchVm e) {
        Future<VirtualMachineFact> recorded =
                PowerSwitch.runsByRequestOnly(e.seen())
                        ? patchVm(group, with(e, e.seen(), Power.KEPT_ON), Optional.empty())
                        : Future.succeededFuture(e.seen());
        return recorded.compose(
                        vm ->
                                StartRequests.cancel(
                                        tenant.cluster(e.cluster().name()),
                                        group.namespace(),
                                        e.name(),
                                        vm,
                                        reporter(group, e)))
                .compose(vm -> patchOrQuiesce(group, afterCancel(e, vm)).mapEmpty());
    }

    /**
     * KubeVirt's own restart is no conflict with another tool. But if the request stays, the halt
     * is counted as one: that ends the loop in which KubeVirt undoes each halt.
     */
    private static PatchVm afterCancel(PatchVm e, VirtualMachineFact vm) {
        if (vm.halted()) {
            return with(e, vm, Power.AS_IT_IS);
        }
        String switchedBack = vm.hasPendingStart() ? e.switchedBack() : "";
        return new PatchVm(
                e.cluster(),
                e.name(),
                vm,
                e.claim(),
                e.power(),
                e.tolerates(),
                switchedBack,
                e.means());
    }

    private static PatchVm with(PatchVm e, VirtualMachineFact seen, Power power) {
        return new PatchVm(e.cluster(), e.name(), seen, e.claim(), power);
    }

    private Future<?> patchOrQuiesce(GroupId group, PatchVm e) {
        return e.means() == Means.QUIESCE
                ? QuiescedGuests.stop(
                        deletions,
                        tenant.cluster(e.cluster().name()),
                        group.namespace(),
                        e.name(),
                        view.launcherUids(e.cluster().name(), group.namespace(), e.name()),
                        () -> patchVm(group, e).mapEmpty(),
                        reporter(group, e))
                : patchVm(group, e);
    }

    private Consumer<Fallback> reporter(GroupId group, PatchVm e) {
        return fallback ->
                fallbacks.report(
                        new Fallbacks.Subject(
                                e.cluster().name(),
                                group.namespace(),
                                e.name(),
                                e.seen().meta().uid(),
                                e.claim().toString()),
                        fallback);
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
                        failure -> {
                            // Roles of earlier releases do not permit this read.
                            if (Fallbacks.isForbidden(failure)) {
                                reporter(group, e)
                                        .accept(
                                                Fallbacks.after(
                                                        failure,
                                                        Fallback.Kind.UNCHECKED_START,
                                                        Fallback.APPLY_ROLES));
                            } else if (!ResponseFacts.isNotFound(failure)) {
                                return Future.failedFuture(failure);
                            }
                            return Future.succeededFuture("");
                        });
    }

    /**
     * Notes the migration on the VM instead of starting it. The start is decided again after that.
     */
    private Future<Void> noteAway(GroupId group, PatchVm e, String migration) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        ObjectNode metadata = patch.putObject("metadata");
        metadata.put("resourceVersion", e.seen().meta().resourceVersion());
        metadata.putObject("annotations").put(ApiGroups.MIGRATED_BY, migration);
        return write(e.cluster(), group, e.name(), e.seen(), patch)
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

    private Future<VirtualMachineFact> patchVm(
            GroupId group, PatchVm e, Optional<ArrayNode> tolerations) {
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
        Future<VirtualMachineFact> written = write(e.cluster(), group, e.name(), seen, patch);
        return e.means() == Means.START_REQUEST
                ? written.compose(vm -> requestStart(group, e, vm).map(vm))
                : written;
    }

    private Future<Void> requestStart(GroupId group, PatchVm e, VirtualMachineFact prepared) {
        return StartRequests.send(
                tenant.cluster(e.cluster().name()),
                group.namespace(),
                e.name(),
                () -> patchVm(group, with(e, prepared, Power.START)).mapEmpty(),
                reporter(group, e));
    }

    private Future<VirtualMachineFact> write(
            ClusterId cluster,
            GroupId group,
            String name,
            VirtualMachineFact seen,
            ObjectNode patch) {
        FactKey key = key(cluster, ResourceKind.VIRTUAL_MACHINE, group.namespace(), name);
        return ResponseFacts.forgetMissing(
                        view,
                        key,
                        tenant.cluster(cluster.name())
                                .mergePatch(
                                        ResourceKind.VIRTUAL_MACHINE,
                                        group.namespace(),
                                        name,
                                        patch))
                .map(answer -> ResponseFacts.patched(seen, answer))
                .onSuccess(vm -> view.patched(key, vm));
    }

    private static FactKey key(
            ClusterId cluster, ResourceKind kind, String namespace, String name) {
        return new FactKey(cluster.name(), kind.qualified(), namespace, name);
    }
}
