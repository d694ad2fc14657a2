/** Decides which site may run a group: ownership, fencing tokens, and how both may change. Pure. */
@NullMarked
package io.siterecovery.failover.core.ownership;

import org.jspecify.annotations.NullMarked;
