package io.siterecovery.sandbox.players;

import static io.siterecovery.sandbox.players.LinstorReplies.refused;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.api.ProxiedService.Response;
import java.util.List;
import java.util.Locale;

/** The storage pools of {@link LinstorRest}: one thin LVM pool on each node, all equally full. */
final class LinstorPools {

  static final String NAME = "fast";

  private static final long TOTAL_KIB = 1L << 30;

  private final DrbdWorld drbd;
  private volatile int freePercent = 100;

  /** LVM shows about a tenth of the metadata of a new pool as used. */
  private volatile int metadataFreePercent = 90;

  LinstorPools(DrbdWorld drbd) {
    this.drbd = drbd;
  }

  void setFreePercent(int percent) {
    freePercent = percent;
  }

  void setMetadataFreePercent(int percent) {
    metadataFreePercent = percent;
  }

  /**
   * @param nodes all if it is empty
   */
  Response view(List<String> nodes) {
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    for (String node : nodes.isEmpty() ? drbd.nodes() : nodes) {
      if (!drbd.nodes().contains(node)) {
        return refused(404, 300, "Node '" + node + "' not found.");
      }
      ObjectNode pool =
          all.addObject()
              .put("storage_pool_name", NAME)
              .put("node_name", node)
              .put("provider_kind", "LVM_THIN")
              .put("supports_snapshots", true);
      // The controller stores the properties, so an offline node has them too.
      pool.putObject("props")
          .put("StorDriver/StorPoolName", "linstor/" + NAME)
          .put(
              "StorDriver/internal/lvmthin/thinPoolMetadataPercent",
              String.format(Locale.ROOT, "%.2f", 100.0 - metadataFreePercent));
      if (drbd.linstor().isOnline(node)) {
        pool.put("free_capacity", Math.ceilDiv(TOTAL_KIB * freePercent, 100))
            .put("total_capacity", TOTAL_KIB);
      }
    }
    return new Response(200, all);
  }
}
