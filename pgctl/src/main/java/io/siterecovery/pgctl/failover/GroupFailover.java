package io.siterecovery.pgctl.failover;

import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.operation.FailoverLocation;
import io.siterecovery.pgctl.operation.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.operation.FailoverOptions;
import io.siterecovery.pgctl.operation.FailoverSummary;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.operation.SourceConfirmation;
import io.siterecovery.pgctl.operation.VmPreview;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.Groups;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Fails over one group: runs a dry run, asks for confirmation, creates the Failover and watches it.
 */
final class GroupFailover {

  private static final String UNREACHABLE = "NotAnswering";

  private final FailoverOptions options;
  private final Connection clusters;
  private final Terminal terminal;
  private final GroupName group;
  private final boolean choosesSurvivor;
  private FailoverRequest request;

  /**
   * @param to null for the DR site or, in an emergency, the surviving site
   */
  GroupFailover(FailoverOptions options, String group, @Nullable String to, boolean emergency) {
    String target = to == null ? "dr" : to;
    this.choosesSurvivor = to == null && emergency;
    this.options = options;
    this.clusters = options.clusters;
    this.terminal = clusters.terminal();
    this.group = GroupName.of(group, options.clusters.namespace());
    this.request =
        new FailoverRequest(
            // Send the role, because the deployment and pgctl may name the clusters
            // differently.
            clusters
                .site(target)
                .filter(site -> site.role() != Site.Role.GIVEN)
                .map(site -> site.role().value())
                .orElse(target),
            emergency,
            options.force,
            options.partial,
            options.dryRun,
            options.reason);
  }

  /** Returns the exit code. */
  int run() {
    FailoverLocation location = FailoverLocation.find(clusters, group, request.target());
    if (options.dryRun) {
      terminal.success("Dry run mode - no changes will be made");
      printDeployment(location);
    }
    FailoverStatus preflight = check(location);
    if (options.dryRun) {
      return new DryRun(clusters, location, request).report(preflight);
    }
    boolean confirms =
        request.emergency() && !request.force() && needsConfirmation(preflight) && asks();
    if (confirms) {
      request = request.forced();
      preflight = dryRun(location, request);
    }
    FailoverSummary summary = new FailoverSummary(terminal, group, request, location);
    if (!Outcome.isCompleted(preflight)) {
      return summary.refused(preflight);
    }
    describe(location, preflight);
    if (!(confirms ? confirmsSource(preflight) : isConfirmed(preflight))) {
      return ExitCodes.FAILED;
    }
    String failover;
    FailoverLocation preferred = primaryIfPlanned(location);
    try {
      failover = preferred.submit(request, clusters.settings());
      location = preferred;
    } catch (Failure e) {
      if (e.kind() != Failure.Kind.FORBIDDEN || preferred.api().equals(location.api())) {
        throw e;
      }
      failover = location.submit(request, clusters.settings());
    }
    if (options.noWait) {
      terminal.success("Created failover/" + failover);
      terminal.println("  Watch progress:  " + summary.command("watch " + failover));
      return Outcome.SUCCEEDED.code();
    }
    terminal.println(
        terminal.dim("To cancel before step 3, run: " + summary.command("cancel " + failover)));
    return new FailoverMonitor(clusters, location, request, options.timeout).follow(failover);
  }

  /** Tries both directions, because only the control plane knows for certain which site is lost. */
  private FailoverStatus check(FailoverLocation location) {
    FailoverStatus toDr = dryRun(location, request);
    if (!choosesSurvivor || !Outcome.reason(toDr).equals(UNREACHABLE)) {
      return toDr;
    }
    FailoverStatus toPrimary = dryRun(location, request.to("primary"));
    if (Outcome.reason(toPrimary).equals(UNREACHABLE)) {
      return toDr;
    }
    request = request.to("primary");
    return toPrimary;
  }

  private FailoverStatus dryRun(FailoverLocation location, FailoverRequest request) {
    try (ProgressPrinter printer = new ProgressPrinter(terminal, "running pre-flight checks")) {
      return location.dryRun(request, clusters, printer::update, options.timeout, options.dryRun);
    }
  }

  /** Users run {@code kubectl get failovers} on the primary cluster, so planned ones go there. */
  private FailoverLocation primaryIfPlanned(FailoverLocation otherwise) {
    return clusters
        .site(Site.Role.PRIMARY)
        .filter(_ -> !request.emergency() && !otherwise.isOnQuorumCluster())
        .flatMap(site -> Groups.find(site, group).map(found -> FailoverLocation.of(site, found)))
        .orElse(otherwise);
  }

  private void describe(FailoverLocation location, FailoverStatus preflight) {
    String source = Objects.requireNonNullElse(preflight.sourceCluster(), "?");
    String target = Objects.requireNonNullElse(preflight.targetCluster(), request.target());
    terminal.warning("FAILOVER OPERATION");
    terminal.println(
        "Protection Group: " + group.name() + " (namespace " + group.namespace() + ")");
    printDeployment(location);
    terminal.println("Source: " + source + running(location, source));
    terminal.println("Target: " + target);
    FailoverSummary.forecast(terminal, group, preflight);
    terminal.println("This will:");
    terminal.println("1. Stop VMs on " + source);
    terminal.println("2. Wait for DRBD locks to release");
    terminal.println("3. Start VMs on " + target);
  }

  private void printDeployment(FailoverLocation location) {
    location.deployment().ifPresent(name -> terminal.println("Deployment: " + name));
  }

  private String running(FailoverLocation location, String source) {
    return clusters.workloads().stream()
        .flatMap(site -> Groups.find(site, group).stream())
        .filter(observed -> observed.cluster().equals(source))
        .findFirst()
        .map(observed -> " (" + observed.running() + " VMs running)")
        .orElseGet(() ->
            location
                .group()
                .filter(_ -> request.emergency())
                .map(observed -> " (" + observed.size() + " VMs, unreachable)")
                .orElse(""));
  }

  /** A lost node of a running site is confirmed with its taint, or with {@code --force}. */
  private static boolean needsConfirmation(FailoverStatus preflight) {
    return !Outcome.reason(preflight).equals("HostLost")
        && VmPreview.of(preflight, List.of()).stream()
            .anyMatch(vm -> vm.kind() == VmPreview.Kind.NEEDS_CONFIRMATION);
  }

  /** Flags that answer the prompt never confirm that a site is off. */
  private boolean asks() {
    return !options.yes && !options.acceptLoss && terminal.interactive();
  }

  private boolean confirmsSource(FailoverStatus preflight) {
    int vms = VmPreview.of(preflight, List.of()).size() - Outcome.notRecovered(preflight).size();
    SourceConfirmation.warn(terminal);
    return terminal.ask(
        SourceConfirmation.question(
            "Recover %s on %s?".formatted(UserText.count(vms, "VM"), preflight.targetCluster()),
            String.valueOf(preflight.sourceCluster())));
  }

  private boolean isConfirmed(FailoverStatus preflight) {
    boolean lossless =
        preflight.dataLoss() == null || preflight.dataLoss().verdict().equals("NoLoss");
    if (options.acceptLoss || (options.yes && lossless)) {
      return true;
    }
    if (!terminal.interactive()) {
      terminal.confirmationRequired(
          lossless ? "--yes" : "--accept-loss. " + DataLossText.sentence(preflight));
      return false;
    }
    return terminal.confirm("Continue?");
  }
}
