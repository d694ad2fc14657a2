package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.proof.Evidence.Rule;
import io.siterecovery.failover.core.refusal.Cause;

/** Whether VMs can fail over now, decided before anything is changed. */
sealed interface FailoverCheck {

  /** Nothing blocks the failover, and this rule applies. */
  record Passed(Rule rule) implements FailoverCheck {}

  /** Facts are missing, and may arrive soon. */
  record NotYet(Refusal atTheDeadline) implements FailoverCheck {
    NotYet(Cause cause) {
      this(new Refusal(cause));
    }
  }

  record Refused(Refusal why) implements FailoverCheck {
    Refused(Cause cause) {
      this(new Refusal(cause));
    }
  }

  /** The refusal if nothing changes until the deadline. */
  default Refusal refusal() {
    return switch (this) {
      case NotYet(var why) -> why;
      case Refused(var why) -> why;
      case Passed _ -> throw new IllegalStateException("a passed check has no refusal");
    };
  }
}
