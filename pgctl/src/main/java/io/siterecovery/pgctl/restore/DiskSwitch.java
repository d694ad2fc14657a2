package io.siterecovery.pgctl.restore;

import static io.siterecovery.pgctl.restore.ProtectedVm.refusal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.Restores;
import io.siterecovery.common.SiteVms;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DataVolumeTemplates;
import io.siterecovery.model.definition.RunStrategy;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.GroupAtSite;
import io.siterecovery.pgctl.resource.PowerEdits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Stops one VM, gives it other PVCs, and starts it.
 *
 * <p>The disks change only while there is no guest. Otherwise KubeVirt might migrate the current
 * data onto the restored disks. One write switches all disks and starts the VM, so an interruption
 * leaves it on either the old disks or the new ones. That write is guarded by the resourceVersion
 * at which the VM had the expected epoch, and a failover begins by raising the epoch.
 *
 * @param claims the new PVC of each volume
 */
record DiskSwitch(
    Connection clusters, ProtectedVm vm, Map<String, String> claims, Duration timeout) {

  /** KubeVirt and the control plane write to a stopping VM a few times. */
  private static final int MAX_ATTEMPTS = 20;

  /**
   * @param beforeSwitch runs once the VM is off
   * @param afterSwitch runs before the wait for the guest, which the user may interrupt
   */
  Outcome run(Runnable beforeSwitch, Runnable afterSwitch) {
    Terminal terminal = clusters.terminal();
    boolean isPrepared = false;
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      vm.requireSettled(clusters);
      ObjectNode now = read();
      if (isMeantToRun(now)) {
        PowerEdits.halt(now);
        now.withObject("/metadata/annotations")
            .put(Restores.HOLD, Long.toString(ProtectedVm.epochOf(now)));
        write(now);
      } else if (hasGuest()) {
        if (!awaitStop()) {
          terminal.failure(
              "VM %s has not stopped yet, and still has its old disks. Run this command again"
                  .formatted(vm.name()));
          return Outcome.TIMED_OUT;
        }
      } else if (!isPrepared) {
        beforeSwitch.run();
        isPrepared = true;
      } else {
        boolean starts = switchDisks(now);
        if (write(now)) {
          terminal.success(
              "Switched the disks of VM " + vm.name() + (starts ? "" : ", which stays stopped"));
          afterSwitch.run();
          return starts ? awaitStart() : Outcome.SUCCEEDED;
        }
      }
    }
    throw refusal(
        "the disks were not switched, because something keeps starting or changing VM %s. Pause its GitOps tool, check that the control plane is as new as pgctl, and run this command again"
            .formatted(vm.name()));
  }

  private ObjectNode read() {
    ObjectNode now = (ObjectNode) vm.api().get(path());
    if (vm.isOvertakenIn(now)) {
      throw refusal(
          "the disks were not switched, because a failover has begun. Run this command again when it has finished");
    }
    if (!Restores.claims(now).equals(Restores.claims(vm.object()))) {
      throw refusal(
          "the disks were not switched, because those of VM %s have changed. Run this command again"
              .formatted(vm.name()));
    }
    requireUnlocked(now);
    return now;
  }

  /** KubeVirt refuses to stop the VM or to change its disks meanwhile. */
  static void requireUnlocked(JsonNode vm) {
    for (String field : List.of("snapshotInProgress", "restoreInProgress")) {
      if (vm.path("status").hasNonNull(field)) {
        throw refusal(
            "KubeVirt has locked the VM for %s. Run this command again when that has finished"
                .formatted(Failure.quoted(vm.path("status").path(field).asText())));
      }
    }
  }

  /** Returns whether the VM is also started. One that was off before the command stays off. */
  private boolean switchDisks(ObjectNode now) {
    JsonNode before = now.deepCopy();
    for (JsonNode volume : now.at("/spec/template/spec/volumes")) {
      String claim = claims.get(volume.path("name").asText());
      if (claim != null && volume instanceof ObjectNode edited) {
        Restores.usePvc(edited, claim);
      }
    }
    DataVolumeTemplates.removeUnused(now, before);
    JsonNode hold = now.withObject("/metadata/annotations").remove(Restores.HOLD);
    boolean starts = hold != null && hold.asText().equals(Long.toString(ProtectedVm.epochOf(now)));
    if (starts) {
      PowerEdits.start(now);
    }
    return starts;
  }

  /** Returns false after a conflict. */
  private boolean write(ObjectNode changed) {
    try {
      vm.api().replace(path(), changed);
      return true;
    } catch (Failure e) {
      if (e.kind() != Failure.Kind.CONFLICT) {
        throw e;
      }
      return false;
    }
  }

  private boolean awaitStop() {
    return await(
            "waiting for VM %s to shut down",
            now -> !GroupAtSite.isHalted(now) || vm.isOvertakenIn(now) || !hasGuest())
        .isPresent();
  }

  private Outcome awaitStart() {
    Terminal terminal = clusters.terminal();
    Optional<JsonNode> end =
        await(
            "waiting for VM %s to start",
            now -> GroupAtSite.hasGuest(now) || vm.isOvertakenIn(now));
    if (end.filter(GroupAtSite::hasGuest).isPresent()) {
      terminal.success("VM %s is running on %s".formatted(vm.name(), vm.site().name()));
      return Outcome.SUCCEEDED;
    }
    terminal.failure(
        "VM %s has its new disks, but is not running: %s. Run: pgctl status"
            .formatted(
                vm.name(),
                end.isPresent()
                    ? "a failover has begun"
                    : PowerEdits.problem(vm.api().get(path()))));
    return end.isPresent() ? Outcome.INCOMPLETE : Outcome.TIMED_OUT;
  }

  private Optional<JsonNode> await(String activity, Predicate<JsonNode> isDone) {
    try (ProgressPrinter printer =
        new ProgressPrinter(clusters.terminal(), activity.formatted(vm.name()))) {
      return new ObjectWatch(vm.api(), ResourceKind.VIRTUAL_MACHINE, vm.namespace(), vm.name())
          .until(isDone, printer::update, timeout);
    }
  }

  /** Whether the VM runs, or KubeVirt would start it. */
  static boolean isMeantToRun(JsonNode vm) {
    String strategy = vm.at("/spec/runStrategy").asText(RunStrategy.ALWAYS);
    return !GroupAtSite.isHalted(vm) && (strategy.equals(RunStrategy.ALWAYS) || !isStopped(vm));
  }

  /** The VM's own status can lag, and shows no Stopped while one of its disks is missing. */
  private boolean hasGuest() {
    return vm.api()
        .find(vm.path(ResourceKind.VIRTUAL_MACHINE_INSTANCE, vm.name()))
        .filter(instance -> !SiteVms.isFinal(instance))
        .isPresent();
  }

  private static boolean isStopped(JsonNode vm) {
    return vm.at("/status/printableStatus").asText().equals("Stopped");
  }

  private String path() {
    return vm.path(ResourceKind.VIRTUAL_MACHINE, vm.name());
  }
}
