package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.SiteDrill.NAMESPACE;
import static io.siterecovery.tests.failover.SiteDrill.condition;
import static io.siterecovery.tests.failover.SiteDrill.eventually;
import static io.siterecovery.tests.failover.SiteDrill.groups;
import static io.siterecovery.tests.failover.SiteDrill.running;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.sandbox.players.DeviceUses;
import io.siterecovery.sandbox.players.DrbdBehavior;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Recovers a lost site and fails back, with nothing but the advice of {@code pgctl status}. */
class SiteLossE2E {

    private enum Outcome {
        UNATTENDED,
        CONFIRMATION,
        FORCED_PROMOTION
    }

    /**
     * @param outcome of a loss of the primary site
     * @param freezes whether production freezes when the standby site is lost
     */
    private record Case(String layout, Outcome outcome, boolean freezes) {

        String name() {
            return SiteDrill.name(layout);
        }
    }

    private static final Case ASYNC =
            new Case("tiebreaker-dr+protocol-a", Outcome.UNATTENDED, true);

    /** As measured on DRBD 9.3.3. */
    private static final List<Case> CASES =
            List.of(
                    new Case("no-quorum", Outcome.CONFIRMATION, false),
                    new Case("tiebreaker-dr+suspend-io", Outcome.UNATTENDED, true),
                    new Case("two-at-dr", Outcome.UNATTENDED, true),
                    new Case("tiebreaker-primary+suspend-io", Outcome.FORCED_PROMOTION, false),
                    new Case("tiebreaker-third", Outcome.UNATTENDED, false),
                    new Case("diskless-vm", Outcome.FORCED_PROMOTION, false),
                    new Case("diskless-vm-no-vote+suspend-io", Outcome.UNATTENDED, false),
                    new Case("tiebreaker-unreachable", Outcome.FORCED_PROMOTION, true),
                    ASYNC);

    /** The test decides when DRBD notices a loss, so that a slow machine changes nothing. */
    private static final DrbdBehavior DRBD =
            DrbdBehavior.RECORDED.withPeerTimeout(Duration.ofHours(1));

    private static final List<String> PRIMARY_NODES =
            List.of("cluster1-node1", "cluster1-node2", "cluster1-node3");
    private static final List<String> OTHER_NODES =
            List.of("cluster2-node1", "cluster2-node2", "cluster2-node3", "third-node1");

    @Test
    void every_layout_is_recovered_as_predicted_and_fails_back() {
        try (var drill = new SiteDrill(CASES.stream().map(Case::layout).toList())) {
            drill.drbd.behave(DRBD);
            drill.protect();
            eventually(() -> assertPredictions(groups(drill.in.primary)));

            loseTheLinkAndThenThePower(drill);
            drill.followAdviceUntilAllRunOn(drill.in.dr);
            for (Case one : CASES) {
                assertThat(outcome(drill, one)).as(one.layout()).isEqualTo(one.outcome());
                assertReportedLossCoversTheTrueOne(drill, one.name());
            }
            List<String> lost = drill.drbd.writes().lost();
            assertThat(lost).singleElement().asString().startsWith(drill.resource(ASYNC.name()));

            drill.in.world.powerOn("cluster1");
            // The VMIs from before the loss still say Running.
            eventually(() -> assertThat(running(drill.in.primary)).isEmpty());
            drill.followAdviceUntilAllRunOn(drill.in.primary);
            assertThat(running(drill.in.dr)).isEmpty();
            assertThat(drill.drbd.writes().lost()).isEqualTo(lost);
            assertThat(drill.drbd.doubleUses()).isEmpty();
            eventually(() -> assertPredictions(groups(drill.in.primary)));
        }
    }

    @Test
    void a_frozen_source_is_released_and_a_split_brain_is_measured_and_repaired() {
        String frozen = SiteDrill.name("tiebreaker-dr+suspend-io");
        String split = "no-quorum";
        try (var drill = new SiteDrill(List.of("tiebreaker-dr+suspend-io", split))) {
            drill.drbd.behave(DRBD);
            drill.protect();
            drill.in.world.cutReplication();
            drill.drbd.admin().expireTimeouts();
            assertThat(PRIMARY_NODES).anyMatch(n -> drill.drbd.isFrozen(n, drill.resource(frozen)));

            drill.run("failover %s -n %s --emergency".formatted(frozen, NAMESPACE));
            assertThat(running(drill.in.dr)).containsExactly(frozen);
            assertThat(running(drill.in.primary)).containsExactly(split);
            assertThat(drill.drbd.doubleUses()).isEmpty();
            assertThat(drill.drbd.writes().lost()).isEmpty();

            // The operator wrongly confirms that the site is off, while its guest writes on.
            drill.in.world.isolate("cluster1");
            drill.followAdviceUntilAllRunOn(drill.in.dr);
            assertReportedLossCoversTheTrueOne(drill, split);
            drill.in.world.reach("cluster1");
            eventually(
                    () -> {
                        assertThat(running(drill.in.primary)).isEmpty();
                        assertThat(divergence(drill, split).hasNonNull("until")).isTrue();
                    });
            JsonNode shown = divergence(drill, split);
            assertThat(shown.path("cluster").asText()).isEqualTo("cluster1");
            assertThat(divergence(drill, frozen).isMissingNode()).isTrue();

            assertThat(drill.followAdviceUntilAllRunOn(drill.in.primary))
                    .containsExactly(
                            "reprotect %s -n %s --discard".formatted(split, NAMESPACE),
                            "failback --all");
            assertThat(shown.path("bytes").asLong())
                    .as("what was shown is what the repair discarded")
                    .isPositive()
                    .isEqualTo(drill.drbd.resources().lostBytes(drill.resource(split)));
            assertThat(drill.drbd.writes().lost()).hasSize(1);
            assertThat(drill.drbd.doubleUses())
                    .extracting(DeviceUses.Event::resource)
                    .containsExactly(drill.resource(split));
        }
    }

    /** Protocol A acknowledges writes in between, which the DR site never gets. */
    private static void loseTheLinkAndThenThePower(SiteDrill drill) {
        drill.drbd.cutLinks(PRIMARY_NODES, OTHER_NODES);
        FailoverWorld.last(Duration.ofMillis(200));
        drill.in.world.powerOff("cluster1");
        drill.drbd.healLinks(PRIMARY_NODES, OTHER_NODES);
        drill.drbd.admin().expireTimeouts();
    }

    private static void assertPredictions(Map<String, JsonNode> groups) {
        for (Case one : CASES) {
            JsonNode group = requireNonNull(groups.get(one.name()));
            JsonNode ready = condition(group, "ReadyForEmergency");
            assertThat(predicted(ready)).as("%s: %s", one.layout(), ready).isEqualTo(one.outcome());
            JsonNode standby = condition(group, "ToleratesStandbyLoss");
            assertThat(standby.path("status").asText())
                    .as("%s: %s", one.layout(), standby)
                    .isEqualTo(one.freezes() ? "False" : "True");
        }
    }

    private static Outcome predicted(JsonNode ready) {
        String reason = ready.path("reason").asText();
        assertThat(reason).as("%s", ready).isIn("Unattended", "ConfirmationNeeded");
        if (reason.equals("Unattended")) {
            return Outcome.UNATTENDED;
        }
        return ready.path("message").asText().contains("promoted by force")
                ? Outcome.FORCED_PROMOTION
                : Outcome.CONFIRMATION;
    }

    private static Outcome outcome(SiteDrill drill, Case one) {
        JsonNode overridden = condition(drill.recovery(one.name()), "SafetyOverridden");
        boolean confirmed = overridden.path("status").asText().equals("True");
        if (drill.drbd.resources().wasForced(drill.resource(one.name()))) {
            assertThat(confirmed).as("%s was forced on a confirmation", one.layout()).isTrue();
            return Outcome.FORCED_PROMOTION;
        }
        return confirmed ? Outcome.CONFIRMATION : Outcome.UNATTENDED;
    }

    private static void assertReportedLossCoversTheTrueOne(SiteDrill drill, String group) {
        JsonNode reported = drill.recovery(group).at("/status/dataLoss");
        if (!reported.path("verdict").asText().equals("Unknown")) {
            assertThat(reported.path("bytes").asLong())
                    .as("%s: %s", group, reported)
                    .isGreaterThanOrEqualTo(
                            drill.drbd.resources().lostBytes(drill.resource(group)));
        }
    }

    private static JsonNode divergence(SiteDrill drill, String group) {
        return requireNonNull(groups(drill.in.dr).get(group))
                .at("/status/virtualMachines/0/divergence");
    }
}
