package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.ownership.ClusterId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * A definition or a node that a site needs to run a group, and does not have.
 *
 * @param vm the VM that cannot start without it; empty if {@code what} is a finding about a
 *     definition
 * @param nowhere the VM itself exists on no site, so it cannot be copied
 * @param isNode no definition is missing, but a node that takes the VM
 */
public record MissingPrerequisite(
        Optional<String> vm, String what, boolean nowhere, boolean isNode) {

    public MissingPrerequisite(Optional<String> vm, String what, boolean nowhere) {
        this(vm, what, nowhere, false);
    }

    public MissingPrerequisite(String what) {
        this(Optional.empty(), what, false);
    }

    /** The action by which a user can let the VM start at the site. */
    public static String remedy(Collection<MissingPrerequisite> all, ClusterId site) {
        return all.stream().anyMatch(MissingPrerequisite::nowhere)
                ? "no site has a VM of this name; correct the name in the group, or take it out"
                : "%s lacks %s; once that is there, order again to %s"
                        .formatted(site, shown(all), site);
    }

    static String shown(Collection<MissingPrerequisite> all) {
        List<String> each = all.stream().map(MissingPrerequisite::what).distinct().toList();
        return String.join(", ", each);
    }
}
