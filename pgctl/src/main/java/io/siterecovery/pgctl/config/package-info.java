/** The commands {@code init}, {@code config} and {@code version}. */
@NullMarked
package io.siterecovery.pgctl.config;

import org.jspecify.annotations.NullMarked;
