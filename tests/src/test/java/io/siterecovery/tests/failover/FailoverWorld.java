package io.siterecovery.tests.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.WorkloadPlayers;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.awaitility.Awaitility;

/** A running sandbox with kubectl for each cluster. Tests share one through {@link Worlds}. */
final class FailoverWorld implements AutoCloseable {

  /** A deadline for failures only, so it suits the slowest machine. */
  static final Duration TIMEOUT = Duration.ofMinutes(5);

  static final String CANONICAL = "siterecovery.trilio.io";
  static final String ALIAS = "dr.linstor.io";

  private static final List<String> CLUSTERS = List.of("cluster1", "cluster2", "cluster3");

  private static final Duration GUEST = Duration.ofMillis(400);

  static {
    Awaitility.setDefaultPollDelay(Duration.ofMillis(100));
    // Most conditions start kubectl. Ten of those a second slow down what the test waits for.
    Awaitility.setDefaultPollInterval(
        (count, _) -> Duration.ofMillis(Math.min(100L * count, 1_000)));
  }

  final EmbeddedWorld world;
  final Kubectl primary;
  final Kubectl dr;
  final Kubectl quorum;

  /** Creates a world. */
  interface Making {
    EmbeddedWorld make(Path folder, Path home, Duration vmStop, Duration vmBoot);
  }

  FailoverWorld(Making making) {
    try {
      Path home = Objects.requireNonNull(Path.of("").toAbsolutePath().getParent());
      Path target = Files.createDirectories(Path.of("target").toAbsolutePath());
      Path folder = Files.createTempDirectory(target, "world-");
      world = making.make(folder, home, GUEST, GUEST);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
    primary = new Kubectl(world.kubeconfig("cluster1"));
    dr = new Kubectl(world.kubeconfig("cluster2"));
    quorum = new Kubectl(world.kubeconfig("cluster3"));
  }

  @Override
  public void close() {
    try {
      assertThatNothingWasRefused();
    } finally {
      world.close();
    }
  }

  /** No VM has run and no disk was open at both sites, and the control plane is running. */
  void assertInvariants() {
    assertThat(VmHistories.onBothSites(world.apiServer("cluster1"), world.apiServer("cluster2")))
        .isEmpty();
    assertThat(world.drbd().doubleUses()).isEmpty();
    assertThatNothingWasRefused();
    await("the control plane runs after the test")
        .atMost(TIMEOUT)
        .until(() -> ControlPlaneProbe.runs(world.controlPlane()));
  }

  /** Checks that no process lacked a right: the roles of deploy/ are sufficient. */
  private void assertThatNothingWasRefused() {
    for (String cluster : CLUSTERS) {
      assertThat(world.apiServer(cluster).refusals()).as(cluster).isEmpty();
    }
  }

  /** Returns once no API server has got a write request for that long. */
  void isLeftAlone(Duration length) {
    await()
        .atMost(length.plus(TIMEOUT))
        .untilAsserted(() -> {
          long since = System.nanoTime() - length.toNanos();
          for (String cluster : CLUSTERS) {
            assertThat(world.apiServer(cluster).writeRequests().entries())
                .as(cluster)
                .filteredOn(write -> write.nanoTime() > since)
                // The control plane renews this status to show that it is
                // running.
                .filteredOn(write -> !write.what().startsWith("patch protectionzones/status "))
                .isEmpty();
          }
        });
  }

  static String group(String api, String namespace, String name, String... vms) {
    return group(api, namespace, name, "", List.of(vms));
  }

  /** A group in {@code dr-<d>}, which names the namespace of its VMs. */
  static String quorumGroup(String quorum, String name, String namespace, String... vms) {
    return group(CANONICAL, quorum, name, "      namespace: " + namespace + "\n", List.of(vms));
  }

  private static String group(
      String api, String namespace, String name, String each, List<String> vms) {
    StringBuilder manifest =
        new StringBuilder(
            """
            apiVersion: %s/v1alpha1
            kind: ProtectionGroup
            metadata:
              name: %s
              namespace: %s
            spec:
              desiredState: running
              virtualMachines:
            """
                .formatted(api, name, namespace));
    for (String vm : vms) {
      manifest.append("    - name: ").append(vm).append('\n').append(each);
    }
    return manifest.toString();
  }

  static String failover(String api, String namespace, String name, String group, String target) {
    return """
    apiVersion: %s/v1alpha1
    kind: Failover
    metadata:
      name: %s
      namespace: %s
    spec:
      protectionGroup: %s
      targetCluster: %s
      failoverType: planned
    """
        .formatted(api, name, namespace, group, target);
  }

  /**
   * An order of an emergency failover, based on DRBD's proof, or with {@code force} on a user's
   * confirmation.
   */
  static String emergency(String namespace, String name, String group, boolean force) {
    return failover(CANONICAL, namespace, name, group, "dr")
        .replace("planned", force ? "emergency\n  force: true" : "emergency");
  }

  static void healthy(Kubectl cluster, String namespace, String group) {
    // A Failover that was created through an alias appears a moment later.
    await()
        .atMost(TIMEOUT)
        .until(() -> cluster.run("get", "pg", group, "-n", namespace).code() == 0);
    for (String field :
        List.of("state=Active", "replicationHealth=Healthy", "currentState=running")) {
      Kubectl.Answer result =
          cluster.run(
              "wait",
              "--for=jsonpath={.status." + field.replace("=", "}="),
              "pg/" + group,
              "-n",
              namespace,
              "--timeout=300s");
      succeeded(result, cluster, "pg", namespace, group);
    }
  }

  static void completes(Kubectl cluster, String namespace, String failover) {
    Kubectl.Answer result =
        cluster.run(
            "wait",
            "--for=jsonpath={.status.state}=Completed",
            "failover/" + failover,
            "-n",
            namespace,
            "--timeout=300s");
    succeeded(result, cluster, "failover", namespace, failover);
  }

  private static void succeeded(
      Kubectl.Answer result, Kubectl cluster, String kind, String namespace, String name) {
    assertThat(result.code())
        .as(
            "%s: %s",
            result.text(), cluster.run("get", kind, name, "-n", namespace, "-o", "yaml").text())
        .isZero();
  }

  /** Returns the reason why a failover was refused, as soon as it is. */
  static String refusal(Kubectl cluster, String namespace, String failover) {
    cluster.ok(
        "wait",
        "--for=jsonpath={.status.state}=Failed",
        "failover/" + failover,
        "-n",
        namespace,
        "--timeout=300s");
    return cluster.ok(
        "get", "failover", failover, "-n", namespace, "-o", "jsonpath={.status.message}");
  }

  /**
   * Orders an operation, runs an action as soon as the operation reaches a step (which may last
   * only a moment), and returns.
   */
  void at(String step, String operation, Runnable request, Runnable then) {
    String[] words = {
      "get",
      "failover",
      "-n",
      "dr-prod",
      "-w",
      "-o",
      "jsonpath={.metadata.name} {.status.step}{.status.state}{\"\\n\"}",
      "-v=6"
    };
    try (Kubectl.Printing steps = quorum.start(words)) {
      // Logged when the server has begun the watch: no step is missed from then on.
      steps.until(".*watch=true.*200 OK.*", TIMEOUT);
      request.run();
      steps.until(".*\\b" + operation + " (" + step + ")", TIMEOUT);
      then.run();
    }
  }

  /** Runs an action while a guest does not shut down, so that a stop of its VM does not end. */
  static void whileHanging(Kubectl cluster, String namespace, String vm, Runnable what) {
    cluster.ok("annotate", "vmi", vm, "-n", namespace, WorkloadPlayers.HANGS + "=yes");
    try {
      what.run();
    } finally {
      cluster.ok("annotate", "vmi", vm, "-n", namespace, WorkloadPlayers.HANGS + "-");
    }
  }

  /** Runs an action while a failover cannot leave a step. Only StoppingVMs can be held. */
  static void holding(String step, Kubectl source, String namespace, String vm, Runnable what) {
    if (step.equals("StoppingVMs")) {
      whileHanging(source, namespace, vm, what);
    } else {
      what.run();
    }
  }

  static String phase(Kubectl cluster, String namespace, String vm) {
    return cluster.field("vmi", vm, namespace, "{.status.phase}");
  }

  /** Lets an outage last for this time. No condition could end it earlier. */
  static void last(Duration length) {
    long end = System.nanoTime() + length.toNanos();
    await().atMost(length.plus(TIMEOUT)).until(() -> System.nanoTime() > end);
  }

  /**
   * @param signal as {@code kill} calls it: STOP, CONT, KILL
   */
  static void signal(String signal, long pid) {
    try {
      Process kill = new ProcessBuilder("kill", "-" + signal, String.valueOf(pid)).start();
      assertThat(kill.waitFor()).isZero();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
