package io.siterecovery.sandbox.players;

import java.time.LocalDateTime;

/**
 * The state of a volume on one node, besides the state of its disk, which all volumes of a resource
 * share.
 */
final class Device {

  final Volume volume;
  boolean open;
  LocalDateTime openedAt = LocalDateTime.MIN;
  long readKib;
  long writtenKib;

  Device(Volume volume) {
    this.volume = volume;
  }

  /** The counters are in the kernel's memory, so they restart with the node. */
  void reset() {
    open = false;
    readKib = 0;
    writtenKib = 0;
  }
}
