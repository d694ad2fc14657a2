/**
 * Decides the steps of a recovery run. Pure. A run only creates, releases and cancels Failovers, so
 * it cannot bypass their safety checks.
 */
@NullMarked
package io.siterecovery.failover.core.plan;

import org.jspecify.annotations.NullMarked;
