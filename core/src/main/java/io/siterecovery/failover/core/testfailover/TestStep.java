package io.siterecovery.failover.core.testfailover;

import io.siterecovery.model.TestFailoverStatus;
import java.time.Instant;

/** The next step of a test failover. Every step must be safe to repeat. */
public sealed interface TestStep {

  /** Stores this status and decides again. */
  record Enter(TestFailoverStatus next) implements TestStep {}

  /** Asks LINSTOR for the snapshots, if the preflight finds no reason against them. */
  record TakeSnapshots() implements TestStep {}

  /** Has LINSTOR resume the writes of every disk. */
  record ResumeWrites() implements TestStep {}

  /** Creates the test's namespace, and the copies of the disks in it. */
  record CreateVolumes() implements TestStep {}

  /** Checks that the test's namespace is isolated, before any copy starts. */
  record CheckIsolation() implements TestStep {}

  /** Starts the copies of the VMs whose turn in the boot order has come. */
  record StartMachines() implements TestStep {}

  /** Checks whether the copies work. */
  record Verify() implements TestStep {}

  /** Removes all copies, and the snapshots. */
  record Remove() implements TestStep {}

  /** Removes the finalizer of the TestFailover, because nothing is left to clean up. */
  record RemoveFinalizer() implements TestStep {}

  /** Waits for an event, but not longer than until this moment. */
  record Wait(Instant until) implements TestStep {}
}
