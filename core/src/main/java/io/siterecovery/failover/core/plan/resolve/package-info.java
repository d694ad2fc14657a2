/** Validates a plan, and replaces its selectors with the groups of the deployment. */
@NullMarked
package io.siterecovery.failover.core.plan.resolve;

import org.jspecify.annotations.NullMarked;
