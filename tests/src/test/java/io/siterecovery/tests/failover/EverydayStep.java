package io.siterecovery.tests.failover;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One operation of {@link EverydayE2E}, written as {@code add-disk:east/web:dataVolume}.
 *
 * @param namespace empty for the replacement of a node
 * @param subject a VM, or that node
 * @param how the variant of the operation, or empty
 */
record EverydayStep(Operation operation, String namespace, String subject, String how) {

  /** With the weight by which each is drawn among those that are possible. */
  enum Operation {
    CREATE(4),
    PROTECT(12),
    UNPROTECT(1),
    MOVE(2),
    ADD_DISK(2),
    GROW_DISK(1),
    REMOVE_DISK(3),
    DELETE_AND_APPLY(1),
    DELETE_AT_STANDBY(1),
    RETIRE(1),
    SCHEDULE(3),
    SNAPSHOT(2),
    RESTORE(4),
    SWITCH_BACK(4),
    ATTACH_COPY(2),
    FREE_SPACE(2),
    FAIL_OVER(4),
    REPLACE_NODE(0);

    final int weight;

    Operation(int weight) {
      this.weight = weight;
    }

    String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Rounds are separated by spaces, and the steps of a round by commas. */
  static List<List<EverydayStep>> parse(String sequence) {
    return Stream.of(sequence.strip().split("\\s+"))
        .map(round -> Stream.of(round.split(",")).map(EverydayStep::parseStep).toList())
        .toList();
  }

  static String print(List<List<EverydayStep>> rounds) {
    return rounds.stream()
        .map(round -> round.stream().map(String::valueOf).collect(Collectors.joining(",")))
        .collect(Collectors.joining(" "));
  }

  private static EverydayStep parseStep(String text) {
    String[] parts = text.split(":", 3);
    Operation operation =
        Stream.of(Operation.values())
            .filter(known -> parts.length > 1 && known.word().equals(parts[0]))
            .findFirst()
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "expected a step such as fail-over:east/web, but got " + text));
    int slash = parts[1].indexOf('/');
    return new EverydayStep(
        operation,
        parts[1].substring(0, Math.max(0, slash)),
        parts[1].substring(slash + 1),
        parts.length > 2 ? parts[2] : "");
  }

  @Override
  public String toString() {
    return operation.word()
        + ":"
        + (namespace.isEmpty() ? "" : namespace + "/")
        + subject
        + (how.isEmpty() ? "" : ":" + how);
  }
}
