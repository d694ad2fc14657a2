/** Forecasts whether a run of a plan would be accepted, and how long it would take. */
@NullMarked
package io.siterecovery.failover.core.plan.readiness;

import org.jspecify.annotations.NullMarked;
