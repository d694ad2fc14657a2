package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.NetworkSetup.eventually;
import static io.siterecovery.tests.failover.SnapshottedVm.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.kubernetes.faults.Fault;
import io.siterecovery.sandbox.kubernetes.faults.Faults;
import io.siterecovery.sandbox.players.LinstorCallListener.Stage;
import io.siterecovery.sandbox.players.WorkloadPlayers;
import io.siterecovery.tests.failover.SnapshottedVm.Point;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code pgctl restore} is killed at each step, or overtaken by a failover. */
@Tag("restore")
class InterruptedRestoreE2E {

  private static final String TWO_SITES = "no-quorum";
  private static final String CHANGES_PROPERTIES = "PUT resource-definitions/restored-[^/]*";

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD = new SharedWorld<>(SnapshottedVm.WORLD);

  private final FailoverWorld in;

  InterruptedRestoreE2E(FailoverWorld shared) {
    in = shared;
  }

  @AfterEach
  void linstor_is_sound_again() {
    in.world.linstor().setListener((_, _) -> {});
  }

  @Test
  void an_interrupted_restore_continues_from_each_step() throws Exception {
    SnapshottedVm vm = SnapshottedVm.protect(in, "killed", TWO_SITES);
    Point night = vm.firstSnapshot();
    String command = vm.command("--yes --at " + night.time());
    String guest = vm.guest(in.primary);
    long before = restoredResources();
    interruptEachCreation("cluster1", command);
    assertThat(vm.guest(in.primary)).as("the VM is untouched so far").isEqualTo(guest);

    Process stopping = startAndHoldAtStop(vm, command);
    stopping.destroyForcibly().waitFor();
    in.primary.ok("annotate", "vmi", "killed", "-n", NAMESPACE, WorkloadPlayers.HANGS + "-");
    eventually(
        () -> vm.status(in.primary, "{.status.virtualMachines[0].state} {.status.findings}"),
        "Stopped",
        "stopped by pgctl restore");
    assertThat(vm.guest(in.primary)).isEmpty();

    vm.restore("--yes --at " + night.time());
    vm.assertWentBackTo(night);
    assertThat(vm.copies()).hasSize(1);
    assertThat(restoredResources()).isEqualTo(before + 1);

    // After the last call to LINSTOR, the copy counts as used, and the next run makes another one.
    killAt(call -> call.matches(CHANGES_PROPERTIES) && vm.guest(in.primary).isEmpty(), command);
    vm.restore("--yes --at " + night.time());
    vm.assertWentBackTo(night, night);
    vm.awaitReady(in.primary);
  }

  @Test
  void an_interrupted_start_from_a_snapshot_continues_from_each_step() throws Exception {
    SnapshottedVm vm = SnapshottedVm.protect(in, "stranded", TWO_SITES);
    Point night = vm.firstSnapshot();
    String command = vm.command("--at latest --yes --force");
    long before = restoredResources();
    vm.loseSiteDuringResync();
    try {
      eventually(() -> new PgctlPrompt(in.world).type("status").text(), "pgctl restore stranded");
      interruptEachCreation("cluster2", command);
      assertThat(vm.claim(in.dr)).isEqualTo("stranded-disk");
      assertThat(vm.guest(in.dr)).isEmpty();

      // The second change marks the copy as used, so the next run makes another one.
      AtomicInteger changes = new AtomicInteger();
      killAt(call -> call.matches(CHANGES_PROPERTIES) && changes.incrementAndGet() == 2, command);
      assertThat(vm.claim(in.dr)).isEqualTo("stranded-disk");

      Process pgctl = new PgctlPrompt(in.world).start(command);
      await().atMost(TIMEOUT).until(() -> !startsFromSnapshot("stranded").isBlank());
      pgctl.destroyForcibly().waitFor();
      eventually(() -> startsFromSnapshot("stranded"), "Completed");
      vm.assertWentBackTo(night);
      assertThat(restoredResources()).isEqualTo(before + 2);
    } finally {
      in.world.drbd().resyncRate(200L << 20);
      in.world.powerOn("cluster1");
    }
    vm.awaitReady(in.dr);
    assertThat(vm.guest(in.primary)).isEmpty();
  }

  @Test
  void a_failover_in_the_middle_wins_and_the_restore_is_repeated_at_the_other_site()
      throws Exception {
    SnapshottedVm vm = SnapshottedVm.protect(in, "overtaken", TWO_SITES);
    Point night = vm.firstSnapshot();
    Process restore = startAndHoldAtStop(vm, vm.command("--yes --at " + night.time()));
    in.primary.apply(failover(CANONICAL, NAMESPACE, "overtakes", "overtaken", "dr"));

    assertThat(new String(restore.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .contains("the disks were not switched");
    assertThat(restore.waitFor()).isEqualTo(1);
    assertThat(new PgctlPrompt(in.world).type(vm.command("--yes --at latest")).text())
        .contains("is failing over");
    in.primary.ok("annotate", "vmi", "overtaken", "-n", NAMESPACE, WorkloadPlayers.HANGS + "-");
    completes(in.primary, NAMESPACE, "overtakes");
    vm.assertWentBackTo();

    vm.restore("--yes --at " + night.time());
    vm.failOver(in.dr, in.primary);
    vm.assertWentBackTo(night);
  }

  private Process startAndHoldAtStop(SnapshottedVm vm, String command) throws IOException {
    in.primary.ok("annotate", "vmi", vm.name(), "-n", NAMESPACE, WorkloadPlayers.HANGS + "=yes");
    Process restore = new PgctlPrompt(in.world).start(command);
    await()
        .atMost(TIMEOUT)
        .until(() ->
            !in.primary
                .field("vmi", vm.name(), NAMESPACE, "{.metadata.deletionTimestamp}")
                .isEmpty());
    return restore;
  }

  private void interruptEachCreation(String site, String command) throws Exception {
    loseResponse(site, "persistentvolumes", command);
    for (String call :
        List.of(
            "POST resource-definitions",
            "POST .*/snapshot-restore-volume-definition/.*",
            "POST .*/snapshot-restore-resource/.*",
            CHANGES_PROPERTIES)) {
      killAfter(call, command);
    }
    loseResponse(site, "persistentvolumeclaims", command);
  }

  private void loseResponse(String site, String kind, String command) {
    try (var _ =
        in.world
            .apiServer(site)
            .faults()
            .add(new Faults.Match("create", kind), new Fault.TimeoutAfter())) {
      assertThat(new PgctlPrompt(in.world).type(command).code()).isEqualTo(1);
    }
  }

  private void killAfter(String call, String command) throws Exception {
    killAt(made -> made.matches(call), command);
  }

  /** LINSTOR has carried the call out, and pgctl never gets the response. */
  private void killAt(Predicate<String> call, String command) throws Exception {
    CompletableFuture<Process> pgctl = new CompletableFuture<>();
    in.world
        .linstor()
        .setListener((stage, made) -> {
          if (stage == Stage.DONE && call.test(made)) {
            pgctl.join().destroyForcibly().onExit().join();
          }
        });
    pgctl.complete(new PgctlPrompt(in.world).start(command));
    if (pgctl.join().waitFor() != 137) {
      fail(
          "pgctl was not killed: "
              + new String(pgctl.join().getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    }
    in.world.linstor().setListener((_, _) -> {});
  }

  /** The phases of the VM's Failovers from a snapshot, other than dry runs. */
  private String startsFromSnapshot(String vm) {
    String path =
        "jsonpath={range .items[?(@.spec.fromSnapshot.virtualMachine==\"%s\")]}{.spec.dryRun} {.status.phase}{\"\\n\"}{end}"
            .formatted(vm);
    return in.dr
        .ok("get", "failovers", "-n", NAMESPACE, "-o", path)
        .lines()
        .filter(line -> !line.startsWith("true"))
        .collect(Collectors.joining());
  }

  private long restoredResources() {
    return in.world.drbd().resources().names().stream()
        .filter(name -> name.startsWith("restored-"))
        .count();
  }
}
