package io.siterecovery.events.drbd;

import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An agent's heartbeat, sent once per second. Without it, an agent that stopped reporting would be
 * indistinguishable from an unchanged state.
 *
 * @param sequence the last record of this incarnation that Kafka acknowledged before this heartbeat
 * @param streamComplete whether the stream of this incarnation has passed {@code exists -} and
 *     Kafka has acknowledged every record sent until then
 * @param versions {@code drbd-utils} and {@code drbd-kernel}, as far as known
 * @param acknowledgedOffset the highest offset that Kafka had acknowledged to this agent when no
 *     records were pending. The heartbeat was therefore created after that record was appended,
 *     even if it is delivered late. Absent until the first acknowledgement
 * @param stream state of the stream: {@code Starting}, {@code Following}, {@code NoKernelModule},
 *     {@code OldKernelModule}, {@code Failing}
 * @param unparsedLines number of drbdsetup lines that could not be parsed since the agent started
 * @param actions whether the agent can run DRBD actions; absent for an older agent
 * @param startupTaint whether the agent taints its node at start; absent for an older agent
 * @param signedModulesOnly true if the kernel is known to refuse unsigned modules; otherwise absent
 */
public record AgentBeat(
    String node,
    String incarnation,
    long sequence,
    boolean streamComplete,
    Instant observedAt,
    Map<String, String> versions,
    @Nullable Long acknowledgedOffset,
    @Nullable String stream,
    @Nullable Long unparsedLines,
    @Nullable Word<ActionSupport> actions,
    @Nullable Boolean startupTaint,
    @Nullable Boolean signedModulesOnly) {

  /**
   * The {@code stream} of a node without DRBD in its kernel. Earlier reports of the node are void.
   */
  public static final String NO_KERNEL_MODULE = "NoKernelModule";

  /** The {@code stream} of a node with DRBD 8.4, which Linux ships under the same name. */
  public static final String OLD_KERNEL_MODULE = "OldKernelModule";

  /** The {@code stream} of an agent that cannot read DRBD's state. Its log says why. */
  public static final String FAILING = "Failing";

  public AgentBeat {
    versions = Map.copyOf(versions);
  }
}
