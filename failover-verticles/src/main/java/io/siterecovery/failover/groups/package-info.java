/**
 * Reconciles ProtectionGroups: starts, stops and fences VMs according to ownership and desired
 * state.
 */
@NullMarked
package io.siterecovery.failover.groups;

import org.jspecify.annotations.NullMarked;
