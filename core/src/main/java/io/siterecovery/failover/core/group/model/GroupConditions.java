package io.siterecovery.failover.core.group.model;

import io.siterecovery.model.Condition;
import io.siterecovery.model.UserText;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/** Creates the conditions of a group's objects, and merges them with the stored ones. */
public final class GroupConditions {

  /** Condition reason while a query to the cluster is pending. */
  public static final String CHECKING = "Asked";

  /** Limit of the CRD schema: the API server refuses a longer message. */
  private static final int MAX_MESSAGE = 32_000;

  /**
   * Creates a condition without lastTransitionTime and observedGeneration, which {@link #merge}
   * adds for each object.
   */
  public static Condition condition(String type, String status, String reason, String message) {
    return new Condition(
        type, status, reason, UserText.shortened(message, MAX_MESSAGE), null, null);
  }

  /** Completes new conditions, preserving lastTransitionTime where the status is unchanged. */
  public static List<Condition> merge(
      List<Condition> fresh, List<Condition> old, long generation, Instant now) {
    return fresh.stream()
        .map(c -> c.reason().equals(CHECKING) ? asBefore(c, old) : c)
        .map(c -> keepTransition(c, old, generation, now))
        .toList();
  }

  /**
   * Keeps the stored condition while a query is pending. That happens after every restart of the
   * control plane and does not justify a write.
   */
  private static Condition asBefore(Condition fresh, List<Condition> old) {
    return old.stream()
        .filter(c -> c.type().equals(fresh.type()) && c.status().equals(fresh.status()))
        .findFirst()
        .orElse(fresh);
  }

  private static Condition keepTransition(
      Condition fresh, List<Condition> old, long generation, Instant now) {
    Instant since =
        old.stream()
            .filter(c -> c.type().equals(fresh.type()))
            .filter(c -> c.status().equals(fresh.status()))
            .map(Condition::lastTransitionTime)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(now);
    return new Condition(
        fresh.type(), fresh.status(), fresh.reason(), fresh.message(), since, generation);
  }

  private GroupConditions() {}
}
