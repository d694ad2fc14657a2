package io.siterecovery.tests.scenarios;

import java.time.Instant;

/**
 * The ground truth: what the guests did. Nothing here comes from the product. Amounts are in bytes,
 * since {@link #begin}.
 */
interface Disks {

  /** Every guest writes blocks of this size. */
  int BLOCK_BYTES = 4096;

  /** Forgets what happened so far. */
  void begin();

  boolean isOpen(Layout layout, Site site);

  /** A time before {@link #begin} counts as that moment. */
  long acknowledgedSince(Instant since, Layout layout, Site site);

  boolean wasOpenTwice(Layout layout);

  boolean wasWrittenTwice(Layout layout);

  /** Acknowledged writes that a guest did not find, or that were overwritten. */
  long lost(Layout layout);

  /** The most that lost writes can amount to on the disks, because a guest reuses its blocks. */
  long footprint(Layout layout);

  /** Whether {@link #lost} knows every write that reached a disk. */
  boolean isExact();
}
