package io.siterecovery.failover.core.protection;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionRequestStatus;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class InitialSyncProgressTest {

  private static final Instant START = Instant.parse("2026-05-01T03:00:00Z");

  @Test
  void progress_is_written_every_five_seconds_however_often_the_operator_reports() {
    ProtectionRequestStatus status = ProtectionRequestStatus.NONE;
    Set<String> written = new LinkedHashSet<>();
    for (int percent = 0; percent < 100; percent++) {
      status = update(status, percent, START.plusMillis(200L * percent));
      written.add(condition(status).message().replaceFirst("[^0-9].*", ""));
    }
    assertThat(written).containsExactly("0", "25", "50", "75");
  }

  @Test
  void the_end_of_the_sync_is_written_at_once() {
    ProtectionRequestStatus syncing = update(ProtectionRequestStatus.NONE, 99, START);
    assertThat(condition(update(syncing, 100, START.plusMillis(200))).reason()).isEqualTo("Synced");
  }

  @Test
  void a_large_disk_makes_progress_within_one_percent() {
    long size = 20L << 40;
    Instant later = START.plus(InitialSyncProgress.STALLED);
    ProtectionRequestStatus status =
        new InitialSyncProgress(size, size)
            .shownOn(ProtectionRequestStatus.NONE, Optional.empty(), START);
    assertThat(new InitialSyncProgress(size, size).shownOn(status, Optional.empty(), later))
        .isEqualTo(status);
    status =
        new InitialSyncProgress(size, size - (60L << 30)).shownOn(status, Optional.empty(), later);
    assertThat(InitialSyncProgress.unchangedSince(status)).contains(later);
  }

  private static ProtectionRequestStatus update(
      ProtectionRequestStatus status, int percent, Instant now) {
    return new InitialSyncProgress(100, 100 - percent).shownOn(status, Optional.empty(), now);
  }

  private static Condition condition(ProtectionRequestStatus status) {
    return Objects.requireNonNull(status.conditions()).getFirst();
  }
}
