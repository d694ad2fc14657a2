/**
 * Decides which resources must be synced to the standby site before a failover, and detects drift.
 * Free of side effects.
 */
@NullMarked
package io.siterecovery.failover.core.definition;

import org.jspecify.annotations.NullMarked;
