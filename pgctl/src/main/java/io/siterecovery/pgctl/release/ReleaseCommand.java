package io.siterecovery.pgctl.release;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.DirectRelease;
import io.siterecovery.common.DirectRelease.Hold;
import io.siterecovery.common.SiteVms;
import io.siterecovery.model.GroupOwnershipSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.StartGuard;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.cli.IgnoredConsent;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectEdits;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.overview.ClusterSurvey;
import io.siterecovery.pgctl.overview.Overview;
import io.siterecovery.pgctl.resource.Zone;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pgctl release}: does for a site what the control plane does after each boot of a node. */
@Command(
    name = "release",
    description = {
      "Let protected VMs start after a node has booted while the control plane is down.",
      "pgctl checks the other site and the quorum cluster, and releases only the VMs that may run at this site. Requires permission to update the VMs' namespaces."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {"0:No VM is held any more.", "1:The command failed.", "4:Some VMs stay held."})
public final class ReleaseCommand implements Callable<Integer> {
  private static final int SOME_STAY_HELD = 4;

  @Parameters(paramLabel = "CLUSTER", description = "The site whose VMs are held.")
  private String cluster = "";

  @Option(names = "--dry-run", description = "Show the result without releasing any VMs.")
  private boolean dryRun;

  @Option(
      names = "--force",
      description =
          "If the other site cannot be checked, confirm that no VM has failed over to it.")
  private boolean force;

  @Mixin final IgnoredConsent consent = new IgnoredConsent();
  @Mixin private final Connection clusters;

  public ReleaseCommand() {
    this(new Connection());
  }

  ReleaseCommand(Connection clusters) {
    this.clusters = clusters;
  }

  @Override
  public Integer call() {
    clusters.useShortTimeout();
    Site site =
        clusters
            .site(cluster)
            .filter(Site::hasWorkloads)
            .orElseThrow(() ->
                new UsageError(
                    "CLUSTER must be %s, not %s"
                        .formatted(
                            String.join(
                                " or ", clusters.workloads().stream().map(Site::name).toList()),
                            Failure.quoted(cluster))));
    Terminal terminal = clusters.terminal();
    List<ClosedGuard> guards = ClosedGuard.at(site.api(), clusters.namespace);
    if (guards.isEmpty()) {
      terminal.success("No VMs are held on " + site.name());
      return 0;
    }
    Overview overview = new Overview(ClusterSurvey.of(clusters, clusters.namespace));
    List<Hold> remaining = new ArrayList<>();
    guards.forEach(
        guard -> remaining.addAll(release(site, guard, evidence(overview, site, guard))));
    if (remaining.stream().anyMatch(Hold::unverified)) {
      terminal.warning(
          "A VM that runs at both sites corrupts its data. If you are sure that the unchecked VMs have not failed over, run: "
              + clusters.scoped("pgctl release " + site.name() + " --force"));
    }
    return remaining.isEmpty() ? 0 : SOME_STAY_HELD;
  }

  /** Returns the holds of the VMs that would otherwise start. */
  private List<Hold> release(Site site, ClosedGuard closed, DirectRelease evidence) {
    StartGuard guard = closed.guard();
    Map<String, Hold> holds = evidence.holds(guard, closed.boots());
    holds.values().removeIf(hold -> force && hold.unverified());
    StartGuard next = new StartGuard(guard.vms(), closed.boots(), holds.keySet());
    if (!dryRun && !next.equals(guard)) {
      store(site, closed, next);
    }
    Terminal terminal = clusters.terminal();
    List<String> released =
        evidence.here().vms().keySet().stream()
            .filter(vm -> closed.holds(vm) && !next.holds(vm))
            .toList();
    if (!released.isEmpty()) {
      terminal.success(
          "%s %s in %s: %s"
              .formatted(
                  dryRun ? "Would release" : "Released",
                  UserText.count(released.size(), "VM"),
                  closed.namespace(),
                  UserText.names(released, vm -> vm)));
    }
    holds.keySet().retainAll(evidence.here().vms().keySet());
    holds.forEach((vm, hold) ->
        terminal.failure(
            "%s/%s stays held, because %s".formatted(closed.namespace(), vm, hold.why())));
    return List.copyOf(holds.values());
  }

  /** A guard that has changed since it was read has been decided again, on newer evidence. */
  private static void store(Site site, ClosedGuard closed, StartGuard next) {
    String deployment = closed.deployment();
    ObjectEdits.edit(
        site.api(),
        ApiServer.path(ResourceKind.NAMESPACE, null, closed.namespace()),
        namespace -> {
          if (!StartGuard.of(deployment, namespace).equals(Optional.of(closed.guard()))) {
            throw new Failure(
                Failure.Kind.REFUSED,
                "the start guard of namespace %s has just changed. Run the command again"
                    .formatted(closed.namespace()));
          }
          namespace
              .withObject("/metadata/annotations")
              .without(List.of(StartGuard.bootsKey(deployment), StartGuard.heldKey(deployment)));
          namespace.withObject("/metadata/annotations").setAll(annotations(next, deployment));
        },
        _ -> false);
  }

  private static ObjectNode annotations(StartGuard guard, String deployment) {
    return guard.patch(deployment).withObject("/metadata/annotations").removeNulls();
  }

  private static DirectRelease evidence(Overview overview, Site site, ClosedGuard guard) {
    SiteVms here = guard.vms(site.api());
    Optional<SiteVms> other =
        overview.survivors(site).stream()
            .filter(candidate -> hasGuard(candidate, guard))
            .findFirst()
            .map(there -> guard.vms(there.api()));
    Optional<Zone> zone =
        overview.zones().stream()
            .filter(one -> one.deployment().equals(guard.deployment()) && one.names(site))
            .filter(one ->
                other.isPresent()
                    || one.findings().stream()
                        .noneMatch(f -> f.reason().equals(DirectRelease.FROZEN)))
            .findFirst();
    return new DirectRelease(
        guard.deployment(),
        site.name(),
        here,
        other,
        zone.flatMap(one -> ownerships(overview, one, guard.namespace())));
  }

  /** Deployments that share this site can have different other sites. */
  private static boolean hasGuard(Site site, ClosedGuard guard) {
    return site.api()
        .find(ApiServer.path(ResourceKind.NAMESPACE, null, guard.namespace()))
        .flatMap(namespace -> StartGuard.of(guard.deployment(), namespace))
        .isPresent();
  }

  private static Optional<List<GroupOwnershipSpec>> ownerships(
      Overview overview, Zone zone, String namespace) {
    return overview.replies().stream()
        .filter(reply -> reply.zones().contains(zone))
        .findFirst()
        .map(quorum ->
            quorum.site().api().list(ResourceKind.GROUP_OWNERSHIP, zone.namespace()).stream()
                .map(stored ->
                    ResourceJson.read("spec", stored.path("spec"), GroupOwnershipSpec.class))
                .filter(ownership -> ownership.namespace().equals(namespace))
                .toList());
  }
}
