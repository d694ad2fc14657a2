package io.siterecovery.agent;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Finds the PVCs of DRBD resources on the node's own cluster. It is not thread-safe. */
final class VolumeClaims {

  private static final String VOLUMES = "/api/v1/persistentvolumes";
  private static final int MAX_SINGLE_READS = 8;
  private static final long CACHE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final KubernetesCalls calls;

  private Map<String, Set<String>> listed = Map.of();
  private int singleReads;
  private long cachedAt = System.nanoTime();

  VolumeClaims(KubernetesCalls calls) {
    this.calls = calls;
  }

  /**
   * The PVCs as {@code <namespace>/<name>}. LINSTOR names a resource after its volume. Other
   * volumes are found by their handles.
   */
  Set<String> of(String resource) throws IOException, InterruptedException {
    if (System.nanoTime() - cachedAt > CACHE_NANOS) {
      listed = Map.of();
      singleReads = 0;
      cachedAt = System.nanoTime();
    }
    if (listed.isEmpty() && ++singleReads <= MAX_SINGLE_READS) {
      KubernetesCalls.Response named = calls.get(VOLUMES + "/" + resource);
      if (named.succeeded() && resourceOf(named.body()).equals(resource)) {
        return Set.of(claimOf(named.body()));
      }
    }
    if (listed.isEmpty()) {
      listed = listVolumes();
      cachedAt = System.nanoTime();
    }
    return listed.getOrDefault(resource, Set.of());
  }

  /** The PVCs by resource. A volume with the resource's name overrules any other. */
  private Map<String, Set<String>> listVolumes() throws IOException, InterruptedException {
    Map<String, Set<String>> byHandle = new HashMap<>();
    Map<String, Set<String>> byName = new HashMap<>();
    calls.forEach(
        VOLUMES,
        volume -> {
          String resource = resourceOf(volume);
          (volume.at("/metadata/name").asText().equals(resource) ? byName : byHandle)
              .computeIfAbsent(resource, _ -> new HashSet<>(2))
              .add(claimOf(volume));
        });
    byHandle.putAll(byName);
    return byHandle;
  }

  /** The DRBD Operator's volumes are local ones, and name their resource in an annotation. */
  private static String resourceOf(JsonNode volume) {
    if (volume.path("spec").has("local")) {
      return volume.at("/metadata/annotations").path("drbd.io/resource").asText();
    }
    return volume.at("/spec/csi/volumeHandle").asText().split("/", 2)[0];
  }

  private static String claimOf(JsonNode volume) {
    JsonNode claim = volume.at("/spec/claimRef");
    return claim.path("namespace").asText() + "/" + claim.path("name").asText();
  }
}
