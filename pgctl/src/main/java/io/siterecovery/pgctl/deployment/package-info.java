/** The commands {@code deployment} and {@code kubeconfig}. */
@NullMarked
package io.siterecovery.pgctl.deployment;

import org.jspecify.annotations.NullMarked;
