package io.siterecovery.pgctl.connection;

import io.fabric8.kubernetes.client.Config;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.UserKubeconfig;
import io.siterecovery.pgctl.connection.Site.Role;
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
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select clusters, and the connections to those clusters. */
public final class Connection {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_TIMEOUT_SECONDS = 86_400;

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAMESPACE",
      description = "Namespace of the group.")
  public @Nullable String namespace;

  /** Commands that have no {@code -n} mix in only these options. */
  @Mixin public final ClusterOptions options = new ClusterOptions();

  public @Nullable String deployment;

  /** False during shell completion, where a warning would garble the command line. */
  public boolean warns = true;

  private final Path home;
  private Duration timeout = TIMEOUT;
  private @Nullable Settings settings;
  private @Nullable List<Site> sites;
  private @Nullable Terminal terminal;

  public Connection() {
    this(Settings.home());
  }

  /**
   * @param home pgctl's configuration directory
   */
  public Connection(Path home) {
    this.home = home;
  }

  public Connection(Path home, Terminal terminal) {
    this(home);
    this.terminal = terminal;
  }

  public Terminal terminal() {
    if (terminal == null) {
      terminal = Terminal.ofProcess();
    }
    return terminal;
  }

  public Settings settings() {
    if (settings == null) {
      settings = Settings.read(home);
      if (warns) {
        settings.warnings().forEach(warning -> terminal().error("pgctl: " + warning));
      }
    }
    return settings;
  }

  /** The clusters in pgctl's configuration, or else the one that kubectl would use. */
  public List<Site> sites() {
    if (sites == null) {
      validateOptions();
      sites = options.kubeconfig == null && options.context == null ? configured() : List.of();
      if (sites.isEmpty()) {
        Config access = UserKubeconfig.read(kubectlFiles()).access(options.context);
        String name = access.getCurrentContext().getContext().getCluster();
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
    if (options.requestTimeout != null
        && (options.requestTimeout < 0 || options.requestTimeout > MAX_TIMEOUT_SECONDS)) {
      throw new UsageError(
          "--request-timeout is %d; it must be from 0 to %d"
              .formatted(options.requestTimeout, MAX_TIMEOUT_SECONDS));
    }
  }

  private List<Site> configured() {
    List<Site> found = new ArrayList<>();
    for (Role role : List.of(Role.PRIMARY, Role.DR, Role.QUORUM)) {
      String key = role.name() + "_CLUSTER";
      String name = settings().value(key);
      if (name != null) {
        warnOfOutdatedCopy(role, name);
        found.add(new Site(role, name, () -> connect(name, access(key, name))));
      }
    }
    return found;
  }

  private void warnOfOutdatedCopy(Role role, String name) {
    new KubeconfigCopy(home, name)
        .changedOriginal()
        .filter(_ -> warns)
        .ifPresent(original ->
            terminal()
                .error(
                    "pgctl: the kubeconfig of %s has changed, but pgctl uses an earlier copy. If the file is still for %1$s, run: pgctl config add-cluster --name %1$s%s --role %s"
                        .formatted(name, option("--kubeconfig", original), role.value())));
  }

  /** Uses the cluster's own kubeconfig, or else the kubectl context with the cluster's name. */
  private Config access(String key, String name) {
    Path own = new KubeconfigCopy(home, name).file();
    if (Files.exists(own)) {
      return UserKubeconfig.read(List.of(own)).access(null);
    }
    List<Path> files = kubectlFiles();
    if (files.stream().anyMatch(Files::exists)) {
      UserKubeconfig ofKubectl = UserKubeconfig.read(files);
      if (ofKubectl.contexts().contains(name)) {
        return ofKubectl.access(name);
      }
    }
    throw settings()
        .refused(
            key,
            "%s is %s, but no kubeconfig was found for it. Copy one to %s, or add a kubectl context with that name"
                .formatted(key, Failure.quoted(name), own));
  }

  private ApiServer connect(String name, Config access) {
    return new ApiServer(
        name,
        access,
        options.requestTimeout == null ? timeout : Duration.ofSeconds(options.requestTimeout));
  }

  /** Returns {@code kubectl} with the options that select this cluster. */
  public String kubectl(String cluster) {
    if (sites().getFirst().role() == Role.GIVEN) {
      return "kubectl"
          + (options.kubeconfig == null ? "" : " --kubeconfig " + options.kubeconfig)
          + (options.context == null ? "" : " --context " + options.context);
    }
    Path own = new KubeconfigCopy(home, cluster).file();
    return "kubectl" + (Files.exists(own) ? " --kubeconfig " + own : " --context " + cluster);
  }

  /**
   * Appends this invocation's options to a suggested pgctl command, so that it targets the same
   * clusters and only the groups that were shown.
   */
  public String scoped(String command) {
    if (command.startsWith("pgctl explain")) {
      return command;
    }
    boolean all = command.contains(" --all");
    return command
        + option("-n", all ? namespace : null)
        + option("--deployment", command.matches("pgctl (fail|plan).*") ? deployment : null)
        + option("--kubeconfig", options.kubeconfig)
        + option("--context", options.context);
  }

  private static String option(String name, @Nullable Object value) {
    if (value == null) {
      return "";
    }
    String text = value.toString();
    return " "
        + name
        + " "
        + (text.matches("[\\w@%+=:,./-]+") ? text : "'" + text.replace("'", "'\\''") + "'");
  }

  private List<Path> kubectlFiles() {
    return options.kubeconfig != null ? List.of(options.kubeconfig) : defaultKubeconfigs();
  }

  /** The files that kubectl reads without {@code --kubeconfig}. */
  public static List<Path> defaultKubeconfigs() {
    String variable = System.getenv("KUBECONFIG");
    return variable == null || variable.isEmpty()
        ? List.of(Settings.userHome().resolve(".kube/config"))
        : Arrays.stream(variable.split(File.pathSeparator, -1))
            .filter(file -> !file.isEmpty())
            .map(Path::of)
            .toList();
  }

  /** Shortens the request timeout, so that one slow cluster does not hold up the whole command. */
  public void useShortTimeout() {
    timeout = SHORT_TIMEOUT;
  }

  /** The workload clusters, where VMs run. */
  public List<Site> workloads() {
    return sites().stream().filter(Site::hasWorkloads).toList();
  }

  public Optional<Site> site(Role role) {
    return sites().stream().filter(site -> site.role() == role).findFirst();
  }

  /** The cluster with this name or role. */
  public Optional<Site> site(String name) {
    return sites().stream().filter(site -> site.isCalled(name)).findFirst();
  }

  /** The value of {@code -n}, or the default namespace. */
  public String namespace() {
    return namespace != null ? namespace : defaultNamespace();
  }

  public String defaultNamespace() {
    if (sites().getFirst().role() == Role.GIVEN) {
      String inContext = sites().getFirst().api().access().getNamespace();
      if (inContext != null && !inContext.isEmpty()) {
        return inContext;
      }
    }
    String own = settings().value(Settings.DEFAULT_NAMESPACE);
    return own != null ? own : "default";
  }
}
