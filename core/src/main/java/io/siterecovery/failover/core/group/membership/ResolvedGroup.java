package io.siterecovery.failover.core.group.membership;

import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.ownership.ClusterId;
import java.util.Map;
import java.util.Optional;

/**
 * The result of {@link GroupResolver}.
 *
 * @param objects the valid object at each site, in the role that it has from now on
 */
public record ResolvedGroup(Source source, Map<ClusterId, Copy> objects) {

  /** Where the group's spec comes from, or why it has none. */
  public sealed interface Source {
    /** The user's object applies. At a site, that includes the edits of its copy. */
    record Original(Definition definition) implements Source {}

    /** A copy stands in for an original that is invalid or has not been observed. */
    record StandIn(Definition definition) implements Source {}

    /** An object is invalid, and no copy stands in for it. This is not a deletion. */
    record Invalid() implements Source {}

    /** The original was on a quorum cluster that has been replaced. This is not a deletion. */
    record AwaitsRestore() implements Source {}

    /** No original was found, or the deployment is releasing the group. */
    record Absent() implements Source {}
  }

  public Optional<Definition> definition() {
    return switch (source) {
      case Source.Original(var definition) -> Optional.of(definition);
      case Source.StandIn(var definition) -> Optional.of(definition);
      case Source.Invalid _, Source.AwaitsRestore _, Source.Absent _ -> Optional.empty();
    };
  }
}
