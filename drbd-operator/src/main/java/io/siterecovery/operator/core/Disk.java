package io.siterecovery.operator.core;

import java.util.Optional;

/** A PVC of the holder pod, as the node finds it. */
public sealed interface Disk {

  /** The kubelet has not attached it yet, as after a reboot. */
  record Absent() implements Disk {}

  /** A Block PVC. */
  record Device(String path, long bytes) implements Disk {}

  /** A Filesystem PVC without a regular file {@code disk.img}, which would have this path. */
  record NoImage(String path) implements Disk {}

  /** The file {@code disk.img} of a Filesystem PVC, and its loop device. */
  record Image(String path, long bytes, Optional<String> loop) implements Disk {}
}
