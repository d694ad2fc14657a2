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

/**
 * Requests a site recovery: a RecoveryRun that lists the previewed groups, each with its plan. The
 * control plane does the rest. A run is never a precondition, so the caller creates plain Failovers
 * for the groups whose run cannot be created.
 */
record SiteRun(FailoverOptions options, SiteCatalog catalog) {

  /** The groups of one run have the same request, except for {@code force}. */
  private record Batch(Home home, FailoverRequest request) {}

  /**
   * @param requests in priority order
   * @return the runs that were created, each with its groups
   */
  Map<StoredRun, List<Group>> start(Map<Group, FailoverRequest> requests) {
    Map<Batch, List<Group>> batches = new LinkedHashMap<>();
    requests.forEach(
        (group, request) ->
            catalog
                .home(group)
                .map(home -> new Batch(home, shared(home.zone(), request)))
                .ifPresent(
                    batch -> batches.computeIfAbsent(batch, _ -> new ArrayList<>()).add(group)));
    Map<StoredRun, List<Group>> runs = new LinkedHashMap<>();
    batches.forEach(
        (batch, groups) -> {
          for (List<Group> part : split(groups)) {
            create(batch, part, requests).ifPresent(run -> runs.put(run, part));
          }
        });
    return runs;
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
  private List<List<Group>> split(List<Group> groups) {
    Map<String, List<Group>> units = new LinkedHashMap<>();
    groups.forEach(
        group ->
            units
                .computeIfAbsent(planName(group).orElse(group.id()), _ -> new ArrayList<>())
                .add(group));
    List<List<Group>> parts = new ArrayList<>();
    int plans = 0;
    for (List<Group> unit : units.values()) {
      int own = planName(unit.getFirst()).isPresent() ? 1 : 0;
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

  private Optional<StoredRun> create(
      Batch batch, List<Group> groups, Map<Group, FailoverRequest> requests) {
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
      return Optional.of(run);
    } catch (Failure e) {
      // If the run exists after all, each group's lock still admits only one Failover.
      if (groups.stream().anyMatch(group -> planName(group).isPresent())) {
        terminal.warning(SiteCatalog.notFollowed(home, e.sentence()));
      }
      return Optional.empty();
    }
  }
}
