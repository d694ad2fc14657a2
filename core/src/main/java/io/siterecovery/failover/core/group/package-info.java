/**
 * Decides the desired state of a group at each site and computes its status. Free of side effects.
 */
@NullMarked
package io.siterecovery.failover.core.group;

import org.jspecify.annotations.NullMarked;
