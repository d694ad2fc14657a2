package io.siterecovery.common.linstor;

import java.util.Optional;
import java.util.OptionalDouble;

/**
 * The space of a storage pool. A thin LVM pool keeps its block maps in a separate volume, and stops
 * taking writes when either that or its data space is full.
 *
 * @param totalKib above 0
 * @param thin empty for other kinds of pools, such as ZFS
 */
public record PoolSpace(long freeKib, long totalKib, Optional<Thin> thin) {

  /** Below this, a pool is a warning. */
  public static final int LOW_PERCENT = 20;

  /** Below this, nothing that we start adds to a pool. */
  public static final int RESERVE_PERCENT = 10;

  /** Below this, a pool can be full before it is read again. */
  public static final int CRITICAL_PERCENT = 5;

  /**
   * @param volume as {@code <volume group>/<thin pool>}
   * @param metadataFreePercent empty if LINSTOR does not report it
   */
  public record Thin(String volume, OptionalDouble metadataFreePercent) {}

  public double dataFreePercent() {
    return 100.0 * freeKib / totalKib;
  }

  public OptionalDouble metadataFreePercent() {
    return thin.map(Thin::metadataFreePercent).orElse(OptionalDouble.empty());
  }

  /** Whether both figures that the pool has are known. */
  public boolean isComplete() {
    return thin.isEmpty() || metadataFreePercent().isPresent();
  }

  /** How the pool would miss its reserve after this much has been written to it. */
  public Optional<String> shortage(long kib) {
    if (isMetadataBelow(RESERVE_PERCENT)) {
      return Optional.of(
          "has less than %d%% of its metadata space free. Extend that".formatted(RESERVE_PERCENT));
    }
    return new PoolSpace(freeKib - kib, totalKib, thin).isBelow(RESERVE_PERCENT)
        ? Optional.of(
            "%s less than %d%% free. Extend it"
                .formatted(kib == 0 ? "has" : "would have", RESERVE_PERCENT))
        : Optional.empty();
  }

  /** Whether less than this much of the data space or of the metadata space is free. */
  public boolean isBelow(int percent) {
    return dataFreePercent() < percent || isMetadataBelow(percent);
  }

  public boolean isMetadataBelow(int percent) {
    return metadataFreePercent().stream().anyMatch(free -> free < percent);
  }
}
