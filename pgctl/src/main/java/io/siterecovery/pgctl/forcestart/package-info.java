/** The commands {@code force-start} and {@code unfreeze}, for the loss of the quorum cluster. */
@NullMarked
package io.siterecovery.pgctl.forcestart;

import org.jspecify.annotations.NullMarked;
