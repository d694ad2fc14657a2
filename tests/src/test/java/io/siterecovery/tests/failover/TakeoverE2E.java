package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.ControlPlaneProbe.isReady;
import static io.siterecovery.tests.failover.ControlPlaneProbe.runs;
import static io.siterecovery.tests.failover.ControlPlaneProbe.share;
import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.signal;
import static io.siterecovery.tests.failover.Worlds.vmsFor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.kubernetes.KubernetesApiServer.HistoryEntry;
import io.siterecovery.sandbox.quickstart.ServiceProcess;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Two control planes share the deployments. One of them stops in several ways, and the other one
 * takes over.
 */
@Tag("takeover")
class TakeoverE2E {

  private static final String NAMESPACE = "production";
  private static final String GROUP = "web-tier";
  private static final String ACTING = "/spec/instance/id";

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD =
      Worlds.quickstart().requiring(vmsFor(NAMESPACE, GROUP, "web-vm-1", "web-vm-2"));

  private final FailoverWorld in;

  TakeoverE2E(FailoverWorld in) {
    this.in = in;
  }

  @BeforeEach
  void there_is_a_group() {
    in.primary.apply(group(CANONICAL, NAMESPACE, GROUP, "web-vm-1", "web-vm-2"));
  }

  @Test
  void another_instance_ends_the_failover_of_one_that_was_killed() throws Exception {
    killed("StoppingVMs");
  }

  /**
   * A rolling upgrade by Kubernetes: the new instance is ready before the old one is asked to stop.
   */
  @Test
  void an_upgrade_replaces_the_instance_that_moves_a_group() {
    try (ServiceProcess second = second()) {
      ServiceProcess old = runs(second) ? second : first();
      String before = instance();
      long pid = old.pid();
      move("upgraded", "StoppingVMs", () -> signal("TERM", pid));
      assertThat(instance()).as("a later instance").isNotEqualTo(before);
    }
  }

  @Test
  void instances_that_are_restarted_one_after_the_other_fail_no_failover() throws Exception {
    try (ServiceProcess second = second()) {
      for (ServiceProcess next : List.of(second, first(), second, first())) {
        for (String step : List.of("StoppingVMs", "StartingVMs")) {
          long pid = next.pid();
          move("restarted-at-" + step + "-" + pid, step, () -> signal("TERM", pid));
          await().atMost(FailoverWorld.TIMEOUT).until(() -> next.pid() != pid && isReady(next));
        }
      }
    }
  }

  private void killed(String step) throws Exception {
    try (ServiceProcess second = second()) {
      ServiceProcess runner = runs(second) ? second : first();
      ServiceProcess other = runner == second ? first() : second;
      String before = instance();
      AtomicLong killed = new AtomicLong();
      move(
          "killed-at-" + step,
          step,
          () -> {
            killed.set(System.nanoTime());
            runner.kill();
          });
      long acts = firstActOfAnother(before, killed.get());
      Duration taken = Duration.ofNanos(acts - killed.get());
      System.out.printf("killed at %s: taken over in %d ms%n", step, taken.toMillis());
      assertThat(runs(other)).isTrue();
      assertThat(instance()).as("a later instance").isGreaterThan(before);
      first().revive();
    }
  }

  /** Moves the group to the other site, runs an action at a step, and waits for the completion. */
  private void move(String called, String step, Runnable meanwhile) {
    boolean there = FailoverWorld.phase(in.primary, NAMESPACE, "web-vm-1").isEmpty();
    Kubectl from = there ? in.dr : in.primary;
    String name = called.toLowerCase(Locale.ROOT) + (there ? "-back" : "");
    healthy(from, NAMESPACE, GROUP);
    String operation = (there ? "cluster2." : "cluster1.") + NAMESPACE + "." + name;
    String request = failover(CANONICAL, NAMESPACE, name, GROUP, there ? "cluster1" : "cluster2");
    FailoverWorld.holding(
        step,
        from,
        NAMESPACE,
        "web-vm-1",
        () -> in.at(step, operation, () -> from.apply(request), meanwhile));
    completes(from, NAMESPACE, name);
    healthy(there ? in.primary : in.dr, NAMESPACE, GROUP);
  }

  private ServiceProcess first() {
    return in.world.controlPlane();
  }

  /** Starts a second instance, and waits until both have shared and started the deployments. */
  private ServiceProcess second() {
    ServiceProcess second = in.world.anotherControlPlane("second");
    await().atMost(FailoverWorld.TIMEOUT).until(() -> areShared(first(), second));
    return second;
  }

  private static boolean areShared(ServiceProcess first, ServiceProcess second) {
    int here = share(first, "partitionsHeld").size();
    int there = share(second, "partitionsHeld").size();
    return here > 0
        && there > 0
        && here + there == share(second, "partitions").asInt()
        && isReady(first)
        && isReady(second);
  }

  /** The instance that acts for the group, from its ownership. */
  private String instance() {
    return ownerships()
        .reduce((_, later) -> later)
        .map(entry -> entry.object().at(ACTING).asText())
        .orElse("");
  }

  private long firstActOfAnother(String before, long since) {
    return ownerships()
        .filter(entry -> entry.nanoTime() > since)
        .filter(entry -> !entry.object().at(ACTING).asText().equals(before))
        .findFirst()
        .orElseThrow()
        .nanoTime();
  }

  private Stream<HistoryEntry> ownerships() {
    return in.world.apiServer("cluster3").history().stream()
        .filter(entry -> entry.resource().startsWith("groupownerships"))
        .filter(entry -> entry.name().equals(NAMESPACE + "." + GROUP));
  }
}
