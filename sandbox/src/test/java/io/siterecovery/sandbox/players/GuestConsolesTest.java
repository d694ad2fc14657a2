package io.siterecovery.sandbox.players;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.sandbox.kubernetes.api.PodLogs.Log;
import io.siterecovery.sandbox.players.BootDisks.Content;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GuestConsolesTest {

  private static final VmKey VM = new VmKey("app", "vm");
  private static final String DISK = DrbdOperator.contentOf("r0");

  private final DrbdWorld world = DrbdWorld.start();
  private final GuestConsoles consoles = new GuestConsoles(world);

  @BeforeEach
  void fillADisk() {
    world.addNode("one", "alpha");
    world.addNode("two", "bravo");
    world
        .resources()
        .create("r0", 64L << 20, List.of("alpha", "bravo"), new Options(Protocol.C, Quorum.OFF));
    world.writes().bootDisks.store(DISK, new Content("\nSite Recovery test guest\n", 7));
  }

  @AfterEach
  void stop() {
    world.close();
  }

  @Test
  void the_other_site_finds_the_last_write_and_the_log_goes_with_the_pod() {
    Log first = boot("alpha");
    consoles.tick();
    shutDown("alpha");

    assertThat(first.text()).endsWith("found 7 missing 0\nwrote 8\nstopped 8\n");
    assertThat(first.hasEnded()).isTrue();
    assertThatThrownBy(() -> consoles.of("app", "alpha", "guest-console-log"))
        .hasMessageContaining("waiting to start");
    assertThat(boot("bravo").text()).endsWith("found 8 missing 0\n");
  }

  @Test
  void a_write_that_drbd_did_not_replicate_is_not_found() {
    world.cutLink("alpha", "bravo");
    Log first = boot("alpha");
    consoles.tick();
    shutDown("alpha");

    assertThat(first.text()).contains("wrote 8\n");
    assertThat(boot("bravo").text()).containsPattern("found [0-7] ");
  }

  @Test
  void no_write_is_acknowledged_while_drbd_suspends_them() {
    Log log = boot("alpha");
    world.admin().suspend("alpha", "r0", true);
    consoles.tick();

    assertThat(log.text()).endsWith("found 7 missing 0\n");
  }

  @Test
  void a_disk_with_another_program_prints_nothing() {
    world.writes().bootDisks.store(DISK, new Content("GRUB", 0));
    Log log = boot("alpha");
    consoles.tick();

    assertThat(log.text()).isEmpty();
  }

  private Log boot(String node) {
    assertThat(world.open(node, "r0")).isEmpty();
    consoles.boot(VM, node, node, DISK, Optional.of("r0"));
    return consoles.of("app", node, "guest-console-log");
  }

  private void shutDown(String node) {
    consoles.stop(VM, true);
    world.close(node, "r0");
  }
}
