/**
 * Chooses the groups of a site recovery or an automatic failover, and the plan that each follows.
 */
@NullMarked
package io.siterecovery.failover.core.plan.site;

import org.jspecify.annotations.NullMarked;
