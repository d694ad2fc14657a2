/** Reconciles Failovers: observes, decides, stores the next state, then executes the effects. */
@NullMarked
package io.siterecovery.failover.failovers;

import org.jspecify.annotations.NullMarked;
