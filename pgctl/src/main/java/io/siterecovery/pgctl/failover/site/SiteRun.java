package io.siterecovery.pgctl.failover.site;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.failover.site.SiteCatalog.Home;
import io.siterecovery.pgctl.operation.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.operation.FailoverOptions;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.StoredPlan;
import io.siterecovery.pgctl.resource.StoredRun;
import io.siterecovery.pgctl.resource.UserRequests;
import io.siterecovery.pgctl.resource.Zone;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/**
 * Requests a site recovery: a RecoveryRun that lists the previewed groups, each with its plan. The
 * control plane does the rest. A run is never a precondition, so the caller creates plain Failovers
 * for the groups whose run is refused.
 *
 * <p>The console does the same in {@code site-runs.ts}. Both are tested against {@code
 * site-runs.json}.
 */
record SiteRun(FailoverOptions options, SiteCatalog catalog) {

  /** The groups of one run have the same request, except for {@code force}. */
  private record Batch(Home home, FailoverRequest request) {}

  /**
   * @param runs the runs that were created, each with its groups
   * @param uncertain the groups whose run may exist. Plain Failovers would overtake its stages
   */
  record Started(Map<StoredRun, List<Group>> runs, List<Group> uncertain) {}

  /**
   * @param requests in priority order
   */
  Started start(Map<Group, FailoverRequest> requests) {
    Map<Batch, List<Group>> batches = new LinkedHashMap<>();
    requests.forEach((group, request) ->
        catalog
            .home(group)
            .map(home -> new Batch(home, shared(home.zone(), request)))
            .ifPresent(batch -> batches.computeIfAbsent(batch, _ -> new ArrayList<>()).add(group)));
    Started started = new Started(new LinkedHashMap<>(), new ArrayList<>());
    batches.forEach((batch, groups) -> {
      for (List<Group> part : split(groups, this::planName)) {
        create(batch, part, requests, started);
      }
    });
    return started;
  }

  private static FailoverRequest shared(Zone zone, FailoverRequest request) {
    return new FailoverRequest(
        zone.resolve(request.target()),
        request.emergency(),
        false,
        request.partial(),
        false,
        request.reason());
  }

  /** Keeps each run within its limits, and the groups of a plan in one run. */
  static <G> List<List<G>> split(List<G> groups, Function<G, Optional<String>> planName) {
    Map<Object, List<G>> units = new LinkedHashMap<>();
    groups.forEach(group ->
        units
            .computeIfAbsent(
                planName.apply(group).<Object>map(plan -> plan).orElse(group),
                _ -> new ArrayList<>())
            .add(group));
    List<List<G>> parts = new ArrayList<>();
    int plans = 0;
    for (List<G> unit : units.values()) {
      int own = planName.apply(unit.getFirst()).isPresent() ? 1 : 0;
      if (parts.isEmpty()
          || parts.getLast().size() + unit.size() > RecoveryPlanSpec.MAX_GROUPS
          || plans + own > RecoveryPlanSpec.MAX_STEPS) {
        parts.add(new ArrayList<>());
        plans = 0;
      }
      parts.getLast().addAll(unit);
      plans += own;
    }
    return parts;
  }

  private Optional<String> planName(Group group) {
    return catalog.plan(group).map(StoredPlan::name);
  }

  private void create(
      Batch batch, List<Group> groups, Map<Group, FailoverRequest> requests, Started started) {
    FailoverRequest request = batch.request();
    String type = request.emergency() ? RecoveryRunSpec.EMERGENCY : RecoveryRunSpec.PLANNED;
    ObjectNode spec =
        ResourceJson.mapper()
            .createObjectNode()
            .put("type", type)
            .put("targetCluster", request.target())
            .put("partial", request.partial());
    if (request.reason() != null) {
      spec.put("reason", request.reason());
    }
    if (options.isUnattended()) {
      spec.put("unattended", true);
    }
    ArrayNode listed = spec.putArray("groups");
    for (Group group : groups) {
      ObjectNode entry =
          listed
              .addObject()
              .put("namespace", group.namespace())
              .put("name", group.name())
              .put("force", Objects.requireNonNull(requests.get(group)).force());
      planName(group).ifPresent(plan -> entry.put("plan", plan));
    }
    String name = "%s-%.4s".formatted(UserRequests.generateName("site", type), UUID.randomUUID());
    Home home = batch.home();
    Terminal terminal = options.clusters.terminal();
    try {
      StoredRun run =
          StoredRun.create(
              home.api(), home.zone().namespace(), name, spec, options.clusters.settings());
      terminal.println("Created run %s in deployment %s".formatted(name, home.zone().deployment()));
      started.runs().put(run, groups);
    } catch (Failure e) {
      if (groups.stream().allMatch(group -> planName(group).isEmpty())) {
        // There is no order to keep, and each group's lock admits only one Failover.
        return;
      }
      if (e.isInconclusive()) {
        started.uncertain().addAll(groups);
        terminal.failure(
            "Run %s may or may not have been created: %s. Run this command again, which continues the run if it exists. To start the groups without their plans, add --ignore-plans"
                .formatted(name, e.sentence()));
      } else {
        terminal.warning(SiteCatalog.notFollowed(home, e.sentence()));
      }
    }
  }
}
