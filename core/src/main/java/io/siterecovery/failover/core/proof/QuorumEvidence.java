package io.siterecovery.failover.core.proof;

import static io.siterecovery.events.drbd.DiskState.DISKLESS;

import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Options;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.DrbdResourceState.Volume;
import io.siterecovery.failover.core.proof.Replication.NodeReport;
import java.util.List;
import java.util.Set;

/** Decides whether the quorum that a replica reports proves that no other node can write. */
final class QuorumEvidence {

    /**
     * @param disks the node's disks of the group's volumes
     */
    static List<ProofGap> lacks(NodeReport report, List<Volume> disks) {
        DrbdResourceState state = report.state();
        Options options = state.options();
        ProofGaps lacks = new ProofGaps();
        if (options == null || options.quorum() == null) {
            lacks.add(ProofGap.forNow("its quorum option is not known"));
        } else if (!isMajority(options.quorum(), voters(state))) {
            lacks.add(
                    lasting(
                            "quorum is "
                                    + options.quorum()
                                    + ": DRBD cannot tell whether the other site still writes"));
        }
        if (!disks.stream().allMatch(v -> Boolean.TRUE.equals(v.quorum()))) {
            lacks.add(lasting("has no quorum"));
        }
        if (!Boolean.TRUE.equals(state.mayPromote())) {
            lacks.add(ProofGap.forNow("may not be promoted"));
        }
        if (state.quorumWithoutPeer() == null) {
            lacks.add(lasting("it is not known whether its quorum was forced before"));
        } else if (state.quorumWithoutPeer()) {
            lacks.add(lasting("its quorum was forced by hand, it proves nothing"));
        }
        return lacks.toList();
    }

    /**
     * Counts replicas with a disk, including those of removed hosts: DRBD counts a removed host
     * until its configuration is changed.
     */
    private static int voters(DrbdResourceState state) {
        return 1 + (int) state.peers().stream().filter(QuorumEvidence::votes).count();
    }

    private static boolean votes(Peer peer) {
        return peer.volumes().isEmpty()
                || !peer.volumes().stream()
                        .allMatch(
                                v -> v.peerDisk().is(DISKLESS) || Boolean.TRUE.equals(v.client()));
    }

    private static boolean isMajority(String quorum, int voters) {
        return switch (quorum) {
            case "majority", "all" -> true;
            default -> quorum.matches("\\d{1,3}") && Integer.parseInt(quorum) * 2 > voters;
        };
    }

    private static ProofGap lasting(String what) {
        return new ProofGap(Set.of(), what, false);
    }

    private QuorumEvidence() {}
}
