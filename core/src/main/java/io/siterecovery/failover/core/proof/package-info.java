/**
 * Decides when the target may start, by the rules in docs/concepts/safety.md. A mistake here can
 * give a disk two writers, so this package holds nothing else. It reads the reports in {@code
 * replication}, and names the commands of {@code repair} that would close a gap. Pure.
 */
@NullMarked
package io.siterecovery.failover.core.proof;

import org.jspecify.annotations.NullMarked;
