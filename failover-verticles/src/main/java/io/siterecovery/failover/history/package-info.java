/** Deletes finished Failovers and TestFailovers beyond the history limit of the deployment. */
@NullMarked
package io.siterecovery.failover.history;

import org.jspecify.annotations.NullMarked;
