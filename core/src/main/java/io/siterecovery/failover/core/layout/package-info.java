/** Advises on the placement of replicas. Pure. */
@NullMarked
package io.siterecovery.failover.core.layout;

import org.jspecify.annotations.NullMarked;
