/** Argument types, options and errors that commands of several families share. */
@NullMarked
package io.siterecovery.pgctl.cli;

import org.jspecify.annotations.NullMarked;
