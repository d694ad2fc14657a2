package io.siterecovery.failover.core.proof;

import io.siterecovery.failover.core.repair.DrbdCommand;
import java.util.List;

/**
 * The rule under which the target may start, and the gaps in its proof.
 *
 * @param gaps gaps in the proof, with the VMs that each gap concerns; empty if the rule holds
 * @param commands what has to run on nodes before a VM may start at the target
 * @param overridden problems of target nodes that {@code force: true} skips, because other nodes
 *     there have the data, and source nodes that are only confirmed to be off
 */
public record Evidence(
    Rule rule, List<ProofGap> gaps, List<DrbdCommand> commands, List<String> overridden) {

  public enum Rule {
    /** Planned: nothing at the source can write, and the target has all data. */
    P,
    /** Emergency with a reachable source: its VMs were stopped. */
    R,
    /** Emergency with an unreachable source: DRBD's quorum proves that no other node can write. */
    Q,
    /**
     * Emergency without proof from DRBD: a user has confirmed that the source, or its unreachable
     * node, is off. For a node, the out-of-service taint confirms it too.
     */
    F
  }

  public Evidence {
    gaps = List.copyOf(gaps);
    commands = List.copyOf(commands);
    overridden = List.copyOf(overridden);
  }

  public Evidence(Rule rule, List<ProofGap> gaps, List<DrbdCommand> commands) {
    this(rule, gaps, commands, List.of());
  }

  public boolean holds() {
    return gaps.isEmpty() && commands.isEmpty();
  }

  /** Includes gaps that concern the whole group. */
  public List<ProofGap> gapsOf(String vm) {
    return gaps.stream().filter(gap -> gap.concerns(vm)).toList();
  }

  /** The messages of all gaps. */
  public List<String> missing() {
    return gaps.stream().map(ProofGap::message).distinct().toList();
  }
}
