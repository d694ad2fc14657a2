package io.siterecovery.pgctl.deployment;

import io.fabric8.kubernetes.client.Config;
import io.siterecovery.pgctl.cluster.Addresses;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.TextFile;
import io.siterecovery.pgctl.cluster.UserKubeconfig;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Settings;
import io.siterecovery.pgctl.connection.Site.Role;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The connection to the onboarding API, and the options for its address and credential. */
final class Onboarding {

  static final String DEPLOYMENTS = "/deployments";

  private static final String VERSION = "/api/v1";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @Option(
      names = "--server",
      paramLabel = "URL",
      description =
          "Address of the onboarding API (default: ONBOARDING_SERVER in the configuration).")
  private @Nullable String server;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "File with a quorum cluster token (default: the token in its kubeconfig).")
  private @Nullable Path tokenFile;

  @Option(
      names = "--ca-file",
      paramLabel = "FILE",
      description = "PEM file with the CA certificate of the onboarding API.")
  private @Nullable Path authorities;

  final Connection clusters = new Connection();

  private @Nullable ApiServer api;

  static String of(String deployment) {
    return DEPLOYMENTS + "/" + ApiServer.segment("deployment", deployment);
  }

  boolean isConfigured() {
    return server != null || clusters.settings().value(Settings.ONBOARDING_SERVER) != null;
  }

  ApiServer api() {
    if (api == null) {
      String address =
          server != null ? server : clusters.settings().value(Settings.ONBOARDING_SERVER);
      if (address == null) {
        throw Failure.configuration(
            "the address of the onboarding API is not set. Use --server, or set ONBOARDING_SERVER in "
                + clusters.settings().folder().resolve("config"));
      }
      String base =
          Addresses.server(address)
              .orElseThrow(
                  () ->
                      Failure.configuration(
                          "--server is " + Addresses.quoted(address) + "; it " + Addresses.RULE))
              .toString();
      Config access = Config.empty();
      access.setMasterUrl(base.endsWith(VERSION) ? base : base + VERSION);
      access.setCaCertData(authorities == null ? null : TextFile.read(authorities));
      access.setOauthToken(token());
      api = new ApiServer("the onboarding API", access, TIMEOUT);
    }
    return api;
  }

  private String token() {
    if (tokenFile != null) {
      String text = TextFile.read(tokenFile).strip();
      if (!UserKubeconfig.isToken(text)) {
        throw Failure.configuration(tokenFile + ": " + UserKubeconfig.TOKEN_RULE);
      }
      return text;
    }
    String token =
        clusters
            .site(Role.QUORUM)
            .orElse(clusters.sites().getFirst())
            .api()
            .access()
            .getOauthToken();
    if (token == null) {
      throw Failure.configuration(
          "the onboarding API requires a token, but the quorum cluster's kubeconfig has none."
              + " Run kubectl create token <account> > FILE, then add --token-file FILE");
    }
    return token;
  }
}
