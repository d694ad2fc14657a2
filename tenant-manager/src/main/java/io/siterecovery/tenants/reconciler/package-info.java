/** Reconciles deployments: creates, checks and removes their resources. */
@NullMarked
package io.siterecovery.tenants.reconciler;

import org.jspecify.annotations.NullMarked;
