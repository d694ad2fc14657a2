/** Mirrors alias objects and requests from workload clusters, and their statuses. */
@NullMarked
package io.siterecovery.failover.requests;

import org.jspecify.annotations.NullMarked;
