/**
 * Decides about recovery plans and their runs. Pure. A run only creates, releases and cancels
 * Failovers, so it cannot bypass their safety checks.
 *
 * <p>Each subpackage uses only those before it: {@code model}, {@code hook}, {@code resolve},
 * {@code site}, {@code readiness} and {@code run}.
 */
@NullMarked
package io.siterecovery.failover.core.plan;

import org.jspecify.annotations.NullMarked;
