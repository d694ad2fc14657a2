package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus.StepState;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.FailoverLocation.FailoverRequest;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;

/**
 * Requests the failovers of a command with {@code --all} as one RecoveryRun for each deployment, so
 * that there is one record and one report. A run is never a precondition: the caller creates plain
 * Failovers for the groups that no run has taken.
 */
final class SiteRun {

    /** A control plane that knows runs accepts one within a second. An older one never does. */
    private static final Duration ACCEPT_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    /** A Failover that has been created. */
    record Started(FailoverLocation location, String failover) {}

    /** The groups of one run have the same request, except for {@code force}. */
    private record Batch(String namespace, FailoverRequest request) {}

    private final Connection clusters;
    private final ApiServer quorum;
    private final Batch batch;
    private final Map<Group, FailoverRequest> requests;

    private SiteRun(
            Connection clusters,
            ApiServer quorum,
            Batch batch,
            Map<Group, FailoverRequest> requests) {
        this.clusters = clusters;
        this.quorum = quorum;
        this.batch = batch;
        this.requests = requests;
    }

    /**
     * @param requests in priority order
     * @return the groups that runs have taken
     */
    static Map<Group, Started> start(
            Connection clusters, Overview overview, Map<Group, FailoverRequest> requests) {
        Optional<Site> quorum =
                overview.replies().stream()
                        .filter(
                                reply ->
                                        reply.site().role() == Site.Role.QUORUM
                                                && reply.failure().isEmpty())
                        .map(ClusterReply::site)
                        .findFirst();
        if (quorum.isEmpty()) {
            return Map.of();
        }
        Map<Batch, Map<Group, FailoverRequest>> batches = new LinkedHashMap<>();
        requests.forEach(
                (group, request) ->
                        // If pgctl uses other names for the clusters, the deployment may be another
                        // tenant's.
                        overview.zone(group)
                                .filter(zone -> zone.sites().contains(group.cluster()))
                                .ifPresent(
                                        zone ->
                                                batches.computeIfAbsent(
                                                                new Batch(
                                                                        zone.namespace(),
                                                                        shared(zone, request)),
                                                                _ -> new LinkedHashMap<>())
                                                        .put(group, request)));
        Map<Group, Started> started = new HashMap<>();
        ClusterSurvey.inParallel(
                        batches.entrySet().stream()
                                .filter(
                                        batch ->
                                                batch.getValue().size()
                                                        <= RecoveryPlanSpec.MAX_GROUPS)
                                .<Callable<Map<Group, Started>>>map(
                                        batch ->
                                                new SiteRun(
                                                                clusters,
                                                                quorum.get().api(),
                                                                batch.getKey(),
                                                                batch.getValue())
                                                        ::start)
                                .toList())
                .forEach(started::putAll);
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

    private Map<Group, Started> start() {
        String name =
                "%s-%.4s"
                        .formatted(
                                FailoverLocation.generateName(
                                        "site",
                                        batch.request().emergency() ? "emergency" : "planned"),
                                UUID.randomUUID());
        Optional<StoredRun> run;
        try {
            run =
                    awaitFailovers(
                            StoredRun.create(
                                    quorum, batch.namespace(), name, spec(), clusters.settings()));
        } catch (Failure e) {
            // The CRD or the permission may be missing. If the run exists after all, each group's
            // lock still admits only one Failover.
            return Map.of();
        }
        Map<String, String> children = new HashMap<>();
        run.map(StoredRun::steps).orElse(List.of()).stream()
                .filter(step -> step.childUid() != null)
                .forEach(step -> children.put(step.name(), step.child()));
        Map<Group, Started> started = new HashMap<>();
        for (Group group : requests.keySet()) {
            String child = children.get(group.id());
            if (child != null) {
                started.put(
                        group,
                        new Started(
                                new FailoverLocation(
                                        quorum,
                                        batch.namespace(),
                                        group.groupName(),
                                        Optional.empty()),
                                child));
            }
        }
        if (!started.isEmpty()) {
            clusters.terminal()
                    .println(
                            "Created run %s in deployment %s"
                                    .formatted(name, batch.namespace().replaceFirst("^dr-", "")));
        }
        return started;
    }

    private ObjectNode spec() {
        FailoverRequest request = batch.request();
        ObjectNode spec =
                ResourceJson.mapper()
                        .createObjectNode()
                        .put(
                                "type",
                                request.emergency()
                                        ? RecoveryRunSpec.EMERGENCY
                                        : RecoveryRunSpec.PLANNED)
                        .put("targetCluster", request.target())
                        .put("partial", request.partial());
        if (request.reason() != null) {
            spec.put("reason", request.reason());
        }
        ArrayNode groups = spec.putArray("groups");
        requests.forEach(
                (group, own) ->
                        groups.addObject()
                                .put("namespace", group.namespace())
                                .put("name", group.groupName().name())
                                .put("force", own.force()));
        return spec;
    }

    private Optional<StoredRun> awaitFailovers(StoredRun run) {
        Optional<StoredRun> started =
                run.until(SiteRun::hasCreatedFailovers, _ -> {}, ACCEPT_TIMEOUT);
        return started.isPresent() || withdraw(run)
                ? started
                : run.until(SiteRun::hasCreatedFailovers, _ -> {}, START_TIMEOUT);
    }

    private static boolean hasCreatedFailovers(StoredRun run) {
        return run.hasEnded()
                || (run.status().committedAt() != null
                        && run.steps().stream()
                                .noneMatch(
                                        step ->
                                                step.state() == StepState.RUNNING
                                                        && step.childUid() == null));
    }

    /**
     * A run acts only after it has stored a status, so one that is deleted unchanged has done
     * nothing.
     */
    private boolean withdraw(StoredRun run) {
        StoredRun now = new StoredRun(quorum, quorum.get(run.path()));
        if (now.status().phase() != null) {
            return false;
        }
        try {
            quorum.deleteUnchanged(run.path(), now.resource().path("metadata"));
            return true;
        } catch (Failure e) {
            if (e.kind() != Failure.Kind.CONFLICT) {
                throw e;
            }
            return false;
        }
    }
}
