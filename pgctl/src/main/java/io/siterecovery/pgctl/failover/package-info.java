/** The commands that start, watch and cancel a failover, and {@code reprotect}. */
@NullMarked
package io.siterecovery.pgctl.failover;

import org.jspecify.annotations.NullMarked;
