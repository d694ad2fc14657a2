package io.siterecovery.pgctl.failover.site;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.SiteRecoveries;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.RecoveryRunStatus.Step;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.RbacPermission;
import io.siterecovery.pgctl.operation.FailoverOptions;
import io.siterecovery.pgctl.overview.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.overview.Overview;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.StoredPlan;
import io.siterecovery.pgctl.resource.StoredRun;
import io.siterecovery.pgctl.resource.Zone;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The plans and the open runs of the deployments that a command with {@code --all} concerns. What
 * cannot be read here never prevents a recovery: it becomes a warning in the preview.
 */
final class SiteCatalog {

  /** Where the runs of a deployment are stored. */
  record Home(ApiServer api, Zone zone) {}

  private final Overview overview;
  private final Map<String, Home> homes = new LinkedHashMap<>();

  /** By the namespace of the deployment and the group's ID. */
  private final Map<List<String>, StoredPlan> plans = new HashMap<>();

  private final List<StoredRun> openRuns = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  /** Knows no plans and no runs. */
  SiteCatalog(Overview overview) {
    this.overview = overview;
  }

  static SiteCatalog read(Overview overview, FailoverOptions options) {
    SiteCatalog catalog = new SiteCatalog(overview);
    String only = options.clusters.deployment;
    for (ClusterReply reply : overview.replies()) {
      reply.zones().stream()
          .filter(zone -> only == null || only.equals(zone.deployment()))
          .filter(zone -> overview.groups().stream().anyMatch(group -> catalog.isIn(zone, group)))
          .forEach(zone -> catalog.read(new Home(reply.site().api(), zone), !options.ignorePlans));
    }
    return catalog;
  }

  /** If pgctl uses other names for the clusters, the deployment may be another tenant's. */
  private boolean isIn(Zone zone, Group group) {
    return zone.sites().contains(group.cluster())
        && overview.zone(group).filter(own -> own.namespace().equals(zone.namespace())).isPresent();
  }

  private void read(Home home, boolean followsPlans) {
    String namespace = home.zone().namespace();
    homes.put(namespace, home);
    try {
      List<JsonNode> found =
          followsPlans ? home.api().list(ResourceKind.RECOVERY_PLAN, namespace) : List.of();
      if (found.isEmpty()
          || RbacPermission.to("create", ResourceKind.RECOVERY_RUN)
              .isGranted(home.api(), namespace)) {
        found.forEach(this::add);
      } else {
        warnings.add(notFollowed(home, "you may not create RecoveryRuns in " + namespace));
      }
    } catch (Failure e) {
      // Without the CRD, there are no plans.
      if (e.kind() != Failure.Kind.NOT_FOUND) {
        warnings.add(notFollowed(home, e.sentence()));
      }
    }
    try {
      home.api().list(ResourceKind.RECOVERY_RUN, namespace).stream()
          .map(run -> new StoredRun(home.api(), run))
          .filter(run -> !run.hasEnded())
          .forEach(this::add);
    } catch (Failure e) {
      if (e.kind() != Failure.Kind.NOT_FOUND && e.kind() != Failure.Kind.FORBIDDEN) {
        warnings.add(
            "The open runs of deployment %s cannot be listed: %s"
                .formatted(home.zone().deployment(), e.sentence()));
      }
    }
  }

  static String notFollowed(Home home, String why) {
    return "The recovery plans of deployment %s are not followed: %s"
        .formatted(home.zone().deployment(), why);
  }

  void add(JsonNode resource) {
    StoredPlan.of(resource)
        .ifPresentOrElse(
            plan ->
                plan.stages().stream()
                    .flatMap(stage -> stage.groups().stream())
                    .forEach(group -> plans.putIfAbsent(List.of(plan.namespace(), group), plan)),
            () ->
                warnings.add(
                    "Plan %s is not followed, because the control plane has not assigned it any groups yet. If this persists, upgrade the CRDs and the control plane"
                        .formatted(resource.at("/metadata/name").asText())));
  }

  /** A site recovery shows through the runs of its plans and its Failovers, unless it is halted. */
  void add(StoredRun run) {
    RecoveryRunSpec spec = run.spec();
    if (!Boolean.TRUE.equals(spec.dryRun())
        && !RecoveryRunSpec.TEST.equals(spec.type())
        && (!SiteRecoveries.includes(spec)
            || Boolean.TRUE.equals(run.status().needsConfirmation()))) {
      openRuns.add(run);
    }
  }

  Optional<Home> home(Group group) {
    return overview
        .zone(group)
        .filter(zone -> isIn(zone, group))
        .map(zone -> homes.get(zone.namespace()));
  }

  Optional<StoredPlan> plan(Group group) {
    return overview.zone(group).map(zone -> plans.get(List.of(zone.namespace(), group.id())));
  }

  List<StoredRun> openRuns() {
    return openRuns;
  }

  /** The open run that has yet to recover the group on this route. */
  Optional<StoredRun> runOf(Group group, SiteRoute route) {
    return openRuns.stream()
        .filter(run -> serves(run, group, route))
        .filter(run ->
            run.steps().stream().anyMatch(step -> step.name().equals(group.id()) && step.isOpen()))
        .findFirst();
  }

  /** Whether an open run goes where the route goes, so that the command continues it. */
  boolean continues(StoredRun run, SiteRoute route) {
    Set<String> names = run.steps().stream().map(Step::name).collect(Collectors.toSet());
    return overview.groups().stream()
        .anyMatch(group -> names.contains(group.id()) && serves(run, group, route));
  }

  /** An emergency relies on a planned run only after its commit, when it needs no source. */
  private boolean serves(StoredRun run, Group group, SiteRoute route) {
    RecoveryRunStatus status = run.status();
    return overview.zone(group).filter(zone -> zone.namespace().equals(run.namespace())).isPresent()
        && status.failure() == null
        && (status.committedAt() != null || !route.emergency())
        && status.sourceCluster() != null
        && status.targetCluster() != null
        && route.leaves(overview, group, status.sourceCluster())
        && route.reaches(overview, group, status.targetCluster());
  }

  /** Why plans are not followed for some of these groups. */
  List<String> warnings(List<Group> groups) {
    return groups.stream().allMatch(group -> home(group).isPresent())
        ? warnings
        : Stream.concat(
                warnings.stream(),
                Stream.of(
                    "Recovery plans are not followed, because pgctl cannot read the deployment on the quorum cluster. The groups start without their stages, hooks and approvals"))
            .toList();
  }
}
