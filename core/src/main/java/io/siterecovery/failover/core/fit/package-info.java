/**
 * Answers whether VMs can start at a site. Pure. {@link
 * io.siterecovery.failover.core.fit.StartCheck} is the entry point.
 */
@NullMarked
package io.siterecovery.failover.core.fit;

import org.jspecify.annotations.NullMarked;
