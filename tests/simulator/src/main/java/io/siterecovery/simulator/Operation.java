package io.siterecovery.simulator;

/** Operations that are interrupted at each of their writes. */
enum Operation {
  /** A planned failover, requested in {@code dr-<d>}. */
  PLANNED("first=Completed Completed"),
  /** A failover and a failback, of which the failback is interrupted. */
  FAILBACK("second=Completed Completed"),
  /** Cancelled after fencing has begun, while the target is behind. */
  CANCELLED("first=Failed Cancelled"),
  /** Rolled back automatically because the target stays behind for too long. */
  UNDONE("first=Failed DataNotProven"),
  /** A retry at a site that owns the group but failed to start it. The retry is interrupted. */
  RETRIED("second=Completed Completed"),
  DRY_RUN("first=Completed DryRun"),
  /** Requested on a workload cluster. */
  REQUESTED("shop/first=Completed Completed"),
  /** Requested on a workload cluster, and deleted there after fencing has begun. */
  REQUEST_DELETED("first=Failed Cancelled");

  private final String end;

  Operation(String end) {
    this.end = end;
  }

  /** The result of the operation when it is not interrupted. */
  String end() {
    return end;
  }
}
