/** Watches a Failover and reports its progress and result. */
@NullMarked
package io.siterecovery.pgctl.failover;

import org.jspecify.annotations.NullMarked;
