package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.peer;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static io.siterecovery.failover.core.Fixtures.with;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.SampleReplica;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TwoPrimariesTest extends GroupScene {

  TwoPrimariesTest() {
    settled();
    target.fenceHolds = Optional.of(false);
    replication =
        replication(with(sourceReport(), s -> peer(s, TwoPrimariesTest::twice)), targetReport());
  }

  @Test
  void warns_of_two_primaries_without_an_admission_policy() {
    assertThat(ready())
        .startsWith("ready for a planned failover")
        .contains("DRBD allows two primaries for vm-disk, and cluster2 has no admission policy");
  }

  @Test
  void where_a_policy_refuses_the_start_there_is_nothing_to_report() {
    target.fenceHolds = Optional.of(true);
    assertThat(ready()).doesNotContain("two primaries");
  }

  @Test
  void a_disk_that_a_pod_holds_open_at_the_standby_site_is_reported() {
    SampleReplica active = new SampleReplica(SOURCE, "n1", "n2");
    SampleReplica standby = new SampleReplica(TARGET, "n2", "n1");
    active.role = Role.PRIMARY;
    active.open = true;
    standby.to("n1").role = Role.PRIMARY;
    assertThat(secondPrimaries(active, standby)).isEmpty();

    standby.role = Role.PRIMARY;
    standby.open = true;
    assertThat(secondPrimaries(active, standby))
        .singleElement()
        .asString()
        .endsWith(
            "is open on n2. To find the pod, run on cluster2: kubectl get pods -n production --field-selector spec.nodeName=n2");
  }

  private List<String> secondPrimaries(SampleReplica active, SampleReplica standby) {
    replication = replication(active.report(), standby.report());
    return requireNonNull(statuses().getFirst().status().findings()).stream()
        .filter(finding -> finding.reason().equals("SecondPrimary"))
        .flatMap(finding -> finding.details().stream())
        .toList();
  }

  private String ready() {
    return String.valueOf(condition(statuses().getFirst(), "ReadyForFailover").message());
  }

  private static Peer twice(Peer p) {
    return new Peer(
        p.name(),
        p.nodeId(),
        p.connection(),
        p.role(),
        p.apInFlightBytes(),
        p.volumes(),
        "C",
        true,
        true,
        null,
        null);
  }
}
