package io.siterecovery.tests.scenarios;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.tests.scenarios.Layout.Recovery;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The steps of the scenarios in which groups fail over, or a site or the link is lost. */
final class SiteSteps {

  /** {@code explain} and {@code watch} only print. */
  private static final Pattern NEXT_STEP =
      Pattern.compile("(?m)^(.*):\\s+pgctl (?!explain |watch )(.*)$");

  private final Trial trial;
  private final Testbed bed;
  private final String primary;

  SiteSteps(Trial trial) {
    this.trial = trial;
    bed = trial.bed();
    primary = trial.name(Site.PRIMARY);
  }

  void failOverAndBack() {
    succeed("failover --all --from %s --to %s --yes".formatted(primary, trial.name(Site.DR)));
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

  void splitBrain() {
    trial.allowLoss();
    List<OptionalLong> forcedBefore = forcedPromotions();
    trial.inject(new Fault.Isolation(Site.PRIMARY));
    recoverAsAdvised();
    expectRecoveryAsForecast(forcedBefore);
    trial.repair();
    Layout split = Layout.NO_QUORUM;
    trial.until(
        "shown as diverged",
        () ->
            divergence(split).hasNonNull("until")
                ? Map.of()
                : Map.of(split, divergence(split).toString()));
    JsonNode shown = divergence(split);
    succeed("reprotect %s --discard --yes".formatted(split.group()));
    trial.until("finished", trial::unfinished);
    trial.shown(Clusters.name(trial.failovers(split).getLast()), shown);
    failBack();
    Disks disks = bed.disks();
    trial.expect(split, disks.wasWrittenTwice(split), "the two writers were not seen");
    long excess = shown.path("bytes").asLong() - disks.lost(split);
    trial.expect(split, excess == 0, "%d bytes more were shown than lost".formatted(excess));
  }

  /** Knows no command but {@code pgctl status}, and needs one more. */
  private void recoverAsAdvised() {
    trial.until(
        "reported as lost",
        () -> groupsAt(Site.DR, g -> readiness(g).contains(primary + " is unreachable")));
    String[] status = {""};
    trial.until(
        "advised",
        () -> {
          status[0] = bed.pgctl().run("status").output();
          return status[0].contains("pgctl failover --all")
              ? Map.of()
              : trial.each(_ -> Optional.of("pgctl status advises no failover"));
        });
    NEXT_STEP
        .matcher(status[0])
        .results()
        .forEach(step -> succeed(step.group(2) + answers(step.group(1))));
    trial.awaitWrites(Site.DR, _ -> true);
    trial.until("finished", trial::unfinished);
  }

  /** Without a terminal, flags answer pgctl's question. Only what it asks for is confirmed. */
  private String answers(String advice) {
    return advice.contains("Make sure that " + primary + " is off")
        ? " --accept-loss --force"
        : " --accept-loss";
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
    succeed("failback --all --yes");
    trial.awaitWrites(Site.PRIMARY, _ -> true);
    trial.until("finished", trial::unfinished);
  }

  /** The command must also leave nothing to do on a node. */
  private void succeed(String command) {
    Program.Result result = bed.pgctl().run(command);
    if (result.code() != 0 || result.output().matches("(?s).*drbd(adm|setup).*")) {
      trial.unfinished();
      trial.abandon(
          result.code() == 0
              ? "pgctl %s asked for a command on a node; see the transcript".formatted(command)
              : "pgctl %s ended with %d; see the transcript".formatted(command, result.code()));
    }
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
        .ifPresent(
            replicas ->
                trial.until(
                    "disconnected",
                    () -> {
                      Map<Layout, String> down = replicas.unreplicated(bed.layouts());
                      return trial.each(
                          layout ->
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
    return trial.each(
        layout ->
            Optional.of(groups.apply(layout)).filter(wanted.negate()).map(SiteSteps::readiness));
  }

  private static String readiness(JsonNode group) {
    return Groups.condition(group, "ReadyForEmergency").path("message").asText();
  }

  private JsonNode divergence(Layout layout) {
    return bed.groups().at(Site.DR).apply(layout).at("/status/virtualMachines/0/divergence");
  }
}
