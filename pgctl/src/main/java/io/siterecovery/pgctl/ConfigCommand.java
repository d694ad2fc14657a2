package io.siterecovery.pgctl;

import io.siterecovery.pgctl.Site.Role;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.Kubeconfig;
import io.siterecovery.pgctl.output.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** {@code pgctl config}: the clusters of this user. */
final class ConfigCommand implements CommandSyntax.Command {

    @Override
    public void declare(CommandSyntax syntax) {
        syntax.about("Registers clusters, and tests whether they answer.")
                .subcommand("add-cluster", new AddCluster())
                .subcommand("test", new Test());
    }

    @Override
    public Integer call() {
        Connection clusters = new Connection();
        Settings settings = clusters.settings();
        Terminal terminal = clusters.terminal();
        terminal.say("# " + settings.folder().resolve("config"));
        for (Role role : List.of(Role.PRIMARY, Role.DR, Role.QUORUM)) {
            String name = settings.value(role.name() + "_CLUSTER");
            terminal.say(role.name() + "_CLUSTER=" + (name == null ? "" : name));
        }
        return 0;
    }

    /** {@code pgctl config add-cluster}. */
    static final class AddCluster implements CommandSyntax.Command {

        /** Parts that can be registered. */
        enum Part {
            PRIMARY,
            DR,
            QUORUM
        }

        private String name = "";

        private Path kubeconfig = Path.of("");

        private Part role = Part.PRIMARY;

        @Override
        public void declare(CommandSyntax syntax) {
            syntax.about("Registers a cluster with its kubeconfig.")
                    .required(
                            "--name",
                            "CLUSTER",
                            "The name that the deployment gives it.",
                            String.class,
                            value -> name = value)
                    .required(
                            "--kubeconfig",
                            "FILE",
                            "Copied to ~/.kube/pgctl, unless it is there.",
                            Path.class,
                            value -> kubeconfig = value)
                    .required(
                            "--role",
                            "primary|dr|quorum",
                            "Its part in the deployment.",
                            Part.class,
                            value -> role = value);
        }

        @Override
        public Integer call() {
            if (!name.matches("[A-Za-z0-9]([-A-Za-z0-9.]*[A-Za-z0-9])?")) {
                throw Failure.configuration(
                        "--name is "
                                + Failure.quoted(name)
                                + "; it must consist of letters, digits, - and .");
            }
            Settings settings = Settings.read(Settings.home());
            settings.create();
            Path there = settings.folder().resolve(kubeconfig);
            Path source = Files.exists(there) ? there : kubeconfig;
            Path own = settings.folder().resolve(name + ".kubeconfig");
            // The new kubeconfig must work before it replaces an old one.
            Kubeconfig.read(List.of(source)).access(null);
            try {
                if (!Files.exists(own) || !Files.isSameFile(source, own)) {
                    Files.copy(source, own, StandardCopyOption.REPLACE_EXISTING);
                }
            } catch (IOException e) {
                throw Failure.file("copy " + source + " to " + own, e);
            }
            settings.set(role.name() + "_CLUSTER", name);
            Terminal terminal = Terminal.ofProcess();
            terminal.good(
                    name
                            + " is the "
                            + role.name().toLowerCase(java.util.Locale.ROOT)
                            + " cluster");
            terminal.say("  Test it:  pgctl config test");
            return 0;
        }
    }

    /** {@code pgctl config test}. */
    static final class Test implements CommandSyntax.Command {

        private Connection clusters = new Connection();

        private record Answer(Site site, @Nullable String version, @Nullable Failure failure) {}

        @Override
        public void declare(CommandSyntax syntax) {
            syntax.about("Tests whether all clusters answer.");
            clusters.declare(syntax);
        }

        @Override
        public Integer call() {
            Terminal terminal = clusters.terminal();
            clusters.settings().validate();
            List<Answer> answers =
                    ClusterSurvey.together(
                            clusters.sites().stream()
                                    .map(site -> (Callable<Answer>) () -> ask(site))
                                    .toList());
            boolean all = true;
            for (Answer answer : answers) {
                String role =
                        answer.site().role() == Role.GIVEN
                                ? ""
                                : answer.site().role().title() + " ";
                terminal.step("Testing " + role + "cluster: " + answer.site().name());
                if (answer.failure() == null) {
                    String title =
                            role.isEmpty()
                                    ? "C"
                                    : role.substring(0, 1).toUpperCase(java.util.Locale.ROOT);
                    terminal.good(
                            title
                                    + (role + "cluster").substring(1)
                                    + " is accessible (version: "
                                    + answer.version()
                                    + ")");
                } else {
                    all = false;
                    terminal.bad(answer.failure().sentence());
                }
            }
            reportMissingSites(terminal);
            if (!clusters.settings().warnings().isEmpty()) {
                terminal.bad("The configuration has lines without effect. Correct them");
                return Pgctl.FAILED;
            }
            if (all) {
                terminal.good("All clusters are accessible");
                return 0;
            }
            terminal.say("  The kubeconfigs are in " + clusters.settings().folder());
            return Pgctl.FAILED;
        }

        private void reportMissingSites(Terminal terminal) {
            for (Role role : List.of(Role.PRIMARY, Role.DR)) {
                if (clusters.site(role).isEmpty() && clusters.site(Role.GIVEN).isEmpty()) {
                    terminal.warning(
                            "%s_CLUSTER is not set. Add it with pgctl config add-cluster --role %s"
                                    .formatted(role.name(), role.word()));
                }
            }
        }

        private static Answer ask(Site site) {
            try {
                // The version is readable without a credential. The list needs the right one.
                String version = site.api().get("/version").path("gitVersion").asText();
                site.api().get("/apis");
                return new Answer(site, version, null);
            } catch (Failure e) {
                return new Answer(site, null, e);
            }
        }
    }
}
