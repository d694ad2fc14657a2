/** Carries out RecoveryRuns, and reports whether RecoveryPlans are valid. */
@NullMarked
package io.siterecovery.failover.plans;

import org.jspecify.annotations.NullMarked;
