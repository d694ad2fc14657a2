/** The commands {@code get}, {@code list} and {@code describe}. */
@NullMarked
package io.siterecovery.pgctl.get;

import org.jspecify.annotations.NullMarked;
