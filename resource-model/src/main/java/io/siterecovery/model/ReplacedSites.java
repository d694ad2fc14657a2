package io.siterecovery.model;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The clusters that a deployment has retired, and those that have its roles since. It is stored on
 * the deployment's Namespace, which tenants cannot write, and overrides a ProtectionZone that names
 * a retired cluster or none. A retired cluster has outdated VMs and disks, so it must never rejoin.
 *
 * @param primary clusterId of the primary site after the last replacement
 * @param dr clusterId of the DR site after the last replacement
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
                    : ResourceJson.read(
                            "", ResourceJson.mapper().readTree(annotation), ReplacedSites.class);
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

    /** The cluster that had a role after the last replacement; empty if there was none. */
    public String clusterId(String role) {
        return role.equals(PRIMARY) ? primary : dr;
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
        return Optional.of(clusterId(role))
                .filter(
                        id ->
                                !id.isEmpty()
                                        && (inZone.length() < SITE_ID_LENGTH || isRetired(inZone)));
    }

    /** The zone with the clusters that have its roles. */
    public ProtectionZoneSpec applyTo(ProtectionZoneSpec zone) {
        if (retired.isEmpty()) {
            return zone;
        }
        ObjectNode spec = ResourceJson.write(zone);
        for (String role : List.of(PRIMARY, DR)) {
            ObjectNode site = spec.withObject("/" + role);
            override(role, site.path("clusterId").asText(""))
                    .ifPresent(id -> site.put("clusterId", id));
        }
        return ResourceJson.read("spec", spec, ProtectionZoneSpec.class);
    }
}
