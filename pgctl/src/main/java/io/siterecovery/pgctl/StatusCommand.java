package io.siterecovery.pgctl;

import io.siterecovery.pgctl.output.OutputFormat;
import io.siterecovery.pgctl.output.Terminal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** {@code pgctl status}: lists problems and the commands that help. */
final class StatusCommand implements CommandSyntax.Command {

    private Connection clusters = new Connection();
    private OutputFormat form = OutputFormat.TABLE;
    private boolean exitCode;

    @Override
    public void declare(CommandSyntax syntax) {
        syntax.about("Shows all clusters and groups, what is wrong, and what to run next.")
                // The name of this command on the product's pages.
                .flag("--all-clusters", "Ask all clusters, which is the default.", _ -> {})
                .option(
                        "-o, --output",
                        "json|yaml|jsonpath=…",
                        "Print the same report for programs.",
                        OutputFormat.class,
                        value -> form = value)
                .flag(
                        "--exit-code",
                        "Exit with 1 if a finding is an error, such as a lost site.",
                        value -> exitCode = value);
        clusters.declare(syntax, "Only groups of this namespace.");
    }

    @Override
    public Integer call() {
        if (form.kind() == OutputFormat.Kind.NAME) {
            throw new UsageError("status has no output format \"name\"; use -o json");
        }
        Terminal terminal = clusters.terminal();
        clusters.hurry();
        Overview overview = new Overview(ClusterSurvey.withVms(clusters, clusters.namespace));
        StatusReport report = new StatusReport(overview, Advice.of(overview), clusters::scoped);
        if (form.raw()) {
            terminal.document(form.of(List.of(report.json()), true));
        } else {
            report.print(terminal);
        }
        return exitCode && report.hasErrors() ? Pgctl.FAILED : 0;
    }

    static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** Time since a moment, as kubectl writes ages. */
    static String ago(Instant since) {
        Duration age = Duration.between(since, Instant.now());
        if (age.toSeconds() < 120) {
            return Math.max(0, age.toSeconds()) + "s";
        }
        if (age.toMinutes() < 120) {
            return age.toMinutes() + "m";
        }
        return age.toHours() < 48 ? age.toHours() + "h" : age.toDays() + "d";
    }
}
