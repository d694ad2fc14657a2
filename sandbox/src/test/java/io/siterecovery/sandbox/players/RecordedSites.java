package io.siterecovery.sandbox.players;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.DrbdCommand.Output;
import io.siterecovery.sandbox.players.ResourceDefinition.Client;
import io.siterecovery.sandbox.players.ResourceDefinition.OnNoQuorum;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The nodes of the site-loss recordings, with one of their resources and a guest that uses it. */
final class RecordedSites implements AutoCloseable {

  static final String HOME = "cluster1-node1";
  static final String DR = "cluster2-node1";
  static final List<String> PRIMARY_SITE = List.of(HOME, "cluster1-node2");
  static final List<String> DR_SITE = List.of(DR, "cluster2-node2");
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final Path EXCERPTS = Path.of("src/test/resources/recorded/site-loss.txt");
  private static final Set<String> STATES =
      Set.of(
          "role",
          "suspended",
          "force-io-failures",
          "may_promote",
          "promotion_score",
          "connection",
          "disk",
          "client",
          "open",
          "quorum",
          "replication",
          "peer-disk",
          "peer-client");

  final DrbdWorld world = DrbdWorld.start();
  final String resource;

  RecordedSites(String shape) {
    resource = "pvc-" + shape;
    Stream.of(PRIMARY_SITE, DR_SITE, List.of("third-node1", "never-node1"))
        .forEach(site -> site.forEach(node -> world.addNode(site.getFirst(), node)));
    world.powerOff("never-node1");
    boolean diskless = shape.equals("four") || shape.equals("client");
    String vmNode = diskless ? "cluster1-node2" : HOME;
    world
        .resources()
        .create(
            new ResourceDefinition(
                resource,
                List.of(64L << 20),
                shape.equals("three") ? List.of(HOME, DR, "cluster2-node2") : List.of(HOME, DR),
                switch (shape) {
                  case "tbdr", "async" -> List.of("cluster2-node2");
                  case "tbpri" -> List.of("cluster1-node2");
                  case "four", "client" -> List.of("third-node1");
                  case "deadtb" -> List.of("never-node1");
                  default -> List.of();
                },
                diskless ? List.of(new Client(vmNode, shape.equals("four"))) : List.of(),
                new Options(
                    shape.equals("async") ? Protocol.A : Protocol.C,
                    shape.equals("noq") ? Quorum.OFF : Quorum.MAJORITY,
                    OnNoQuorum.SUSPEND_IO)));
    open(vmNode);
  }

  @Override
  public void close() {
    world.close();
  }

  void open(String node) {
    assertThat(world.open(node, resource)).isEmpty();
  }

  void cut() {
    world.cutLinks(PRIMARY_SITE, DR_SITE);
  }

  void heal() {
    world.healLinks(PRIMARY_SITE, DR_SITE);
  }

  /**
   * @param command the arguments of drbdsetup, with R for the resource
   */
  Output run(String node, String command) {
    return DrbdCommand.run(
        world, node, "drbdsetup", List.of(command.replace(" R", " " + resource).split(" ")));
  }

  void succeeds(String node, String... commands) {
    for (String command : commands) {
      assertThat(run(node, command)).as(command).returns(0, Output::exitCode);
    }
  }

  /** Waits until a node reports the states that the real one did at that moment. */
  void showsAsRecorded(String moment, String node) {
    Map<String, String> real = fields(recorded(moment, node));
    real.keySet().removeIf(RecordedSites::isNoState);
    assertThat(real).isNotEmpty();
    await(moment)
        .pollDelay(Duration.ZERO)
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(fields(node)).containsAllEntriesOf(real));
  }

  private static boolean isNoState(String field) {
    return !STATES.contains(field.substring(field.lastIndexOf(' ') + 1));
  }

  long outOfSync(String node, String peer) {
    return number(node, "peer-device " + peer + " out-of-sync");
  }

  long written(String node) {
    return number(node, "device written");
  }

  private long number(String node, String field) {
    return Long.parseLong(field(node, field));
  }

  /**
   * @param name object, peer and key, as in {@code connection cluster2-node1 role}
   */
  String field(String node, String name) {
    return fields(node).getOrDefault(name, "");
  }

  private Map<String, String> fields(String node) {
    var options = new Events2Options(false, true, true, false, true, Optional.empty());
    try {
      return fields(world.admin().stream(node, options).orElseThrow().nextLines());
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Map<String, String> fields(List<String> lines) {
    var fields = new TreeMap<String, String>();
    for (String line : lines) {
      List<String> words = List.of(line.split(" ", -1));
      String peer =
          words.stream()
              .filter(word -> word.startsWith("conn-name:"))
              .map(word -> word.replace("conn-name:", " "))
              .findFirst()
              .orElse("");
      for (String word : words.subList(2, words.size())) {
        String[] pair = word.split(":", 2);
        fields.put(words.get(1) + peer + " " + pair[0], pair[1]);
      }
    }
    return fields;
  }

  private List<String> recorded(String moment, String node) {
    try {
      return Files.readAllLines(EXCERPTS).stream()
          .dropWhile(line -> !line.equals("# %s %s %s".formatted(moment, node, resource)))
          .skip(1)
          .takeWhile(line -> !line.startsWith("#"))
          .map(line -> line.substring(line.indexOf(' ') + 1))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
