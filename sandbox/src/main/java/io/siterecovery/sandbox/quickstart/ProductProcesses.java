package io.siterecovery.sandbox.quickstart;

import io.siterecovery.model.ResourceKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The product's processes in a world: control planes, the tenant-manager and Site Manager. */
final class ProductProcesses {

  private static final int FIRST_PORT = 20_000;
  private static final int LAST_PORT = 32_000;
  private static final int MAX_PORTS_TRIED = 100;

  private final Path home;
  private final Clusters clusters;
  private final SiteApi quorum;
  private final Messaging messaging;
  private final StateFolder state;
  private final CleanupStack cleanup;
  private final ProgressPrinter progress;
  private final Map<String, String> settings = new HashMap<>();
  private @Nullable PlatformAdmin admin;
  private @Nullable ServiceProcess tenantManager;
  private @Nullable ServiceProcess controlPlane;

  /**
   * @param home of the product
   */
  ProductProcesses(
      Path home,
      Clusters clusters,
      SiteApi quorum,
      Messaging messaging,
      StateFolder state,
      CleanupStack cleanup,
      ProgressPrinter progress) {
    this.home = home;
    this.clusters = clusters;
    this.quorum = quorum;
    this.messaging = messaging;
    this.state = state;
    this.cleanup = cleanup;
    this.progress = progress;
  }

  /** Starts the tenant-manager, and has a platform administrator log in there. */
  PlatformAdmin startTenantManager() {
    quorum.ensure(ResourceKind.NAMESPACE, Definitions.namespace(PlatformAdmin.NAMESPACE));
    // Roles that the tenant-manager and its callers need on any cluster.
    for (String roles : List.of("rbac-dedicated.yaml", "rbac-people.yaml")) {
      ManifestRoles.of(home.resolve("deploy").resolve(roles)).define(quorum);
    }
    if (clusters instanceof EmbeddedClusters embedded) {
      embedded.grantTenantManager(quorum, home);
    }
    Map<String, String> environment = new HashMap<>(messaging.tenantManagerEnvironment());
    Path kubeconfig = state.write("tenant-manager.kubeconfig", clusters.tenantManager());
    environment.put("SITE_RECOVERY_QUORUM_KUBECONFIG", kubeconfig.toString());
    environment.put("SITE_RECOVERY_NAMESPACE", PlatformAdmin.NAMESPACE);
    environment.put("SITE_RECOVERY_HTTP_HOST", "127.0.0.1");
    int port = freePort();
    environment.put(ServiceProcess.PORT, String.valueOf(port));
    environment.put(ServiceProcess.METRICS_PORT, String.valueOf(freePort()));
    ServiceProcess process =
        cleanup.hold(
            ServiceProcess.start(
                home.resolve("bin/tenant-manager"),
                environment,
                state,
                "tenant-manager",
                progress));
    tenantManager = process;
    PlatformAdmin.createAccount(quorum, PlatformAdmin.ADMINISTRATOR);
    // The chart has this account, for pgctl.
    PlatformAdmin.createAccount(quorum, "siterecovery-admin", PlatformAdmin.ADMINISTRATOR);
    String url = "http://127.0.0.1:" + port;
    String token = PlatformAdmin.token(quorum, PlatformAdmin.ADMINISTRATOR);
    state.write("platform-admin.token", token);
    PlatformAdmin administrator = new PlatformAdmin(url, token, quorum, this::deadline);
    admin = administrator;
    progress.log(
        "tenant-manager: process %d, API on %s/api/v1, log %s",
        process.pid(), url, state.shown("tenant-manager.log"));
    return administrator;
  }

  void startControlPlane() {
    settings.putAll(messaging.controlPlaneEnvironment());
    Path kubeconfig = state.write("control-plane.kubeconfig", clusters.controlPlane());
    settings.put("SITE_RECOVERY_QUORUM_KUBECONFIG", kubeconfig.toString());
    settings.put("SITE_RECOVERY_HTTP_HOST", "127.0.0.1");
    controlPlane = anotherControlPlane("control-plane");
  }

  /** Starts another process with the same settings. */
  ServiceProcess anotherControlPlane(String name) {
    return cleanup.hold(startControlPlane(home, settings, state, name, progress));
  }

  /** A control plane that runs a single deployment. */
  ServiceProcess controlPlaneOf(String deployment, Map<String, String> own) {
    Map<String, String> all = new HashMap<>(settings);
    all.putAll(own);
    String name = "control-plane-of-" + deployment;
    return cleanup.hold(
        startControlPlane(home, all, state, name, progress, "--deployment", deployment));
  }

  static ServiceProcess startControlPlane(
      Path home,
      Map<String, String> settings,
      StateFolder state,
      String name,
      ProgressPrinter progress,
      String... arguments) {
    int port = freePort();
    Map<String, String> environment = new HashMap<>(settings);
    environment.put(ServiceProcess.PORT, String.valueOf(port));
    ServiceProcess process =
        ServiceProcess.start(
            home.resolve("bin/control-plane"), environment, state, name, progress, arguments);
    progress.log(
        "control plane: process %d, health and metrics on http://127.0.0.1:%d, log %s",
        process.pid(), port, state.shown(name + ".log"));
    return process;
  }

  /** Starts Site Manager. Available only in onboarded worlds. */
  WebPage startWebPage(List<SiteApi> sites) {
    WebPage page = WebPage.start(home, onboardingApi(), quorum, sites, freePort(), state, progress);
    cleanup.hold(page.process());
    return page;
  }

  /** For example {@code http://127.0.0.1:8081}. Available only in onboarded worlds. */
  String onboardingApi() {
    return Objects.requireNonNull(admin).url();
  }

  /** For a wait that depends on the services that have been started. */
  ProgressDeadline deadline(Duration idleLimit) {
    return new ProgressDeadline(
        idleLimit,
        Stream.concat(Stream.ofNullable(tenantManager), Stream.ofNullable(controlPlane)).toList());
  }

  ServiceProcess tenantManager() {
    return Objects.requireNonNull(tenantManager);
  }

  ServiceProcess controlPlane() {
    return Objects.requireNonNull(controlPlane);
  }

  /**
   * A port outside the ephemeral range, so that it is still free when a stopped control plane
   * restarts.
   */
  private static int freePort() {
    for (int tries = 0; tries < MAX_PORTS_TRIED; tries++) {
      int port = ThreadLocalRandom.current().nextInt(FIRST_PORT, LAST_PORT);
      try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return port;
      } catch (IOException taken) {
        // Another port may be free.
      }
    }
    throw new QuickstartFailure(
        "no free port on 127.0.0.1 from %d to %d".formatted(FIRST_PORT, LAST_PORT));
  }
}
