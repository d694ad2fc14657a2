package io.siterecovery.failover.core.group.membership;

import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.StorageClassFact;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.replication.VolumeHandle;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Where a LINSTOR storage class places replicas. Keys are case-insensitive, with or without the
 * prefix {@code linstor.csi.linbit.com/} (linstor-csi pkg/volume/parameter.go).
 */
public final class ReplicaPlacement {

  static final String PROVISIONER = "linstor.csi.linbit.com";
  static final int MINIMUM = 2;

  private final Map<String, String> parameters = new TreeMap<>();

  public ReplicaPlacement(Map<String, String> written) {
    written.forEach((key, value) -> {
      String bare = key.toLowerCase(Locale.ROOT);
      parameters.put(
          bare.startsWith(PROVISIONER + "/") ? bare.substring(PROVISIONER.length() + 1) : bare,
          value);
    });
  }

  /** Whether new volumes of a class get replicas on several hosts. */
  public static boolean spans(StorageClassFact storageClass) {
    ReplicaPlacement placement = new ReplicaPlacement(storageClass.parameters());
    return storageClass.provisioner().equals(PROVISIONER)
        && placement.count() >= MINIMUM
        && placement.isReplicated();
  }

  /**
   * Whether a disk exists at one site only. The storage class determines the replicas of new
   * volumes; DRBD also reports a replica that was added later.
   */
  public static boolean isLocal(
      Disk disk, List<String> sites, Function<String, Collection<RoutedDrbdState>> replicas) {
    if (disk.pvc().isEmpty() || disk.storageClass().filter(ReplicaPlacement::spans).isPresent()) {
      return false;
    }
    String resource =
        disk.pv()
            .map(PersistentVolumeFact::volumeHandle)
            .map(handle -> VolumeHandle.of(handle).resource())
            .orElse("");
    return !replicas.apply(resource).stream()
        .filter(replica ->
            replica.state().volumes().stream().anyMatch(v -> !v.disk().is(DiskState.DISKLESS)))
        .map(RoutedDrbdState::cluster)
        .collect(Collectors.toSet())
        .containsAll(sites);
  }

  /** Number of replicas of a new volume; 1 is LINSTOR's own default. */
  public int count() {
    String nodes = parameters.getOrDefault("nodelist", "").strip();
    if (!nodes.isEmpty()) {
      return nodes.split("\\s+").length;
    }
    return number("placementcount").or(() -> number("autoplace")).orElse(1);
  }

  /** The first of the storage pools that the class names. */
  public Optional<String> pool() {
    return Optional.of(parameters.getOrDefault("storagepool", "").strip().split("\\s+", 2)[0])
        .filter(name -> !name.isEmpty());
  }

  /**
   * Whether any node may use the disk without a replica of its own. A rule by topology may exclude
   * the other site.
   */
  public boolean allowsRemoteAccess() {
    return parameters
        .getOrDefault("allowremotevolumeaccess", "true")
        .strip()
        .equalsIgnoreCase("true");
  }

  public boolean isReplicated() {
    String layers = parameters.get("layerlist");
    return layers == null || layers.toLowerCase(Locale.ROOT).contains("drbd");
  }

  boolean spreads() {
    return parameters.containsKey("replicasondifferent")
        || parameters.containsKey("xreplicasondifferent");
  }

  private Optional<Integer> number(String key) {
    String text = parameters.getOrDefault(key, "").strip();
    try {
      return text.isEmpty() ? Optional.empty() : Optional.of(Integer.parseInt(text));
    } catch (NumberFormatException notANumber) {
      return Optional.of(0);
    }
  }
}
