package io.siterecovery.sandbox.quickstart;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.platform.Kubeconfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Site Manager, and an operator who may log in to it.
 *
 * @param url as in {@code http://127.0.0.1:8082}
 * @param token file with the operator's token
 */
record WebPage(String url, Path token, ServiceProcess process) {

  static final String OPERATOR = "operator";

  /** An account that can do everything that the console offers. */
  private static final String ADMIN = "admin";

  private static final Duration STARTS_WITHIN = Duration.ofMinutes(1);

  /**
   * Starts it.
   *
   * @param api address of the tenant-manager
   * @param port that is free
   */
  static WebPage start(
      Path home,
      String api,
      SiteApi quorum,
      List<SiteApi> sites,
      int port,
      StateFolder state,
      ProgressPrinter progress) {
    PlatformAdmin.createAccount(quorum, OPERATOR);
    Path token = state.write(OPERATOR + ".token", PlatformAdmin.token(quorum, OPERATOR));
    PlatformAdmin.createAccount(quorum, ADMIN, PlatformAdmin.ADMINISTRATOR);
    PlatformAdmin.createAccount(quorum, ADMIN, "tenant-admin");
    state.write(ADMIN + ".token", PlatformAdmin.token(quorum, ADMIN));
    ServiceProcess process =
        ServiceProcess.start(
            home.resolve("bin/site-manager"),
            Map.of(
                "SITE_RECOVERY_API_URL",
                api,
                "SITE_RECOVERY_QUORUM_KUBECONFIG",
                quorum.kubeconfig().toString(),
                "SITE_RECOVERY_SITES",
                addresses(sites),
                "SITE_RECOVERY_HTTP_HOST",
                "127.0.0.1",
                ServiceProcess.PORT,
                String.valueOf(port)),
            state,
            "site-manager",
            progress);
    String url = "http://127.0.0.1:" + port;
    progress.log(
        "Site Manager: process %d, console on %s, log %s",
        process.pid(), url, state.shown("site-manager.log"));
    return new WebPage(url, token, process);
  }

  private static String addresses(List<SiteApi> sites) {
    ArrayNode addresses = ResourceJson.mapper().createArrayNode();
    for (SiteApi site : sites) {
      Kubeconfig access = site.access();
      addresses
          .addObject()
          .put("clusterId", site.uid())
          .put("server", access.server().toString())
          .put("certificateAuthority", access.certificateAuthority());
    }
    return addresses.toString();
  }

  /** Prints the console's URL and how to log in, once it can be opened. */
  void describe(ProgressPrinter progress) {
    new ProgressDeadline(STARTS_WITHIN, List.of(process)).until("Site Manager", this::openPort);
    progress.line("  console      %s, log in with the token in %s", url, StateFolder.shown(token));
    progress.line(
        "               or, to also edit groups, plans and deployments, in %s.token", ADMIN);
  }

  private Optional<Integer> openPort() {
    try (Socket connection = new Socket(InetAddress.ofLiteral("127.0.0.1"), process.port())) {
      return Optional.of(connection.getPort());
    } catch (IOException notYet) {
      return Optional.empty();
    }
  }
}
