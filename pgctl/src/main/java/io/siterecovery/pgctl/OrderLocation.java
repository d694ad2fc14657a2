package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.failover.FailoverWatch;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The cluster and namespace in which Failovers of one group are made: on the target if it answers,
 * otherwise on the other site or the quorum cluster.
 */
record OrderLocation(ApiServer api, String namespace, GroupName name, Optional<Group> group) {

    /** The control plane answers within a second, or when the loss of a site is confirmed. */
    private static final Duration PREFLIGHT = Duration.ofSeconds(90);

    /** After this time without a result, pgctl looks for the cause. */
    private static final Duration FIRST_STATUS = Duration.ofSeconds(3);

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** Tells apart dry runs of one group within a second. */
    private static final AtomicInteger DRY_RUNS = new AtomicInteger();

    /** The workload cluster that shows the group. */
    static OrderLocation of(Site site, Group group) {
        return new OrderLocation(
                site.api(), group.namespace(), group.groupName(), Optional.of(group));
    }

    /**
     * Finds the location.
     *
     * @param target as the user typed it
     * @throws Failure if no cluster answers, or none has the group
     */
    static OrderLocation find(Connection clusters, GroupName name, String target) {
        Optional<Site> aim = clusters.site(target);
        List<Site> sites =
                clusters.sites().stream()
                        .filter(
                                site ->
                                        clusters.deployment == null
                                                || site.role() == Site.Role.QUORUM
                                                || site.role() == Site.Role.GIVEN)
                        .sorted(
                                Comparator.comparingInt(
                                        site ->
                                                aim.filter(site::equals).isPresent()
                                                        ? 0
                                                        : site.hasWorkloads() ? 1 : 2))
                        .toList();
        if (sites.isEmpty()) {
            throw Failure.configuration(
                    "--deployment needs the quorum cluster. Add it with pgctl config add-cluster --role quorum");
        }
        return first(clusters, sites, name);
    }

    /** The first workload cluster that has the group. */
    static OrderLocation atSite(Connection clusters, GroupName name) {
        List<Site> sites = clusters.workloads();
        return first(clusters, sites.isEmpty() ? clusters.sites() : sites, name);
    }

    private static OrderLocation first(Connection clusters, List<Site> sites, GroupName name) {
        List<Failure> failures = new ArrayList<>();
        for (Site site : sites) {
            // A group that both sites lack is not theirs, whatever other deployments have.
            if (!site.hasWorkloads() && allLack(failures)) {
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
        // A cluster that rejects pgctl may have the group. An unreachable one is reported last.
        Failure first =
                failures.stream()
                        .min(
                                Comparator.comparingInt(
                                        e ->
                                                e.isRejection()
                                                        ? 0
                                                        : e.kind() == Failure.Kind.NOT_FOUND
                                                                ? 1
                                                                : 2))
                        .orElseThrow();
        throw first.kind() == Failure.Kind.NOT_FOUND
                ? new Failure(first.kind(), unknown(clusters, name))
                : first;
    }

    private static boolean allLack(List<Failure> failures) {
        return !failures.isEmpty()
                && failures.stream().allMatch(e -> e.kind() == Failure.Kind.NOT_FOUND);
    }

    private static OrderLocation at(Connection clusters, Site site, GroupName name) {
        ApiServer api = site.api();
        String deployment = clusters.deployment;
        // Only the quorum cluster knows which deployment a group belongs to.
        if (site.hasWorkloads() && deployment == null) {
            try {
                JsonNode found =
                        api.get(
                                ApiServer.path(
                                        ResourceKind.PROTECTION_GROUP,
                                        name.namespace(),
                                        name.name()));
                return of(site, new Group(site.name(), found));
            } catch (Failure e) {
                if (site.role() != Site.Role.GIVEN || e.kind() != Failure.Kind.NOT_FOUND) {
                    throw e;
                }
            }
        }
        String chosen = DeploymentChoice.ofGroup(clusters, site, name);
        return new OrderLocation(api, "dr-" + chosen, name, Optional.empty());
    }

    /** The group's deployment; empty if the user may not read it here. */
    Optional<String> deployment() {
        return central()
                ? Optional.of(namespace.replaceFirst("^dr-", ""))
                : group.flatMap(found -> DeploymentChoice.inToken(api, found));
    }

    /** The message for an unknown group, with groups of the same name in other namespaces. */
    static String unknown(Connection clusters, GroupName name) {
        Set<String> namesakes = new LinkedHashSet<>();
        for (Site site : clusters.workloads()) {
            try {
                for (JsonNode group : site.api().list(ResourceKind.PROTECTION_GROUP, null)) {
                    JsonNode metadata = group.path("metadata");
                    if (metadata.path("name").asText().equals(name.name())) {
                        namesakes.add(metadata.path("namespace").asText());
                    }
                }
            } catch (Failure e) {
                // Without an answer, the message only lacks this hint.
            }
        }
        namesakes.remove(name.namespace());
        return "there is no ProtectionGroup "
                + name.name()
                + " in namespace "
                + name.namespace()
                + (clusters.deployment == null ? "" : " of deployment " + clusters.deployment)
                + (namesakes.isEmpty()
                        ? ". All groups: pgctl get pg -A"
                        : ". There is one in "
                                + String.join(", ", namesakes)
                                + ": add -n "
                                + namesakes.iterator().next());
    }

    /** A name with the group, the kind of order and the time. */
    static String orderName(String group, String what) {
        return group + "-" + what + "-" + TIME.format(Instant.now());
    }

    /** True if this is {@code dr-<deployment>} on the quorum cluster. */
    boolean central() {
        return !namespace.equals(name.namespace());
    }

    /**
     * Creates a Failover. If the answer is lost, the call is repeated. The API server recognizes
     * the order by its name.
     *
     * @return its name
     */
    String order(Wish wish, Settings settings) {
        String failover =
                wish.dryRun()
                        ? orderName(name.name(), "dry-run") + "-" + DRY_RUNS.incrementAndGet()
                        : orderName(name.name(), "failover");
        return create(failover, wish.spec(name, central()), settings);
    }

    String create(String failover, FailoverSpec spec, Settings settings) {
        ObjectNode order = ResourceJson.mapper().createObjectNode();
        order.put("apiVersion", ResourceKind.FAILOVER.apiVersion());
        order.put("kind", ResourceKind.FAILOVER.kind());
        ObjectNode metadata = order.putObject("metadata");
        metadata.put("name", failover);
        metadata.put("namespace", namespace);
        ObjectNode annotations = metadata.putObject("annotations");
        Settings.TIMEOUTS.forEach(
                timeout -> {
                    Integer seconds = settings.seconds(timeout.getKey());
                    if (seconds != null) {
                        annotations.put(ApiGroups.PREFIX + timeout.getKey(), seconds.toString());
                    }
                });
        api.user().ifPresent(user -> annotations.put(ApiGroups.ORDERED_BY, user));
        order.set("spec", ResourceJson.write(spec));
        try {
            api.create(ApiServer.path(ResourceKind.FAILOVER, namespace), order);
        } catch (Failure e) {
            if (e.kind() != Failure.Kind.UNREACHABLE) {
                throw e;
            }
            try {
                api.create(ApiServer.path(ResourceKind.FAILOVER, namespace), order);
            } catch (Failure again) {
                if (again.kind() != Failure.Kind.ALREADY_EXISTS) {
                    throw again;
                }
            }
        }
        return failover;
    }

    /**
     * Makes a dry run, which checks everything that the order will check.
     *
     * @param waiting called with the reason while there is no answer
     * @param limit seconds that the user wants to wait at most; null for no such limit
     * @param keep whether the dry run stays in the list of Failovers
     * @throws Failure if no control plane answers
     */
    FailoverStatus ask(
            Wish wish,
            Connection clusters,
            Consumer<String> waiting,
            @Nullable Integer limit,
            boolean keep) {
        long seconds = Math.min(PREFLIGHT.toSeconds(), limit == null ? Long.MAX_VALUE : limit);
        String question = order(wish.asDryRun(), clusters.settings());
        long began = System.nanoTime();
        Optional<Failure> cause = Optional.empty();
        for (long left = seconds;
                left > 0 && cause.isEmpty();
                left = seconds - FailoverWatch.secondsSince(began)) {
            AtomicBoolean handled = new AtomicBoolean();
            Optional<FailoverStatus> answer =
                    watch(question)
                            .untilEnd(
                                    status -> {
                                        handled.set(status.step() != null);
                                        waiting.accept(
                                                Objects.requireNonNullElse(
                                                        status.message(), "checking"));
                                    },
                                    waiting,
                                    Duration.ofSeconds(Math.min(left, FIRST_STATUS.toSeconds())));
            if (answer.isPresent()) {
                if (!keep) {
                    forget(question);
                }
                return answer.get();
            }
            cause = handled.get() ? Optional.empty() : ControlPlaneCheck.cause(clusters, this);
        }
        forget(question);
        throw cause.orElseGet(
                () ->
                        new Failure(
                                Failure.Kind.UNREACHABLE,
                                "nothing was changed: no control plane has answered for "
                                        + seconds
                                        + " s. See: pgctl status"));
    }

    FailoverWatch watch(String failover) {
        return new FailoverWatch(api, namespace, failover);
    }

    /** Deletes a dry run that the user has not ordered explicitly. */
    private void forget(String failover) {
        try {
            api.delete(ApiServer.path(ResourceKind.FAILOVER, namespace, failover));
        } catch (Failure e) {
            // A remaining dry run does no harm.
        }
    }

    /** The user's order for a group. */
    record Wish(
            String target,
            boolean emergency,
            boolean force,
            boolean partial,
            boolean dryRun,
            @Nullable String reason) {

        Wish asDryRun() {
            return new Wish(target, emergency, force, partial, true, reason);
        }

        Wish forced() {
            return new Wish(target, emergency, true, partial, dryRun, reason);
        }

        Wish to(String other) {
            return new Wish(other, emergency, force, partial, dryRun, reason);
        }

        FailoverSpec spec(GroupName group, boolean central) {
            return new FailoverSpec(
                    group.name(),
                    central ? group.namespace() : null,
                    target,
                    emergency ? "emergency" : null,
                    force ? true : null,
                    reason,
                    dryRun ? true : null,
                    null,
                    partial ? "Allow" : null);
        }
    }
}
