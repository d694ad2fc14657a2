package io.siterecovery.watchers.core;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Maps the DRBD Operator's PersistentVolumes on one cluster to their DRBD resources. The volume
 * handle is arbitrary, but the DRBDVolume names both the PVC and the resource. Consumers of facts
 * get the resource name as the volume handle, as with LINSTOR.
 */
public final class FrontendVolumes {

  private record PvcRef(String namespace, String name) {}

  private record Frontend(PvcRef claim, String resource) {}

  private final Map<PvcRef, Frontend> byVolume = new HashMap<>();
  private final Map<PvcRef, String> resources = new HashMap<>();
  private final Map<String, PersistentVolumeFact> volumes = new HashMap<>();

  /** The volume's fact as it is published. */
  public PersistentVolumeFact observe(String name, PersistentVolumeFact volume) {
    if (ResourceOwners.LINSTOR.equals(volume.driver())
        || volume.claimNamespace() == null
        || volume.claimName() == null) {
      volumes.remove(name);
      return volume;
    }
    volumes.put(name, volume);
    return resolved(volume);
  }

  public void volumeGone(String name) {
    volumes.remove(name);
  }

  /**
   * A DRBDVolume has changed.
   *
   * @param fact null: it is gone
   * @return volumes that now map to a different resource, by name
   */
  public Map<String, PersistentVolumeFact> changed(
      String namespace, String name, @Nullable CustomResourceFact fact) {
    PvcRef key = new PvcRef(namespace, name);
    Frontend now = fact == null ? null : frontend(namespace, fact.status()).orElse(null);
    Frontend before = now == null ? byVolume.remove(key) : byVolume.put(key, now);
    if (Objects.equals(before, now)) {
      return Map.of();
    }
    Set<PvcRef> concerned = new HashSet<>();
    if (before != null) {
      resources.remove(before.claim(), before.resource());
      concerned.add(before.claim());
    }
    if (now != null) {
      resources.put(now.claim(), now.resource());
      concerned.add(now.claim());
    }
    Map<String, PersistentVolumeFact> changed = new HashMap<>();
    volumes.forEach((volume, observed) -> {
      if (concerned.contains(pvcOf(observed))) {
        changed.put(volume, resolved(observed));
      }
    });
    return Collections.unmodifiableMap(changed);
  }

  private PersistentVolumeFact resolved(PersistentVolumeFact volume) {
    String resource = resources.get(pvcOf(volume));
    return resource == null
        ? volume
        : new PersistentVolumeFact(
            volume.meta(),
            PersistentVolumeFact.DRBD_OPERATOR,
            resource,
            volume.claimNamespace(),
            volume.claimName(),
            volume.phase(),
            volume.digest());
  }

  private static PvcRef pvcOf(PersistentVolumeFact volume) {
    return new PvcRef(
        Objects.requireNonNullElse(volume.claimNamespace(), ""),
        Objects.requireNonNullElse(volume.claimName(), ""));
  }

  private static Optional<Frontend> frontend(String namespace, JsonNode status) {
    String claim = status.path("frontendPVC").asText();
    String resource = status.path("drbdResource").asText();
    return claim.isEmpty() || resource.isEmpty()
        ? Optional.empty()
        : Optional.of(new Frontend(new PvcRef(namespace, claim), resource));
  }
}
