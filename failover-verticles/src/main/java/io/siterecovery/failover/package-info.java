/** The module's entry point, and the wiring of one deployment's capabilities. */
@NullMarked
package io.siterecovery.failover;

import org.jspecify.annotations.NullMarked;
