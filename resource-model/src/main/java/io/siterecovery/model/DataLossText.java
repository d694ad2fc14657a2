package io.siterecovery.model;

import io.siterecovery.model.FailoverStatus.DataLoss;
import io.siterecovery.model.FailoverStatus.DiskMismatch;
import io.siterecovery.model.FailoverStatus.LastContact;
import io.siterecovery.model.FailoverStatus.LossCaveat;
import io.siterecovery.model.FailoverStatus.MemberProgress;
import io.siterecovery.model.ProtectionGroupStatus.DataAtRisk;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Formats data loss consistently for statuses, events and pgctl. A missing figure is shown as
 * unknown, never as zero. The console has the same wording in {@code loss.ts}.
 */
public final class DataLossText {

  /** The beginning of a sentence about a data loss. */
  public static final String LABEL = "Data loss: ";

  private static final DateTimeFormatter TIME = utc("HH:mm:ss 'UTC'");
  private static final DateTimeFormatter DATE_AND_TIME = utc("uuuu-MM-dd HH:mm:ss 'UTC'");

  /** For example "Data loss: unknown (last in sync at 21:39:46 UTC)". */
  public static String sentence(FailoverStatus status) {
    return LABEL + of(status);
  }

  /** The loss of a failover or a dry run, with everything that is known about it. */
  public static String of(FailoverStatus status) {
    boolean partial =
        status.virtualMachines() != null
            && status.virtualMachines().stream().anyMatch(DataLossText::staysBehind);
    List<String> disks =
        status.virtualMachines() == null
            ? List.of()
            : status.virtualMachines().stream()
                .flatMap(vm -> Stream.ofNullable(vm.forecast()))
                .flatMap(forecast -> Stream.ofNullable(forecast.disksLeftBehind()))
                .flatMap(List::stream)
                .toList();
    return of(status.dataLoss(), status.startedAt(), partial)
        + (disks.isEmpty() ? "" : ", but these disks stay behind: " + String.join(", ", disks));
  }

  /** The loss of a dry run includes the VMs that only need confirmation. */
  private static boolean staysBehind(MemberProgress vm) {
    return vm.forecast() == null
        ? vm.state().equals("LeftBehind")
        : vm.forecast().outcome().equals(FailoverStatus.Forecast.BLOCKED);
  }

  /**
   * The loss of a failover or a dry run.
   *
   * @param today a time on another day than this is shown with its date
   * @param partial whether some VMs are not recovered. The figure says nothing about their data
   */
  public static String of(@Nullable DataLoss loss, @Nullable Instant today, boolean partial) {
    if (loss == null) {
      return "unknown";
    }
    String scope = partial ? " for the VMs that fail over" : "";
    return statement(loss, today, scope)
        + (loss.measuredAt() == null
            ? ""
            : loss.lastContact() == null
                ? " (measured at the source)"
                : " (measured after the site returned)")
        + (mismatches(loss).isEmpty()
            ? ""
            : "; the disks of %s may be from different times"
                .formatted(UserText.names(mismatches(loss), DiskMismatch::name)))
        + caveat(loss, LossCaveat.REPLICA_MAY_BE_OLDER, "; %s may start from an older replica")
        + caveat(loss, LossCaveat.EARLIER_CRASH, "; %s may have lost writes in an earlier crash");
  }

  private static String caveat(DataLoss loss, String reason, String format) {
    List<LossCaveat> vms = caveats(loss).filter(one -> one.reason().equals(reason)).toList();
    return vms.isEmpty() ? "" : format.replace("%s", UserText.names(vms, LossCaveat::name));
  }

  private static Stream<LossCaveat> caveats(@Nullable DataLoss loss) {
    return loss == null || loss.caveats() == null ? Stream.empty() : loss.caveats().stream();
  }

  /** A sentence about each VM whose disks may not match, and about each caveat. */
  public static List<String> warnings(@Nullable DataLoss loss) {
    return Stream.concat(
            mismatches(loss).stream().map(DiskMismatch::message),
            caveats(loss).map(LossCaveat::message))
        .toList();
  }

  /** The loss of a failover, followed by its warnings. */
  public static String detailed(FailoverStatus status) {
    return Stream.concat(Stream.of(of(status)), warnings(status.dataLoss()).stream())
        .collect(Collectors.joining(". "));
  }

  private static List<DiskMismatch> mismatches(@Nullable DataLoss loss) {
    return loss == null || loss.diskMismatches() == null ? List.of() : loss.diskMismatches();
  }

  private static String statement(DataLoss loss, @Nullable Instant today, String scope) {
    LastContact contact = loss.lastContact();
    Instant since = loss.since();
    Instant snapshot = loss.snapshotTime();
    if (snapshot != null) {
      return "%sthe writes since the snapshot of %s"
          .formatted(snapshot.equals(since) ? "" : "at least ", time(snapshot, today));
    }
    Optional<String> amount = amount(loss).map(text -> text + scope);
    if (loss.verdict().equals("NoLoss") || isInFlightOnly(loss)) {
      return amount.orElseThrow();
    }
    if (contact == null || since == null) {
      return amount.orElse("unknown") + details(0, since, today);
    }
    if (dependsOnPower(loss)) {
      return "none%s if %s lost power at %s; if it kept running, its writes since %s"
          .formatted(scope, contact.cluster(), time(contact.time(), today), time(since, today));
    }
    return "%s the writes since %s, %s before %s became unreachable"
        .formatted(
            amount
                .map(text -> text + ":")
                .orElse(scope.isEmpty() ? "at most" : scope.strip() + ", at most"),
            time(since, today),
            span(since, contact),
            contact.cluster());
  }

  /** The same without times of day, for a table: "none if cluster1 lost power". */
  public static String brief(@Nullable DataLoss loss) {
    if (loss == null) {
      return "unknown";
    }
    return briefAmount(loss)
        + (mismatches(loss).isEmpty() ? "" : "; disks may not match")
        + (caveats(loss).findAny().isEmpty() ? "" : "; other writes may be missing");
  }

  private static String briefAmount(DataLoss loss) {
    if (loss.snapshotTime() != null) {
      return "the writes since a snapshot";
    }
    LastContact contact = loss.lastContact();
    Instant since = loss.since();
    if (contact == null || since == null) {
      return amount(loss).orElse("unknown");
    }
    return amount(loss)
        .orElse(
            dependsOnPower(loss)
                ? "none if %s lost power".formatted(contact.cluster())
                : "%s of writes, more if %s kept running"
                    .formatted(span(since, contact), contact.cluster()));
  }

  /** Empty if no amount is known. */
  private static Optional<String> amount(DataLoss loss) {
    if (loss.verdict().equals("NoLoss")) {
      return Optional.of("none");
    }
    if (isInFlightOnly(loss)) {
      return Optional.of("only the writes in flight");
    }
    if (loss.verdict().equals("Lossy") && loss.bytes() != null) {
      return Optional.of("at most " + bytes(loss.bytes()));
    }
    return Optional.ofNullable(loss.countedBytes())
        .filter(counted -> counted > 0)
        // Marks between connected replicas can be left over, so they are no lower bound.
        .map(counted ->
            loss.lastContact() == null
                ? "about " + bytes(counted) + ", possibly more"
                : "at least " + bytes(counted));
  }

  private static boolean isInFlightOnly(DataLoss loss) {
    return DataLoss.IN_FLIGHT_ONLY.equals(loss.measurement());
  }

  private static boolean dependsOnPower(DataLoss loss) {
    return loss.lastContact() != null && loss.lastContact().inSync() && amount(loss).isEmpty();
  }

  private static String span(Instant since, LastContact contact) {
    return DurationText.of(Math.ceilDiv(Duration.between(since, contact.time()).toMillis(), 1000));
  }

  /**
   * What a group would lose if its active site failed now.
   *
   * @param today a time on another day than this is shown with its date
   */
  public static String atRisk(@Nullable DataAtRisk risk, @Nullable Instant today) {
    if (risk == null) {
      return "unknown";
    }
    if (risk.lastContact() != null) {
      return of(
          FailoverStatusDataLossBuilder.builder()
              .verdict("Unknown")
              .since(risk.since())
              .countedBytes(risk.bytes())
              .lastContact(risk.lastContact())
              .build(),
          today,
          false);
    }
    if (Boolean.TRUE.equals(risk.unknown())) {
      return "unknown" + details(risk.bytes(), risk.since(), today);
    }
    return risk.bytes() == 0
        ? "none"
        : "at most " + bytes(risk.bytes()) + details(0, risk.since(), today);
  }

  /** A size in binary units. It is rounded up, so that an upper bound remains one. */
  public static String bytes(long bytes) {
    long left = bytes;
    for (String unit : List.of("B", "KiB", "MiB", "GiB")) {
      if (left < 1024) {
        return left + " " + unit;
      }
      left = Math.ceilDiv(left, 1024);
    }
    return left + " TiB";
  }

  private static String details(long measured, @Nullable Instant since, @Nullable Instant today) {
    List<String> details = new ArrayList<>();
    if (measured > 0) {
      details.add("about " + bytes(measured) + " so far");
    }
    if (since != null) {
      details.add("last in sync at " + time(since, today));
    }
    return details.isEmpty() ? "" : " (" + String.join(", ", details) + ")";
  }

  /** With its date, for a text that is stored. */
  public static String time(Instant at) {
    return time(at, null);
  }

  private static String time(Instant at, @Nullable Instant today) {
    return (today != null && day(at).equals(day(today)) ? TIME : DATE_AND_TIME).format(at);
  }

  private static LocalDate day(Instant at) {
    return LocalDate.ofInstant(at, ZoneOffset.UTC);
  }

  private static DateTimeFormatter utc(String pattern) {
    return DateTimeFormatter.ofPattern(pattern, Locale.ROOT).withZone(ZoneOffset.UTC);
  }

  private DataLossText() {}
}
