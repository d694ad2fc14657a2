package io.siterecovery.model;

import io.siterecovery.model.FailoverStatus.DataLoss;
import io.siterecovery.model.FailoverStatus.MemberProgress;
import io.siterecovery.model.ProtectionGroupStatus.DataAtRisk;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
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

    /** The loss of a failover or a dry run: "none", "at most 8 KiB (…)" or "unknown (…)". */
    public static String of(FailoverStatus status) {
        boolean partial =
                status.virtualMachines() != null
                        && status.virtualMachines().stream().anyMatch(DataLossText::staysBehind);
        return of(status.dataLoss(), status.startedAt(), partial);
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
        String scope = partial ? " for the VMs that fail over" : "";
        if (loss == null) {
            return "unknown";
        }
        if (loss.verdict().equals("NoLoss")) {
            return "none" + scope;
        }
        Long bound = loss.verdict().equals("Lossy") ? loss.bytes() : null;
        return (bound == null ? "unknown" : "at most " + bytes(bound) + scope)
                + details(0, loss.since(), today);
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
            boolean sameDay = today != null && day(since).equals(day(today));
            details.add("last in sync at " + (sameDay ? TIME : DATE_AND_TIME).format(since));
        }
        return details.isEmpty() ? "" : " (" + String.join(", ", details) + ")";
    }

    private static LocalDate day(Instant at) {
        return LocalDate.ofInstant(at, ZoneOffset.UTC);
    }

    private static DateTimeFormatter utc(String pattern) {
        return DateTimeFormatter.ofPattern(pattern, Locale.ROOT).withZone(ZoneOffset.UTC);
    }

    private DataLossText() {}
}
