package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.last;
import static io.siterecovery.tests.failover.Worlds.vmsFor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.LinstorCallListener.Stage;
import io.siterecovery.sandbox.players.LinstorRest;
import io.siterecovery.sandbox.players.LinstorRest.InjectedFault;
import io.siterecovery.sandbox.players.WritePauses.Pause;
import io.siterecovery.sandbox.quickstart.ServiceProcess;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Kills the control plane or LINSTOR's controller at a chosen call of a test failover. Production
 * must take writes again soon, and no copy may reach it.
 */
@Tag("test-failover")
class KilledTestFailoverE2E {

  /**
   * Less than the 150 s for which a call to LINSTOR can hang, so writes must resume without waiting
   * for that call. The promised 5 s are checked in simulated time, by {@code WriteResumptionTest}
   * and the simulator's rule Frozen, because here they depend on the machine's load.
   */
  private static final Duration MAX_AFTER_RETURN = Duration.ofSeconds(30);

  private static final Duration OUTAGE = Duration.ofSeconds(8);

  private static final String TEST =
      """
      apiVersion: siterecovery.trilio.io/v1alpha1
      kind: TestFailover
      metadata:
        name: interrupted
        namespace: default
      spec:
        protectionGroupRef: {name: web-tier}
        cleanupPolicy: Automatic
      """;

  /** A stage of a call to LINSTOR at which a process is killed. */
  enum Moment {
    BEFORE_THE_SNAPSHOT(Stage.ASKED, "POST actions/.*", "Failed"),
    WRITES_SUSPENDED(Stage.SUSPENDED, "POST actions/.*", "Failed"),
    SNAPSHOT_TAKEN(Stage.DONE, "POST actions/.*", "Failed"),
    COPY_DEFINED(Stage.DONE, "POST resource-definitions", "Succeeded"),
    DISK_COPIED(Stage.DONE, "POST .*/snapshot-restore-resource/.*", "Succeeded"),
    COPY_GOES(Stage.ASKED, "DELETE resource-definitions/[^/]*", "Succeeded"),
    SNAPSHOT_GONE(Stage.DONE, "DELETE .*/snapshots/.*", "Succeeded");

    private final Stage stage;
    private final String call;
    private final String result;

    Moment(Stage stage, String call, String result) {
      this.stage = stage;
      this.call = call;
      this.result = result;
    }

    boolean isReached(Stage now, String asked) {
      return now == stage && asked.matches(call);
    }
  }

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD =
      Worlds.quickstart().requiring(vmsFor("default", "web-tier", "vm-web-server"));

  private final FailoverWorld in;
  private final LinstorRest linstor;
  private Set<String> production = Set.of();
  private long begun;

  KilledTestFailoverE2E(FailoverWorld in) {
    this.in = in;
    this.linstor = in.world.linstor();
  }

  @BeforeEach
  void there_is_a_group() {
    in.primary.apply(group(CANONICAL, "default", "web-tier", "vm-web-server"));
    healthy(in.primary, "default", "web-tier");
    in.dr.ok("wait", "--for=create", "vm/vm-web-server", "-n", "default", "--timeout=60s");
    production = Set.copyOf(in.world.drbd().resources().names());
    begun = System.nanoTime();
  }

  @AfterEach
  void stop_killing_instances() {
    linstor.setListener((_, _) -> {});
    linstor.hang(_ -> false);
    linstor.revive();
  }

  @Test
  void copies_are_made_and_removed_by_the_next_instance() {
    kill(Moment.DISK_COPIED);
  }

  /**
   * LINSTOR does not complete an interrupted snapshot, so the disks stay suspended. It also hangs
   * when the next instance first resumes them.
   */
  @Test
  void the_next_instance_lets_production_write_again() {
    linstor.fault(InjectedFault.HANGS_HALFWAY);
    AtomicInteger resumed = new AtomicInteger();
    linstor.hang(call -> call.startsWith("PUT") && resumed.getAndIncrement() == 0);
    kill(Moment.WRITES_SUSPENDED);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "DISK_COPIED")
  void production_is_not_harmed_when_the_control_plane_is_killed(Moment moment) {
    kill(moment);
  }

  @ParameterizedTest
  @EnumSource
  void production_is_not_harmed_when_linstor_is_killed(Moment moment) {
    assertThat(killLinstor(moment.toString(), moment::isReached)).isTrue();
  }

  @Test
  @Tag("campaign")
  void production_is_not_harmed_whichever_call_linstor_dies_at() {
    int call = 1;
    while (killLinstor("call " + call, isDone(call))) {
      call++;
    }
    assertThat(call).isGreaterThan(10);
  }

  /** Kills LINSTOR at this moment. Returns whether the test failover reached it. */
  private boolean killLinstor(String what, BiPredicate<Stage, String> moment) {
    begun = System.nanoTime();
    CountDownLatch dead = new CountDownLatch(1);
    at(
        moment,
        () -> {
          linstor.die();
          dead.countDown();
        });
    in.dr.apply(TEST);
    if (!happens(dead)) {
      in.dr.ok("delete", "tfo", "interrupted", "--timeout=60s");
      return false;
    }
    last(OUTAGE);
    linstor.revive();
    long back = System.nanoTime();
    isOver();
    assertThatProductionIsUnharmed(what + ", LINSTOR", back);
    in.dr.ok("delete", "tfo", "interrupted", "--timeout=60s");
    assertThat(linstor.leftovers()).isEmpty();
    return true;
  }

  private static BiPredicate<Stage, String> isDone(int call) {
    AtomicInteger left = new AtomicInteger(call);
    return (stage, _) -> stage == Stage.DONE && left.decrementAndGet() == 0;
  }

  private void kill(Moment moment) {
    assertThat(kill(moment.toString(), moment::isReached)).contains(moment.result);
  }

  /**
   * Kills the process at this moment. Returns the phase in which the test ended; empty if it ended
   * before.
   */
  private Optional<String> kill(String what, BiPredicate<Stage, String> moment) {
    begun = System.nanoTime();
    ServiceProcess process = in.world.controlPlane();
    long pid = process.pid();
    CountDownLatch dead = new CountDownLatch(1);
    at(
        moment,
        () -> {
          ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
          dead.countDown();
        });
    in.dr.apply(TEST);
    if (!happens(dead)) {
      in.dr.ok("delete", "tfo", "interrupted", "--timeout=60s");
      return Optional.empty();
    }
    await()
        .atMost(TIMEOUT)
        .until(() ->
            process.pid() != pid
                && ControlPlaneProbe.runs(process)
                && ControlPlaneProbe.isReady(process));
    long back = System.nanoTime();
    String phase = isOver();
    assertThatProductionIsUnharmed(what + ", control plane", back);
    in.dr.ok("delete", "tfo", "interrupted", "--timeout=60s");
    assertThat(linstor.leftovers()).isEmpty();
    return Optional.of(phase);
  }

  /** Runs an action at the first call that matches. The call waits for it. */
  private void at(BiPredicate<Stage, String> moment, Runnable what) {
    CountDownLatch first = new CountDownLatch(1);
    linstor.setListener((stage, call) -> {
      if (moment.test(stage, call)) {
        synchronized (first) {
          if (first.getCount() > 0) {
            first.countDown();
            what.run();
          }
        }
      }
    });
  }

  /** Whether it happens before the test failover has ended. */
  private boolean happens(CountDownLatch what) {
    await()
        .pollInterval(Duration.ofMillis(500))
        .atMost(TIMEOUT)
        .until(() -> what.getCount() == 0 || hasEnded());
    return what.getCount() == 0;
  }

  private boolean hasEnded() {
    return !in.dr.ok("get", "tfo", "interrupted", "-o", "jsonpath={.status.removedAt}").isEmpty();
  }

  /** Waits until the copies are removed. Returns the phase in which the test ended. */
  private String isOver() {
    await().atMost(TIMEOUT).until(() -> linstor.suspended().isEmpty());
    // One could still be in progress, so the test failover would wait for it for three minutes.
    linstor.deleteInterruptedSnapshots();
    in.dr.ok("wait", "--for=jsonpath={.status.removedAt}", "tfo/interrupted", "--timeout=180s");
    return in.dr.ok("get", "tfo", "interrupted", "-o", "jsonpath={.status.phase}");
  }

  private void assertThatProductionIsUnharmed(String what, long back) {
    Set<Pause> pauses =
        linstor.pauses().all().stream()
            .filter(pause -> pause.since() > begun)
            .collect(Collectors.toSet());
    long latest = pauses.stream().mapToLong(Pause::until).max().orElse(back);
    System.out.printf(
        "%s: %d disks were suspended, the last until %.1f s after the return%n",
        what, pauses.size(), (latest - back) / 1e9);
    assertThat(linstor.suspended()).isEmpty();
    assertThat(latest - back).isLessThan(MAX_AFTER_RETURN.toNanos());
    CopyIsolation copies = CopyIsolation.on(in.world.apiServer("cluster2"), begun, production);
    assertThat(copies.harm()).isEmpty();
  }
}
