package io.siterecovery.pgctl.operation;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverSpecBuilder;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Settings;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.resource.DeploymentChoice;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.Groups;
import io.siterecovery.pgctl.resource.UserRequests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates and watches the Failovers of one group in a given cluster and namespace. The target
 * cluster is preferred; if it is unreachable, the other site or the quorum cluster is used.
 */
public record FailoverLocation(
    ApiServer api, String namespace, GroupName name, Optional<Group> group) {

  /** A dry run normally takes a second, but may have to wait until a site loss is confirmed. */
  private static final Duration PREFLIGHT = Duration.ofSeconds(90);

  /** If there is no result after this long, pgctl diagnoses the control plane. */
  private static final Duration FIRST_STATUS = Duration.ofSeconds(3);

  /** Keeps the names of dry runs unique within one second. */
  private static final AtomicInteger DRY_RUNS = new AtomicInteger();

  /** Uses the workload cluster from which the group was read. */
  public static FailoverLocation of(Site site, Group group) {
    return new FailoverLocation(
        site.api(), group.namespace(), group.groupName(), Optional.of(group));
  }

  /**
   * Selects the cluster on which to create the group's Failovers.
   *
   * @param target the target cluster as the user specified it
   * @throws Failure if no cluster is reachable, or none has the group
   */
  public static FailoverLocation find(Connection clusters, GroupName name, String target) {
    Optional<Site> targetSite = clusters.site(target);
    List<Site> sites =
        clusters.sites().stream()
            .filter(site ->
                clusters.deployment == null
                    || site.role() == Site.Role.QUORUM
                    || site.role() == Site.Role.GIVEN)
            .sorted(
                Comparator.comparingInt(site ->
                    targetSite.filter(site::equals).isPresent() ? 0 : site.hasWorkloads() ? 1 : 2))
            .toList();
    if (sites.isEmpty()) {
      throw Failure.configuration(
          "--deployment requires the quorum cluster. Register it with pgctl config add-cluster --role quorum");
    }
    return first(clusters, sites, name);
  }

  /** The first workload cluster that has the group. */
  public static FailoverLocation atSite(Connection clusters, GroupName name) {
    List<Site> sites = clusters.workloads();
    return first(clusters, sites.isEmpty() ? clusters.sites() : sites, name);
  }

  private static FailoverLocation first(Connection clusters, List<Site> sites, GroupName name) {
    List<Failure> failures = new ArrayList<>();
    for (Site site : sites) {
      // If neither site has the group, a match on the quorum cluster belongs to another
      // deployment.
      if (!site.hasWorkloads() && allNotFound(failures)) {
        break;
      }
      try {
        return at(clusters, site, name);
      } catch (Failure e) {
        if (e.kind() == Failure.Kind.CONFLICT) {
          throw e;
        }
        failures.add(e);
      }
    }
    // Report a rejection first, since that cluster may have the group, and unreachability last.
    Failure first =
        failures.stream()
            .min(
                Comparator.comparingInt(
                    e -> e.isRejection() ? 0 : e.kind() == Failure.Kind.NOT_FOUND ? 1 : 2))
            .orElseThrow();
    throw first.kind() == Failure.Kind.NOT_FOUND
        ? new Failure(first.kind(), Groups.notFoundMessage(clusters, name))
        : first;
  }

  private static boolean allNotFound(List<Failure> failures) {
    return !failures.isEmpty()
        && failures.stream().allMatch(e -> e.kind() == Failure.Kind.NOT_FOUND);
  }

  private static FailoverLocation at(Connection clusters, Site site, GroupName name) {
    ApiServer api = site.api();
    String deployment = clusters.deployment;
    // Only the quorum cluster knows which deployment a group belongs to.
    if (site.hasWorkloads() && deployment == null) {
      try {
        JsonNode found =
            api.get(ApiServer.path(ResourceKind.PROTECTION_GROUP, name.namespace(), name.name()));
        return of(site, new Group(site.name(), found));
      } catch (Failure e) {
        if (site.role() != Site.Role.GIVEN || e.kind() != Failure.Kind.NOT_FOUND) {
          throw e;
        }
      }
    }
    String chosen = DeploymentChoice.ofGroup(clusters, site, name);
    return new FailoverLocation(api, "dr-" + chosen, name, Optional.empty());
  }

  /** The group's deployment; empty if the user may not read it here. */
  public Optional<String> deployment() {
    return isOnQuorumCluster()
        ? Optional.of(namespace.replaceFirst("^dr-", ""))
        : group.flatMap(found -> DeploymentChoice.inToken(api, found));
  }

  /** True if the Failovers are created in {@code dr-<deployment>} on the quorum cluster. */
  public boolean isOnQuorumCluster() {
    return !namespace.equals(name.namespace());
  }

  /**
   * Creates a Failover, retrying once if the response is lost. The fixed name makes the retry
   * idempotent.
   *
   * @return its name
   */
  public String submit(FailoverRequest request, Settings settings) {
    String failover =
        request.dryRun()
            ? UserRequests.generateName(name.name(), "dry-run") + "-" + DRY_RUNS.incrementAndGet()
            : UserRequests.generateName(name.name(), "failover");
    return create(failover, request.spec(name, isOnQuorumCluster()), settings);
  }

  public String create(String failover, FailoverSpec spec, Settings settings) {
    UserRequests.create(
        api,
        ResourceKind.FAILOVER,
        UserRequests.manifest(
            ResourceKind.FAILOVER,
            namespace,
            failover,
            UserRequests.timeouts(settings),
            ResourceJson.write(spec)));
    return failover;
  }

  /**
   * Runs a dry run, which performs the same checks as the real failover.
   *
   * @param waiting receives the current status while there is no result
   * @param limit the user's timeout in seconds; null for none
   * @param keep whether to keep the dry run's Failover afterwards
   * @throws Failure if the control plane does not respond
   */
  public FailoverStatus dryRun(
      FailoverRequest request,
      Connection clusters,
      Consumer<String> waiting,
      @Nullable Integer limit,
      boolean keep) {
    long seconds = Math.min(PREFLIGHT.toSeconds(), limit == null ? Long.MAX_VALUE : limit);
    String dryRun = submit(request.asDryRun(), clusters.settings());
    long began = System.nanoTime();
    Optional<Failure> cause = Optional.empty();
    for (long left = seconds;
        left > 0 && cause.isEmpty();
        left = seconds - FailoverWatch.secondsSince(began)) {
      AtomicBoolean handled = new AtomicBoolean();
      Optional<FailoverStatus> result =
          watch(dryRun)
              .untilEnd(
                  status -> {
                    handled.set(status.step() != null);
                    waiting.accept(
                        Objects.requireNonNullElse(status.message(), "running pre-flight checks"));
                  },
                  waiting,
                  Duration.ofSeconds(Math.min(left, FIRST_STATUS.toSeconds())));
      if (result.isPresent()) {
        if (!keep) {
          deleteDryRun(dryRun);
        }
        return result.get();
      }
      cause = handled.get() ? Optional.empty() : ControlPlaneCheck.cause(clusters, this);
    }
    deleteDryRun(dryRun);
    throw cause.orElseGet(() ->
        new Failure(
            Failure.Kind.UNREACHABLE,
            "nothing was changed: the control plane did not respond within "
                + seconds
                + " s. For details, run: pgctl status"));
  }

  public FailoverWatch watch(String failover) {
    return new FailoverWatch(api, namespace, failover);
  }

  /** Deletes a dry run that pgctl created for its own use. */
  private void deleteDryRun(String failover) {
    try {
      api.delete(ApiServer.path(ResourceKind.FAILOVER, namespace, failover));
    } catch (Failure e) {
      // A leftover dry run is harmless.
    }
  }

  /** The failover that the user has requested for a group. */
  public record FailoverRequest(
      String target,
      boolean emergency,
      boolean force,
      boolean partial,
      boolean dryRun,
      @Nullable String reason,
      FailoverSpec.@Nullable FromSnapshot fromSnapshot) {

    public FailoverRequest(
        String target,
        boolean emergency,
        boolean force,
        boolean partial,
        boolean dryRun,
        @Nullable String reason) {
      this(target, emergency, force, partial, dryRun, reason, null);
    }

    FailoverRequest asDryRun() {
      return new FailoverRequest(target, emergency, force, partial, true, reason, fromSnapshot);
    }

    public FailoverRequest forced() {
      return new FailoverRequest(target, emergency, true, partial, dryRun, reason, fromSnapshot);
    }

    public FailoverRequest to(String other) {
      return new FailoverRequest(other, emergency, force, partial, dryRun, reason, fromSnapshot);
    }

    public FailoverSpec spec(GroupName group, boolean central) {
      return FailoverSpecBuilder.builder()
          .protectionGroup(group.name())
          .protectionGroupNamespace(central ? group.namespace() : null)
          .targetCluster(target)
          .failoverType(emergency ? "emergency" : null)
          .force(force ? true : null)
          .reason(reason)
          .dryRun(dryRun ? true : null)
          .partial(partial ? "Allow" : null)
          .fromSnapshot(fromSnapshot)
          .build();
    }
  }
}
