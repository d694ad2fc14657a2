/** Decides what a group should look like at each site, and reports what is wrong with it. Pure. */
@NullMarked
package io.siterecovery.failover.core.group;

import org.jspecify.annotations.NullMarked;
