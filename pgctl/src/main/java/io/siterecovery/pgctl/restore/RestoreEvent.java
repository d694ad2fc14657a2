package io.siterecovery.pgctl.restore;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.output.Terminal;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** The Kubernetes Events on a VM that tell its owner who has restored it, and to what. */
enum RestoreEvent {
  RESTORED("DisksRestored", "restored the VM"),
  COPIED("DisksCopied", "copied disks of the VM"),
  SWITCHED("DisksSwitched", "switched the disks of the VM"),
  RECOVERY_REQUESTED("RecoveryFromSnapshotRequested", "requested a failover that restores the VM");

  private static final int MAX_MESSAGE = 4096;

  private final String reason;
  private final String deed;

  RestoreEvent(String reason, String deed) {
    this.reason = reason;
    this.deed = deed;
  }

  /**
   * @param snapshot empty for a PVC that was not restored
   */
  static String disk(String name, String from, String to, String snapshot) {
    return "disk %s from PVC %s to PVC %s%s"
        .formatted(name, from, to, snapshot.isEmpty() ? "" : ", with the snapshot of " + snapshot);
  }

  /** The restore has happened by now, so a failure is only a warning, which has the text. */
  void write(ProtectedVm vm, Terminal terminal, List<String> disks) {
    String user = vm.api().user().map("User "::concat).orElse("An unknown user");
    String message =
        UserText.line("%s %s: %s".formatted(user, deed, String.join("; ", disks)), MAX_MESSAGE);
    try {
      vm.api().create(ApiServer.path(ResourceKind.EVENT, vm.namespace()), object(vm, message));
    } catch (Failure e) {
      terminal.warning(
          "No Event records this, because %s. It would have said: %s"
              .formatted(
                  e.kind() == Failure.Kind.FORBIDDEN
                      ? "you may not create Events in namespace %s on %s"
                          .formatted(vm.namespace(), vm.site().name())
                      : "the request failed: " + e.sentence(),
                  message));
    }
  }

  private ObjectNode object(ProtectedVm vm, String message) {
    String second = vm.api().now().truncatedTo(ChronoUnit.SECONDS).toString();
    ObjectNode event = JsonNodeFactory.instance.objectNode();
    event.put("apiVersion", "v1").put("kind", "Event");
    event
        .putObject("metadata")
        .put("namespace", vm.namespace())
        .put("generateName", vm.name() + "-");
    event
        .putObject("involvedObject")
        .put("apiVersion", ResourceKind.VIRTUAL_MACHINE.apiVersion())
        .put("kind", ResourceKind.VIRTUAL_MACHINE.kind())
        .put("namespace", vm.namespace())
        .put("name", vm.name())
        .put("uid", vm.object().at("/metadata/uid").asText());
    event.put("type", "Normal").put("reason", reason).put("message", message);
    event.put("firstTimestamp", second).put("lastTimestamp", second).put("count", 1);
    event.putObject("source").put("component", "pgctl");
    return event;
  }
}
