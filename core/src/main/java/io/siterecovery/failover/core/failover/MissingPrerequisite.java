package io.siterecovery.failover.core.failover;

import io.siterecovery.failover.core.messages.VmMessages;
import io.siterecovery.failover.core.ownership.ClusterId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * A resource that a site needs to run a group, and does not have.
 *
 * @param vm the VM that cannot start without it; empty if {@code what} is a sync error
 * @param nowhere the VM itself exists at neither site, so it cannot be synced
 */
public record MissingPrerequisite(Optional<String> vm, String what, boolean nowhere) {

  public MissingPrerequisite(String what) {
    this(Optional.empty(), what, false);
  }

  /** Why the VM cannot start at the site, and how to fix that. */
  public static String remedy(Collection<MissingPrerequisite> all, ClusterId site) {
    return all.stream().anyMatch(MissingPrerequisite::nowhere)
        ? VmMessages.notFound()
        : VmMessages.resourcesMissing(site, names(all));
  }

  static List<String> names(Collection<MissingPrerequisite> all) {
    return all.stream().map(MissingPrerequisite::what).distinct().toList();
  }
}
