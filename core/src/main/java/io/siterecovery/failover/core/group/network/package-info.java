/** Decides what clients need to reach a group at either site, and whether they can. */
@NullMarked
package io.siterecovery.failover.core.group.network;

import org.jspecify.annotations.NullMarked;
