package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.messages.Message;
import io.siterecovery.failover.core.refusal.Cause;
import java.util.List;

/** Why a failover was refused or has failed: a structured cause, with access to its message. */
public record Refusal(Cause cause) {

  /** A refusal that exists only as text. */
  public Refusal(String reason, String summary, String next, List<String> details) {
    this(new Cause.Text(reason, summary, next, List.copyOf(details)));
  }

  public Refusal(String reason, String summary) {
    this(reason, summary, "", List.of());
  }

  /** Combines refusals under the reason of the first. */
  static Refusal combine(List<Refusal> refusals) {
    return refusals.size() == 1
        ? refusals.getFirst()
        : new Refusal(new Cause.Several(refusals.stream().map(Refusal::cause).toList()));
  }

  /** The condition reason. */
  public String reason() {
    return Message.of(cause).reason();
  }

  /** What happened and why. */
  public String summary() {
    return Message.of(cause).summary();
  }

  /** What to do; may be empty. */
  public String next() {
    return Message.of(cause).next();
  }

  /** The observations behind the refusal. */
  public List<String> details() {
    return Message.of(cause).details();
  }

  /** The complete text for users. */
  public String message() {
    return Message.of(cause).text();
  }
}
