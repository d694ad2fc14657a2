/** Watches the free space of the storage pools that hold the replicas of a deployment. */
@NullMarked
package io.siterecovery.failover.pools;

import org.jspecify.annotations.NullMarked;
