package io.siterecovery.failover.core.plan.resolve;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.Finding;
import io.siterecovery.model.RecoveryPlanSpec.Step;
import io.siterecovery.model.RecoveryPlanSpec.When;
import io.siterecovery.model.UserText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The groups and sites of a deployment, against which a plan is resolved.
 *
 * @param complete whether a group that is not listed here is known not to exist
 * @param siteOf resolves a cluster's name, alias or role
 * @param bothSites whether both sites are listed, so that no group is known only from its copy
 */
public record Inventory(
    List<Group> groups,
    boolean complete,
    List<ClusterId> sites,
    Function<String, Optional<ClusterId>> siteOf,
    boolean bothSites) {

  public Inventory(
      List<Group> groups,
      boolean complete,
      List<ClusterId> sites,
      Function<String, Optional<ClusterId>> siteOf) {
    this(groups, complete, sites, siteOf, complete);
  }

  /**
   * @param sites where the group has VMs: its active site, and the one with VMs that were not
   *     recovered
   * @param blocker why the group is not ready
   */
  public record Group(
      GroupId id,
      Map<String, String> labels,
      int priority,
      Set<ClusterId> sites,
      Optional<Finding> blocker) {}

  public ClusterId otherThan(ClusterId site) {
    return sites.stream().filter(other -> !other.equals(site)).findFirst().orElseThrow();
  }

  /** Whether the step's {@code when.targets} allow it in a run to this target. */
  boolean allowsTarget(Step step, ClusterId target) {
    When when = step.when();
    return when == null
        || when.targets() == null
        || when.targets().stream().map(siteOf).anyMatch(Optional.of(target)::equals);
  }

  public String unknownSite(String field, String name) {
    return "%s: the deployment has no cluster \"%s\". Use %s, %s, primary or dr"
        .formatted(field, UserText.line(name), sites.getFirst(), sites.getLast());
  }
}
