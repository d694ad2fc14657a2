package io.siterecovery.tests.scenarios;

import io.siterecovery.pgctl.guest.GuestLog;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a guest reports in one line of its console, in the same terms for both kinds of guest. */
sealed interface ConsoleLine {

  /** The counters are padded with spaces, and a disk that has none shows nothing. */
  Pattern LINUX_BOOT = Pattern.compile("BOOT \\S* A=(\\d{0,10}) +B=(\\d{0,10}) +mac=.*");

  Pattern LINUX_ACK = Pattern.compile("ACK (\\d{1,10})");

  /**
   * What the guest found when it started. It writes each number to disk A, and then to disk B. For
   * a guest with one disk, both are the same.
   *
   * @param holes the writes below the last one that are not on the disk
   */
  record Found(long onA, long onB, int holes) implements ConsoleLine {

    /** The last write that is on all disks. */
    long complete() {
      return Math.min(onA, onB);
    }

    @Override
    public String toString() {
      return onA == onB
          ? "write %d on its disk".formatted(onA)
          : "write %d on disk A and write %d on disk B".formatted(onA, onB);
    }
  }

  record Wrote(long number) implements ConsoleLine {}

  record Failed() implements ConsoleLine {}

  /** Empty for the lines of the firmware, the kernel and other programs. */
  static Optional<ConsoleLine> parse(String text) {
    return ofBootSector(GuestLog.EMPTY.with(text)).or(() -> ofLinux(text.strip()));
  }

  private static Optional<ConsoleLine> ofBootSector(GuestLog line) {
    if (line.start().isPresent()) {
      GuestLog.Start start = line.start().get();
      return Optional.of(new Found(start.highest(), start.highest(), start.missing()));
    }
    if (line.failedWrites() > 0 || line.unreadable()) {
      return Optional.of(new Failed());
    }
    return line.lastWrite() > 0 ? Optional.of(new Wrote(line.lastWrite())) : Optional.empty();
  }

  private static Optional<ConsoleLine> ofLinux(String text) {
    Matcher boot = LINUX_BOOT.matcher(text);
    if (boot.matches()) {
      return Optional.of(new Found(counter(boot.group(1)), counter(boot.group(2)), 0));
    }
    Matcher ack = LINUX_ACK.matcher(text);
    if (ack.matches()) {
      return Optional.of(new Wrote(counter(ack.group(1))));
    }
    // The guest writes with dd, which prints nothing but errors.
    return text.startsWith("dd: ") ? Optional.of(new Failed()) : Optional.empty();
  }

  private static long counter(String digits) {
    return digits.isEmpty() ? 0 : Long.parseLong(digits);
  }
}
