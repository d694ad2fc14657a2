package io.siterecovery.model.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.Set;
import java.util.TreeSet;

/**
 * The tolerations in a VM's template. A merge patch replaces the list, so the complete list is
 * written.
 */
public final class Tolerations {
  /** Keys of the taints that DRBD's high-availability agents set, with the effect NoSchedule. */
  public static final Set<String> DRBD_TAINTS =
      Set.of("drbd.linbit.com/lost-quorum", "drbd.linbit.com/force-io-error");

  /** The VM's tolerations, and one for each key that has none yet. */
  public static ArrayNode with(JsonNode vm, Set<String> keys) {
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    vm.at("/spec/template/spec/tolerations").forEach(all::add);
    for (String key : new TreeSet<>(keys)) {
      if (!tolerated(all, key)) {
        all.addObject().put("key", key).put("operator", "Exists");
      }
    }
    return all;
  }

  private static boolean tolerated(ArrayNode all, String key) {
    for (JsonNode one : all) {
      boolean every = one.path("operator").asText().equals("Exists");
      if (every && one.path("key").asText(key).equals(key) && !one.hasNonNull("effect")) {
        return true;
      }
    }
    return false;
  }

  private Tolerations() {}
}
