package io.siterecovery.failover.core.plan.model;

import io.siterecovery.failover.core.fit.Demand;
import io.siterecovery.failover.core.fit.Nodes;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.fit.StartCheck;
import io.siterecovery.failover.core.fit.Usage;
import java.util.List;

/**
 * A run's target, and what the run needs of it.
 *
 * @param stages the VMs that have to start, by stage
 */
public record TargetCapacity(Nodes nodes, Usage usage, List<List<Demand>> stages) {

  public static final TargetCapacity EMPTY =
      new TargetCapacity(Nodes.UNKNOWN, Usage.UNREAD, List.of());

  public StartCheck check() {
    return StartCheck.of(nodes, usage, stages);
  }

  /** What keeps VMs from starting, with the next step; empty if nothing does. */
  public List<String> problems() {
    return problems(check().obstacles());
  }

  public static List<String> problems(List<Obstacle> all) {
    if (all.isEmpty()) {
      return List.of();
    }
    String remedy = Obstacle.remedy(all);
    return List.of(
        "%s. %s%s"
            .formatted(
                Lists.first(Obstacle.describe(all, Obstacle::qualifiedName), "; "),
                Character.toUpperCase(remedy.charAt(0)),
                remedy.substring(1)));
  }
}
