/**
 * Turns structured refusals into the sentences and commands that users read. It decides nothing.
 *
 * <p>A message states what happened and why, then one next step. A command ends its line, so that
 * it can be copied.
 */
@NullMarked
package io.siterecovery.failover.core.messages;

import org.jspecify.annotations.NullMarked;
