package io.siterecovery.pgctl;

import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.cluster.TextFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * {@code pgctl deployment replace-credential}: gives the control plane a new kubeconfig for a site.
 */
final class ReplaceCredentialCommand implements CommandSyntax.Command {
    private static final Duration ACCEPTED_WITHIN = Duration.ofSeconds(60);

    private final Onboarding onboarding = new Onboarding();
    private final Connection clusters = onboarding.clusters;
    private String name = "";
    private String site = "";
    private @Nullable Path file;

    @Override
    public void declare(CommandSyntax syntax) {
        syntax.about(
                        "Replaces the control plane's kubeconfig for one site.",
                        "Without an onboarding API in the configuration, it writes the Secret on the quorum cluster.")
                .parameter("NAME", "The deployment's name.", value -> name = value)
                .required(
                        "--site",
                        "CLUSTER",
                        "Name of the site, or primary or dr.",
                        String.class,
                        value -> site = value)
                .option(
                        "--file",
                        "FILE",
                        "The new kubeconfig; default: one as pgctl kubeconfig creates it.",
                        Path.class,
                        value -> file = value)
                .ignoringConsent();
        onboarding.declare(syntax);
    }

    @Override
    public Integer call() {
        if (!name.matches("[a-z0-9-]+")) {
            throw new UsageError("NAME is not the name of a deployment; see pgctl deployment list");
        }
        ApiServer quorum =
                clusters.site(Site.Role.QUORUM).orElse(clusters.sites().getFirst()).api();
        Zone zone =
                quorum.list(ResourceKind.PROTECTION_ZONE, "dr-" + name).stream()
                        .map(Zone::new)
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new Failure(
                                                Failure.Kind.NOT_FOUND,
                                                quorum.name()
                                                        + " has no deployment "
                                                        + name
                                                        + "; see pgctl deployment list"));
        Site.Role role =
                Stream.of(Site.Role.PRIMARY, Site.Role.DR)
                        .filter(
                                one ->
                                        one.word().equals(site)
                                                || zone.site(one).filter(site::equals).isPresent())
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new UsageError(
                                                "--site must be %s (primary) or %s (dr), not %s"
                                                        .formatted(
                                                                zone.primary(),
                                                                zone.site(Site.Role.DR).orElse("?"),
                                                                site)));
        store(
                quorum,
                role.word() + "-kubeconfig",
                file == null ? create(zone, role) : TextFile.read(file));
        boolean accepted =
                new ObjectWatch(
                                quorum,
                                ResourceKind.PROTECTION_ZONE,
                                zone.namespace(),
                                zone.resource().at("/metadata/name").asText())
                        .until(
                                now -> OutageAdvice.credential(new Zone(now), role).isEmpty(),
                                _ -> {},
                                ACCEPTED_WITHIN)
                        .isPresent();
        if (accepted) {
            clusters.terminal()
                    .good(
                            "The credential of deployment %s for %s is replaced"
                                    .formatted(name, site));
        } else {
            clusters.terminal()
                    .bad(
                            "The kubeconfig is stored, but %s still rejects the control plane. See: pgctl deployment preflight %s"
                                    .formatted(site, name));
        }
        return accepted ? 0 : Pgctl.FAILED;
    }

    /** Creates nothing on a cluster that only has the site's name or role. */
    private String create(Zone zone, Site.Role role) {
        String cluster = zone.site(role).orElse(role.word());
        ApiServer api =
                clusters.site(cluster)
                        .or(() -> clusters.site(role))
                        .orElseThrow(
                                () ->
                                        Failure.configuration(
                                                "pgctl has no kubeconfig for "
                                                        + cluster
                                                        + ". Add it with pgctl config add-cluster, or use --file"))
                        .api();
        String expected = zone.resource().path("spec").path(role.word()).path("clusterId").asText();
        String uid =
                api.get(ApiServer.path(ResourceKind.NAMESPACE, null, "kube-system"))
                        .at("/metadata/uid")
                        .asText();
        if (!uid.startsWith(expected)) {
            throw Failure.configuration(
                    "pgctl's cluster %s is not the %s site of deployment %s. Use --file"
                            .formatted(api.name(), role.title(), name));
        }
        return KubeconfigCommand.issue(api, KubeconfigCommand.YEAR_HOURS).kubeconfig();
    }

    /** Either way the kubeconfig is tested before it replaces one that works. */
    private void store(ApiServer quorum, String secret, String kubeconfig) {
        if (onboarding.isConfigured()) {
            onboarding
                    .api()
                    .create(
                            Onboarding.of(name) + "/credentials:rotate",
                            ResourceJson.mapper()
                                    .createObjectNode()
                                    .put("credential", secret)
                                    .put("kubeconfig", kubeconfig));
            return;
        }
        String encoded =
                Base64.getEncoder().encodeToString(kubeconfig.getBytes(StandardCharsets.UTF_8));
        ObjectEdits.edit(
                quorum,
                ApiServer.path(ResourceKind.SECRET, "dr-" + name, secret),
                object -> object.withObject("/data").put("kubeconfig", encoded),
                _ -> false);
    }
}
