package io.siterecovery.operator.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.siterecovery.common.OperatorModel;
import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.model.crd.Names;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;

/** A DRBDVolume, and the names that follow from it. */
public record Volume(ObjectMeta meta, DrbdVolumeSpec spec, DrbdVolumeStatus status) {

  public static final String FINALIZER = "drbd.io/replica";

  /** 96 bits, so that no tenant can find a name that maps to another tenant's resource. */
  private static final int HASH_DIGITS = 24;

  public String namespace() {
    return meta.getNamespace();
  }

  public String name() {
    return meta.getName();
  }

  public String uid() {
    return meta.getUid();
  }

  public long generation() {
    return meta.getGeneration();
  }

  public boolean isDeleting() {
    return meta.getDeletionTimestamp() != null;
  }

  public boolean hasFinalizer() {
    return meta.getFinalizers().contains(FINALIZER);
  }

  /** The DRBD resource. Both clusters derive the same name. */
  public String resource() {
    return OperatorModel.RESOURCE_PREFIX + hash(namespace() + "/" + name(), HASH_DIGITS);
  }

  public String frontendClaim() {
    return claim("-drbd");
  }

  public String metadataClaim() {
    return OperatorModel.metadataClaim(resource());
  }

  public String holderPod() {
    return resource() + "-holder";
  }

  /** The Secret that the holder pod mounts. The contract fixes its name. */
  public String secret() {
    return claim("-drbd-peer");
  }

  /** The name of a backing PVC that the operator creates. */
  public String newBackingClaim() {
    return claim("-backing");
  }

  /** The same if that name is taken, as by the backing PVC of an earlier DRBDVolume. */
  public String spareBackingClaim() {
    return claim("-backing-" + hash(uid(), 5));
  }

  /** The PVC that already has the data; empty if the data comes from the peer. */
  public Optional<String> givenBackingClaim() {
    return Optional.ofNullable(spec.backingPVC()).or(() -> Optional.ofNullable(spec.sourcePVC()));
  }

  /** Whether the data is the file {@code disk.img} on the backing PVC. */
  public boolean isFilesystem() {
    return "Filesystem".equals(spec.volumeMode());
  }

  /**
   * Whether the backing PVC must stay unmounted, because the VM may be using it. With SELinux, each
   * new pod relabels a file system, which locks a running guest out of its disk.
   */
  boolean leavesDataToVm() {
    return isFilesystem() && givenBackingClaim().isPresent() && !spec.isCutOver();
  }

  /** Whether the disks were ever reported as complete. From then on they may hold data. */
  public boolean wasPrepared() {
    return status.endpoint() != null;
  }

  /** Twice the bitmap, which has one bit for 4 KiB, plus the activity log, in whole MiB. */
  public long metadataBytes() {
    return (spec.sizeBytes() / (16L << 30) + 2) << 20;
  }

  private String claim(String suffix) {
    boolean fits = name().length() + suffix.length() <= Names.SUBDOMAIN_LENGTH;
    return (fits ? name() : resource()) + suffix;
  }

  static String hash(String text, int digits) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8));
      return HexFormat.of().formatHex(digest).substring(0, digits);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
