/** Estimates and measures the data that a failover has lost. Pure. */
@NullMarked
package io.siterecovery.failover.core.loss;

import org.jspecify.annotations.NullMarked;
