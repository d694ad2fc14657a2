package io.siterecovery.pgctl.guest;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What one boot of a {@link TestGuest} has reported on its serial console:
 *
 * <pre>
 * found 30 missing 0    the highest write on the disk, and how many of the 1,023 before it are not
 * wrote 31              the disk acknowledged this write
 * failed 32             the disk returned an error; the guest tries the same number again
 * stopped 31            the power button was pressed after this write
 * unreadable 0          the disk returned an error at the start; the guest powers off
 * </pre>
 *
 * <p>The log is deleted with the launcher pod, so follow it while the VM stops. Its last lines can
 * be lost even then, which makes {@code lastWrite} a lower bound.
 *
 * @param start empty until the guest has read its disk
 * @param lastWrite the highest number that is known to have been on the disk
 * @param failedWrites how many attempts to write failed
 * @param unreadable true if the guest could not read its disk
 */
public record GuestLog(
    Optional<Start> start, long lastWrite, long failedWrites, boolean unreadable) {

  public static final GuestLog EMPTY = new GuestLog(Optional.empty(), 0, 0, false);

  private static final Pattern FOUND = Pattern.compile("found (\\d{1,10}) missing (\\d{1,4})");
  private static final Pattern EVENT =
      Pattern.compile("(wrote|stopped|failed|unreadable) (\\d{1,10})");

  /**
   * What the guest found on its disk.
   *
   * @param highest 0 on a new disk
   */
  public record Start(long highest, int missing) {

    /** Describes the loss, if the disk lacks a write up to one that was acknowledged. */
    public Optional<String> loss(long acknowledged) {
      if (highest < acknowledged) {
        return Optional.of(
            "the disk ends at write %d, but write %d was acknowledged"
                .formatted(highest, acknowledged));
      }
      return missing == 0
          ? Optional.empty()
          : Optional.of(
              "the disk has write %d, but lacks %d of the writes before it"
                  .formatted(highest, missing));
    }
  }

  /** Reads a whole log. */
  public static GuestLog of(String text) {
    GuestLog log = EMPTY;
    for (String line : text.lines().toList()) {
      log = log.with(line);
    }
    return log;
  }

  /** Adds one line. Lines of the firmware, and anything else, are ignored. */
  public GuestLog with(String line) {
    Matcher found = FOUND.matcher(line.strip());
    if (found.matches()) {
      Start read = new Start(Long.parseLong(found.group(1)), Integer.parseInt(found.group(2)));
      // After a reset in the same pod, the first start still is the one to compare.
      return new GuestLog(
          start.or(() -> Optional.of(read)),
          Math.max(lastWrite, read.highest()),
          failedWrites,
          unreadable);
    }
    Matcher event = EVENT.matcher(line.strip());
    if (!event.matches()) {
      return this;
    }
    long number = Long.parseLong(event.group(2));
    return switch (event.group(1)) {
      case "failed" -> new GuestLog(start, lastWrite, failedWrites + 1, unreadable);
      case "unreadable" -> new GuestLog(start, lastWrite, failedWrites, true);
      default -> new GuestLog(start, Math.max(lastWrite, number), failedWrites, unreadable);
    };
  }

  /** True once a write of this boot was acknowledged. */
  public boolean hasWritten() {
    return start.filter(found -> lastWrite > found.highest()).isPresent();
  }
}
