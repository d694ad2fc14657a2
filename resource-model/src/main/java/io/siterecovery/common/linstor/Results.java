package io.siterecovery.common.linstor;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** Reads the reply to a change, which lists dozens of messages of all severities. */
public final class Results {

  /** What to say of a reply that does not have the form of LINSTOR's. */
  public static final String NOT_LINSTOR =
      "the response did not come from the LINSTOR REST API. Check spec.linstor in the ProtectionZone";

  /** Both bits are set in the code of an error; a warning has one of them. */
  private static final long ERROR = 0xC000_0000_0000_0000L;

  private static final long WARNING = 0x8000_0000_0000_0000L;

  public static List<String> errors(JsonNode results) {
    return results
        .valueStream()
        .filter(result -> severity(result) == ERROR)
        .map(result -> result.path("message").asText())
        .distinct()
        .toList();
  }

  /** Deleting something that does not exist returns only a warning. */
  public static boolean areOnlyWarnings(JsonNode results) {
    return results.valueStream().allMatch(result -> severity(result) == WARNING);
  }

  private static long severity(JsonNode result) {
    return result.path("ret_code").asLong() & ERROR;
  }

  private Results() {}
}
