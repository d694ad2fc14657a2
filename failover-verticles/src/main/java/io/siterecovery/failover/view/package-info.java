/** Builds the observations for decisions from the facts of a deployment. */
@NullMarked
package io.siterecovery.failover.view;

import org.jspecify.annotations.NullMarked;
