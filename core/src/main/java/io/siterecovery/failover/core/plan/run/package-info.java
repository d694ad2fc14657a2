/**
 * Decides the steps of a recovery run, from {@link RunStart} to {@link RunPolicy} or {@link
 * SitePolicy}. Only this package can change the status of a run that is in progress.
 */
@NullMarked
package io.siterecovery.failover.core.plan.run;

import org.jspecify.annotations.NullMarked;
