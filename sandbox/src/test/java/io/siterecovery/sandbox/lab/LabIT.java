package io.siterecovery.sandbox.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.DrbdHosts.Output;
import io.siterecovery.sandbox.players.ResourceDefinition;
import io.siterecovery.sandbox.players.ResourceDefinition.OnNoQuorum;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;

/** Checks the lab itself, and above all that its oracle finds a loss. It needs the user's files. */
@EnabledIfEnvironmentVariable(named = "SITE_RECOVERY_LAB_FILES", matches = ".+")
@Timeout(600)
@Tag("scenarios")
class LabIT {

  private static final List<String> ALL = List.of("a", "b", "c");

  private static Lab lab;

  @BeforeAll
  @Timeout(600)
  static void boot() {
    lab = Lab.start(Path.of(System.getenv("SITE_RECOVERY_LAB_FILES")), Path.of("target/lab"));
    lab.addNode("one", "a");
    lab.addNode("two", "b");
    lab.addNode("two", "c");
  }

  @AfterEach
  void repair() {
    lab.healLinks(ALL, ALL);
    lab.powerOn(ALL);
    assertThat(lab.crashes()).isEmpty();
  }

  @AfterAll
  static void stop() {
    lab.close();
    assertThat(ProcessHandle.current().children().flatMap(child -> child.info().command().stream()))
        .noneMatch(command -> command.contains("qemu"));
  }

  @Test
  void a_command_keeps_its_arguments_streams_and_exit_code() {
    String text = "it's $HOME; `x`\nand more";
    assertThat(lab.run("a", List.of("sh", "-c", "echo \"$0\"; echo no >&2; exit 7", text)))
        .isEqualTo(new Output(7, text.lines().toList(), List.of("no")));
  }

  @Test
  void a_power_cut_loses_nothing_with_protocol_c() {
    create("cut", List.of("c"), Quorum.MAJORITY, OnNoQuorum.IO_ERROR);
    write("a", "cut");
    assertThat(lab.open("b", "cut"))
        .hasValueSatisfying(why -> assertThat(why).contains("Read-only file system"));

    lab.powerOff(List.of("a"));
    assertThat(lab.run("a", List.of("true")).exitCode()).isEqualTo(20);
    write("b", "cut");
    lab.powerOn(List.of("a"));
    lab.close("b", "cut");
    write("a", "cut");

    assertThat(lab.lostBytes("cut")).isZero();
    assertThat(lab.doubleUses()).noneMatch(use -> use.resource().equals("cut"));
    lab.close("a", "cut");
    lab.delete("cut");
  }

  @Test
  void the_oracle_counts_what_a_site_wrote_alone() {
    create("split", List.of(), Quorum.OFF, OnNoQuorum.IO_ERROR);
    write("a", "split");
    lab.cutLinks(List.of("a"), List.of("b"));
    write("a", "split");
    write("b", "split");
    lab.close("a", "split");

    String alone =
        String.join(
            " ", lab.run("a", List.of("drbdsetup", "status", "split", "--statistics")).stdout());
    assertThat(lab.lostBytes("split")).isPositive();
    assertThat(alone).contains("out-of-sync:" + lab.lostBytes("split") / 1024);
    assertThat(lab.doubleUses()).anyMatch(use -> use.resource().equals("split"));
    lab.close("b", "split");
    lab.delete("split");
  }

  @Test
  void a_writer_without_quorum_is_frozen_until_the_link_is_back() {
    create("frozen", List.of("c"), Quorum.MAJORITY, OnNoQuorum.SUSPEND_IO);
    write("a", "frozen");
    lab.cutLinks(List.of("a"), List.of("b", "c"));
    until(() -> lab.isFrozen("a", "frozen") && lab.lostQuorum("a"));
    assertThat(lab.canWrite("a", "frozen")).isFalse();

    lab.healLinks(ALL, ALL);
    write("a", "frozen");

    assertThat(lab.lostBytes("frozen")).isZero();
    lab.close("a", "frozen");
    lab.delete("frozen");
  }

  @Test
  void a_vm_must_find_its_blocks_on_whatever_disk_it_gets() {
    runVm("b", "two:disk");
    runVm("c", "two:disk");
    assertThat(lab.writes().lost()).isEmpty();

    long written = lab.writes().of("ns/vm");
    runVm("c", "two:blank");
    assertThat(lab.writes().lost())
        .singleElement()
        .asString()
        .startsWith("disk 0 of ns/vm lost %d of".formatted(written));
  }

  private void runVm(String node, String disk) {
    long before = lab.writes().of("ns/vm");
    lab.writes().opened("ns/vm", node, List.of(disk), this);
    until(() -> lab.writes().of("ns/vm") > before + 2);
    lab.writes().closed("ns/vm", this);
  }

  private static void create(
      String name, List<String> diskless, Quorum quorum, OnNoQuorum onNoQuorum) {
    lab.create(
        new ResourceDefinition(
            name,
            List.of(1L << 30),
            List.of("a", "b"),
            diskless,
            new Options(Protocol.C, quorum, onNoQuorum)));
  }

  private static void write(String node, String resource) {
    until(() -> lab.open(node, resource).isEmpty());
    long before = lab.acknowledgedBytes(node, resource);
    until(() -> lab.acknowledgedBytes(node, resource) > before + 2 * Ledger.BLOCK_BYTES);
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(Duration.ofMinutes(2)).until(condition);
  }
}
