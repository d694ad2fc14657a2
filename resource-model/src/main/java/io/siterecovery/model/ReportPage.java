package io.siterecovery.model;

import io.siterecovery.model.RecoveryRunStatus.Step;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;

/**
 * A report as one HTML page that can be archived and printed: it loads nothing and runs no script.
 */
public final class ReportPage {

    private static final String HEAD =
            """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <style>
            body { font: 15px/1.45 system-ui, sans-serif; color: #151515; max-width: 66rem; margin: 2rem auto; padding: 0 1rem; }
            h2 { margin-top: 2rem; font-size: 1.15rem; break-after: avoid; }
            table { border-collapse: collapse; width: 100%; }
            th, td { text-align: left; vertical-align: top; padding: .35rem 1rem .35rem 0; border-bottom: 1px solid #ddd; }
            td, li, p { white-space: pre-wrap; overflow-wrap: break-word; }
            td:last-child { overflow-wrap: anywhere; }
            tr { break-inside: avoid; }
            th[scope=row] { width: 12rem; }
            pre { background: #f4f4f4; padding: 1rem; white-space: pre-wrap; }
            .result { padding: .75rem 1rem; border-left: 5px solid #b1380b; background: #f4f4f4; }
            .Verified, .Ready { border-color: #3d7317; }
            .Unverified { border-color: #dca614; }
            .bar { display: block; height: .8rem; min-width: 2px; margin-top: .3rem; background: #8a8d90; print-color-adjust: exact; }
            .track { display: block; width: 10rem; }
            .Succeeded { background: #3d7317; }
            .Failed, .Unknown { background: #b1380b; }
            </style>
            """;

    private static final Map<String, String> RULES =
            Map.of(
                    "P",
                    "P: planned shutdown",
                    "R",
                    "R: source reachable",
                    "Q",
                    "Q: DRBD quorum",
                    "F",
                    "F: confirmed by the requester");
    private static final Map<String, String> LOSSES =
            Map.of("NoLoss", "none", "Lossy", "writes were lost", "Unknown", "unknown");

    /** Markup of this page. Every other value is escaped on its way in. */
    private record Html(String markup) {}

    private final RunReport report;
    private final StringBuilder page = new StringBuilder(HEAD);

    private ReportPage(RunReport report) {
        this.report = report;
    }

    public static String of(RunReport report) {
        return new ReportPage(report).write();
    }

    private String write() {
        add(element("title", "Recovery report: " + report.run()));
        add(element("h1", "Recovery report: " + report.run()));
        add(
                new Html(
                        "<p class=\"result %s\">%s %s</p>"
                                .formatted(
                                        report.state().equals("Completed") ? report.result() : "",
                                        element("strong", report.result() + ":").markup(),
                                        escape(report.message()))));
        summary();
        list("Not tested", report.notTested());
        list("Warnings", report.warnings());
        table(
                "Steps",
                List.of("Stage", "Step", "Attempt", "State", "Duration", "Timeline", "Outcome"),
                attempts()
                        .map(
                                step ->
                                        cells(
                                                step.stage(),
                                                step.name(),
                                                step.attempt() == 0 ? null : step.attempt(),
                                                step.state(),
                                                step.seconds() == null
                                                        ? null
                                                        : String.format(
                                                                Locale.ROOT,
                                                                "%.1fs",
                                                                step.seconds()),
                                                bar(step),
                                                step.message())));
        table(
                "Data protection",
                List.of(
                        "Group",
                        "Attempt",
                        "Replication verified by rule",
                        "Data loss",
                        "Safety overrides"),
                attempts()
                        .filter(
                                step ->
                                        step.isGroup()
                                                && step.attempt() > 0
                                                && (step.rule() != null || step.dataLoss() != null))
                        .map(
                                step ->
                                        cells(
                                                step.name(),
                                                step.attempt(),
                                                step.rule() == null
                                                        ? null
                                                        : RULES.getOrDefault(
                                                                step.rule(), step.rule()),
                                                step.dataLossDetail() == null
                                                        ? loss(step.dataLoss())
                                                        : step.dataLossDetail(),
                                                Objects.requireNonNullElse(
                                                        step.overrides(), "none"))));
        table(
                "Decisions",
                List.of("Time", "Step", "Attempt", "Action", "User", "Reason"),
                report.decisions().stream()
                        .map(
                                one ->
                                        cells(
                                                time(one.at()),
                                                one.step(),
                                                one.attempt(),
                                                one.action(),
                                                user(one.user()),
                                                one.reason())));
        list("VMs suspended to make room", report.suspended());
        if (report.plan() != null) {
            add(element("h2", "Plan, as resolved when the run started"));
            add(element("pre", yaml(report.plan())));
        }
        return page.append("</html>").toString();
    }

    /** A duration as reports and pgctl print it, such as 45s, 5m00s or 1h02m03s. */
    public static String duration(long seconds) {
        if (seconds < 60) {
            return seconds + "s";
        }
        return seconds < 3600
                ? String.format(Locale.ROOT, "%dm%02ds", seconds / 60, seconds % 60)
                : String.format(
                        Locale.ROOT,
                        "%dh%02dm%02ds",
                        seconds / 3600,
                        seconds / 60 % 60,
                        seconds % 60);
    }

    private static String yaml(Record plan) {
        DumperOptions options = new DumperOptions();
        options.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        return new Yaml(options)
                .dump(ResourceJson.mapper().convertValue(ResourceJson.write(plan), Object.class))
                .stripTrailing();
    }

    private void summary() {
        page.append("<table>\n");
        fact("Deployment", report.deployment());
        fact("Plan", report.planName());
        fact("Type", report.type() + (report.dryRun() ? ", dry run" : ""));
        fact(
                "Direction",
                report.targetCluster() == null
                        ? null
                        : report.sourceCluster() + " to " + report.targetCluster());
        fact("Requested by", user(report.requestedBy()));
        fact("Reason", report.reason());
        fact("Started", time(report.startedAt()));
        fact("Recovery time counts from", time(report.outageSince()));
        fact("Committed", time(report.committedAt()));
        fact("Finished", time(report.finishedAt()));
        fact("Recovery time", rto());
        fact("Data loss", loss(report.dataLoss()));
        fact("Run UID", report.uid());
        fact("Digest of the JSON report", report.digest());
        page.append("</table>\n");
    }

    private String rto() {
        RunReport.Rto rto = report.rto();
        String measured =
                rto.measuredSeconds() == null
                        ? "not measured"
                        : duration(rto.measuredSeconds())
                                + (rto.serviceVerified()
                                        ? " until the service was verified"
                                        : " until the last step ended; the service was not verified");
        if (rto.objectiveSeconds() == null) {
            return measured + ". No objective is set.";
        }
        return "%s. Objective: %s%s."
                .formatted(
                        measured,
                        duration(rto.objectiveSeconds()),
                        rto.met() == null ? "" : rto.met() ? ", met" : ", MISSED");
    }

    /** Each step, after its earlier attempts. */
    private Stream<Step> attempts() {
        return report.steps().stream()
                .flatMap(
                        step ->
                                Stream.concat(
                                        report.earlierAttempts().stream()
                                                .filter(
                                                        earlier ->
                                                                earlier.name().equals(step.name())),
                                        Stream.of(step)));
    }

    private @Nullable Html bar(Step step) {
        Instant start = report.startedAt();
        if (start == null
                || report.finishedAt() == null
                || step.startedAt() == null
                || step.seconds() == null) {
            return null;
        }
        double percent =
                Math.max(1, Duration.between(start, report.finishedAt()).toMillis()) / 100.0;
        return new Html(
                String.format(
                        Locale.ROOT,
                        "<span class=\"track\"><span class=\"bar %s\" style=\"margin-left: %.1f%%; width: %.1f%%\"></span></span>",
                        step.state(),
                        Duration.between(start, step.startedAt()).toMillis() / percent,
                        step.seconds() * 1000 / percent));
    }

    private static @Nullable String loss(@Nullable String verdict) {
        return verdict == null ? null : LOSSES.getOrDefault(verdict, verdict);
    }

    private static String user(@Nullable String name) {
        return Objects.requireNonNullElse(name, "(not verified)");
    }

    private static @Nullable String time(@Nullable Instant at) {
        return at == null ? null : at.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private void fact(String name, @Nullable String value) {
        if (value != null) {
            add(
                    new Html(
                            "<tr><th scope=\"row\">%s</th>%s</tr>"
                                    .formatted(escape(name), element("td", value).markup())));
        }
    }

    private void list(String title, List<String> items) {
        if (!items.isEmpty()) {
            add(element("h2", title));
            add(element("ul", join(items.stream().map(item -> element("li", item)))));
        }
    }

    private void table(String title, List<String> headings, Stream<Html> rows) {
        Html body = join(rows);
        if (!body.markup().isEmpty()) {
            add(element("h2", title));
            add(
                    element(
                            "table",
                            join(
                                    Stream.of(
                                            element(
                                                    "thead",
                                                    element(
                                                            "tr",
                                                            join(
                                                                    headings.stream()
                                                                            .map(
                                                                                    heading ->
                                                                                            element(
                                                                                                    "th",
                                                                                                    heading))))),
                                            body))));
        }
    }

    private static Html cells(@Nullable Object... values) {
        return element(
                "tr",
                join(
                        Stream.of(values)
                                .map(
                                        value ->
                                                element(
                                                        "td",
                                                        Objects.requireNonNullElse(value, "-")))));
    }

    private static Html element(String tag, Object content) {
        return new Html(
                "<%1$s>%2$s</%1$s>"
                        .formatted(
                                tag,
                                content instanceof Html(var markup)
                                        ? markup
                                        : escape(content.toString())));
    }

    private static Html join(Stream<Html> parts) {
        return new Html(parts.map(Html::markup).collect(Collectors.joining("\n")));
    }

    private void add(Html html) {
        page.append(html.markup()).append('\n');
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
