/**
 * Why a failover is refused, waits or fails, as typed values. Decision code creates them, and the
 * {@code messages} package turns them into text.
 */
@NullMarked
package io.siterecovery.failover.core.refusal;

import org.jspecify.annotations.NullMarked;
