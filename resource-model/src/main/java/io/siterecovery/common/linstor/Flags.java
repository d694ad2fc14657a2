package io.siterecovery.common.linstor;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** Reads the {@code flags} of an object. LINSTOR leaves the field out if there are none. */
final class Flags {

  static boolean hasAny(JsonNode object, String... flags) {
    return object
        .path("flags")
        .valueStream()
        .map(JsonNode::asText)
        .anyMatch(List.of(flags)::contains);
  }

  private Flags() {}
}
