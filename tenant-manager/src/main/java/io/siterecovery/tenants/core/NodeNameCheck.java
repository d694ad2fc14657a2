package io.siterecovery.tenants.core;

import io.siterecovery.tenants.core.InspectionResult.Agent;
import io.siterecovery.tenants.core.OnboardingPreflight.Check;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.OnboardingPreflight.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Warns a deployment with the DRBD Operator about node names that both sites have. */
public final class NodeNameCheck {

  public static Optional<Finding> of(List<Agent> site, List<Agent> other) {
    Set<String> taken = other.stream().map(Agent::node).collect(Collectors.toSet());
    List<String> shared = site.stream().map(Agent::node).filter(taken::contains).sorted().toList();
    return shared.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Finding(
                Check.NODES,
                Outcome.WARNING,
                "both sites have nodes named %s. DRBD reports a peer only by its name, so a replica's site cannot be determined: rejoin the nodes of one site under other names"
                    .formatted(Finding.some(shared))));
  }

  private NodeNameCheck() {}
}
