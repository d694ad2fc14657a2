package io.siterecovery.sitemanager;

import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;

/**
 * The API server of a workload cluster. Only the platform's administrator sets it: an address from
 * a tenant could collect the tokens of other users.
 *
 * @param certificateAuthority PEM text; empty: the authorities that the JDK trusts
 */
record SiteAddress(URI server, String certificateAuthority) {

  static final String SETTING = "SITE_RECOVERY_SITES";

  /**
   * Reads the setting, and returns the addresses by cluster ID.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  static Map<String, SiteAddress> parse(String text) {
    Map<String, SiteAddress> sites = new HashMap<>();
    try {
      for (Object item : text.isBlank() ? new JsonArray() : new JsonArray(text)) {
        if (!(item instanceof JsonObject site
            && site.getValue("clusterId") instanceof String id
            && site.getValue("server") instanceof String server
            && server.matches("https://[^?#@\\s]+"))) {
          throw malformed();
        }
        String authority = site.getString("certificateAuthority", "");
        sites.put(id, new SiteAddress(URI.create(server), authority));
      }
    } catch (DecodeException | ClassCastException e) {
      throw malformed();
    }
    return Map.copyOf(sites);
  }

  private static IllegalArgumentException malformed() {
    return new IllegalArgumentException(
        SETTING
            + " must be a JSON list of objects with clusterId, an https URL as server,"
            + " and optionally certificateAuthority");
  }
}
