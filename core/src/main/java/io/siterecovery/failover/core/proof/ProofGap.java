package io.siterecovery.failover.core.proof;

import java.util.Set;

/**
 * Something that a proof still lacks.
 *
 * @param vms VMs that may not start because of the gap; empty: the whole group
 * @param what one sentence, for users
 * @param mayPass the gap can close by itself, so waiting makes sense; otherwise a user has to act
 */
public record ProofGap(Set<String> vms, String what, boolean mayPass) {

    public ProofGap {
        vms = Set.copyOf(vms);
    }

    /** A gap that concerns the whole group and may close by itself. */
    public static ProofGap forNow(String what) {
        return new ProofGap(Set.of(), what, true);
    }

    public boolean concerns(String vm) {
        return vms.isEmpty() || vms.contains(vm);
    }
}
