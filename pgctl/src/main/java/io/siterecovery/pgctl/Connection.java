package io.siterecovery.pgctl;

import io.siterecovery.pgctl.Site.Role;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.ClusterAccess;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.Kubeconfig;
import io.siterecovery.pgctl.output.Terminal;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The options that select clusters, and the selected clusters. */
final class Connection {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_TIMEOUT_SECONDS = 86_400;

    @Nullable Path kubeconfig;
    @Nullable String context;
    @Nullable String namespace;
    @Nullable String deployment;
    @Nullable Integer requestTimeout;

    /** False while a shell completes a word, where a message would garble the command line. */
    boolean warns = true;

    private final Path home;
    private Duration timeout = TIMEOUT;
    private @Nullable Settings settings;
    private @Nullable List<Site> sites;
    private @Nullable Terminal terminal;

    Connection() {
        this(Settings.home());
    }

    /**
     * @param home the folder with pgctl's configuration
     */
    Connection(Path home) {
        this.home = home;
    }

    /** Declares the options, and {@code -n} for what the command works on. */
    void declare(CommandSyntax syntax, String ofWhat) {
        syntax.text("-n, --namespace", "NAMESPACE", ofWhat, value -> namespace = value);
        declare(syntax);
    }

    void declare(CommandSyntax syntax) {
        syntax.option(
                        "--kubeconfig",
                        "FILE",
                        "Ask only the cluster of this kubeconfig.",
                        Path.class,
                        value -> kubeconfig = value)
                .text(
                        "--context",
                        "NAME",
                        "Ask only the cluster of this context.",
                        value -> context = value)
                .option(
                        "--request-timeout",
                        "SECONDS",
                        "Longest wait for one answer of an API server; default: 30, and 10 for status.",
                        Integer.class,
                        value -> requestTimeout = value);
    }

    Terminal terminal() {
        if (terminal == null) {
            terminal = Terminal.ofProcess();
        }
        return terminal;
    }

    Settings settings() {
        if (settings == null) {
            settings = Settings.read(home);
            if (warns) {
                settings.warnings().forEach(warning -> terminal().error("pgctl: " + warning));
            }
        }
        return settings;
    }

    /** All clusters: those of pgctl's configuration, or the one that kubectl would ask. */
    List<Site> sites() {
        if (sites == null) {
            validateOptions();
            sites = kubeconfig == null && context == null ? configured() : List.of();
            if (sites.isEmpty()) {
                ClusterAccess access = Kubeconfig.read(kubectlFiles()).access(context);
                String name = access.cluster();
                sites = List.of(new Site(Role.GIVEN, name, () -> connect(name, access)));
            }
        }
        return sites;
    }

    private void validateOptions() {
        if (namespace != null) {
            ApiServer.segment("namespace", namespace);
        }
        if (deployment != null) {
            ApiServer.segment("deployment", deployment);
        }
        if (requestTimeout != null
                && (requestTimeout < 0 || requestTimeout > MAX_TIMEOUT_SECONDS)) {
            throw new UsageError(
                    "--request-timeout is %d; it must be from 0 to %d"
                            .formatted(requestTimeout, MAX_TIMEOUT_SECONDS));
        }
    }

    private List<Site> configured() {
        List<Site> found = new ArrayList<>();
        for (Role role : List.of(Role.PRIMARY, Role.DR, Role.QUORUM)) {
            String key = role.name() + "_CLUSTER";
            String name = settings().value(key);
            if (name != null) {
                found.add(new Site(role, name, () -> connect(name, access(key, name))));
            }
        }
        return found;
    }

    /** The cluster's own kubeconfig, or a context of that name in kubectl's. */
    private ClusterAccess access(String key, String name) {
        Path own = settings().folder().resolve(name + ".kubeconfig");
        if (Files.exists(own)) {
            return Kubeconfig.read(List.of(own)).access(null);
        }
        List<Path> files = kubectlFiles();
        if (files.stream().anyMatch(Files::exists)) {
            Kubeconfig ofKubectl = Kubeconfig.read(files);
            if (ofKubectl.contexts().contains(name)) {
                return ofKubectl.access(name);
            }
        }
        throw settings()
                .refused(
                        key,
                        "%s is %s, but there is no kubeconfig for it: copy it to %s, or give kubectl's kubeconfig a context of that name"
                                .formatted(key, Failure.quoted(name), own));
    }

    private ApiServer connect(String name, ClusterAccess access) {
        return new ApiServer(
                name,
                access,
                requestTimeout == null ? timeout : Duration.ofSeconds(requestTimeout));
    }

    /** The beginning of a kubectl command for a cluster. */
    String kubectl(String cluster) {
        if (sites().getFirst().role() == Role.GIVEN) {
            return "kubectl"
                    + (kubeconfig == null ? "" : " --kubeconfig " + kubeconfig)
                    + (context == null ? "" : " --context " + context);
        }
        Path own = settings().folder().resolve(cluster + ".kubeconfig");
        return "kubectl" + (Files.exists(own) ? " --kubeconfig " + own : " --context " + cluster);
    }

    /**
     * Adds this invocation's options to a pgctl command that is printed as a next step, so that it
     * reaches the same clusters and no more groups than were shown.
     */
    String scoped(String command) {
        if (command.startsWith("pgctl explain")) {
            return command;
        }
        boolean all = command.contains(" --all");
        return command
                + option("-n", all ? namespace : null)
                + option("--deployment", command.startsWith("pgctl fail") ? deployment : null)
                + option("--kubeconfig", kubeconfig)
                + option("--context", context);
    }

    private static String option(String name, @Nullable Object value) {
        if (value == null) {
            return "";
        }
        String word = value.toString();
        return " "
                + name
                + " "
                + (word.matches("[\\w@%+=:,./-]+") ? word : "'" + word.replace("'", "'\\''") + "'");
    }

    private List<Path> kubectlFiles() {
        if (kubeconfig != null) {
            return List.of(kubeconfig);
        }
        String variable = System.getenv("KUBECONFIG");
        return variable == null || variable.isEmpty()
                ? List.of(Settings.userHome().resolve(".kube/config"))
                : Arrays.stream(variable.split(File.pathSeparator, -1))
                        .filter(file -> !file.isEmpty())
                        .map(Path::of)
                        .toList();
    }

    /**
     * Shortens the time limits. For commands that only read, so that a slow cluster does not delay
     * the answers of the others.
     */
    void hurry() {
        timeout = SHORT_TIMEOUT;
    }

    /** The clusters where VMs run. */
    List<Site> workloads() {
        return sites().stream().filter(Site::hasWorkloads).toList();
    }

    Optional<Site> site(Role role) {
        return sites().stream().filter(site -> site.role() == role).findFirst();
    }

    /** The cluster of that name or role. */
    Optional<Site> site(String name) {
        return sites().stream().filter(site -> site.isCalled(name)).findFirst();
    }

    /** The namespace in the options, or the default one. */
    String namespace() {
        return namespace != null ? namespace : defaultNamespace();
    }

    String defaultNamespace() {
        if (sites().getFirst().role() == Role.GIVEN) {
            String inContext = sites().getFirst().api().access().namespace();
            if (inContext != null && !inContext.isEmpty()) {
                return inContext;
            }
        }
        String own = settings().value(Settings.DEFAULT_NAMESPACE);
        return own != null ? own : "default";
    }
}
