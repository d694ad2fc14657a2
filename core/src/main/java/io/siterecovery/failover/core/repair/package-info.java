/** The DRBD commands, and the states of replicas that need one. Pure. */
@NullMarked
package io.siterecovery.failover.core.repair;

import org.jspecify.annotations.NullMarked;
