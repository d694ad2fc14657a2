/**
 * Group membership: validation, member removal, and reconciliation of a ProtectionGroup with its
 * copies.
 */
@NullMarked
package io.siterecovery.failover.core.group.membership;

import org.jspecify.annotations.NullMarked;
