/** Corrects the view after the etcd of a cluster was restored from a snapshot. */
@NullMarked
package io.siterecovery.failover.restores;

import org.jspecify.annotations.NullMarked;
