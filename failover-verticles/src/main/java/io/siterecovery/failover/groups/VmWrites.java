package io.siterecovery.failover.groups;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.Restores;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.adapter.Deletions;
import io.siterecovery.failover.adapter.Fallbacks;
import io.siterecovery.failover.adapter.ResponseFacts;
import io.siterecovery.failover.adapter.StartRequests;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupEffect.Means;
import io.siterecovery.failover.core.group.model.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.model.GroupEffect.Power;
import io.siterecovery.failover.core.group.model.PowerSwitch;
import io.siterecovery.failover.core.group.power.Fallback;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DataVolumeTemplates;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.Tolerations;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Writes to the VMs of a group. Each write fails if the VM has changed since it was observed. */
final class VmWrites {

  private final Ports ports;
  private final TenantView view;
  private final Fallbacks fallbacks;
  private final Deletions deletions;

  VmWrites(Ports ports, TenantView view) {
    this.ports = ports;
    this.view = view;
    this.fallbacks = new Fallbacks(ports);
    this.deletions = new Deletions(ports);
  }

  Future<?> patch(GroupId group, PatchVm e) {
    Future<?> written;
    if (e.halts() && e.observed().hasPendingStart()) {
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
    patch.putObject("metadata").put("resourceVersion", e.observed().meta().resourceVersion());
    e.fields().forEach(field -> patch.withObject("/spec/" + field).putNull("revisionName"));
    return write(e.cluster(), group, e.name(), e.observed(), patch);
  }

  /**
   * The response does not enter the view, whose fact would keep the old PVCs. The watch follows.
   */
  Future<?> switchDisks(GroupId group, GroupEffect.SwitchDisks e) {
    KubernetesApi site = ports.cluster(e.cluster().name());
    return site.get(ResourceKind.VIRTUAL_MACHINE, group.namespace(), e.name())
        .compose(found ->
            found.isEmpty()
                ? Future.succeededFuture()
                : site.mergePatch(
                    ResourceKind.VIRTUAL_MACHINE,
                    group.namespace(),
                    e.name(),
                    withRestoredDisks(KubernetesJson.tree(found.get()), e)));
  }

  private static ObjectNode withRestoredDisks(JsonNode vm, GroupEffect.SwitchDisks e) {
    JsonNode volumes = vm.at("/spec/template/spec/volumes").deepCopy();
    for (JsonNode volume : volumes) {
      String restored = e.restored().get(DefinitionCopy.claimOf(volume));
      if (restored != null) {
        Restores.usePvc((ObjectNode) volume, restored);
      }
    }
    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    patch.putObject("metadata").put("resourceVersion", e.observed().meta().resourceVersion());
    patch.withObject("/spec/template/spec").set("volumes", volumes);
    DataVolumeTemplates.removeUnused(patch, vm);
    return patch;
  }

  /**
   * Cancels the request first, because KubeVirt would undo the halt. If the request is the only
   * sign that the VM should run, that is recorded before, in case the sequence is interrupted.
   */
  private Future<?> cancelStartAndHalt(GroupId group, PatchVm e) {
    Future<VirtualMachineFact> recorded =
        PowerSwitch.runsByRequestOnly(e.observed())
            ? patchVm(group, with(e, e.observed(), Power.KEPT_ON), Optional.empty())
            : Future.succeededFuture(e.observed());
    return recorded
        .compose(vm ->
            StartRequests.cancel(
                ports.cluster(e.cluster().name()),
                group.namespace(),
                e.name(),
                vm,
                reporter(group, e)))
        .compose(vm -> patchOrQuiesce(group, afterCancel(e, vm)).mapEmpty());
  }

  /**
   * A restart by KubeVirt is not a conflict with another tool. But if the request could not be
   * cancelled, the halt counts as one, which breaks the loop in which KubeVirt reverts each halt.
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
        e.fencingToken(),
        e.power(),
        e.tolerates(),
        switchedBack,
        e.means());
  }

  private static PatchVm with(PatchVm e, VirtualMachineFact observed, Power power) {
    return new PatchVm(e.cluster(), e.name(), observed, e.fencingToken(), power);
  }

  private Future<?> patchOrQuiesce(GroupId group, PatchVm e) {
    return e.means() == Means.QUIESCE
        ? QuiescedGuests.stop(
            deletions,
            ports.cluster(e.cluster().name()),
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
                e.observed().meta().uid(),
                e.fencingToken().toString()),
            fallback);
  }

  private Future<Void> startAgain(GroupId group, PatchVm e) {
    return requireNoRestore(group, e)
        .compose(_ -> migrationOf(group, e))
        .compose(by -> by.isEmpty() ? patchVm(group, e).mapEmpty() : recordMigration(group, e, by));
  }

  /**
   * The name of the live migration that moved a VM to another cluster; empty if there was none.
   * KubeVirt then switches the VM off here, and that must not count as a user's decision.
   */
  private Future<String> migrationOf(GroupId group, PatchVm e) {
    return find(
        group,
        e,
        ResourceKind.LIVE_MIGRATION,
        migration ->
            migration.at("/spec/vmiName").asText().equals(e.name())
                && migration.path("spec").has("sendTo")
                && migration.at("/status/phase").asText().equals("Succeeded"));
  }

  /**
   * A restore waits for its VM to stop, and only then marks the VM as being restored. Nothing else
   * shows when an unfinished one is deleted, so the failure makes the group try again.
   */
  private Future<Void> requireNoRestore(GroupId group, PatchVm e) {
    return find(
            group,
            e,
            ResourceKind.VM_RESTORE,
            restore ->
                restore.at("/spec/target/name").asText().equals(e.name()) && isUnfinished(restore))
        .compose(by ->
            by.isEmpty()
                ? Future.succeededFuture()
                : Future.failedFuture(
                    new KubernetesFailure(
                        Reason.CONFLICT,
                        409,
                        "VM %s stays off for VirtualMachineRestore %s".formatted(e.name(), by))));
  }

  private static boolean isUnfinished(JsonNode restore) {
    return !restore.at("/status/complete").asBoolean()
        && restore
            .at("/status/conditions")
            .valueStream()
            .noneMatch(one ->
                one.path("type").asText().equals("Failure")
                    && one.path("status").asText().equals("True"));
  }

  /** The name of an object in the VM's namespace that matches; empty if there is none. */
  private Future<String> find(
      GroupId group, PatchVm e, ResourceKind kind, Predicate<JsonNode> matches) {
    return ports
        .cluster(e.cluster().name())
        .find(kind, group.namespace(), null, matches)
        .map(found -> found.isEmpty() ? "" : found.getLast())
        .recover(failure -> {
          // Roles of earlier releases do not permit this read.
          if (Fallbacks.isForbidden(failure)) {
            reporter(group, e)
                .accept(
                    Fallbacks.after(failure, Fallback.Kind.UNCHECKED_START, Fallback.APPLY_ROLES));
          } else if (!ResponseFacts.isNotFound(failure)) {
            return Future.failedFuture(failure);
          }
          return Future.succeededFuture("");
        });
  }

  /** Records the migration on the VM instead of starting it, then forces a new decision. */
  private Future<Void> recordMigration(GroupId group, PatchVm e, String migration) {
    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    ObjectNode metadata = patch.putObject("metadata");
    metadata.put("resourceVersion", e.observed().meta().resourceVersion());
    metadata.putObject("annotations").put(ApiGroups.MIGRATED_BY, migration);
    return write(e.cluster(), group, e.name(), e.observed(), patch)
        .compose(_ ->
            Future.failedFuture(
                new KubernetesFailure(Reason.CONFLICT, 409, "migrated by " + migration)));
  }

  /**
   * Writes the fencing token and power state, with a resourceVersion precondition. A merge patch is
   * used because a JSON patch cannot add the first annotation.
   */
  private Future<?> patchVm(GroupId group, PatchVm e) {
    return e.tolerates().isEmpty()
        ? patchVm(group, e, Optional.empty())
        : ports
            .cluster(e.cluster().name())
            .get(ResourceKind.VIRTUAL_MACHINE, group.namespace(), e.name())
            .compose(vm ->
                patchVm(
                    group,
                    e,
                    vm.map(v -> Tolerations.with(KubernetesJson.tree(v), e.tolerates()))));
  }

  private Future<VirtualMachineFact> patchVm(
      GroupId group, PatchVm e, Optional<ArrayNode> tolerations) {
    VirtualMachineFact observed = e.observed();
    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    ObjectNode metadata = patch.putObject("metadata");
    metadata.put("resourceVersion", observed.meta().resourceVersion());
    metadata.putObject("annotations").put(ApiGroups.CLAIM, e.fencingToken().toString());
    if (e.means() == Means.START_REQUEST) {
      PowerSwitch.prepareRequest(patch);
    } else {
      PowerSwitch.write(patch, observed, e.power());
    }
    if (!e.switchedBack().isEmpty()) {
      patch.withObject("/metadata/annotations").put(ApiGroups.SWITCHED_BACK, e.switchedBack());
    }
    tolerations.ifPresent(all -> patch.withObject("/spec/template/spec").set("tolerations", all));
    Future<VirtualMachineFact> written = write(e.cluster(), group, e.name(), observed, patch);
    return e.means() == Means.START_REQUEST
        ? written.compose(vm -> requestStart(group, e, vm).map(vm))
        : written;
  }

  private Future<Void> requestStart(GroupId group, PatchVm e, VirtualMachineFact prepared) {
    return StartRequests.send(
        ports.cluster(e.cluster().name()),
        group.namespace(),
        e.name(),
        () -> patchVm(group, with(e, prepared, Power.START)).mapEmpty(),
        reporter(group, e));
  }

  private Future<VirtualMachineFact> write(
      ClusterId cluster,
      GroupId group,
      String name,
      VirtualMachineFact observed,
      ObjectNode patch) {
    FactKey key = key(cluster, ResourceKind.VIRTUAL_MACHINE, group.namespace(), name);
    return ResponseFacts.evictIfNotFound(
            view,
            key,
            ports
                .cluster(cluster.name())
                .mergePatch(ResourceKind.VIRTUAL_MACHINE, group.namespace(), name, patch))
        .map(response -> ResponseFacts.patched(observed, response))
        .onSuccess(vm -> view.patched(key, vm));
  }

  private static FactKey key(ClusterId cluster, ResourceKind kind, String namespace, String name) {
    return new FactKey(cluster.name(), kind.qualified(), namespace, name);
  }
}
