package io.siterecovery.agent.core;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The reason why a stream of drbdsetup ended. The reaction depends on it. */
public sealed interface StreamEnd {

  /** The kernel has no DRBD module. It may be loaded later. */
  record NoKernelModule(String stderr) implements StreamEnd {}

  /** The kernel has DRBD 8.4, and the drbdsetup for that version is not installed. */
  record OldKernelModule() implements StreamEnd {}

  /**
   * The module is loaded, but this process cannot use DRBD's netlink family. The cause is SELinux,
   * or a module that serves only the host's network namespace.
   */
  record NoAccess(String stderr) implements StreamEnd {}

  /** The DRBD module was unloaded while the stream was running. */
  record ModuleUnloaded() implements StreamEnd {}

  /** This version of drbdsetup does not support the arguments. */
  record NotUnderstood(String stderr) implements StreamEnd {}

  record Killed(int signal) implements StreamEnd {}

  /** The child process still runs, but has closed its output. */
  record OutputClosed() implements StreamEnd {}

  record Exited(int code, String stderr) implements StreamEnd {}

  int MODULE_UNLOADED = 121;
  int KILLED = 128;

  /**
   * Determines the reason.
   *
   * @param exitCode absent if the child process still runs
   * @param complaints its lines on stderr
   */
  static StreamEnd of(Optional<Integer> exitCode, List<String> complaints) {
    String words = String.join("; ", complaints);
    String lower = words.toLowerCase(Locale.ROOT);
    if (exitCode.isEmpty()) {
      return new OutputClosed();
    }
    int code = exitCode.get();
    if (code == MODULE_UNLOADED || lower.contains("module unloaded")) {
      return new ModuleUnloaded();
    }
    if (lower.contains("failed to modprobe drbd") || lower.contains("module drbd not found")) {
      return new NoKernelModule(words);
    }
    if (lower.contains("failed to exec drbdsetup-84")
        || lower.contains("without support for drbd kernel code")) {
      return new OldKernelModule();
    }
    // drbdsetup has found /proc/drbd before it connects.
    if (lower.contains("could not connect to 'drbd'")) {
      return new NoAccess(words);
    }
    if (lower.contains("unrecognized option")
        || lower.contains("invalid option")
        || lower.contains("unknown option")
        || lower.contains("unrecognized command")) {
      return new NotUnderstood(words);
    }
    return code > KILLED ? new Killed(code - KILLED) : new Exited(code, words);
  }

  /** The reason for display. */
  default String text() {
    return switch (this) {
      case NoKernelModule(String complaint) ->
          "the DRBD kernel module is not loaded (" + complaint + ")";
      case OldKernelModule() -> "DRBD 8.4 is loaded; unload it and load DRBD 9";
      case NoAccess(String complaint) ->
          "cannot read DRBD state from this container ("
              + complaint
              + "). If the node enforces SELinux, set seLinuxType=spc_t in the drbd-agent"
              + " chart. With DRBD 9.0 or 9.1, set hostNetwork=true";
      case ModuleUnloaded() -> "the DRBD module was unloaded";
      case NotUnderstood(String complaint) -> "drbdsetup rejected its arguments: " + complaint;
      case Killed(int signal) -> "drbdsetup was killed by signal " + signal;
      case OutputClosed() -> "drbdsetup closed its output";
      case Exited(int code, String complaint) ->
          "drbdsetup exited with code " + code + (complaint.isEmpty() ? "" : ": " + complaint);
    };
  }
}
