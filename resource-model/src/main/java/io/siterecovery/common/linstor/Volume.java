package io.siterecovery.common.linstor;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.TreeMap;

/**
 * A volume definition of a resource or of a snapshot.
 *
 * @param member identifies a volume of a consistency group, whose number is used again after it is
 *     deleted; empty for any other volume
 */
public record Volume(long sizeKib, String member) {

  /** The {@code volume-definitions} of a resource, by their numbers. */
  public static Map<Integer, Volume> byNumber(JsonNode definitions) {
    return byNumber(definitions, "props");
  }

  static Map<Integer, Volume> byNumber(JsonNode definitions, String properties) {
    Map<Integer, Volume> volumes = new TreeMap<>();
    for (JsonNode one : definitions) {
      volumes.put(
          one.path("volume_number").asInt(),
          new Volume(
              one.path("size_kib").asLong(),
              one.path(properties).path("Aux/csi-volume-name").asText()));
    }
    return volumes;
  }
}
