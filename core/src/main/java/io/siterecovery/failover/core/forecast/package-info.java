/** Predicts what the loss of a site would mean for a disk. Pure. */
@NullMarked
package io.siterecovery.failover.core.forecast;

import org.jspecify.annotations.NullMarked;
