package io.siterecovery.model;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The clusters that have a deployment's roles, and those that it has retired. It is stored on the
 * deployment's Namespace, which tenants cannot write, and overrides the ProtectionZone, which they
 * can. A retired cluster has outdated VMs and disks, so it must never rejoin.
 *
 * @param primary clusterId of the primary site; empty until it has been identified
 * @param dr clusterId of the DR site; empty until it has been identified
 */
public record ReplacedSites(String primary, String dr, List<Retired> retired) {

  public static final String PRIMARY = "primary";
  public static final String DR = "dr";
  public static final ReplacedSites NONE = new ReplacedSites("", "", List.of());

  /** So many characters of a clusterId identify a cluster. */
  private static final int SITE_ID_LENGTH = 12;

  /**
   * @param role {@link #PRIMARY} or {@link #DR}
   * @param clusterId empty if the ProtectionZone no longer named the cluster
   */
  public record Retired(String role, String clusterId) {}

  public ReplacedSites {
    retired = List.copyOf(retired);
  }

  /**
   * @param annotation value of {@link ApiGroups#REPLACED_SITES}
   * @throws IllegalArgumentException if it is invalid
   */
  public static ReplacedSites read(@Nullable String annotation) {
    try {
      return annotation == null
          ? NONE
          : ResourceJson.read("", ResourceJson.mapper().readTree(annotation), ReplacedSites.class);
    } catch (JsonProcessingException | MalformedResource e) {
      throw new IllegalArgumentException(
          "annotation "
              + ApiGroups.REPLACED_SITES
              + ": expected a JSON object with primary, dr and retired",
          e);
    }
  }

  public String annotation() {
    return ResourceJson.write(this).toString();
  }

  /** Whether two clusterIds name one cluster. An empty or incomplete id names none. */
  public static boolean isSameCluster(String one, String other) {
    return one.regionMatches(0, other, 0, SITE_ID_LENGTH);
  }

  public boolean isRetired(String clusterId) {
    return retired.stream().anyMatch(old -> isSameCluster(old.clusterId(), clusterId));
  }

  public boolean wasReplaced(String role) {
    return retired.stream().anyMatch(old -> old.role().equals(role));
  }

  /** The cluster that has a role; empty if none is recorded. */
  public String clusterId(String role) {
    return role.equals(PRIMARY) ? primary : dr;
  }

  /** Gives a vacant role to a cluster that has never had one. Only a replacement changes a role. */
  public ReplacedSites identified(String role, String clusterId) {
    if (!clusterId(role).isEmpty()
        || clusterId.length() < SITE_ID_LENGTH
        || isRetired(clusterId)
        || isSameCluster(clusterId, primary)
        || isSameCluster(clusterId, dr)) {
      return this;
    }
    return role.equals(PRIMARY)
        ? new ReplacedSites(clusterId, dr, retired)
        : new ReplacedSites(primary, clusterId, retired);
  }

  /** The record after one more replacement. */
  public ReplacedSites with(Retired old, String successor, String survivor) {
    List<Retired> all = new ArrayList<>(retired);
    all.add(old);
    return old.role().equals(PRIMARY)
        ? new ReplacedSites(successor, survivor, all)
        : new ReplacedSites(survivor, successor, all);
  }

  /** The clusterId that overrides the one in the ProtectionZone; empty if that one applies. */
  public Optional<String> override(String role, String inZone) {
    return Optional.of(clusterId(role)).filter(id -> !id.isEmpty() && !isSameCluster(id, inZone));
  }

  /** The zone with the clusters that have its roles. */
  public ProtectionZoneSpec applyTo(ProtectionZoneSpec zone) {
    ObjectNode whole = ResourceJson.mapper().createObjectNode();
    whole.set("spec", ResourceJson.write(zone));
    return ResourceJson.spec(pin(whole), ProtectionZoneSpec.class);
  }

  /** Like {@link #applyTo}, for a complete ProtectionZone. The argument is not changed. */
  public JsonNode pin(JsonNode zone) {
    JsonNode pinned = zone;
    for (String role : List.of(PRIMARY, DR)) {
      Optional<String> id = override(role, zone.at("/spec/" + role + "/clusterId").asText(""));
      if (id.isPresent()) {
        pinned = pinned.deepCopy();
        pinned.withObject("/spec/" + role).put("clusterId", id.get());
      }
    }
    return pinned;
  }
}
