package io.siterecovery.events.operation;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change in the findings of a deployment.
 *
 * @param change Raised, Changed or Resolved
 * @param subjects the first of {@code count}, as {@code <kind>/[<namespace>/]<name>}
 * @param action the type of the next step
 */
public record FindingChanged(
    String change,
    String severity,
    String reason,
    Instant since,
    List<String> subjects,
    int count,
    String message,
    @Nullable String action,
    Instant at) {

  public FindingChanged {
    subjects = List.copyOf(subjects);
  }
}
