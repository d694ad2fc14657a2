package io.siterecovery.simulator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.simulator.oracle.Violation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The result of one schedule.
 *
 * @param seconds the simulated duration
 * @param results the number of Failovers with each result
 */
public record Outcome(
    long seed,
    Optional<Violation> violation,
    long steps,
    double seconds,
    Map<String, Integer> results,
    List<String> runTrace) {

  Outcome with(Violation other) {
    return new Outcome(seed, Optional.of(other), steps, seconds, results, runTrace);
  }

  /** Serializes this outcome as a single line. */
  String written() {
    ObjectNode node = ResourceJson.mapper().createObjectNode();
    node.put("seed", seed).put("steps", steps).put("seconds", seconds);
    violation.ifPresent(v -> node.put("rule", v.rule()).put("what", v.what()));
    ObjectNode counted = node.putObject("ends");
    results.forEach(counted::put);
    var lines = node.putArray("story");
    runTrace.forEach(lines::add);
    return node.toString();
  }

  static Outcome read(String line) {
    JsonNode node;
    try {
      node = ResourceJson.mapper().readTree(line);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Map<String, Integer> ends = new TreeMap<>();
    node.path("ends").properties().forEach(e -> ends.put(e.getKey(), e.getValue().asInt()));
    List<String> trace = new ArrayList<>();
    node.path("story").forEach(l -> trace.add(l.asText()));
    return new Outcome(
        node.path("seed").asLong(),
        node.has("rule")
            ? Optional.of(new Violation(node.path("rule").asText(), node.path("what").asText()))
            : Optional.empty(),
        node.path("steps").asLong(),
        node.path("seconds").asDouble(),
        ends,
        trace);
  }
}
