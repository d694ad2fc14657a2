/**
 * Decides which objects have to exist at the other site before a failover, and compares them. Pure.
 */
@NullMarked
package io.siterecovery.failover.core.definition;

import org.jspecify.annotations.NullMarked;
