/** Persistence of Failovers: their state, status and conditions. */
@NullMarked
package io.siterecovery.failover.failovers.store;

import org.jspecify.annotations.NullMarked;
