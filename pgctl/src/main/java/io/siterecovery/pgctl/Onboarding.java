package io.siterecovery.pgctl;

import io.siterecovery.model.SecretText;
import io.siterecovery.pgctl.Site.Role;
import io.siterecovery.pgctl.cluster.Addresses;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.ClusterAccess;
import io.siterecovery.pgctl.cluster.ClusterAccess.Credential;
import io.siterecovery.pgctl.cluster.ClusterAccess.Trust;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.TextFile;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The onboarding API, and the options for its address and credential. */
final class Onboarding {

    static final String DEPLOYMENTS = "/deployments";

    private static final String VERSION = "/api/v1";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private @Nullable String server;
    private @Nullable Path tokenFile;
    private @Nullable Path authorities;
    final Connection clusters = new Connection();

    private @Nullable ApiServer api;

    void declare(CommandSyntax syntax) {
        declareApi(syntax);
        clusters.declare(syntax);
    }

    /**
     * Declares only the API's own options, for a command with a {@code --kubeconfig} of its own.
     */
    void declareApi(CommandSyntax syntax) {
        syntax.text(
                        "--server",
                        "URL",
                        "Address of the onboarding API; default: ONBOARDING_SERVER of the configuration.",
                        value -> server = value)
                .option(
                        "--token-file",
                        "FILE",
                        "Token of the quorum cluster; default: that of its kubeconfig.",
                        Path.class,
                        value -> tokenFile = value)
                .option(
                        "--ca-file",
                        "FILE",
                        "PEM file with the certificate authority of the onboarding API.",
                        Path.class,
                        value -> authorities = value);
    }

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
                        "where is the onboarding API? Name it with --server, or set ONBOARDING_SERVER in "
                                + clusters.settings().folder().resolve("config"));
            }
            String base =
                    Addresses.server(address)
                            .orElseThrow(
                                    () ->
                                            Failure.configuration(
                                                    "--server is "
                                                            + Addresses.quoted(address)
                                                            + "; it "
                                                            + Addresses.RULE))
                            .toString();
            api =
                    new ApiServer(
                            "the onboarding API",
                            new ClusterAccess(
                                    "onboarding",
                                    URI.create(base.endsWith(VERSION) ? base : base + VERSION),
                                    new Trust(
                                            authorities == null ? null : TextFile.read(authorities),
                                            false,
                                            null),
                                    new Credential(token(), null, null, null, Map.of()),
                                    null,
                                    null),
                            TIMEOUT);
        }
        return api;
    }

    private SecretText token() {
        if (tokenFile != null) {
            String text = TextFile.read(tokenFile).strip();
            if (!Credential.isToken(text)) {
                throw Failure.configuration(tokenFile + ": " + Credential.TOKEN_RULE);
            }
            return SecretText.of(text);
        }
        SecretText token =
                clusters.site(Role.QUORUM)
                        .orElse(clusters.sites().getFirst())
                        .api()
                        .access()
                        .credential()
                        .token();
        if (token == null) {
            throw Failure.configuration(
                    "the kubeconfig of the quorum cluster has no token, which the onboarding API needs:"
                            + " kubectl create token <account> > FILE, then add --token-file FILE");
        }
        return token;
    }
}
