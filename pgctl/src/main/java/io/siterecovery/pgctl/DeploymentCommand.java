package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.cluster.DeploymentFile;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.TextFile;
import io.siterecovery.pgctl.output.OutputFormat;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.TypeConversionException;

/** {@code pgctl deployment}: the onboarding API. */
final class DeploymentCommand implements CommandSyntax.Command {

    @Override
    public void declare(CommandSyntax syntax) {
        syntax.about("Orders, shows, checks and removes deployments.")
                .subcommand("create", new Create())
                .subcommand("list", new Lister())
                .subcommand("get", new Get())
                .subcommand("preflight", new Preflight())
                .subcommand("replace-credential", new ReplaceCredentialCommand())
                .subcommand("replace-site", new ReplaceSiteCommand())
                .subcommand("delete", new Delete());
    }

    @Override
    public Integer call() {
        throw new UsageError(
                "say what to do: create, list, get, preflight, replace-credential, replace-site or delete");
    }

    /** A cluster as it is typed: {@code <name>=<kubeconfig>}. */
    record Place(String name, Path kubeconfig) {

        static Place read(String typed) {
            int equals = typed.indexOf('=');
            if (equals < 1 || equals == typed.length() - 1) {
                throw new TypeConversionException("expected <cluster>=<kubeconfig>, not " + typed);
            }
            return new Place(typed.substring(0, equals), Path.of(typed.substring(equals + 1)));
        }
    }

    /** {@code pgctl deployment create}. */
    static final class Create implements CommandSyntax.Command {

        private static final Duration LOOK = Duration.ofSeconds(1);

        private @Nullable String name;

        private @Nullable Place primary;

        private @Nullable Place dr;

        private @Nullable List<String> namespaces;

        private @Nullable List<String> allowedCidrs;

        private @Nullable String failureResponse;

        private @Nullable String drbdActions;
        private @Nullable Path file;

        private boolean noWait;

        private int timeout = 300;

        private Onboarding onboarding = new Onboarding();

        @Override
        public void declare(CommandSyntax syntax) {
            syntax.about("Orders a deployment, and waits until it is active.")
                    .optional("NAME", "Its name.", value -> name = value)
                    .option(
                            "--primary",
                            "CLUSTER=KUBECONFIG",
                            "Primary cluster. pgctl kubeconfig makes an accepted kubeconfig.",
                            Place.class,
                            value -> primary = value)
                    .option(
                            "--dr",
                            "CLUSTER=KUBECONFIG",
                            "DR cluster.",
                            Place.class,
                            value -> dr = value)
                    .list(
                            "--namespaces",
                            "NAMESPACE",
                            "Namespaces that belong to it; default: all.",
                            value -> namespaces = value)
                    .list(
                            "--allowed-cidrs",
                            "RANGE",
                            "Addresses that its clusters may have, also local ones.",
                            value -> allowedCidrs = value)
                    .text(
                            "--failure-response",
                            "Manual|Automatic",
                            "What to do when a site is lost; default: Manual.",
                            value -> failureResponse = value)
                    .text(
                            "--drbd-actions",
                            "Agent|Manual",
                            "Who runs DRBD commands; default: Agent.",
                            value -> drbdActions = value)
                    .option(
                            "-f, --file",
                            "FILE",
                            "A JSON or YAML file instead, with all fields of the API.",
                            Path.class,
                            value -> file = value)
                    .flag("--no-wait", "Do not wait until it is active.", value -> noWait = value)
                    .timeout("Longest wait; default: 300.", value -> timeout = value);
            onboarding.declare(syntax);
        }

        @Override
        public Integer call() {
            Terminal terminal = onboarding.clusters.terminal();
            String ordered =
                    (file == null ? createFromOptions() : createFrom(file)).path("name").asText();
            terminal.good("Ordered deployment " + ordered);
            return noWait ? 0 : await(terminal, ordered);
        }

        private int await(Terminal terminal, String ordered) {
            long end = System.nanoTime() + Duration.ofSeconds(timeout).toNanos();
            String phase = "";
            try (WaitingLine waitingLine = new WaitingLine(terminal, "Provisioning")) {
                while (System.nanoTime() < end) {
                    JsonNode now = onboarding.api().get(Onboarding.of(ordered));
                    phase = now.path("phase").asText();
                    waitingLine.now(phase + ": " + now.path("message").asText());
                    if (phase.equals("Active") || phase.equals("Failed")) {
                        break;
                    }
                    LockSupport.parkNanos(LOOK.toNanos());
                }
            }
            if (phase.equals("Active")) {
                terminal.good("It is active: groups can be protected");
                return 0;
            }
            terminal.bad("It is still " + phase);
            terminal.say("  What is in the way:  pgctl deployment preflight " + ordered);
            return Pgctl.FAILED;
        }

        private JsonNode createFrom(Path path) {
            if (Stream.of(primary, dr, namespaces, allowedCidrs, failureResponse, drbdActions)
                    .anyMatch(Objects::nonNull)) {
                throw new UsageError("with --file, set the deployment's options in the file");
            }
            DeploymentFile request = new DeploymentFile(path);
            String inFile = request.content().path("name").asText();
            if (name != null && !name.equals(inFile)) {
                throw new UsageError(
                        "NAME is %s, but the name in %s is %s"
                                .formatted(Failure.quoted(name), path, Failure.quoted(inFile)));
            }
            try {
                return onboarding.api().create(Onboarding.DEPLOYMENTS, request.content());
            } catch (Failure e) {
                throw request.located(e);
            }
        }

        private JsonNode createFromOptions() {
            if (name == null || primary == null || dr == null) {
                throw Failure.configuration(
                        "a deployment needs a name, --primary and --dr, or an order with --file");
            }
            ObjectNode order = ResourceJson.mapper().createObjectNode().put("name", name);
            ObjectNode clusters = order.putObject("clusters");
            clusters.set("primary", cluster(primary));
            clusters.set("dr", cluster(dr));
            if (namespaces != null) {
                namespaces.forEach(order.withArray("/namespaces")::add);
            }
            if (allowedCidrs != null) {
                allowedCidrs.forEach(order.withArray("/allowedCidrs")::add);
            }
            if (failureResponse != null) {
                order.put("failureResponse", failureResponse);
            }
            order.put(
                    "drbdActions",
                    Objects.requireNonNullElse(drbdActions, ProtectionZoneSpec.AGENT));
            try {
                return onboarding.api().create(Onboarding.DEPLOYMENTS, order);
            } catch (Failure e) {
                Place at = e.pointer().startsWith("/clusters/dr/") ? dr : primary;
                throw e.pointer().endsWith("/kubeconfig")
                        ? new Failure(e.kind(), at.kubeconfig() + ": " + e.sentence())
                        : e;
            }
        }

        private static ObjectNode cluster(Place cluster) {
            return ResourceJson.mapper()
                    .createObjectNode()
                    .put("name", cluster.name())
                    .put("kubeconfig", TextFile.read(cluster.kubeconfig()));
        }
    }

    /** {@code pgctl deployment list}. */
    static final class Lister implements CommandSyntax.Command {

        private OutputFormat form = OutputFormat.TABLE;

        private Onboarding onboarding = new Onboarding();

        @Override
        public void declare(CommandSyntax syntax) {
            syntax.about("Lists the deployments that you may see.");
            output(syntax, value -> form = value);
            onboarding.declare(syntax);
        }

        @Override
        public Integer call() {
            List<JsonNode> all = new ArrayList<>();
            String more = "";
            do {
                JsonNode page =
                        onboarding
                                .api()
                                .get(
                                        Onboarding.DEPLOYMENTS
                                                + (more.isEmpty() ? "" : "?continue=" + more));
                page.path("items").forEach(all::add);
                more = page.path("continue").asText();
            } while (!more.isEmpty());
            show(onboarding.clusters.terminal(), form, all, false);
            return 0;
        }
    }

    /** {@code pgctl deployment get}. */
    static final class Get implements CommandSyntax.Command {

        private String name = "";

        private OutputFormat form = OutputFormat.TABLE;

        private Onboarding onboarding = new Onboarding();

        @Override
        public void declare(CommandSyntax syntax) {
            syntax.about("Shows one deployment.")
                    .parameter("NAME", "Its name.", value -> name = value);
            output(syntax, value -> form = value);
            onboarding.declare(syntax);
        }

        @Override
        public Integer call() {
            JsonNode found = onboarding.api().get(Onboarding.of(name));
            show(onboarding.clusters.terminal(), form, List.of(found), true);
            return 0;
        }
    }

    /** {@code pgctl deployment preflight}. */
    static final class Preflight implements CommandSyntax.Command {

        private String name = "";

        private Onboarding onboarding = new Onboarding();

        @Override
        public void declare(CommandSyntax syntax) {
            syntax.about("Checks whether both clusters of a deployment meet all requirements.")
                    .parameter("NAME", "Its name.", value -> name = value);
            onboarding.declare(syntax);
        }

        @Override
        public Integer call() {
            Terminal terminal = onboarding.clusters.terminal();
            JsonNode answer = onboarding.api().get(Onboarding.of(name) + "/preflight");
            for (JsonNode cluster : answer.path("clusters")) {
                terminal.say(
                        cluster.path("name").asText()
                                + " ("
                                + cluster.path("role").asText()
                                + "):");
                for (JsonNode finding : cluster.path("findings")) {
                    String text =
                            finding.path("check").asText()
                                    + ": "
                                    + finding.path("message").asText();
                    switch (finding.path("outcome").asText()) {
                        case "ok" -> terminal.good(text);
                        case "failed" -> terminal.bad(text);
                        default -> terminal.warning(text);
                    }
                }
            }
            return answer.path("passed").asBoolean() ? 0 : Pgctl.FAILED;
        }
    }

    /** {@code pgctl deployment delete}. */
    static final class Delete implements CommandSyntax.Command {

        private String name = "";

        private boolean force;

        private boolean yes;

        private Onboarding onboarding = new Onboarding();

        @Override
        public void declare(CommandSyntax syntax) {
            syntax.about(
                            "Removes a deployment and all that was created for it.",
                            "VMs and their data stay as they are.")
                    .parameter("NAME", "Its name.", value -> name = value)
                    .flag(
                            "--force",
                            "Also while a group is failed over or an operation runs.",
                            value -> force = value)
                    .flag("-y, --yes", "Do not ask.", value -> yes = value);
            onboarding.declare(syntax);
        }

        @Override
        public Integer call() {
            Terminal terminal = onboarding.clusters.terminal();
            if (!yes
                    && !terminal.confirm(
                            "Remove deployment " + name + "? Its VMs stay, unprotected.")) {
                if (!terminal.interactive()) {
                    terminal.error(
                            "pgctl: nothing was changed: there is no terminal to ask on. Add --yes");
                }
                return Pgctl.FAILED;
            }
            onboarding.api().delete(Onboarding.of(name) + (force ? "?force=true" : ""));
            terminal.good("Deployment " + name + " is being removed");
            return 0;
        }
    }

    private static void output(CommandSyntax syntax, Consumer<OutputFormat> field) {
        syntax.option(
                "-o, --output", "json|yaml", "The API's own answer.", OutputFormat.class, field);
    }

    private static void show(
            Terminal terminal, OutputFormat form, List<JsonNode> deployments, boolean single) {
        if (form.raw()) {
            terminal.document(form.of(deployments, single));
            return;
        }
        Table table = new Table("NAME", "PHASE", "PRIMARY", "DR", "NAMESPACES", "ON FAILURE");
        for (JsonNode one : deployments) {
            List<String> namespaces = new ArrayList<>();
            one.path("namespaces").forEach(namespace -> namespaces.add(namespace.asText()));
            table.row(
                    one.path("name").asText(),
                    one.path("phase").asText(),
                    one.path("clusters").path("primary").path("name").asText("-"),
                    one.path("clusters").path("dr").path("name").asText("-"),
                    namespaces.isEmpty() ? "all" : String.join(",", namespaces),
                    one.path("failureResponse").asText("-"));
        }
        table.lines().forEach(terminal::say);
    }
}
