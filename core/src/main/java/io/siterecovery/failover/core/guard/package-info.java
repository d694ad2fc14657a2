/** Decides which VMs the start guard releases after a boot. Pure. */
@NullMarked
package io.siterecovery.failover.core.guard;

import org.jspecify.annotations.NullMarked;
