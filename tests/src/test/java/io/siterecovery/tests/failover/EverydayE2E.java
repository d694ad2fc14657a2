package io.siterecovery.tests.failover;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random sequences of everyday operations.
 *
 * <p>A feature is usually tested on a new VM at the primary site. Users meet it months later, at
 * the other site, on a VM that has been restored, has lost a node, and has a namesake. This test
 * draws such histories. After each step it compares what Site Recovery says with what is true in
 * the sandbox, follows the advice, and expects every group to become healthy again.
 *
 * <p>In each round, all namespaces take their steps at the same time, or one node is replaced. A
 * failure prints the rounds so far. Replay them, or a part that you suspect, with {@code
 * -Deveryday.replay}.
 */
@Tag("everyday")
class EverydayE2E {

  /** One round of two namespaces, and a node. */
  private static final int SHORT = 2 * EverydayRun.STEPS_PER_ROUND + 1;

  @Test
  void a_short_sequence_with_linstor_leads_back_to_health() {
    draw("linstor", 1, 2, SHORT);
  }

  @Test
  void a_short_sequence_with_the_drbd_operator_leads_back_to_health() {
    draw("drbd-operator", 1, 2, SHORT);
  }

  @Test
  @Tag("campaign")
  void fresh_sequences_lead_back_to_health() {
    String model = System.getProperty("everyday.model", "linstor");
    String replay = System.getProperty("everyday.replay", "");
    if (!replay.isEmpty()) {
      replay(model, replay);
      return;
    }
    long seed = Long.getLong("everyday.seed", new Random().nextInt(1_000_000));
    draw(
        model,
        seed,
        Integer.getInteger("everyday.namespaces", 4),
        Integer.getInteger("everyday.operations", 500));
  }

  private static void replay(String model, String sequence) {
    List<List<EverydayStep>> rounds = EverydayStep.parse(sequence);
    List<String> namespaces =
        rounds.stream()
            .flatMap(List::stream)
            .map(EverydayStep::namespace)
            .filter(namespace -> !namespace.isEmpty())
            .distinct()
            .toList();
    try (EverydayRun run = new EverydayRun(model, namespaces)) {
      rounds.forEach(run::play);
    }
  }

  private static void draw(String model, long seed, int teams, int operations) {
    System.out.printf("model %s, seed %d%n", model, seed);
    List<String> namespaces = IntStream.rangeClosed(1, teams).mapToObj(n -> "team" + n).toList();
    try (EverydayRun run = new EverydayRun(model, namespaces)) {
      run.draw(seed, operations);
    }
  }
}
