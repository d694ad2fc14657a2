package io.siterecovery.events.drbd;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Knows which versions of DRBD's kernel module have the faults that Site Recovery works around.
 *
 * <p>LINBIT's announcements of 9.3.4 and 9.3.5 (9.2.20 and 9.2.21) list fixes for replicas that
 * differ while both are UpToDate, and for acknowledged writes that never reach a peer.
 */
public final class DrbdVersions {

  private static final int FIXED_IN_9_2 = 21;
  private static final int FIXED_IN_9_3 = 5;
  private static final int MAX_NAMED = 5;

  private static final Pattern DRBD_9 =
      Pattern.compile("9\\.(\\d{1,3})\\.(\\d{1,3})([-~+.a-z][-~+.\\w]{0,32})?");

  /** Why to upgrade; empty if none of the versions is known to lack the fixes. */
  public static Optional<String> warning(Collection<String> versions) {
    List<String> affected =
        versions.stream()
            .filter(DrbdVersions::lacksFixes)
            .distinct()
            .sorted()
            .limit(MAX_NAMED)
            .toList();
    return affected.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "DRBD %s can lose acknowledged writes, and leave replicas different while both are UpToDate. Node agents detect only some of these faults: upgrade to DRBD 9.3.%d or later, or to 9.2.%d"
                .formatted(String.join(", ", affected), FIXED_IN_9_3, FIXED_IN_9_2));
  }

  /** Whether the text names a version of DRBD 9 or later. Nothing is known about any other. */
  public static boolean isVersion(String text) {
    return DRBD_9.matcher(text).matches() || text.matches("[1-9]\\d\\.\\d+\\.\\d+.{0,33}");
  }

  private static boolean lacksFixes(String version) {
    Matcher parts = DRBD_9.matcher(version);
    if (!parts.matches()) {
      return false;
    }
    // A release candidate precedes its release.
    int patch = Integer.parseInt(parts.group(2)) - (version.contains("rc") ? 1 : 0);
    return switch (Integer.parseInt(parts.group(1))) {
      case 0, 1 -> true;
      case 2 -> patch < FIXED_IN_9_2;
      case 3 -> patch < FIXED_IN_9_3;
      default -> false;
    };
  }

  private DrbdVersions() {}
}
