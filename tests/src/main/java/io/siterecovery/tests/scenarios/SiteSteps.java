package io.siterecovery.tests.scenarios;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.tests.scenarios.Layout.Recovery;
import io.siterecovery.tests.scenarios.Layout.Trait;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;

/** The steps of the scenarios in which groups fail over, or a site or the link is lost. */
final class SiteSteps {

  private final Trial trial;
  private final Testbed bed;
  private final Advice advice;
  private final String primary;

  SiteSteps(Trial trial) {
    this.trial = trial;
    bed = trial.bed();
    advice = new Advice(trial);
    primary = trial.name(Site.PRIMARY);
  }

  void failOverAndBack() {
    advice.succeed(
        "failover --all --from %s --to %s --yes".formatted(primary, trial.name(Site.DR)));
    trial.awaitWrites(Site.DR, _ -> true);
    failBack();
    for (Layout layout : bed.layouts()) {
      List<String> verdicts =
          trial.failovers(layout).stream()
              .map(failover -> failover.at("/status/dataLoss/verdict").asText())
              .toList();
      trial.expect(layout, verdicts.equals(List.of("NoLoss", "NoLoss")), "reported " + verdicts);
    }
  }

  void loseStandby(Fault fault) {
    awaitForecasts();
    Function<Layout, JsonNode> before = trial.vms(Site.PRIMARY).instances();
    trial.inject(fault);
    awaitLinkDown();
    trial.repair();
    trial.settle();
    new NodeSteps(trial).expectNoRestart(before, layout -> !layout.freezes());
  }

  void failOverAcrossCut() {
    trial.allowLoss();
    trial.inject(new Fault.LinkCut());
    awaitLinkDown();
    // A DR site that the tie-breaker has told of newer data must refuse.
    Program.Result result =
        bed.pgctl().run("failover --all --from " + primary + " --emergency --accept-loss --force");
    trial.until("finished", trial::unfinished);
    List<Layout> moved =
        bed.layouts().stream()
            .filter(layout -> trial.site(layout).equals(Optional.of(Site.DR)))
            .toList();
    for (Layout layout : bed.layouts()) {
      trial.expect(
          layout,
          moved.contains(layout) || !layout.freezes(),
          "the frozen VM stayed: " + result.output());
    }
    trial.repair();
    failBack();
  }

  void loseSite() {
    awaitForecasts();
    trial.broken().respond("Manual");
    List<OptionalLong> forcedBefore = forcedPromotions();
    trial.inject(new Fault.SitePower(Site.PRIMARY));
    recoverAsAdvised();
    expectRecoveryAsForecast(forcedBefore);
    trial.repair();
    failBack();
  }

  /** The groups that need a confirmation must wait for it. */
  void loseSiteUnattended() {
    Predicate<Layout> unattended = layout -> layout.recovery() == Recovery.UNATTENDED;
    awaitForecasts();
    trial.broken().respond("Automatic");
    List<OptionalLong> forcedBefore = forcedPromotions();
    trial.inject(new Fault.SitePower(Site.PRIMARY));
    trial.awaitWrites(Site.DR, unattended);
    trial.until("finished", trial::unfinished);
    List<Layout> waiting = bed.layouts().stream().filter(unattended.negate()).toList();
    for (Layout layout : waiting) {
      trial.expect(layout, !bed.disks().isOpen(layout, Site.DR), "started without a confirmation");
    }
    if (!waiting.isEmpty()) {
      recoverAsAdvised();
    }
    expectRecoveryAsForecast(forcedBefore);
    trial.repair();
    failBack();
  }

  /** Nothing stops a guest without quorum, so those layouts must end up with two writers. */
  void splitBrain() {
    List<Layout> split = bed.layouts().stream().filter(l -> !l.has(Trait.QUORUM)).toList();
    trial.allowLoss();
    trial.broken().respond("Manual");
    List<OptionalLong> forcedBefore = forcedPromotions();
    trial.inject(new Fault.Isolation(Site.PRIMARY));
    recoverAsAdvised();
    expectRecoveryAsForecast(forcedBefore);
    if (bed.watchesIsolated(Site.PRIMARY)) {
      until(
          "written at both sites", split, bed.disks()::wasWrittenTwice, "there is only one writer");
    }
    trial.repair();
    until(
        "shown as diverged",
        split,
        layout -> divergence(layout).hasNonNull("until"),
        "the group shows no diverged data whose writer has stopped");
    Map<Layout, JsonNode> shown = new HashMap<>();
    for (Layout layout : split) {
      JsonNode divergence = divergence(layout);
      shown.put(layout, divergence);
      until(
          "repaired",
          List.of(layout),
          _ -> advice.repair(layout, divergence),
          "pgctl status advises no repair");
    }
    failBack();
    if (bed.disks().isExact()) {
      shown.forEach((layout, divergence) -> {
        long excess = divergence.path("bytes").asLong() - bed.disks().lost(layout);
        trial.expect(layout, excess == 0, "%d bytes more were shown than lost".formatted(excess));
      });
    }
  }

  private void until(String what, List<Layout> some, Predicate<Layout> met, String otherwise) {
    trial.until(
        what,
        () ->
            trial.each(l -> Optional.of(otherwise).filter(_ -> some.contains(l) && !met.test(l))));
  }

  private void recoverAsAdvised() {
    trial.until(
        "reported as lost",
        () -> groupsAt(Site.DR, g -> readiness(g).contains(primary + " is unreachable")));
    advice.recoverSite(Site.PRIMARY);
    trial.awaitWrites(Site.DR, _ -> true);
    trial.until("finished", trial::unfinished);
  }

  private List<OptionalLong> forcedPromotions() {
    return bed.layouts().stream().map(bed::forcedPromotions).toList();
  }

  private void expectRecoveryAsForecast(List<OptionalLong> forcedBefore) {
    for (Layout layout : bed.layouts()) {
      boolean confirmed = Groups.isTrue(trial.failovers(layout).getLast(), "SafetyOverridden");
      trial.expect(
          layout,
          confirmed == (layout.recovery() != Recovery.UNATTENDED),
          "expected %s, but confirmed is %s".formatted(layout.recovery(), confirmed));
      OptionalLong before = forcedBefore.get(bed.layouts().indexOf(layout));
      if (before.isPresent()) {
        boolean forced = !bed.forcedPromotions(layout).equals(before);
        trial.expect(
            layout,
            forced == (layout.recovery() == Recovery.FORCED_PROMOTION),
            "expected %s, but forced is %s".formatted(layout.recovery(), forced));
      }
    }
  }

  void failBack() {
    trial.settle();
    Map<Layout, Long> lostBefore = new HashMap<>();
    // Such disks show a loss only at a start, and the report of an earlier failover could cover it.
    if (!bed.disks().isExact()) {
      bed.layouts().forEach(layout -> lostBefore.put(layout, bed.disks().lost(layout)));
    }
    if (bed.layouts().stream().anyMatch(layout -> bed.disks().isOpen(layout, Site.DR))) {
      advice.failBack();
    }
    trial.awaitWrites(Site.PRIMARY, _ -> true);
    trial.until("finished", trial::unfinished);
    lostBefore.forEach((layout, before) ->
        trial.expect(
            layout,
            bed.disks().lost(layout) <= before,
            "writes of the DR site are missing after the failback"));
  }

  /** The groups say beforehand what the loss of either site would mean. */
  private void awaitForecasts() {
    trial.until(
        "forecast correctly",
        () -> {
          Function<Layout, JsonNode> groups = bed.groups().at(Site.PRIMARY);
          return trial.each(layout -> wrongForecast(layout, groups.apply(layout)));
        });
  }

  private static Optional<String> wrongForecast(Layout layout, JsonNode group) {
    JsonNode ready = Groups.condition(group, "ReadyForEmergency");
    JsonNode standby = Groups.condition(group, "ToleratesStandbyLoss");
    boolean recovery =
        switch (ready.path("reason").asText()) {
          case "Unattended" -> layout.recovery() == Recovery.UNATTENDED;
          case "ConfirmationNeeded" ->
              layout.recovery()
                  == (readiness(group).contains("promoted by force")
                      ? Recovery.FORCED_PROMOTION
                      : Recovery.CONFIRMATION);
          default -> false;
        };
    boolean freeze = standby.path("status").asText().equals(layout.freezes() ? "False" : "True");
    return recovery && freeze
        ? Optional.empty()
        : Optional.of(
            "expected %s, but the group says: %s. %s"
                .formatted(layout.recovery(), readiness(group), standby.path("message").asText()));
  }

  /** Waits until the product knows of the fault, and just the guests of the table are frozen. */
  private void awaitLinkDown() {
    trial.until(
        "reported as not replicated",
        () -> groupsAt(Site.PRIMARY, g -> !Groups.isTrue(g, "ReplicationHealthy")));
    // A report can also be missing for another reason, and a command may have cut nothing.
    bed.replicas()
        .ifPresent(replicas ->
            trial.until(
                "disconnected",
                () -> {
                  Map<Layout, String> down = replicas.unreplicated(bed.layouts());
                  return trial.each(layout ->
                      Optional.of("DRBD is still connected")
                          .filter(_ -> !down.containsKey(layout)));
                }));
    trial.until(
        "writing or frozen as forecast",
        () -> {
          Instant since = Instant.now();
          bed.session().last(bed.session().pace().frozenAfter());
          return trial.each(layout -> notAsForecast(layout, since));
        });
  }

  private Optional<String> notAsForecast(Layout layout, Instant since) {
    boolean writes = bed.disks().acknowledgedSince(since, layout, Site.PRIMARY) > 0;
    return writes == layout.freezes()
        ? Optional.of(writes ? "the guest writes" : "the guest is frozen")
        : Optional.empty();
  }

  private Map<Layout, String> groupsAt(Site site, Predicate<JsonNode> wanted) {
    Function<Layout, JsonNode> groups = bed.groups().at(site);
    return trial.each(layout ->
        Optional.of(groups.apply(layout)).filter(wanted.negate()).map(SiteSteps::readiness));
  }

  private static String readiness(JsonNode group) {
    return Groups.condition(group, "ReadyForEmergency").path("message").asText();
  }

  private JsonNode divergence(Layout layout) {
    return bed.groups().at(Site.DR).apply(layout).at("/status/virtualMachines/0/divergence");
  }
}
