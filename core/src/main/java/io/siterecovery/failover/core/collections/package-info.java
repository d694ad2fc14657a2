/** Collections that the other packages of the core share. Pure. */
@NullMarked
package io.siterecovery.failover.core.collections;

import org.jspecify.annotations.NullMarked;
