package io.siterecovery.failover.core.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import java.util.List;
import org.junit.jupiter.api.Test;

class DrbdToolTest {

  private static final Peer PEER =
      new Peer(
          "n2", 1, Word.of(ConnectionState.STAND_ALONE), Word.of(Role.SECONDARY), 0L, List.of());

  @Test
  void the_drbd_operators_resources_take_drbdsetup_and_node_ids() {
    DrbdTool tool = new DrbdTool("drbdvol-1");
    assertThat(tool.reconnect(PEER))
        .isEqualTo("drbdsetup disconnect drbdvol-1 1 && drbdsetup connect drbdvol-1 1");
    assertThat(tool.verify(PEER, 1024)).isEqualTo("drbdsetup verify --start=2 drbdvol-1 1 0");
    assertThat(tool.resync(PEER))
        .isEqualTo("drbdsetup invalidate-remote --reset-bitmap=no drbdvol-1 1 0");
    assertThat(tool.discard(List.of(PEER)))
        .isEqualTo(
            "drbdsetup secondary drbdvol-1 && drbdsetup disconnect drbdvol-1 1 && drbdsetup connect --discard-my-data drbdvol-1 1");
    assertThat(ReplicaMessages.commands(List.of(tool.forcePromote(), tool.resumeIo(), tool.down())))
        .doesNotContain("drbdadm")
        .endsWith("pgctl explain drbdsetup)");
  }

  @Test
  void linstors_resources_take_drbdadm_and_node_names() {
    DrbdTool tool = new DrbdTool("pvc-1");
    assertThat(tool.verify(PEER, 1024)).isEqualTo("drbdadm verify --start=2 pvc-1:n2");
    assertThat(tool.discard(List.of(PEER)))
        .isEqualTo(
            "drbdadm secondary pvc-1 && drbdadm disconnect pvc-1 && drbdadm connect --discard-my-data pvc-1");
  }
}
