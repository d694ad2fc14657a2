/** Keeps protected VMs from starting after a boot until their site is known to own them. */
@NullMarked
package io.siterecovery.failover.guard;

import org.jspecify.annotations.NullMarked;
