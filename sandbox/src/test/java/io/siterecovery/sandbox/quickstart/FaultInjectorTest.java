package io.siterecovery.sandbox.quickstart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.sandbox.players.DrbdBehavior;
import io.siterecovery.sandbox.players.DrbdWorld;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import io.siterecovery.sandbox.quickstart.FaultInjector.Response;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Each command is carried out, or refused with the correct command. */
class FaultInjectorTest {

  private static final String HERE = "cluster1-node1";
  private static final String THERE = "cluster2-node2";

  @TempDir private Path folder;
  private final DrbdWorld drbd = DrbdWorld.start();
  private final CleanupStack cleanup = new CleanupStack();

  private FaultInjector faults;

  @BeforeEach
  void there_are_vms() {
    // A world on given API servers, which these tests never call.
    Clusters clusters = new GivenClusters(folder, new ProgressPrinter(System.out), false);
    faults = new FaultInjector(new Hardware(clusters, drbd, cleanup, _ -> Optional.empty()));
    for (Role site : List.of(Role.PRIMARY, Role.DR)) {
      site.nodes().forEach(node -> drbd.addNode(site.cluster(), node));
    }
    Options options = new Options(Protocol.C, Quorum.OFF);
    drbd.resources().create("disk", 1 << 20, List.of(HERE, THERE), options);
    drbd.open(HERE, "disk");
  }

  @AfterEach
  void stop() {
    cleanup.close();
    drbd.close();
  }

  @Test
  void a_node_goes_and_comes_back_and_the_same_order_twice_changes_nothing() {
    assertThat(done("power off " + HERE)).contains("is off", "in use at power-off: 1");
    assertThat(drbd.isPowered(HERE)).isFalse();
    assertThat(done("power off " + HERE)).contains("is already off; nothing was changed");
    assertThat(refused("module unload " + HERE)).contains("bin/sandbox power on " + HERE);
    assertThat(done("power on " + HERE)).contains("is on");
    assertThat(drbd.isPowered(HERE)).isTrue();
    assertThat(done("power on " + HERE)).contains("is already on; nothing was changed");
  }

  @Test
  void agents_that_are_off_stay_off_across_a_power_cut() {
    assertThat(done("agents on cluster1")).contains("already on; nothing was changed");
    assertThat(done("agents off primary")).contains("bin/sandbox agents on cluster1");
    assertThat(done("agents off cluster1")).contains("already off; nothing was changed");
    done("power off " + HERE);
    done("power off " + THERE);
    assertThat(done("power on " + HERE)).contains("the site's agents are off");
    assertThat(done("power on " + THERE)).contains("its agent is starting");
    assertThat(done("agents on cluster1")).contains("the agents of cluster1 are on");
  }

  @Test
  void agents_are_switched_only_for_a_whole_workload_site() {
    for (String name : List.of("cluster3", HERE, "100%s")) {
      assertThat(refused("agents off " + name))
          .isEqualTo(
              "unknown site \"" + name + "\". Valid names: cluster1 (primary), cluster2 (dr)");
    }
    StringWriter errors = new StringWriter();
    CommandLine command =
        new CommandLine(new HardwareCommand.Agents()).setErr(new PrintWriter(errors));
    assertThat(command.execute("stop", "cluster1")).isEqualTo(2);
    assertThat(command.execute("off")).isEqualTo(2);
    assertThat(errors.toString())
        .contains("agents expects off or on, not stop", "Missing required parameter: 'CLUSTER'");
  }

  @Test
  void links_are_cut_and_healed_one_by_one_or_all_between_the_sites() {
    assertThat(done("link cut " + HERE + " " + THERE)).contains("is cut (links: 1)");
    drbd.behave(DrbdBehavior.RECORDED);
    assertThat(done("link cut"))
        .contains("between the sites is cut (links: 8)", "times out in 10 s");
    assertThat(done("link cut")).contains("is already cut; nothing was changed");
    assertThat(done("link heal")).contains("is up (links: 9)");
    assertThat(drbd.healLinks(List.of(HERE), List.of(THERE))).as("healed with all others").isZero();
    assertThat(refused("link cut " + HERE)).contains("specify two nodes");
    assertThat(refused("link cut %s %s".formatted(HERE, HERE)))
        .contains("specify two different nodes");
  }

  @Test
  void a_module_in_use_stays_loaded() {
    assertThat(refused("module unload " + HERE)).contains("Module drbd is in use", "disk");
    assertThat(done("module unload " + THERE)).contains("unloaded");
    assertThat(drbd.hasModule(THERE)).isFalse();
    assertThat(done("module load " + THERE)).contains("loaded");
    assertThat(drbd.hasModule(THERE)).isTrue();
  }

  @Test
  void commands_for_the_drbd_operator_need_a_world_that_has_one() {
    assertThat(refused("operator stop")).contains("--storage drbd-operator");
    assertThat(refused("operator full cluster9")).contains("unknown workload cluster \"cluster9\"");
    assertThat(done("writes count")).isEqualTo("no writes were lost");
  }

  @Test
  void an_unknown_name_is_refused_with_the_known_ones() {
    assertThat(refused("power off mars"))
        .isEqualTo(
            "unknown site or node \"mars\". Valid names: cluster1 (primary), cluster2 (dr),"
                + " cluster1-node1, cluster1-node2, cluster1-node3, cluster2-node1,"
                + " cluster2-node2, cluster2-node3");
    assertThat(refused("module load cluster1")).contains("unknown node \"cluster1\"");
    assertThat(refused("api stop mars")).contains("cluster3 (quorum)");
    assertThat(refused("power off cluster1")).contains("the API server of cluster1 is external");
  }

  @Test
  void a_command_reaches_the_quickstart_that_runs_in_its_folder() throws IOException {
    assertThatThrownBy(() -> ControlChannel.send(folder, List.of("power", "off", HERE)))
        .hasMessageContaining("no quickstart is running in " + folder)
        .hasMessageContaining("./quickstart");
    try (StateFolder state = StateFolder.take(folder)) {
      assertThatThrownBy(() -> ControlChannel.send(folder, List.of("power", "off", HERE)))
          .hasMessageContaining("still starting");
      try (ControlChannel _ = ControlChannel.open(state, faults)) {
        Response response = ControlChannel.send(folder, List.of("power", "off", HERE));
        assertThat(response.accepted()).isTrue();
        assertThat(drbd.isPowered(HERE)).isFalse();
        Path access = state.resolve("control");
        assertThat(Files.getPosixFilePermissions(access))
            .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        Files.writeString(access, Files.readAllLines(access).getFirst() + "\nwrong\n");
        assertThatThrownBy(() -> ControlChannel.send(folder, List.of("power", "on", HERE)))
            .hasMessageContaining("is not responding");
        assertThat(drbd.isPowered(HERE)).isFalse();
      }
    }
  }

  private String done(String request) {
    Response response = faults.execute(List.of(request.split(" ")));
    assertThat(response.accepted()).as(response.text()).isTrue();
    return response.text();
  }

  private String refused(String request) {
    Response response = faults.execute(List.of(request.split(" ")));
    assertThat(response.accepted()).as(response.text()).isFalse();
    return response.text();
  }
}
