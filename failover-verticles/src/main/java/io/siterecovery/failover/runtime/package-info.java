/** The runtime of a deployment: ports, clock, serial executor and reconcile loops. */
@NullMarked
package io.siterecovery.failover.runtime;

import org.jspecify.annotations.NullMarked;
