package io.siterecovery.simulator.world;

/** Behaviours of DRBD that depend on its version or its settings. All were seen on real nodes. */
public enum Quirk {
  /** A replica that loses its Primary is Consistent for a while, or as long as it has no quorum. */
  HESITATES,
  /** {@code allow-two-primaries}, which linstor-csi sets for an RWX disk that is in use. */
  TWO_PRIMARIES,
  /** {@code on-no-quorum suspend-io}: a VM on a Primary without quorum cannot be stopped. */
  SUSPENDS_IO,
  /** A dead link is shown as Connected until DRBD's timeout. */
  NOTICES_LATE,
  /** After a resync from the Primary, two Secondaries may keep blocks marked out of sync. */
  STALE_BITMAPS
}
