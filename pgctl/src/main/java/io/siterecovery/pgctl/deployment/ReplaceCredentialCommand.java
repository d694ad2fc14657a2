package io.siterecovery.pgctl.deployment;

import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.ZoneConditions;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.IgnoredConsent;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectEdits;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.cluster.TextFile;
import io.siterecovery.pgctl.connection.ClusterOptions;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.resource.Zone;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code pgctl deployment replace-credential}: replaces the control plane's kubeconfig for a site.
 */
@Command(
    name = "replace-credential",
    description = {
      "Replace the control plane's kubeconfig for one site.",
      "If no onboarding API is configured, updates the Secret on the quorum cluster directly."
    })
final class ReplaceCredentialCommand implements Callable<Integer> {
  private static final Duration ACCEPTED_WITHIN = Duration.ofSeconds(60);

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the deployment.")
  private String name = "";

  @Option(
      names = "--site",
      paramLabel = "CLUSTER",
      required = true,
      description = "Name or role (primary, dr) of the site.")
  private String site = "";

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "New kubeconfig (default: generate one, as pgctl kubeconfig does).")
  private @Nullable Path file;

  @Mixin final IgnoredConsent consent = new IgnoredConsent();
  @Mixin private final Onboarding onboarding = new Onboarding();
  @Mixin final ClusterOptions clusterOptions = onboarding.clusters.options;
  private final Connection clusters = onboarding.clusters;

  @Override
  public Integer call() {
    if (!name.matches("[a-z0-9-]+")) {
      throw new UsageError(
          "invalid deployment name "
              + Failure.quoted(name)
              + ". To list deployments, run: pgctl deployment list");
    }
    ApiServer quorum = Onboarding.quorum(clusters);
    Zone zone =
        quorum.list(ResourceKind.PROTECTION_ZONE, "dr-" + name).stream()
            .map(Zone::new)
            .findFirst()
            .orElseThrow(() ->
                new Failure(
                    Failure.Kind.NOT_FOUND,
                    "deployment %s not found on %s. To list deployments, run: pgctl deployment list"
                        .formatted(Failure.quoted(name), quorum.name())));
    Site.Role role =
        Stream.of(Site.Role.PRIMARY, Site.Role.DR)
            .filter(
                one -> one.value().equals(site) || zone.site(one).filter(site::equals).isPresent())
            .findFirst()
            .orElseThrow(() ->
                new UsageError(
                    "--site must be %s (primary) or %s (dr), not %s"
                        .formatted(zone.primary(), zone.site(Site.Role.DR).orElse("?"), site)));
    store(
        quorum,
        role.value() + "-kubeconfig",
        file == null ? create(zone, role) : TextFile.read(file));
    String rejection =
        role == Site.Role.PRIMARY
            ? ZoneConditions.PRIMARY_CREDENTIAL
            : ZoneConditions.DR_CREDENTIAL;
    // Without an earlier rejection, the absence of one says nothing about the new credential.
    if (zone.failing(rejection).isEmpty()) {
      clusters
          .terminal()
          .println(
              "Saved the credential of deployment %s for site %s. To check that the site accepts it, run: pgctl deployment preflight %s"
                  .formatted(name, site, name));
      return 0;
    }
    boolean accepted =
        new ObjectWatch(
                quorum, ResourceKind.PROTECTION_ZONE, zone.namespace(), zone.object().name())
            .until(now -> new Zone(now).failing(rejection).isEmpty(), _ -> {}, ACCEPTED_WITHIN)
            .isPresent();
    if (accepted) {
      clusters
          .terminal()
          .success("Replaced the credential of deployment %s for site %s".formatted(name, site));
    } else {
      clusters
          .terminal()
          .failure(
              "The kubeconfig was saved, but %s still rejects the control plane's credential. For details, run: pgctl deployment preflight %s"
                  .formatted(site, name));
    }
    return accepted ? 0 : ExitCodes.FAILED;
  }

  /** Verifies the cluster ID first, because a matching name or role may be a different cluster. */
  private String create(Zone zone, Site.Role role) {
    String cluster = zone.site(role).orElse(role.value());
    ApiServer api =
        clusters
            .site(cluster)
            .or(() -> clusters.site(role))
            .orElseThrow(() ->
                Failure.configuration(
                    "no kubeconfig is registered for "
                        + cluster
                        + ". Register one with pgctl config add-cluster, or use --file"))
            .api();
    String expected = zone.clusterId(role);
    String uid =
        api.get(ApiServer.path(ResourceKind.NAMESPACE, null, "kube-system"))
            .at("/metadata/uid")
            .asText();
    if (!uid.startsWith(expected)) {
      throw Failure.configuration(
          "the registered cluster %s is not the %s site of deployment %s. Pass that site's kubeconfig with --file"
              .formatted(api.name(), role.title(), name));
    }
    return KubeconfigCommand.issue(api, KubeconfigCommand.YEAR_HOURS).kubeconfig();
  }

  /** On both paths, the new kubeconfig is tested before it replaces a working one. */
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
