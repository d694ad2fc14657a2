package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.sandbox.kubernetes.admission.AdmissionWebhook;
import io.siterecovery.sandbox.kubernetes.admission.Attributes;
import io.siterecovery.sandbox.kubernetes.api.ApiError;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Simulates virt-api's admission webhooks. Their failure policy is {@code Fail}, so no VM or VMI
 * can be created or changed while virt-api is down.
 */
record VirtWebhooks(BooleanSupplier isUp) implements AdmissionWebhook {

  @Override
  public void review(Attributes write) {
    String table = write.resource().table();
    boolean isVm = table.equals("virtualmachines.kubevirt.io");
    if (!isVm && !table.equals("virtualmachineinstances.kubevirt.io")) {
      return;
    }
    String webhook =
        write.subresource().isEmpty()
            ? table.replaceFirst("\\.", "-mutator.")
            : "kubevirt-crd-status-validator.kubevirt.io";
    if (!isUp.getAsBoolean()) {
      throw new ApiError(
          500,
          "InternalError",
          "Internal error occurred: failed calling webhook \"%s\": no endpoints available for service \"virt-api\""
              .formatted(webhook));
    }
    JsonNode before = write.before();
    JsonNode after = write.object();
    if (isVm && before != null && after != null && write.subresource().isEmpty()) {
      requireUnlocked(before, after);
    }
    if (isVm
        && before != null
        && after != null
        && VmRevisions.FIELDS.stream()
            .anyMatch(field ->
                isRenamedWhilePinned(
                    before.path("spec").path(field), after.path("spec").path(field)))) {
      throw new ApiError(
          422,
          "Invalid",
          "admission webhook \"%s\" denied the request: the Matcher Name has been updated without updating the RevisionName"
              .formatted(webhook));
    }
  }

  private static void requireUnlocked(JsonNode before, JsonNode after) {
    JsonNode snapshot = before.at("/status/snapshotInProgress");
    for (String field :
        List.of("/spec/template/spec/volumes", "/spec/running", "/spec/runStrategy")) {
      if (snapshot.isTextual() && !before.at(field).equals(after.at(field))) {
        throw new ApiError(
            422,
            "Invalid",
            "admission webhook \"virtualmachine-validator.kubevirt.io\" denied the request: Cannot update vm %s until snapshot %s completes"
                .formatted(
                    field.endsWith("volumes") ? "disks or volumes" : "running state", snapshot));
      }
    }
  }

  private static boolean isRenamedWhilePinned(JsonNode before, JsonNode after) {
    return !before.path("revisionName").asText().isEmpty()
        && before.path("revisionName").equals(after.path("revisionName"))
        && !before.path("name").equals(after.path("name"));
  }
}
