package io.siterecovery.pgctl.restore;

import io.siterecovery.common.RestorePoint;
import java.util.Optional;
import java.util.Set;

/** What kept a guest from writing while the disks of a {@link RestorePoint} were taken. Pure. */
enum Consistency {
  GROUP("consistency group", "The disks are in a consistency group, so they match each other."),
  STOPPED("VM stopped", "The VM was stopped."),
  PAUSED("VM paused", "The VM was paused."),
  FROZEN("frozen", "A guest agent kept the file systems frozen."),
  NOT_FROZEN("not frozen", "No guest agent froze the file systems."),
  TIMED_OUT("freeze timed out", "The guest ended its freeze before the snapshot was complete."),
  UNKNOWN(
      "unknown",
      "No VirtualMachineSnapshot within reach says whether the file systems were frozen.");

  final String label;
  private final String cause;

  Consistency(String label, String cause) {
    this.label = label;
    this.cause = cause;
  }

  /**
   * @param indications those of a VirtualMachineSnapshot that has succeeded
   */
  static Consistency of(Set<String> indications) {
    if (indications.isEmpty()) {
      return STOPPED;
    }
    if (indications.contains("Paused")) {
      return PAUSED;
    }
    if (indications.contains("QuiesceTimeout")) {
      return TIMED_OUT;
    }
    if (indications.contains("NoGuestAgent") || indications.contains("QuiesceFailed")) {
      return NOT_FROZEN;
    }
    return indications.contains("GuestAgent") ? FROZEN : UNKNOWN;
  }

  boolean matches() {
    return switch (this) {
      case GROUP, STOPPED, PAUSED, FROZEN -> true;
      case NOT_FROZEN, TIMED_OUT, UNKNOWN -> false;
    };
  }

  /**
   * @param apart how far apart the disks were taken; empty for a single disk
   */
  String sentence(Optional<String> apart) {
    if (matches()) {
      return cause + apart.map(_ -> " The disks therefore match each other.").orElse("");
    }
    return cause
        + apart
            .map(" The disks were taken %s, so they may not match each other."::formatted)
            .orElse(" Expect the data as after a power cut.");
  }
}
