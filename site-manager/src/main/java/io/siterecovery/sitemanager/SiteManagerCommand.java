package io.siterecovery.sitemanager;

import io.siterecovery.platform.Kubeconfig;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** {@code bin/site-manager}: the process that serves the web console. */
@Command(
    name = "site-manager",
    mixinStandardHelpOptions = true,
    description = "Serves Site Manager, the Site Recovery web console.",
    footer = {
      "",
      "Environment variables:",
      "  SITE_RECOVERY_API_URL            URL of the onboarding API (required)",
      "  SITE_RECOVERY_API_CA_FILE        PEM file with the API's CA certificate",
      "  SITE_RECOVERY_QUORUM_KUBECONFIG  kubeconfig with the quorum cluster's",
      "                                   address and CA; not needed in-cluster",
      "  SITE_RECOVERY_HTTP_HOST          address to listen on; default: 127.0.0.1,",
      "                                   or with TLS, all addresses",
      "  SITE_RECOVERY_HTTP_LOOPBACK_HOST with TLS on another address, a loopback",
      "                                   address that also serves plain HTTP",
      "  SITE_RECOVERY_HTTP_PORT          port to listen on; default: 8080",
      "  SITE_RECOVERY_HTTP_CERTIFICATE_FILE, SITE_RECOVERY_HTTP_KEY_FILE",
      "                                   PEM files for TLS; default: plain HTTP",
      "  SITE_RECOVERY_OIDC_ISSUER        OpenID Connect issuer that the quorum",
      "                                   cluster trusts; if unset, users log in",
      "                                   with a token",
      "  SITE_RECOVERY_OIDC_CLIENT_ID, SITE_RECOVERY_OIDC_CLIENT_SECRET",
      "                                   the cluster's OIDC client credentials",
      "  SITE_RECOVERY_OIDC_SCOPES        default: openid profile email",
      "  SITE_RECOVERY_OIDC_CA_FILE       PEM file with the issuer's CA certificate",
      "  SITE_RECOVERY_OIDC_PROXY         proxy for the issuer: http://HOST:PORT",
      "  SITE_RECOVERY_SITES              workload clusters that users can log in to:",
      "                                   a JSON list of clusterId, server and",
      "                                   certificateAuthority"
    })
public final class SiteManagerCommand implements Callable<Integer> {

  private static final Logger LOG = LoggerFactory.getLogger(SiteManagerCommand.class);
  private static final long STOP_SECONDS = 5;

  public static void main(String[] arguments) {
    int code = new CommandLine(new SiteManagerCommand()).execute(arguments);
    if (code != 0) {
      System.exit(code);
    }
  }

  @Override
  public Integer call() {
    try {
      SiteManagerSettings settings = SiteManagerSettings.load(System.getenv());
      Vertx vertx = Vertx.vertx();
      Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(vertx), "stop"));
      vertx
          .deployVerticle(
              new SiteManager(settings),
              new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD))
          .await();
      return 0;
    } catch (IOException | Kubeconfig.Refused | RuntimeException e) {
      LOG.atError().addKeyValue("reason", e.getMessage()).log("cannot start");
      return 2;
    }
  }

  private static void stop(Vertx vertx) {
    try {
      vertx.close().await(STOP_SECONDS, TimeUnit.SECONDS);
    } catch (Exception e) {
      LOG.atWarn().addKeyValue("reason", String.valueOf(e)).log("shutdown timed out");
    }
  }
}
