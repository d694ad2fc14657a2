package io.siterecovery.failover.core.proof;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.SampleReplica;
import io.siterecovery.failover.core.repair.DrbdCommand;
import io.siterecovery.failover.core.repair.DrbdCommands;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The source n1 is lost, and n2 and n3 of the target are connected but have no quorum. */
class PromotionsTest {

  private final SampleReplica first = new SampleReplica(TARGET, "n2", "n1", "n3");
  private final SampleReplica second = new SampleReplica(TARGET, "n3", "n1", "n2");

  PromotionsTest() {
    for (SampleReplica replica : List.of(first, second)) {
      replica.quorum = false;
      replica.to("n1").down(ConnectionState.CONNECTING);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"CONSISTENT", "INCONSISTENT", "OUTDATED"})
  void the_replica_that_the_agent_accepts_is_promoted(DiskState disk) {
    assertThat(commands()).singleElement().asString().startsWith("on n2: drbdadm primary --force");
    first.disk = disk;
    second.to("n2").disk = disk;
    assertThat(commands()).singleElement().asString().startsWith("on n3: drbdadm primary --force");
  }

  @Test
  void a_promotion_that_the_agent_refuses_is_not_advised() {
    first.to("n3").role = Role.PRIMARY;
    assertThat(
            DrbdCommand.regainQuorum(first.report(), _ -> true, Promotions.obstacle(first.report()))
                .text())
        .isEqualTo(
            "on n2, which must not be promoted while a connected node may be writing: drbdadm status pvc-1");
  }

  private List<String> commands() {
    return DrbdCommands.texts(
        EmergencyProof.commandsAt(
            TARGET, Fixtures.replication(first.report(), second.report()), Set.of(), NOW));
  }
}
