package io.siterecovery.tests.scenarios;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Three clusters with a protected group for each layout. Scenarios and rules use only this
 * interface, so they run unchanged on the sandbox and on a user's hardware.
 */
interface Testbed {

  List<Layout> layouts();

  Session session();

  Clusters clusters();

  Groups groups();

  Pgctl pgctl();

  Disks disks();

  /** Empty if nothing can run {@code drbdsetup} on the nodes. */
  Optional<Replicas> replicas();

  void inject(Fault fault);

  void repair(Fault fault);

  /** Whether {@link #disks} still sees the guests of a site that is now isolated. */
  boolean watchesIsolated(Site site);

  /**
   * Reads a layout's replicas below DRBD, if the testbed can. Empty unless they differ or are
   * unreadable.
   */
  Optional<String> compareReplicas(Layout layout);

  /** How often agents have promoted a layout's disk by force; empty if that cannot be seen. */
  OptionalLong forcedPromotions(Layout layout);

  /** What went wrong below the product since the trial began, such as an I/O error. */
  List<String> errors(Layout layout);

  /** True if it is thrown away after a failure, so that its faults need no repair. */
  boolean isDisposable();
}
