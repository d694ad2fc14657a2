package io.siterecovery.operator.core;

import java.util.Optional;

/**
 * What the node process reads of its node for one DRBDVolume. Each read may run a command, so the
 * policy asks only for what it needs. A failed read throws.
 */
public interface NodeFacts {

  /** Empty if the kernel does not have the resource. */
  Optional<Replica> replica();

  /** The holder pod's disk with this PersistentVolume. */
  Disk disk(String volume);

  /** The stamp of DRBD's metadata on a device; empty if the device has no valid metadata. */
  Optional<String> stamp(String device);

  /** Empty until the kubelet has delivered it to the holder pod. */
  Optional<String> secret();
}
