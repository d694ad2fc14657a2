package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.emergency;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.last;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static io.siterecovery.tests.failover.FailoverWorld.refusal;
import static io.siterecovery.tests.failover.FailoverWorld.signal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer.HistoryEntry;
import io.siterecovery.sandbox.kubernetes.faults.Fault;
import io.siterecovery.sandbox.kubernetes.faults.Faults;
import io.siterecovery.sandbox.players.DrbdWorld;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import io.siterecovery.sandbox.players.WorkloadPlayers;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import io.siterecovery.sandbox.quickstart.ServiceProcess;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An instance is paused at one of ten moments of a failover, and another one takes over. No write
 * of the paused instance may take effect when it continues.
 */
@Tag("takeover")
class PausedInstanceE2E {

  private static final String NAMESPACE = "production";
  private static final String GROUP = "web-tier";
  private static final String VM = "web-vm-1";
  private static final Duration STANDS_STILL = Duration.ofSeconds(30);
  private static final Duration WATCHED = Duration.ofSeconds(5);

  /** A user other than the deployment's control plane. */
  private static final Set<String> OTHERS = Set.of("players", "admin");

  /** Kinds whose status only informs users. */
  private static final Set<String> TOLD = Set.of("protectiongroups", "protectionzones");

  /** Nodes of the DR site. */
  private static final List<String> NODES =
      List.of("cluster2-node1", "cluster2-node2", "cluster2-node3");

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD =
      Worlds.ofClass(() -> new FailoverWorld(EmbeddedWorld::start));

  private final FailoverWorld in;

  PausedInstanceE2E(FailoverWorld in) {
    this.in = in;
  }

  @BeforeEach
  void there_is_a_group() {
    if (in.primary.field("pg", GROUP, NAMESPACE, "{.metadata.name}").isEmpty()) {
      protect(in);
    }
  }

  /** The paused instance holds a decision that would be harmful once the failover has ended. */
  @ParameterizedTest
  @ValueSource(strings = {"StoppingVMs", "Granting"})
  @Tag("critical")
  void while_it_stops_the_source_or_transfers_ownership(String step) {
    pausedAt(step);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Closing", "Proving", "StartingVMs"})
  void at_the_other_steps(String step) {
    pausedAt(step);
  }

  private void pausedAt(String step) {
    Move move = move(in, "at-" + step.toLowerCase(Locale.ROOT));
    asleep(in, step, move, move::request, () -> {});
    move.completes();
  }

  /** The order waits for a site that does not answer. */
  @Test
  void before_it_begins() {
    Move move = move(in, "at-the-check");
    KubernetesApiServer silent = in.world.apiServer(move.target());
    silent.stop();
    asleep(in, "CheckingSafety", move, move::request, silent::resume);
    move.completes();
  }

  @Test
  void while_it_is_rolled_back() {
    Move move = toDr("at-the-way-back");
    in.primary.ok("annotate", "vmi", VM, "-n", NAMESPACE, WorkloadPlayers.HANGS + "=yes");
    asleep(
        in,
        "RollingBack",
        move,
        () -> in.at("StoppingVMs", move.operation(), move::request, move::cancel),
        () -> in.primary.ok("annotate", "vmi", VM, "-n", NAMESPACE, WorkloadPlayers.HANGS + "-"));
    assertThat(refusal(in.primary, NAMESPACE, move.name()))
        .startsWith("cancelled; rolled back to cluster1");
  }

  @Test
  void while_drbds_taints_are_removed() {
    Move move = toDr("at-the-taints");
    DrbdWorld drbd = in.world.drbd();
    drbd.resources().create("elsewhere", 1 << 20, NODES, new Options(Protocol.C, Quorum.MAJORITY));
    betweenNodes(drbd::cutLink);
    try {
      String taints = "jsonpath={.spec.taints[*].key}";
      for (String node : NODES) {
        await()
            .atMost(TIMEOUT)
            .until(
                () -> in.dr.ok("get", "node", node, "-o", taints).strip(),
                "drbd.linbit.com/lost-quorum"::equals);
      }
      asleep(in, "RemovingTaints", move, move::request, () -> {});
      move.completes();
    } finally {
      betweenNodes(drbd::healLink);
    }
  }

  /** The failover has ended, but its lock could not be released yet. */
  @Test
  void before_the_lock_is_released() {
    Move move = move(in, "at-the-release");
    Faults faults = in.world.apiServer("cluster3").faults();
    asleep(
        in,
        "\\w*Completed",
        move,
        () ->
            in.at(
                "StartingVMs",
                move.operation(),
                move::request,
                () ->
                    faults.add(
                        new Faults.Match("patch", "groupownerships"), new Fault.Refusal(503))),
        faults::clear);
    assertThat(
            in.quorum.ok(
                "get",
                "groupownership",
                NAMESPACE + "." + GROUP,
                "-n",
                "dr-prod",
                "-o",
                "jsonpath={.spec.operation}"))
        .isEmpty();
  }

  @Test
  void while_it_waits_for_a_human() {
    try (FailoverWorld other = new FailoverWorld(EmbeddedWorld::withQuorumAtDr)) {
      protect(other);
      Move there = move(other, "there");
      there.request();
      there.completes();
      healthy(other.dr, NAMESPACE, GROUP);
      other.world.powerOff("cluster2");
      Move back = new Move(other, "at-the-humans-turn", "cluster1", "cluster1");
      asleep(
          other,
          "AwaitingOperator",
          back,
          () ->
              other.primary.apply(
                  emergency(NAMESPACE, back.name(), GROUP, true)
                      .replace("Cluster: dr", "Cluster: primary")),
          () -> EmergencyE2E.force(other, back.name()));
      back.completes();
    }
  }

  /**
   * @param from where it is ordered
   */
  private record Move(FailoverWorld in, String name, String from, String target) {

    void request() {
      site().apply(failover(CANONICAL, NAMESPACE, name, GROUP, target));
    }

    void cancel() {
      String cancel = "{\"spec\":{\"cancel\":true}}";
      site().ok("patch", "failover", name, "-n", NAMESPACE, "--type=merge", "-p", cancel);
    }

    void completes() {
      FailoverWorld.completes(site(), NAMESPACE, name);
    }

    String operation() {
      return from + "." + NAMESPACE + "." + name;
    }

    private Kubectl site() {
      return from.equals("cluster1") ? in.primary : in.dr;
    }
  }

  /** An order to the site that does not hold the group. */
  private static Move move(FailoverWorld in, String name) {
    boolean away = phase(in.primary, NAMESPACE, VM).isEmpty();
    healthy(away ? in.dr : in.primary, NAMESPACE, GROUP);
    return away
        ? new Move(in, name, "cluster2", "cluster1")
        : new Move(in, name, "cluster1", "cluster2");
  }

  /** An order from the primary. The group is first moved there if necessary. */
  private Move toDr(String name) {
    Move move = move(in, name);
    if (move.target().equals("cluster2")) {
      return move;
    }
    Move home = move(in, name + "-first");
    home.request();
    home.completes();
    return move(in, name);
  }

  private static void protect(FailoverWorld in) {
    in.primary.apply(group(CANONICAL, NAMESPACE, GROUP, VM, "web-vm-2"));
    healthy(in.primary, NAMESPACE, GROUP);
  }

  private static void betweenNodes(BiConsumer<String, String> action) {
    action.accept(NODES.get(0), NODES.get(1));
    action.accept(NODES.get(1), NODES.get(2));
    action.accept(NODES.get(0), NODES.get(2));
  }

  /**
   * @param request that brings the operation to this step
   * @param help what it needs to go on from there
   */
  private static void asleep(
      FailoverWorld in, String step, Move move, Runnable request, Runnable help) {
    ServiceProcess first = in.world.controlPlane();
    long sleeper = first.pid();
    AtomicReference<ServiceProcess> second = new AtomicReference<>();
    in.at(
        step,
        move.operation(),
        request,
        () -> {
          signal("STOP", sleeper);
          second.set(in.world.anotherControlPlane("second"));
        });
    try (ServiceProcess other = second.get()) {
      help.run();
      last(STANDS_STILL);
      await().atMost(TIMEOUT).until(() -> ControlPlaneProbe.isReady(other) && hasEnded(in, move));
      last(WATCHED);
      List<KubernetesApiServer> servers = servers(in);
      List<Integer> before = servers.stream().map(s -> s.history().size()).toList();
      Instant continued = Instant.now();
      signal("CONT", sleeper);
      last(WATCHED);
      for (int i = 0; i < servers.size(); i++) {
        List<HistoryEntry> history = servers.get(i).history();
        assertThat(history.subList(before.get(i), history.size()))
            .as(servers.get(i).name())
            .filteredOn(entry -> acts(entry, history) && !isLateLease(entry, continued))
            .extracting(HistoryEntry::verb, HistoryEntry::resource, HistoryEntry::name)
            .isEmpty();
      }
      assertThat(in.world.drbd().doubleUses()).as("open at both sites").isEmpty();
    } finally {
      // A new run may act again, which the next round checks.
      signal("KILL", sleeper);
    }
    await()
        .atMost(TIMEOUT)
        .until(() ->
            first.pid() != sleeper
                && ControlPlaneProbe.runs(first)
                && ControlPlaneProbe.isReady(first));
  }

  private static boolean hasEnded(FailoverWorld in, Move move) {
    String state = "jsonpath={.status.state}";
    return !in.quorum
        .ok("get", "failover", move.operation(), "-n", "dr-prod", "-o", state)
        .isEmpty();
  }

  private static List<KubernetesApiServer> servers(FailoverWorld in) {
    return Stream.of("cluster1", "cluster2", "cluster3").map(in.world::apiServer).toList();
  }

  /**
   * Whether a write creates the Lease that displays the lock, as decided before the pause. No API
   * server can refuse such a create if it was already on its way. A Lease that the instance decides
   * to write after the pause is a fault. Deleting the Lease is right, since the failover has ended.
   */
  private static boolean isLateLease(HistoryEntry entry, Instant continued) {
    return entry.name().startsWith("failover-lock-")
        && (entry.verb().equals("delete")
            || (entry.verb().equals("create")
                && Instant.parse(entry.object().at("/spec/renewTime").asText())
                    .isBefore(continued)));
  }

  /** Whether a write changes more than information for users, such as Events and statuses. */
  private static boolean acts(HistoryEntry entry, List<HistoryEntry> history) {
    if (OTHERS.contains(entry.user()) || entry.resource().startsWith("events")) {
      return false;
    }
    JsonNode spec = entry.object().path("spec");
    return TOLD.stream().noneMatch(entry.resource()::startsWith)
        || history.stream()
            .takeWhile(e -> e.resourceVersion() < entry.resourceVersion())
            .filter(earlier -> earlier.resource().equals(entry.resource()))
            .filter(earlier -> earlier.name().equals(entry.name()))
            .reduce((_, later) -> later)
            .filter(earlier -> earlier.object().path("spec").equals(spec))
            .isEmpty();
  }
}
