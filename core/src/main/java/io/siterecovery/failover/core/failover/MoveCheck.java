package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.proof.Evidence.Rule;

/** Whether VMs can be moved now, decided before anything is changed. */
sealed interface MoveCheck {

    /** Nothing prevents the move, which follows this rule. */
    record Sound(Rule rule) implements MoveCheck {}

    /** Facts are missing, and may arrive soon. */
    record NotYet(Refusal atTheDeadline) implements MoveCheck {}

    record Wrong(Refusal why) implements MoveCheck {}

    /** The refusal if nothing changes until the deadline. */
    default Refusal refusal() {
        return switch (this) {
            case NotYet(var why) -> why;
            case Wrong(var why) -> why;
            case Sound _ -> throw new IllegalStateException("nothing prevents it");
        };
    }
}
