/** The commands {@code status} and {@code explain}. */
@NullMarked
package io.siterecovery.pgctl.status;

import org.jspecify.annotations.NullMarked;
