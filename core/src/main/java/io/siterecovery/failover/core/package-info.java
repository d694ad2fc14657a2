/** The decisions as plain functions, which the simulator can replace one by one. Pure. */
@NullMarked
package io.siterecovery.failover.core;

import org.jspecify.annotations.NullMarked;
