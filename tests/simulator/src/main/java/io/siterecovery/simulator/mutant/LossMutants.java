package io.siterecovery.simulator.mutant;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/** Bugs that report less than the true loss of data. Each one changes a status as it is written. */
final class LossMutants {
  static List<Mutant> all() {
    return List.of(
        reporting(
            "unknown-is-no-loss",
            "unknown data loss is reported as none",
            "dataLoss",
            loss -> loss.put("verdict", "NoLoss").put("bytes", 0).remove("since")),
        reporting(
            "sample-is-a-bound",
            "the last sample of the source, 0 bytes, is reported as an upper bound",
            "dataLoss",
            loss -> {
              if (loss.path("verdict").asText().equals("Unknown")) {
                loss.put("verdict", "Lossy").put("bytes", 0);
              }
            }),
        reporting(
            "timeout-is-ignored",
            "a link counts as in sync until DRBD notices that it is dead",
            "dataLoss",
            loss -> {
              if (loss.hasNonNull("since")) {
                loss.put(
                    "since", Instant.parse(loss.get("since").asText()).plusSeconds(30).toString());
              }
            }),
        reporting(
            "disks-always-match",
            "no VM is reported to have disks from different times",
            "dataLoss",
            loss -> loss.remove("diskMismatches")),
        reporting(
            "nothing-at-risk",
            "a group reports 0 bytes at risk while its replication is cut",
            "dataAtRisk",
            risk -> risk.put("bytes", 0).remove(List.of("unknown", "since"))));
  }

  private static Mutant reporting(
      String name, String what, String field, Consumer<ObjectNode> alter) {
    return Mutant.acting(
        name,
        what,
        ports ->
            AlteredApi.everywhere(
                ports,
                api ->
                    new AlteredApi(api) {
                      @Override
                      public Future<GenericKubernetesResource> patchStatus(
                          ResourceKind kind, String namespace, String object, JsonPatch patch) {
                        JsonNode operations = patch.toJson().deepCopy();
                        operations.findValues(field).stream()
                            .filter(JsonNode::isObject)
                            .forEach(value -> alter.accept((ObjectNode) value));
                        return super.patchStatus(
                            kind, namespace, object, rebuilt(operations, true));
                      }
                    }));
  }

  private LossMutants() {}
}
