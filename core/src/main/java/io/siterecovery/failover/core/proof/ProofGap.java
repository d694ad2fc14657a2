package io.siterecovery.failover.core.proof;

import io.siterecovery.failover.core.messages.ReplicaMessages;
import io.siterecovery.failover.core.refusal.ReplicaIssue;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import java.util.List;
import java.util.Set;

/**
 * Something that keeps a verification from passing.
 *
 * @param vms VMs that may not start because of the gap; empty for the whole group
 * @param isTransient the gap may clear automatically, so it is worth waiting; otherwise a user has
 *     to act
 */
public record ProofGap(Set<String> vms, ReplicaIssue issue, boolean isTransient) {

  public ProofGap {
    vms = Set.copyOf(vms);
  }

  /** A gap that concerns the whole group and may clear automatically. */
  public static ProofGap transientForGroup(ReplicaIssue issue) {
    return new ProofGap(Set.of(), issue, true);
  }

  /** The gap of a disk whose DRBD resource is not known. */
  static ProofGap unresolved(GroupVolume disk) {
    return new ProofGap(
        Set.of(disk.vm()), new ReplicaIssue.UnresolvedDisk(disk.describe(), disk.fault()), false);
  }

  public static List<ReplicaIssue> issues(List<ProofGap> gaps) {
    return gaps.stream().map(ProofGap::issue).toList();
  }

  /** The message for users. */
  public String message() {
    return ReplicaMessages.of(issue);
  }

  public boolean concerns(String vm) {
    return vms.isEmpty() || vms.contains(vm);
  }
}
