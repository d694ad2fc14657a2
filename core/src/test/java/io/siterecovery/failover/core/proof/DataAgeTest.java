package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.ConnectionState.CONNECTING;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.replication.Freshness;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class DataAgeTest {

  @Test
  void a_replica_that_got_all_writes_of_a_busy_disk_is_not_older_after_its_agent_restarts() {
    SampleReplica primary = new SampleReplica(SOURCE, "s1", "n2", "n3");
    SampleReplica restarted = new SampleReplica(TARGET, "n2", "s1");
    SampleReplica other = new SampleReplica(TARGET, "n3", "s1");
    primary.to("n2").writesInFlight = true;
    primary.to("n2").lastInSync = NOW.minusSeconds(600);
    restarted.to("s1").down(CONNECTING);
    other.to("s1").down(CONNECTING).lastInSync = NOW;
    var sources = List.of(primary.report());

    assertThat(new DataAge(sources, () -> sources, NOW).isOlder(restarted.report(), other.report()))
        .isFalse();
  }

  @Test
  void neither_replica_is_older_if_two_source_nodes_disagree() {
    SampleReplica primary = new SampleReplica(SOURCE, "s1", "n2", "n3");
    SampleReplica secondary = new SampleReplica(SOURCE, "s2", "n2", "n3");
    var two = new SampleReplica(TARGET, "n2").report();
    var three = new SampleReplica(TARGET, "n3").report();
    primary.role = Role.PRIMARY;
    primary.to("n2").down(CONNECTING);
    secondary.to("n3").down(CONNECTING);
    var first = List.of(primary.report());
    var all = List.of(primary.report(), secondary.report());
    assertThat(new DataAge(first, () -> first, NOW).isOlder(two, three)).isTrue();

    DataAge both = new DataAge(all, () -> all, NOW);
    assertThat(both.isOlder(two, three)).isFalse();
    assertThat(both.isOlder(three, two)).isFalse();
    assertThat(new DataAge(first, () -> all, NOW).isOlder(two, three))
        .as("another disk of the VM disagrees")
        .isFalse();
  }

  @Test
  void of_two_replicas_that_were_lost_within_seconds_the_one_with_more_marked_blocks_is_older() {
    SampleReplica primary = lostBoth(8192, 4096);
    var sources = List.of(primary.report());
    var two = new SampleReplica(TARGET, "n2").report();
    var three = new SampleReplica(TARGET, "n3").report();

    DataAge age = new DataAge(sources, () -> sources, NOW);

    assertThat(age.isOlder(two, three)).isTrue();
    assertThat(age.isOlder(three, two)).isFalse();
  }

  @Test
  void the_time_of_the_last_sync_is_that_of_the_oldest_replica_from_which_a_vm_can_start() {
    assertThat(lastInSync(lostBoth(4096, 4096))).isEqualTo(NOW.minusSeconds(68 + 30));
    assertThat(lastInSync(lostBoth(8192, 4096)))
        .as("n2 is known to be older, so no VM starts there")
        .isEqualTo(NOW.minusSeconds(60 + 30));
  }

  @Test
  void a_quorum_proves_no_loss_only_if_the_source_wrote_to_every_usable_replica() {
    SampleReplica primary = new SampleReplica(SOURCE, "s1", "n2", "n3");
    primary.role = Role.PRIMARY;
    var targets =
        List.of(
            new SampleReplica(TARGET, "n2", "s1", "n3").report(),
            new SampleReplica(TARGET, "n3", "s1", "n2").report());
    assertThat(
            new SiteLink(List.of(primary.report()), targets, Freshness.PROOF, NOW)
                .sourceCouldNotWriteAlone())
        .isTrue();

    primary.to("n2").down(CONNECTING).outOfSync = 8192;
    assertThat(
            new SiteLink(List.of(primary.report()), targets, Freshness.PROOF, NOW)
                .sourceCouldNotWriteAlone())
        .isFalse();
  }

  private static Instant lastInSync(SampleReplica primary) {
    var targets =
        List.of(new SampleReplica(TARGET, "n2").report(), new SampleReplica(TARGET, "n3").report());
    return new SiteLink(List.of(primary.report()), targets, Freshness.PROOF, NOW)
        .lastInSync()
        .orElseThrow();
  }

  private static SampleReplica lostBoth(long markedForTwo, long markedForThree) {
    SampleReplica primary = new SampleReplica(SOURCE, "s1", "n2", "n3");
    primary.role = Role.PRIMARY;
    primary.to("n2").down(CONNECTING).lastInSync = NOW.minusSeconds(68);
    primary.to("n3").down(CONNECTING).lastInSync = NOW.minusSeconds(60);
    primary.to("n2").outOfSync = markedForTwo;
    primary.to("n3").outOfSync = markedForThree;
    return primary;
  }
}
