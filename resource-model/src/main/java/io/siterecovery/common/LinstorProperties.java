package io.siterecovery.common;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;

/** The LINSTOR properties without which a replicated storage class can lose data. */
public final class LinstorProperties {
  private static final String PREFIX = "property.linstor.csi.linbit.com/";

  /**
   * What a restore goes by, in the snapshot's copy of the resource definition. LINSTOR derives it
   * from {@code ForceInitialSync} only when it creates a replica, so older disks lack it.
   */
  public static final String FORCED_SYNC = "DrbdOptions/ForceInitialSyncPermanent";

  private record Property(String key, String value, String risk) {
    boolean isIn(Map<String, String> parameters) {
      return value.equalsIgnoreCase(parameters.getOrDefault(PREFIX + key, parameters.get(key)));
    }
  }

  private static final List<Property> REQUIRED =
      List.of(
          new Property(
              "BalanceResourcesEnabled",
              "false",
              "LINSTOR can delete the standby site's only replica after you add one"),
          new Property(
              "DrbdOptions/ForceInitialSync",
              "true",
              "a disk that is restored or cloned from a snapshot can differ between the sites"));

  /** One sentence for each property that a class lacks, with the risk and the fix. */
  public static List<String> advice(String storageClass, Map<String, String> parameters) {
    return REQUIRED.stream()
        .filter(property -> !property.isIn(parameters))
        .map(property ->
            "With storage class %s, %s. Run: linstor controller set-property %s %s. Then recreate the class at both sites with the parameter %s%3$s: \"%4$s\""
                .formatted(storageClass, property.risk, property.key, property.value, PREFIX))
        .toList();
  }

  /**
   * @param properties those of a resource definition
   */
  public static boolean forcesSync(JsonNode properties) {
    return Boolean.parseBoolean(properties.path(FORCED_SYNC).asText());
  }

  private LinstorProperties() {}
}
