/** Decides which site may run a group: holders, claims, and the permitted changes of both. Pure. */
@NullMarked
package io.siterecovery.failover.core.ownership;

import org.jspecify.annotations.NullMarked;
