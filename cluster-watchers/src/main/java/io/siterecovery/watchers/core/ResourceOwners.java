package io.siterecovery.watchers.core;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The DRBD resources of a tenant. A resource is the tenant's if a PersistentVolume of the tenant,
 * on either cluster, names it in its volume handle.
 */
public final class ResourceOwners {

  static final String LINSTOR = "linstor.csi.linbit.com";

  /** DRBD resource by volume, for each cluster. */
  private final Map<String, Map<String, String>> resourceOfVolume = new HashMap<>();

  private final Map<String, Integer> volumesOfResource = new HashMap<>();

  /**
   * Adds or removes a volume.
   *
   * @param key of the volume, its cluster included
   * @param fact null: the volume is gone
   * @return the resources that were added to the tenant's or removed from them
   */
  public Set<String> put(String key, @Nullable PersistentVolumeFact fact) {
    String now = fact == null ? null : resource(fact).map(String::intern).orElse(null);
    FactKey volume = FactKey.parse(key);
    Map<String, String> there =
        resourceOfVolume.computeIfAbsent(volume.cluster(), _ -> new HashMap<>());
    String before =
        now == null ? there.remove(volume.name()) : there.put(volume.name().intern(), now);
    Set<String> changed = new TreeSet<>();
    if (Objects.equals(before, now)) {
      return changed;
    }
    if (before != null && volumesOfResource.merge(before, -1, Integer::sum) == 0) {
      volumesOfResource.remove(before);
      changed.add(before);
    }
    if (now != null && volumesOfResource.merge(now, 1, Integer::sum) == 1) {
      changed.add(now);
    }
    return changed;
  }

  public boolean owns(String resource) {
    return volumesOfResource.containsKey(resource);
  }

  /** All resources of the tenant. */
  public Set<String> resources() {
    return Set.copyOf(volumesOfResource.keySet());
  }

  /** The DRBD resource of a volume: the part of the CSI handle before the first slash. */
  static Optional<String> resource(PersistentVolumeFact volume) {
    String handle = volume.volumeHandle();
    if (handle == null || !(LINSTOR.equals(volume.driver()) || volume.replicatedByOperator())) {
      return Optional.empty();
    }
    int slash = handle.indexOf('/');
    return Optional.of(slash < 0 ? handle : handle.substring(0, slash))
        .filter(resource -> !resource.isEmpty());
  }
}
