package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.sandbox.players.DrbdWorld;
import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A world with one group for each disk layout, and an operator who knows no command but {@code
 * pgctl status}. A group has one VM, and both are named after the layout.
 */
final class SiteDrill implements AutoCloseable {

  static final String NAMESPACE = "production";

  private static final int MAX_COMMANDS = 2;

  /** {@code explain} and {@code watch} only print. */
  private static final Pattern NEXT_STEP =
      Pattern.compile("(?m):\\s+pgctl (?!explain |watch )(.*)$");

  final FailoverWorld in;
  final DrbdWorld drbd;

  private final PgctlPrompt pgctl;
  private final Map<String, String> resources = new LinkedHashMap<>();
  private final StringBuilder transcript = new StringBuilder();

  /**
   * @param layouts as in the quickstart's {@code --layout}
   */
  SiteDrill(List<String> layouts) {
    Map<String, DiskLayout> vms = new LinkedHashMap<>();
    layouts.forEach(layout -> vms.put(name(layout), DiskLayout.parse(layout)));
    in =
        new FailoverWorld(
            (folder, home, stop, boot) -> EmbeddedWorld.withLayouts(folder, home, stop, boot, vms));
    drbd = in.world.drbd();
    pgctl = new PgctlPrompt(in.world);
    vms.keySet().forEach(vm -> resources.put(vm, ""));
  }

  static String name(String layout) {
    return layout.replace('+', '-');
  }

  /** Creates the groups, and waits until each is ready for a planned failover. */
  void protect() {
    in.primary.apply(
        resources.keySet().stream()
            .map(vm -> FailoverWorld.group(CANONICAL, NAMESPACE, vm, vm))
            .collect(Collectors.joining("---\n")));
    resources.replaceAll(
        (vm, _) -> in.primary.field("pvc", vm + "-disk", NAMESPACE, "{.spec.volumeName}"));
    eventually(() -> {
      assertThat(running(in.primary)).containsAll(resources.keySet());
      assertThat(groups(in.primary).values())
          .extracting(g -> condition(g, "ReadyForFailover").path("status").asText())
          .containsOnly("True");
    });
  }

  /** The DRBD resource of a VM's disk. */
  String resource(String vm) {
    return resources.getOrDefault(vm, "");
  }

  /**
   * Runs the commands that {@code pgctl status} prints until all VMs run on a cluster. Each command
   * has to succeed, and there may be two at most.
   *
   * @return the commands, without the name of the program
   */
  List<String> followAdviceUntilAllRunOn(Kubectl cluster) {
    List<String> commands = new ArrayList<>();
    while (!running(cluster).containsAll(resources.keySet())) {
      for (String command : nextSteps()) {
        commands.add(command);
        assertThat(commands).as("%s", transcript).hasSizeLessThanOrEqualTo(MAX_COMMANDS);
        run(command);
      }
    }
    assertThat(transcript).doesNotContain("drbdadm", "drbdsetup");
    return commands;
  }

  /** The sandbox's own truth: how many guests have their disk open and can write to it. */
  long writingVms() {
    List<String> nodes =
        Stream.of(1, 2)
            .flatMap(
                site -> Stream.of(1, 2, 3).map(node -> "cluster%d-node%d".formatted(site, node)))
            .toList();
    return nodes.stream()
        .mapToLong(node ->
            drbd.openOn(node).stream().filter(resource -> drbd.canWrite(node, resource)).count())
        .sum();
  }

  private List<String> nextSteps() {
    String[] status = {""};
    eventually(() -> {
      status[0] = pgctl.type("status").text();
      assertThat(status[0]).containsPattern(NEXT_STEP);
    });
    note("status", status[0]);
    return NEXT_STEP.matcher(status[0]).results().map(step -> step.group(1)).toList();
  }

  /** Runs a pgctl command that has to succeed, and confirms it. */
  void run(String command) {
    Kubectl.Answer result = pgctl.type(command + " --yes --accept-loss");
    note(command, result.text());
    assertThat(result.code()).as("%s", transcript).isZero();
  }

  private void note(String command, String output) {
    String entry = "$ pgctl " + command + "\n" + output + "\n";
    transcript.append(entry);
    System.out.print(entry);
  }

  static void eventually(Runnable assertion) {
    await()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .atMost(TIMEOUT.dividedBy(3))
        .untilAsserted(assertion::run);
  }

  static List<String> running(Kubectl cluster) {
    return list(cluster, "vmi", NAMESPACE).entrySet().stream()
        .filter(vmi -> vmi.getValue().at("/status/phase").asText().equals("Running"))
        .map(Map.Entry::getKey)
        .toList();
  }

  static Map<String, JsonNode> groups(Kubectl cluster) {
    return list(cluster, "pg", NAMESPACE);
  }

  /** The emergency Failover that recovered a group. */
  JsonNode recovery(String group) {
    List<JsonNode> completed =
        list(in.quorum, "failover", "dr-prod").values().stream()
            .filter(f -> f.at("/spec/protectionGroup").asText().equals(group))
            .filter(f -> f.at("/spec/failoverType").asText().equals("emergency"))
            .filter(f -> f.at("/status/state").asText().equals("Completed"))
            .filter(f -> !f.at("/spec/dryRun").asBoolean())
            .toList();
    assertThat(completed).as(group).hasSize(1);
    return completed.getFirst();
  }

  /** A missing node if the object has no such condition. */
  static JsonNode condition(JsonNode object, String type) {
    return object
        .at("/status/conditions")
        .valueStream()
        .filter(condition -> condition.path("type").asText().equals(type))
        .findFirst()
        .orElse(object.path(""));
  }

  private static Map<String, JsonNode> list(Kubectl cluster, String kind, String namespace) {
    try {
      Map<String, JsonNode> objects = new LinkedHashMap<>();
      new ObjectMapper()
          .readTree(cluster.ok("get", kind, "-n", namespace, "-o", "json"))
          .path("items")
          .forEach(item -> objects.put(item.at("/metadata/name").asText(), item));
      return objects;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    in.close();
  }
}
