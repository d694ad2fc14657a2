package io.siterecovery.failover.core.proof;

import io.siterecovery.failover.core.refusal.ReplicaIssue;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Collects the gaps of a proof. If several VMs have the same gap, it is listed once with all of
 * them.
 */
final class ProofGaps {

  private final Map<ReplicaIssue, ProofGap> all = new LinkedHashMap<>();

  void add(ProofGap gap) {
    all.merge(gap.issue(), gap, ProofGaps::both);
  }

  void add(Set<String> vms, ReplicaIssue issue, boolean mayPass) {
    add(new ProofGap(vms, issue, mayPass));
  }

  void addAll(Collection<ProofGap> gaps) {
    gaps.forEach(this::add);
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  List<ProofGap> toList() {
    return List.copyOf(all.values());
  }

  private static ProofGap both(ProofGap one, ProofGap other) {
    Set<String> vms = new HashSet<>(one.vms());
    vms.addAll(other.vms());
    boolean wholeGroup = one.vms().isEmpty() || other.vms().isEmpty();
    return new ProofGap(
        wholeGroup ? Set.of() : vms, one.issue(), one.isTransient() && other.isTransient());
  }
}
