package io.siterecovery.pgctl;

import io.siterecovery.model.Condition;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.pgctl.OrderLocation.Wish;
import io.siterecovery.pgctl.failover.Outcome;
import io.siterecovery.pgctl.output.Terminal;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code pgctl failover --dry-run}: says what would happen, and changes nothing. */
final class DryRun {

    private static final Pattern ESTIMATE = Pattern.compile("estimate: (\\d+) s(?:, (.*))?");

    private final Connection clusters;
    private final Terminal terminal;
    private final OrderLocation location;
    private final Wish wish;

    DryRun(Connection clusters, OrderLocation location, Wish wish) {
        this.clusters = clusters;
        this.terminal = clusters.terminal();
        this.location = location;
        this.wish = wish;
    }

    int report(FailoverStatus verdict) {
        terminal.say("Pre-flight checks:");
        boolean fit = Outcome.isCompleted(verdict);
        String reason = Outcome.reason(verdict);
        List<Group> seen =
                clusters.workloads().stream()
                        .flatMap(site -> Groups.find(site, location.name()).stream())
                        .toList();
        check(seen.size() >= 2, "Protection Group exists on both clusters", "");
        Optional<Condition> synced =
                seen.stream().flatMap(group -> group.condition(Group.SYNCED).stream()).findFirst();
        boolean defined =
                synced.filter(one -> one.status().equals("True")).isPresent()
                        && !reason.equals("DefinitionsMissing");
        String detail = defined ? "" : synced.map(Condition::message).orElse("not known");
        check(defined, "VM definitions exist on target cluster", detail);
        check(defined, "PVC definitions exist on target cluster", "");
        check(defined, "PV definitions exist on target cluster", "");
        check(
                !reason.equals("UnsafeToRemoveTaints"),
                "No other Protection Groups running on target nodes that DRBD has closed",
                "");
        boolean healthy =
                seen.stream().anyMatch(group -> "Healthy".equals(group.word("replicationHealth")));
        check(healthy, "DRBD replication healthy", "");
        terminal.say("Estimated failover time: " + estimate(seen));
        FailoverSummary.forecast(terminal, location.name(), verdict);
        terminal.say("Ready for failover: " + answer(verdict));
        return fit
                ? Outcome.MOVED.code()
                : new FailoverSummary(terminal, location.name(), wish, location).refused(verdict);
    }

    private String answer(FailoverStatus verdict) {
        if (!Outcome.isCompleted(verdict)) {
            return terminal.red("NO");
        }
        return Outcome.leftBehind(verdict).isEmpty()
                ? terminal.green("YES")
                : terminal.yellow("PARTLY");
    }

    private void check(boolean passed, String what, String detail) {
        if (passed) {
            terminal.good(what);
        } else {
            terminal.bad(what + (detail.isEmpty() ? "" : ": no. " + detail));
        }
    }

    private static String estimate(List<Group> seen) {
        return seen.stream()
                .flatMap(group -> group.condition(Group.READY).stream())
                .map(ready -> ESTIMATE.matcher(ready.message()))
                .filter(Matcher::find)
                .map(found -> found.group(1) + " seconds, " + found.group(2))
                .findFirst()
                .orElse("not known before its first move");
    }
}
