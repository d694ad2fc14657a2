package io.siterecovery.failover.view;

import static io.siterecovery.events.drbd.AgentBeat.NO_KERNEL_MODULE;
import static io.siterecovery.events.drbd.AgentBeat.OLD_KERNEL_MODULE;
import static io.siterecovery.events.drbd.ConnectionState.CONNECTED;
import static io.siterecovery.events.drbd.Role.PRIMARY;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.RESOURCE;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.peer;
import static io.siterecovery.failover.core.Fixtures.state;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.drbd.ActionSupport;
import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.RoutedBeats;
import io.siterecovery.events.drbd.RoutedBeats.RoutedBeat;
import io.siterecovery.events.drbd.RoutedDrbdState;
import io.siterecovery.events.drbd.Word;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.status.Diagnosis;
import io.siterecovery.failover.core.status.SiteHealth;
import io.siterecovery.failover.core.status.ZoneReport;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ProtectionZoneStatusBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SiteLivenessTest {

  private final TenantView view = new TenantView(_ -> {});
  private final SiteLiveness signs =
      new SiteLiveness(view, List.of(SOURCE, TARGET), List.of("9.3.4"));

  @Test
  void a_site_is_lost_for_sure_although_figures_of_what_it_lacks_keep_coming() {
    lost();
    for (int second = 1; second <= 30; second++) {
      emit(ConnectionState.CONNECTING, NOW.plusSeconds(second));
    }
    Diagnosis diagnosis = diagnosis(NOW.plusSeconds(30));
    assertThat(diagnosis.health()).isEqualTo(SiteHealth.SITE_DOWN);
    assertThat(diagnosis.confirmed()).isTrue();
    assertThat(diagnosis.since()).isEqualTo(NOW);
  }

  @Test
  void a_connection_that_was_back_in_between_is_cut_anew() {
    lost();
    emit(ConnectionState.CONNECTED, NOW.plusSeconds(28));
    emit(ConnectionState.CONNECTING, NOW.plusSeconds(29));
    Diagnosis diagnosis = diagnosis(NOW.plusSeconds(30));
    assertThat(diagnosis.health()).isEqualTo(SiteHealth.SITE_DOWN);
    assertThat(diagnosis.confirmed()).isFalse();
  }

  @Test
  void agent_reports_are_valid_for_ten_seconds_after_each_heartbeat() {
    view.applyHeartbeats(heartbeats(SOURCE.name(), "n1", NOW));
    view.applyHeartbeats(heartbeats(TARGET.name(), "n2", NOW.plusSeconds(4)));
    assertThat(signs.reportingAgents(NOW.plusSeconds(5))).hasSize(2);
    Instant next = signs.nextAgentCheck(NOW.plusSeconds(5));
    assertThat(next).isEqualTo(NOW.plusSeconds(10).plusMillis(1));
    assertThat(signs.reportingAgents(next))
        .containsExactly(new SiteLiveness.ReportingAgent(TARGET, "n2", "run-1"));
    assertThat(signs.reportingAgents(NOW.plusSeconds(15))).isEmpty();
    assertThat(signs.nextAgentCheck(NOW.plusSeconds(15))).isEqualTo(NOW.plusSeconds(25));
  }

  /** Its module was unloaded, or its agent began anew: its old states lie in the topic. */
  @Test
  void reports_of_an_earlier_agent_run_are_no_evidence_of_a_connection() {
    lost();
    DrbdResourceState old = peer(state("n3", "n1"), p -> peer(p, CONNECTED, PRIMARY, 0L));
    view.applyDrbd(
        TARGET.name(), "n3", RESOURCE, new RoutedDrbdState(TARGET.name(), "site2", 2, NOW, old));
    Instant now = NOW.plusSeconds(30);
    RoutedBeat alive = new RoutedBeat(1, now, "run-1", 1, true, null);
    RoutedBeat unloaded =
        new RoutedBeat(1, now, "run-2", 0, false, null, NO_KERNEL_MODULE, null, null);
    view.applyHeartbeats(
        new RoutedBeats(TARGET.name(), "site", Map.of("n2", alive, "n3", unloaded)));
    assertThat(diagnosed(SOURCE, now).health()).isEqualTo(SiteHealth.SITE_DOWN);
    assertThat(diagnosed(TARGET, now).healthChecks())
        .contains("node agents reporting, but the DRBD kernel module is not loaded on n3");
    view.applyHeartbeats(new RoutedBeats(TARGET.name(), "site", Map.of("n2", alive, "n3", alive)));
    assertThat(diagnosed(SOURCE, now).health()).isEqualTo(SiteHealth.API_ONLY_DOWN);
  }

  @Test
  void a_site_where_no_node_has_drbd_9_is_not_healthy_even_without_disks() {
    reachable(SOURCE.name(), true);
    reachable(TARGET.name(), true);
    RoutedBeat missing =
        new RoutedBeat(1, NOW, "run-1", 0, false, null, NO_KERNEL_MODULE, null, null);
    RoutedBeat old = new RoutedBeat(1, NOW, "run-1", 0, false, null, OLD_KERNEL_MODULE, null, null);
    view.applyHeartbeats(new RoutedBeats(TARGET.name(), "site", Map.of("n2", missing, "n3", old)));
    assertThat(diagnosed(TARGET, NOW).health()).isEqualTo(SiteHealth.NO_DRBD);
    assertThat(diagnosed(TARGET, NOW).described())
        .contains("no node of cluster2 can hold a replica")
        .contains("not loaded on n2 and DRBD 8.4 is loaded instead of DRBD 9 on n3");

    // The node of an agent that has stopped reporting may still have DRBD 9.
    RoutedBeat late = new RoutedBeat(1, NOW.minusSeconds(60), "run-1", 1, true, null);
    view.applyHeartbeats(new RoutedBeats(TARGET.name(), "site", Map.of("n2", missing, "n3", late)));
    assertThat(diagnosed(TARGET, NOW.plusSeconds(1)).health()).isEqualTo(SiteHealth.HEALTHY);
  }

  @Test
  void a_drbd_version_with_known_faults_is_a_warning_of_a_healthy_site() {
    reachable(SOURCE.name(), true);
    reachable(TARGET.name(), true);
    RoutedBeat old = new RoutedBeat(1, NOW, "run-1", 1, true, null, "Following", null, "9.3.3");
    RoutedBeat accepted =
        new RoutedBeat(1, NOW, "run-1", 1, true, null, "Following", null, "9.3.4");
    view.applyHeartbeats(new RoutedBeats(TARGET.name(), "site", Map.of("n2", old, "n3", accepted)));
    var status =
        ZoneReport.of(
            ProtectionZoneStatusBuilder.builder().observedGeneration(1L).build(),
            Map.of(TARGET, Optional.of(diagnosed(TARGET, NOW))),
            1,
            NOW);
    var site = requireNonNull(status.sites()).getFirst();
    assertThat(site.verdict()).isEqualTo("Healthy");
    assertThat(site.warnings()).singleElement().asString().startsWith("DRBD 9.3.3 can lose");
  }

  @Test
  void an_agent_that_could_not_repair_a_split_brain_is_a_warning_beforehand() {
    reachable(SOURCE.name(), true);
    reachable(TARGET.name(), true);
    RoutedBeat apart =
        new RoutedBeat(
            1,
            NOW,
            "run-1",
            1,
            true,
            null,
            "Following",
            Word.of(ActionSupport.OTHER_NETWORK),
            null);
    view.applyHeartbeats(new RoutedBeats(TARGET.name(), "site", Map.of("n2", apart)));
    assertThat(diagnosed(TARGET, NOW).warnings())
        .singleElement()
        .asString()
        .contains("cannot repair a split brain on n2", "hostNetwork: true");
  }

  @Test
  void after_kafka_data_loss_a_site_is_evaluated_from_the_peers_of_the_other() {
    reachable(SOURCE.name(), false);
    reachable(TARGET.name(), true);

    emit(CONNECTED, NOW);
    assertThat(diagnosis(NOW.plusSeconds(30)).isLost()).isFalse();

    emit(ConnectionState.CONNECTING, NOW.plusSeconds(31));
    assertThat(diagnosis(NOW.plusSeconds(40)).isLost()).isTrue();
  }

  @Test
  void a_site_that_rejects_the_credential_is_not_lost_and_cannot_be_confirmed_as_off() {
    lost();
    view.apply(
        FactKey.reachability(SOURCE.name()),
        new ReachabilityFact(false, false, NOW, "site", "HTTP 401", true));

    Diagnosis diagnosis = diagnosis(NOW.plusSeconds(30));

    assertThat(diagnosis.isLost()).isFalse();
    assertThat(diagnosis.readError()).isEqualTo("HTTP 401");
  }

  private void lost() {
    reachable(SOURCE.name(), false);
    reachable(TARGET.name(), true);
    view.applyHeartbeats(heartbeats(SOURCE.name(), "n1", NOW.minusSeconds(1)));
    emit(ConnectionState.CONNECTING, NOW);
  }

  private void reachable(String cluster, boolean reachable) {
    view.apply(
        FactKey.reachability(cluster),
        new ReachabilityFact(reachable, true, NOW.minusSeconds(1), "site", ""));
  }

  private void emit(ConnectionState connection, Instant at) {
    DrbdResourceState reported =
        peer(state("n2", "n1"), p -> peer(p, connection, Role.UNKNOWN, 0L));
    view.applyDrbd(
        TARGET.name(),
        "n2",
        RESOURCE,
        new RoutedDrbdState(TARGET.name(), "site2", 1, at, reported));
  }

  private Diagnosis diagnosis(Instant now) {
    view.applyHeartbeats(heartbeats(TARGET.name(), "n2", now));
    return diagnosed(SOURCE, now);
  }

  private Diagnosis diagnosed(ClusterId site, Instant now) {
    return Objects.requireNonNull(signs.diagnoses(now).get(site)).orElseThrow();
  }

  private static RoutedBeats heartbeats(String cluster, String node, Instant at) {
    return new RoutedBeats(
        cluster, "site", Map.of(node, new RoutedBeat(1, at, "run-1", 1, true, null)));
  }
}
