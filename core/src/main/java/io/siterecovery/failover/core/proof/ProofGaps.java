package io.siterecovery.failover.core.proof;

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

    private final Map<String, ProofGap> all = new LinkedHashMap<>();

    void add(ProofGap lack) {
        all.merge(lack.what(), lack, ProofGaps::both);
    }

    void add(Set<String> vms, String what, boolean mayPass) {
        add(new ProofGap(vms, what, mayPass));
    }

    void addAll(Collection<ProofGap> lacks) {
        lacks.forEach(this::add);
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
        boolean everybody = one.vms().isEmpty() || other.vms().isEmpty();
        return new ProofGap(
                everybody ? Set.of() : vms, one.what(), one.mayPass() && other.mayPass());
    }
}
