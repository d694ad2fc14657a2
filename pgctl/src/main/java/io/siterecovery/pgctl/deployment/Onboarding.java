package io.siterecovery.pgctl.deployment;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.Config;
import io.siterecovery.common.OnboardingTls;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cli.Poll;
import io.siterecovery.pgctl.cluster.Addresses;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.PortForward;
import io.siterecovery.pgctl.cluster.TextFile;
import io.siterecovery.pgctl.cluster.UserKubeconfig;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Settings;
import io.siterecovery.pgctl.connection.Site.Role;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The connection to the onboarding API, and the options for its address and credential. */
final class Onboarding {

  static final String DEPLOYMENTS = "/deployments";

  private static final String NAME = "the onboarding API";
  private static final String SERVICE = "tenant-manager";
  private static final Duration TOKEN_LIFETIME = Duration.ofHours(1);
  private static final String VERSION = "/api/v1";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @Option(
      names = "--server",
      paramLabel = "URL",
      description =
          "Address of the onboarding API (default: ONBOARDING_SERVER in the configuration, or else through the quorum cluster's API server).")
  private @Nullable String server;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description =
          "File with a quorum cluster token (default: the token in its kubeconfig, or else a new one).")
  private @Nullable Path tokenFile;

  @Option(
      names = "--ca-file",
      paramLabel = "FILE",
      description = "PEM file with the CA certificate of the onboarding API.")
  private @Nullable Path authorities;

  final Connection clusters = new Connection();

  private @Nullable ApiServer api;
  private @Nullable Installation installation;

  static String of(String deployment) {
    return DEPLOYMENTS + "/" + ApiServer.segment("deployment", deployment);
  }

  boolean isConfigured() {
    return server != null || clusters.settings().value(Settings.ONBOARDING_SERVER) != null;
  }

  /** With two clusters, the control plane runs at the DR site. */
  static ApiServer quorum(Connection clusters) {
    return clusters
        .site(Role.QUORUM)
        .or(() -> clusters.site(Role.DR))
        .orElse(clusters.sites().getFirst())
        .api();
  }

  Installation installation() {
    if (installation == null) {
      installation = Installation.ofControlPlane(quorum(clusters));
    }
    return installation;
  }

  ApiServer api() {
    if (api == null) {
      String address =
          server != null ? server : clusters.settings().value(Settings.ONBOARDING_SERVER);
      api = address == null ? throughApiServer() : at(address);
    }
    return api;
  }

  /** Right after {@code helm install}, the API is still starting. */
  void awaitStart(Duration timeout) {
    if (isConfigured()) {
      return;
    }
    Installation quorum = installation();
    Optional<JsonNode> started =
        Poll.until(
            timeout,
            () -> {
              JsonNode now =
                  quorum.find(ResourceKind.DEPLOYMENT, SERVICE).orElseThrow(this::notInstalled);
              if (now.at("/status/availableReplicas").asInt() > 0) {
                return Optional.of(now);
              }
              quorum.failIfAnImageIsMissing();
              return Optional.empty();
            });
    if (started.isEmpty()) {
      throw new Failure(
          Failure.Kind.REFUSED,
          "the onboarding API has not started. To find the cause, run on %s: kubectl -n %s describe pods"
              .formatted(quorum.api().name(), quorum.namespace()));
    }
  }

  private ApiServer throughApiServer() {
    Installation quorum = installation();
    if (quorum.find(ResourceKind.SERVICE, SERVICE).isEmpty()) {
      throw notInstalled();
    }
    Config access = PortForward.toService(quorum.api(), quorum.namespace(), SERVICE, "http");
    JsonNode authority =
        quorum
            .find(ResourceKind.SECRET, OnboardingTls.CA_SECRET)
            .orElseThrow(() ->
                Failure.configuration(
                    "cannot verify the onboarding API, because %s has no Secret %s/%s. Upgrade the site-recovery chart, or restart the Deployment %s if the Secret was deleted"
                        .formatted(
                            quorum.api().name(),
                            quorum.namespace(),
                            OnboardingTls.CA_SECRET,
                            SERVICE)));
    access.setMasterUrl(access.getMasterUrl() + VERSION);
    access.setTlsServerName(OnboardingTls.SERVER_NAME);
    access.setCaCertData(Installation.entry(authority, OnboardingTls.CA_ENTRY));
    access.setOauthToken(token());
    return new ApiServer(NAME, access, TIMEOUT);
  }

  private Failure notInstalled() {
    return Failure.configuration(
        "the onboarding API was not found on %s. Install the site-recovery chart there, or use --server, or set ONBOARDING_SERVER in %s"
            .formatted(
                installation().api().name(), clusters.settings().folder().resolve("config")));
  }

  private ApiServer at(String address) {
    String base =
        Addresses.server(address)
            .orElseThrow(() ->
                Failure.configuration(
                    "--server is " + Addresses.quoted(address) + "; it " + Addresses.RULE))
            .toString();
    Config access = Config.empty();
    access.setMasterUrl(base.endsWith(VERSION) ? base : base + VERSION);
    access.setCaCertData(authorities == null ? null : TextFile.read(authorities));
    access.setOauthToken(token());
    return new ApiServer(NAME, access, TIMEOUT);
  }

  private String token() {
    if (tokenFile != null) {
      String text = TextFile.read(tokenFile).strip();
      if (!UserKubeconfig.isToken(text)) {
        throw Failure.configuration(tokenFile + ": " + UserKubeconfig.TOKEN_RULE);
      }
      return text;
    }
    String own = quorum(clusters).access().getOauthToken();
    return own != null ? own : administratorToken();
  }

  /** For a user with a client certificate, which only the API server can verify. */
  private String administratorToken() {
    ObjectNode request = ResourceJson.mapper().createObjectNode();
    request.put("apiVersion", "authentication.k8s.io/v1").put("kind", "TokenRequest");
    request.putObject("spec").put("expirationSeconds", TOKEN_LIFETIME.toSeconds());
    Installation quorum = installation();
    try {
      return quorum
          .api()
          .create(
              quorum.path(ResourceKind.SERVICE_ACCOUNT, "siterecovery-admin") + "/token", request)
          .at("/status/token")
          .asText();
    } catch (Failure e) {
      throw e.kind() == Failure.Kind.NOT_FOUND || e.kind() == Failure.Kind.FORBIDDEN
          ? Failure.configuration(
              "the onboarding API requires a token, but the quorum cluster's kubeconfig has none, and pgctl cannot create one."
                  + " Run kubectl create token <account> > FILE, then add --token-file FILE")
          : e;
    }
  }
}
