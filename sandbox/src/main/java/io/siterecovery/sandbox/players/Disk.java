package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.CSIPersistentVolumeSource;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.siterecovery.operator.core.Placement;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;

/** A VM's PVC and the volume that is, or is about to be, bound to it. */
record Disk(PersistentVolumeClaim claim, PersistentVolume volume) {

  static final String LINSTOR = "linstor.csi.linbit.com";

  String driver() {
    return volume.getSpec().getCsi() == null ? "" : volume.getSpec().getCsi().getDriver();
  }

  /** Whether several nodes may have it at once, as for a live migration. */
  boolean isShareable() {
    return volume.getSpec().getAccessModes().contains("ReadWriteMany");
  }

  boolean isSharedBlock() {
    return isShareable() && "Block".equals(volume.getSpec().getVolumeMode());
  }

  /** The DRBD volume below a PersistentVolume; a resource may have several. */
  record DrbdVolume(String resource, int number) {

    /** As in a volume handle, where number 0 may be left out. */
    static DrbdVolume parse(String handle) {
      int slash = handle.indexOf('/');
      return slash < 0
          ? new DrbdVolume(handle, 0)
          : new DrbdVolume(
              handle.substring(0, slash), Integer.parseInt(handle.substring(slash + 1)));
    }

    @Override
    public String toString() {
      return number == 0 ? resource : resource + "/" + number;
    }
  }

  /** Empty for volumes of other drivers. */
  static Optional<DrbdVolume> drbd(PersistentVolume volume) {
    CSIPersistentVolumeSource csi = volume.getSpec().getCsi();
    if (csi == null) {
      return Optional.ofNullable(volume.getMetadata().getAnnotations().get(Placement.RESOURCE))
          .map(DrbdVolume::parse);
    }
    if (DrbdOperator.DRIVER.equals(csi.getDriver())) {
      return Optional.ofNullable(csi.getVolumeAttributes().get(DrbdOperator.RESOURCE))
          .map(DrbdVolume::parse);
    }
    return LINSTOR.equals(csi.getDriver())
        ? Optional.of(DrbdVolume.parse(csi.getVolumeHandle()))
        : Optional.empty();
  }

  /** As the attach-detach controller names it, so that two controllers meet in one object. */
  String attachmentName(String node) {
    String seed = volume.getSpec().getCsi().getVolumeHandle() + driver() + node;
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(seed.getBytes(StandardCharsets.UTF_8));
      return "csi-" + HexFormat.of().formatHex(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
