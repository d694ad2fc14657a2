package io.siterecovery.failover.core.repair;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.replication;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ActionOutcome;
import io.siterecovery.events.drbd.DrbdAction;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class VerifySlotsTest {

  private final VerifySlots slots = new VerifySlots();
  private final SampleReplica first = needingVerify("a", "n1", "n2");
  private final SampleReplica second = needingVerify("b", "n1", "n3");
  private final SampleReplica third = needingVerify("c", "n4", "n1");
  private Instant now = NOW;

  @Test
  void a_third_verify_at_either_end_waits_until_one_has_ended() {
    assertThat(admit(first)).isTrue();
    assertThat(admit(second)).isTrue();
    assertThat(admit(third)).isFalse();
    assertThat(admit(first)).as("a repeated request").isTrue();
    assertThat(admit(needingVerify("d", "n2", "n3"))).as("other nodes").isTrue();

    first.to("n2").verifyNeeded = false;
    assertThat(observe(first)).isFalse();
    assertThat(admit(third)).isTrue();
  }

  @Test
  void running_verifies_keep_their_slots_only_while_they_are_observed() {
    first.to("n2").replication = ReplicationState.VERIFY_S;
    second.to("n3").replication = ReplicationState.VERIFY_T;
    assertThat(observe(first)).isTrue();
    assertThat(observe(second)).isTrue();
    assertThat(admit(third)).isFalse();

    now = now.plus(VerifySlots.HELD_FOR).plusSeconds(1);
    assertThat(admit(third)).isTrue();
  }

  @Test
  void a_verify_that_fails_takes_no_slot() {
    first.answered("1", DrbdAction.VERIFY, ActionOutcome.FAILED, "no verify-alg");
    assertThat(admit(first)).isTrue();
    assertThat(admit(second)).isTrue();
    assertThat(admit(third)).isTrue();
  }

  private boolean admit(SampleReplica replica) {
    observe(replica);
    NodeReport report = replica.report();
    return slots.admit(DrbdCommand.verify(report, report.state().peers().getFirst(), 0), now);
  }

  private boolean observe(SampleReplica replica) {
    replica.heardAt = now;
    return slots.observe(replication(replica.report()), now);
  }

  private static SampleReplica needingVerify(String resource, String node, String peer) {
    SampleReplica replica = new SampleReplica(SOURCE, node, peer);
    replica.resource = resource;
    replica.to(peer).verifyNeeded = true;
    return replica;
  }
}
