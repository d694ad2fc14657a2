/** The status and the conditions of a group. */
@NullMarked
package io.siterecovery.failover.core.group.status;

import org.jspecify.annotations.NullMarked;
