/**
 * The rule for deleting and overwriting. The control plane deletes an object only if it created
 * that very object ({@link Provenance}), nothing else uses it ({@link Workloads}), and it has one
 * of the listed reasons ({@link DeletionReason}). Pure.
 */
@NullMarked
package io.siterecovery.failover.core.deletion;

import org.jspecify.annotations.NullMarked;
