/** Decides when the target may start, by the rules in docs/safety.md. Pure. */
@NullMarked
package io.siterecovery.failover.core.proof;

import org.jspecify.annotations.NullMarked;
