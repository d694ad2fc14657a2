package io.siterecovery.tests.scenarios;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Says what keeps the groups from being replicated, writing at one site and ready for a failover.
 * Meanwhile it acts as the runbook's administrator, and approves the repair of each split brain and
 * of replicas that differ.
 */
final class Settling {

  /** After a boot, a replica is StandAlone between its creation and its first connect. */
  private static final Duration COMING_UP = Duration.ofSeconds(15);

  private final Trial trial;
  private final Testbed bed;
  private final ManualResyncs resyncs;
  private final Map<Layout, Instant> standAloneSince = new HashMap<>();
  private final Map<Layout, Instant> differSince = new HashMap<>();
  private final Instant began = Instant.now();

  Settling(Trial trial, ManualResyncs resyncs) {
    this.trial = trial;
    this.resyncs = resyncs;
    bed = trial.bed();
  }

  Map<Layout, String> obstacles() {
    Map<Layout, String> running = trial.unfinished();
    Function<Layout, JsonNode> primary = bed.groups().at(Site.PRIMARY);
    Function<Layout, JsonNode> dr = bed.groups().at(Site.DR);
    Map<Layout, String> obstacles =
        trial.each(l ->
            Optional.ofNullable(running.get(l))
                .or(() -> unsettled(l, primary.apply(l), dr.apply(l))));
    return obstacles.isEmpty()
        ? bed.replicas().map(this::unreplicated).orElse(obstacles)
        : obstacles;
  }

  private Map<Layout, String> unreplicated(Replicas replicas) {
    Map<Layout, String> found = replicas.unreplicated(bed.layouts());
    if (!found.isEmpty()) {
      for (Layout layout : replicas.reconnectThirdSite(bed.layouts())) {
        trial.log(layout.label() + ": ran drbdsetup connect at the third site");
      }
    }
    return found;
  }

  private Optional<String> unsettled(Layout layout, JsonNode atPrimary, JsonNode atDr) {
    // A site that has just returned may show an old status.
    JsonNode latest =
        Stream.of(atPrimary, atDr)
            .max(Comparator.comparingLong(g -> g.at("/status/ownershipEpoch").asLong()))
            .orElseThrow();
    if (!latest.has("status")) {
      return Optional.of("the group has no status yet");
    }
    Optional<Site> active = bed.clusters().site(latest.at("/status/activeCluster").asText());
    if (active.isEmpty()) {
      return Optional.of(
          "no active site. "
              + Groups.condition(latest, "ValidationFailed").path("message").asText()
              + Groups.condition(latest, "Owned").path("message").asText());
    }
    JsonNode group = active.get() == Site.PRIMARY ? atPrimary : atDr;
    JsonNode reprotecting = Groups.condition(group, "Reprotecting");
    if (reprotecting.path("reason").asText().equals("StandAlone")) {
      JsonNode divergence = group.at("/status/virtualMachines/0/divergence");
      if (divergence.isMissingNode() ? staysStandAlone(layout) : divergence.hasNonNull("until")) {
        approve(layout, active.get(), divergence);
      }
      return Optional.of(reprotecting.path("message").asText());
    }
    standAloneSince.remove(layout);
    if (reprotecting.path("reason").asText().equals("ReplicasDiffer")) {
      // A repair that was not needed would hide whether the agents repair missed writes
      // unattended.
      if (differSince
          .computeIfAbsent(layout, _ -> Instant.now())
          .plus(COMING_UP)
          .isBefore(Instant.now())) {
        differSince.remove(layout);
        approve(layout, active.get(), group.at("/status/virtualMachines/0/divergence"));
      }
      return Optional.of(reprotecting.path("message").asText());
    }
    differSince.remove(layout);
    if (!Groups.isTrue(group, "ReadyForFailover")) {
      resyncs.followAdvice(layout, active.get(), group);
      return Optional.of(
          Groups.condition(group, "ReadyForFailover")
              .path("message")
              .asText("the group has no status yet"));
    }
    if (!trial.site(layout).equals(active)) {
      return Optional.of(
          "the device is not open at %s alone, where %s"
              .formatted(trial.name(active.get()), trial.vms(active.get()).describe(layout)));
    }
    return trial.silence(layout, active.get(), began);
  }

  /** A repair that was not needed would hide whether the replicas reconnect unattended. */
  private boolean staysStandAlone(Layout layout) {
    Instant now = Instant.now();
    return standAloneSince.computeIfAbsent(layout, _ -> now).plus(COMING_UP).isBefore(now);
  }

  /** On real clusters, a repair counts only if the status has printed its command. */
  private void approve(Layout layout, Site active, JsonNode divergence) {
    if (bed.isDisposable()) {
      request(layout, active, divergence);
    } else if (!new Advice(trial).repair(layout, divergence)) {
      trial.log(layout.label() + ": pgctl status advises no repair");
    }
  }

  /** Does not wait, so that the repairs of all layouts overlap. */
  private void request(Layout layout, Site active, JsonNode divergence) {
    String name =
        bed.groups()
            .request(
                layout,
                active,
                spec -> {
                  ObjectNode reprotect = spec.putObject("reprotect");
                  if (divergence.has("ids")) {
                    reprotect.set("discard", divergence.get("ids"));
                  }
                });
    trial.log("approve %s %s".formatted(name, divergence));
    trial.shown(name, divergence);
  }
}
