/** Syncs a group's resources from its active site to its standby site. */
@NullMarked
package io.siterecovery.failover.definitions;

import org.jspecify.annotations.NullMarked;
