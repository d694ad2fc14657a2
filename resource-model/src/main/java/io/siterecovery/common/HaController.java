package io.siterecovery.common;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.definition.Tolerations;
import java.util.Set;
import java.util.TreeSet;

/** The names by which LINBIT's HA controller affects pods. */
public final class HaController {
  /** The annotation that exempts a pod from its evictions. */
  public static final String IGNORE_FAIL_OVER = "drbd.linbit.com/ignore-fail-over";

  /** It sets one of these on a node while any disk there lacks quorum or fails its I/O. */
  private static final Set<String> TAINTS = new TreeSet<>(Tolerations.DRBD_TAINTS);

  /** Lets a pod that opens no such disk run on those nodes, which after a site loss may be all. */
  public static void tolerate(ObjectNode podSpec) {
    ArrayNode tolerations = podSpec.withArray("tolerations");
    for (String taint : TAINTS) {
      if (tolerations.valueStream().noneMatch(own -> own.path("key").asText().equals(taint))) {
        tolerations
            .addObject()
            .put("key", taint)
            .put("operator", "Exists")
            .put("effect", "NoSchedule");
      }
    }
  }

  private HaController() {}
}
