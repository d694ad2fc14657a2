package io.siterecovery.sandbox.players;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Repeats the steps of a recording of real nodes in the simulated world: two nodes with a disk, and
 * a tie-breaker. After each step the simulated nodes must report the same states.
 */
class RecordedStatesTest {

  private static final Path RECORDED =
      Path.of("../drbd-agent/src/test/resources/transcripts/drbd-9.2.18");

  /**
   * Values that differ, because real guests opened the device only for a moment and had other
   * disks.
   */
  private static final Set<String> OF_THEIR_OWN = Set.of("open", "backing_dev", "done");

  private static final List<String> ALL = List.of("alpha", "bravo", "charlie");

  private final DrbdWorld world = DrbdWorld.start();

  @BeforeEach
  void there_are_two_disks_and_a_tie_breaker() {
    ALL.forEach(node -> world.addNode("site", node));
    world
        .resources()
        .create(
            new ResourceDefinition(
                "r0",
                List.of(65_496L * 1024),
                List.of("alpha", "bravo"),
                List.of("charlie"),
                new Options(Protocol.C, Quorum.MAJORITY)));
  }

  @AfterEach
  void stop() {
    world.close();
  }

  @Test
  void links_are_cut_and_heal() throws IOException {
    sameAfter("04", ALL);
    assertThat(world.open("alpha", "r0")).isEmpty();
    sameAfter("06", ALL);
    world.cutLink("alpha", "bravo");
    sameAfter("07", ALL);
    world.healLink("alpha", "bravo");
    sameAfter("08", ALL);
    world.cutLinks(List.of("alpha"), List.of("bravo", "charlie"));
    sameAfter("09", ALL);
    assertThat(world.open("bravo", "r0")).isEmpty();
    sameAfter("10", ALL);
  }

  @Test
  void nodes_lose_their_power_and_get_it_back() throws IOException {
    assertThat(world.open("alpha", "r0")).isEmpty();
    sameAfter("14", ALL);
    world.powerOff("alpha");
    sameAfter("15", List.of("bravo", "charlie"));
    assertThat(world.open("bravo", "r0")).isEmpty();
    sameAfter("16", List.of("bravo", "charlie"));
    world.powerOn("alpha");
    sameAfter("17", List.of("bravo", "charlie"));
  }

  private void sameAfter(String step, List<String> nodes) throws IOException {
    for (String node : nodes) {
      Map<String, Map<String, String>> real = fold(recorded(node, step));
      assertThat(real).isNotEmpty();
      await(node + " after step " + step)
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() -> assertThat(fold(reported(node))).isEqualTo(real));
    }
  }

  /** The lines of a node about the resource, up to the end of a step. */
  private static List<String> recorded(String node, String step) throws IOException {
    List<String> lines = Files.readAllLines(RECORDED.resolve(node + ".events2-plain.txt"));
    int next = Integer.parseInt(step) + 1;
    return lines.stream()
        .takeWhile(line -> !line.startsWith("# STEP %02d".formatted(next)))
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.substring(line.indexOf(' ') + 1))
        .toList();
  }

  private List<String> reported(String node) throws InterruptedException {
    var options = new Events2Options(false, false, true, false, false, Optional.empty());
    return world.admin().stream(node, options).orElseThrow().nextLines();
  }

  /** The last value of each key of each object. */
  private static Map<String, Map<String, String>> fold(List<String> lines) {
    var objects = new TreeMap<String, Map<String, String>>();
    for (String line : lines) {
      List<String> words = List.of(line.split(" ", -1));
      if (words.size() < 3 || words.get(1).equals("helper")) {
        continue;
      }
      Map<String, String> values = new TreeMap<>();
      var identity = new StringBuilder(words.get(1));
      for (String word : words.subList(2, words.size())) {
        String key = word.substring(0, word.indexOf(':'));
        if (isIdentity(key)) {
          identity.append(' ').append(word);
        } else if (!OF_THEIR_OWN.contains(key)) {
          values.put(key, word.substring(key.length() + 1));
        }
      }
      if (words.getFirst().equals("destroy")) {
        objects.remove(identity.toString());
      } else {
        objects.computeIfAbsent(identity.toString(), _ -> new TreeMap<>()).putAll(values);
      }
    }
    return objects;
  }

  private static boolean isIdentity(String key) {
    return Stream.of("name", "peer-node-id", "conn-name", "volume", "minor", "local", "peer")
        .anyMatch(key::equals);
  }
}
