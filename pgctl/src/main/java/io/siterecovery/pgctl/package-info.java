/** The entry point, which lists the commands, and shell completion. */
@NullMarked
package io.siterecovery.pgctl;

import org.jspecify.annotations.NullMarked;
