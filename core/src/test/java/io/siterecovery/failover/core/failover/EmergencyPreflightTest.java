package io.siterecovery.failover.core.failover;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.peer;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.silent;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.suspended;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.proof.Situation;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.failover.core.replication.Replication.Heartbeat;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.failover.core.status.Diagnosis;
import io.siterecovery.failover.core.status.SiteHealth;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EmergencyPreflightTest {

  private SiteHealth health = SiteHealth.SITE_DOWN;
  private String unread = "";
  private boolean deadNeighbour;
  private boolean confirmed = true;
  private Instant since = NOW.minusSeconds(60);
  private boolean sourceReachable;
  private boolean sure;
  private boolean reporting = true;
  private String quorum = "majority";
  private String suspended = "no";

  @Test
  void a_quorum_needs_no_further_reports_and_no_confirmation() {
    confirmed = false;
    assertThat(evaluate()).isEqualTo(new FailoverCheck.Passed(Rule.Q));
  }

  @Test
  void a_reachable_source_is_stopped_without_a_drbd_proof() {
    quorum = "off";
    sourceReachable = true;
    health = SiteHealth.HEALTHY;
    assertThat(evaluate()).isEqualTo(new FailoverCheck.Passed(Rule.R));
  }

  @Test
  void live_vms_behind_an_unreachable_api_are_left_alone_even_by_force() {
    health = SiteHealth.API_ONLY_DOWN;
    for (boolean force : new boolean[] {false, true}) {
      sure = force;
      assertWrong("ApiOnlyDown", "are still writing there");
    }
  }

  @Test
  void a_site_that_lost_its_power_is_not_taken_for_alive_before_drbd_can_have_noticed() {
    health = SiteHealth.API_ONLY_DOWN;
    sure = true;
    since = NOW.minusSeconds(24);
    assertNotYet("ApiOnlyDown");
    since = NOW.minusSeconds(25);
    assertWrong("ApiOnlyDown", "are still writing there");
  }

  @Test
  void a_state_that_is_never_safe_is_refused_despite_confirmation() {
    suspended = "fencing";
    sure = true;
    assertWrong("NeverSafe", "I/O on n2 is suspended (fencing)");
    sourceReachable = true;
    assertWrong("NeverSafe", "I/O on n2 is suspended (fencing)");
  }

  @Test
  void without_a_quorum_it_says_what_is_not_known_and_how_to_go_on() {
    quorum = "off";
    assertWrong("ConfirmationNeeded", "create a new Failover with force: true", "cluster1 is down");
    sure = true;
    assertThat(evaluate()).isEqualTo(new FailoverCheck.Passed(Rule.F));
  }

  @Test
  void a_confirmation_waits_until_the_source_is_certainly_unreachable() {
    quorum = "off";
    confirmed = false;
    assertNotYet("ConfirmationNeeded");
    sure = true;
    assertNotYet("NotSilentForSure");
  }

  /** The control plane has just started, and only the link between the sites is cut. */
  @Test
  void a_live_source_whose_objects_are_being_listed_is_not_taken_for_a_lost_one() {
    quorum = "off";
    sure = true;
    health = SiteHealth.HEALTHY;
    unread = "they are being listed";
    assertNotYet("NotSilentForSure");
    assertThat(evaluate().refusal().message())
        .as("no diagnosis will ever call this site lost")
        .contains("cannot read all of its resources", "shut down the API server");
    sure = false;
    assertNotYet("NotSilentForSure");
    assertThat(evaluate().refusal().message())
        .as("force would be refused, too, and VMs run on without an API server")
        .contains(
            "shut down the API server",
            "make sure that no VM of production/web-tier is running on cluster1");
  }

  @Test
  void a_target_that_has_not_spoken_yet_is_waited_for() {
    reporting = false;
    quorum = "off";
    assertNotYet("DataNotProven");
  }

  /** One host of the target is dead, and the source still answers. */
  @Test
  void a_refusal_offers_force_only_where_that_helps() {
    sourceReachable = true;
    health = SiteHealth.HEALTHY;
    deadNeighbour = true;
    assertWrong("DataNotProven", "the node agent on n3 is not reporting", "--emergency --force");
    reporting = false;
    assertThat(evaluate())
        .isInstanceOfSatisfying(
            FailoverCheck.NotYet.class,
            n -> assertThat(n.refusal().message()).doesNotContain("force"));
  }

  private void assertWrong(String reason, String... words) {
    assertThat(evaluate())
        .isInstanceOfSatisfying(
            FailoverCheck.Refused.class,
            w -> {
              assertThat(w.why().reason()).isEqualTo(reason);
              assertThat(w.why().message()).contains(words);
            });
  }

  private void assertNotYet(String reason) {
    assertThat(evaluate())
        .isInstanceOfSatisfying(
            FailoverCheck.NotYet.class,
            n -> assertThat(n.atTheDeadline().reason()).isEqualTo(reason));
  }

  private FailoverCheck evaluate() {
    Situation situation =
        new Situation(
            target(),
            SOURCE,
            TARGET,
            Optional.empty(),
            sourceReachable,
            Optional.empty(),
            sure,
            NOW);
    Diagnosis diagnosis =
        new Diagnosis(
            SOURCE,
            health,
            confirmed,
            since,
            NOW,
            List.of("x"),
            unread,
            Optional.empty(),
            List.of(),
            false);
    return EmergencyPreflight.evaluate(GROUP, situation, Optional.of(diagnosis));
  }

  private Replication target() {
    NodeReport target =
        with(
            targetReport(),
            s -> options(peer(suspended(s, suspended, false), this::towardsSource)));
    NodeReport observed = reporting ? target : silent(target);
    Heartbeat longAgo = new Heartbeat.Received("run-1", NOW.minusSeconds(900), true);
    return deadNeighbour
        ? replication(
            with(sourceReport(), this::options),
            observed,
            new NodeReport(TARGET, "site2", "n3", target.state(), longAgo, 1))
        : replication(with(sourceReport(), this::options), observed);
  }

  private Peer towardsSource(Peer peer) {
    return sourceReachable ? peer : peer(peer, ConnectionState.CONNECTING, Role.UNKNOWN, 0L);
  }

  private DrbdResourceState options(DrbdResourceState s) {
    return Fixtures.quorum(s, quorum);
  }
}
