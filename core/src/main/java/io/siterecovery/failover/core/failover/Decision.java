package io.siterecovery.failover.core.failover;

import java.util.List;

/**
 * The next state, which is stored first, and the effects to carry out. Effects that come with a new
 * state only read, so they may run while that state is being stored.
 */
public record Decision(FailoverState next, List<Effect> effects) {

    static Decision of(FailoverState next, Effect... effects) {
        return new Decision(next, List.of(effects));
    }
}
