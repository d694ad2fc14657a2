package io.siterecovery.events.drbd;

import java.time.Instant;

/**
 * The outcome of the last request that an agent received for a resource.
 *
 * @param id of the {@link DrbdActionRequest}
 * @param message what was done, or why not
 * @param at the node's clock
 */
public record DrbdActionResult(
    String id, Word<DrbdAction> action, Word<ActionOutcome> outcome, String message, Instant at) {}
