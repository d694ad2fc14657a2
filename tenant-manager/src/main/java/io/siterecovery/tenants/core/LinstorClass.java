package io.siterecovery.tenants.core;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.common.LinstorProperties;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The parameters of a LINSTOR storage class that decide where replicas go and how they resync. The
 * CSI driver ignores their case and accepts them with and without its prefix (linstor-csi
 * pkg/volume/parameter.go).
 *
 * @param spreadBy for each placement key, how many replicas may share one of its values
 * @param localOnly whether DRBD volumes can be attached only to nodes with a replica
 * @param usesQuorum whether LINSTOR may turn on DRBD quorum and add a tie-breaker
 * @param unsetOptions the DRBD options that a replicated class should set for a WAN, but does not
 * @param risks how LINSTOR can lose data of a replicated class, each with its fix
 * @param pools the storage pools that LINSTOR may choose from; empty means any
 */
public record LinstorClass(
    String name,
    int replicas,
    SortedMap<String, Integer> spreadBy,
    boolean localOnly,
    boolean usesQuorum,
    List<String> unsetOptions,
    List<String> risks,
    List<String> pools) {

  public static final String PROVISIONER = "linstor.csi.linbit.com";

  private static final List<String> WAN_OPTIONS =
      List.of("DrbdOptions/PeerDevice/c-min-rate", "DrbdOptions/Net/ping-timeout");

  private static final YAMLMapper YAML = new YAMLMapper();

  /** Leaves out {@code key=value}, which excludes nodes and spreads nothing. */
  private static final Pattern KEY = Pattern.compile("[\\w./-]{1,320}");

  /** Empty for the class of another provisioner. */
  public static Optional<LinstorClass> of(JsonNode storageClass) {
    if (!storageClass.path("provisioner").asText().equals(PROVISIONER)) {
      return Optional.empty();
    }
    Map<String, String> written = new HashMap<>();
    storageClass.path("parameters").forEachEntry((key, value) -> written.put(key, value.asText()));
    Map<String, String> parameters = new HashMap<>();
    storageClass
        .path("parameters")
        .forEachEntry((key, value) -> parameters.put(bare(key), value.asText().strip()));
    String count =
        parameters.getOrDefault("placementcount", parameters.getOrDefault("autoplace", ""));
    // A class without DRBD is local by nature, and its disks are not LINSTOR's to replicate.
    String layers = parameters.getOrDefault("layerlist", "drbd").toLowerCase(Locale.ROOT);
    boolean localOnly =
        layers.contains("drbd")
            && "false".equalsIgnoreCase(parameters.get("allowremotevolumeaccess"));
    return Optional.of(
        new LinstorClass(
            storageClass.at("/metadata/name").asText(),
            count.matches("\\d{1,4}") ? Integer.parseInt(count) : 1,
            spreadBy(parameters),
            localOnly,
            !"off".equals(parameters.get("drbdoptions/resource/quorum")),
            WAN_OPTIONS.stream()
                .filter(option ->
                    layers.contains("drbd")
                        && !parameters.containsKey(option.toLowerCase(Locale.ROOT)))
                .toList(),
            layers.contains("drbd")
                ? LinstorProperties.advice(storageClass.at("/metadata/name").asText(), written)
                : List.of(),
            Stream.of(parameters.getOrDefault("storagepool", "").split(" "))
                .filter(pool -> !pool.isEmpty())
                .toList()));
  }

  /** Whether the class asks LINSTOR to keep its replicas apart. */
  boolean spreads() {
    return replicas > 1 && !spreadBy.isEmpty();
  }

  private static String bare(String key) {
    return key.toLowerCase(Locale.ROOT)
        .replaceFirst("^(property\\.)?" + Pattern.quote(PROVISIONER) + "/", "");
  }

  private static SortedMap<String, Integer> spreadBy(Map<String, String> parameters) {
    SortedMap<String, Integer> limits = new TreeMap<>();
    // A list of nodes turns automatic placement off.
    if (parameters.containsKey("nodelist") || parameters.containsKey("clientlist")) {
      return limits;
    }
    for (String key : parameters.getOrDefault("replicasondifferent", "").split(" ", -1)) {
      limits.put(key, 1);
    }
    yaml(parameters.getOrDefault("xreplicasondifferent", ""))
        .forEachEntry((key, limit) -> limits.put(key, limit.asInt()));
    limits.keySet().removeIf(key -> !KEY.matcher(key).matches());
    return limits;
  }

  private static JsonNode yaml(String text) {
    try {
      return YAML.readTree(text);
    } catch (JsonProcessingException e) {
      // The CSI driver creates no volumes of such a class, and reports why on each PVC.
      return YAML.missingNode();
    }
  }
}
