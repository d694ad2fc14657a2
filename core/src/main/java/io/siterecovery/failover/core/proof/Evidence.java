package io.siterecovery.failover.core.proof;

import java.util.List;

/**
 * The rule by which a target may start, and what its proof still lacks.
 *
 * @param lacks gaps in the proof, with the VMs that each gap concerns; empty if the rule holds
 * @param commands what has to run on nodes before a VM may start at the target
 * @param passedOver flaws of target hosts that {@code force: true} ignores, because other hosts
 *     there have the data
 */
public record Evidence(
        Rule rule, List<ProofGap> lacks, List<DrbdCommand> commands, List<String> passedOver) {

    public enum Rule {
        /** Planned: nothing at the source can write, and the target has all data. */
        P,
        /** Emergency, the source answers: its VMs were stopped. */
        R,
        /** Emergency, the source is silent: DRBD's quorum proves that no other node can write. */
        Q,
        /**
         * Emergency without a proof from DRBD: a user has confirmed that the source, or its silent
         * host, is off.
         */
        F
    }

    public Evidence {
        lacks = List.copyOf(lacks);
        commands = List.copyOf(commands);
        passedOver = List.copyOf(passedOver);
    }

    public Evidence(Rule rule, List<ProofGap> lacks, List<DrbdCommand> commands) {
        this(rule, lacks, commands, List.of());
    }

    public boolean holds() {
        return lacks.isEmpty() && commands.isEmpty();
    }

    /** Includes gaps that concern the whole group. */
    public List<ProofGap> lacksOf(String vm) {
        return lacks.stream().filter(lack -> lack.concerns(vm)).toList();
    }

    /** All gaps in words, for users. */
    public List<String> missing() {
        return lacks.stream().map(ProofGap::what).distinct().toList();
    }
}
