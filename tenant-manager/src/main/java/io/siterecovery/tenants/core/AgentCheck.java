package io.siterecovery.tenants.core;

import io.siterecovery.events.drbd.DrbdVersions;
import io.siterecovery.tenants.core.InspectionResult.Agent;
import io.siterecovery.tenants.core.OnboardingPreflight.Check;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.OnboardingPreflight.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Checks that a site's node agents are reporting, and that its nodes can hold replicas. */
final class AgentCheck {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  static Finding of(List<Agent> agents, Instant now) {
    List<Agent> fresh =
        agents.stream().filter(agent -> agent.lastHeartbeat().plus(TIMEOUT).isAfter(now)).toList();
    if (fresh.isEmpty()) {
      return OnboardingPreflight.failed(
          Check.AGENTS,
          agents.isEmpty()
              ? "no node agent has sent a heartbeat; install drbd-agent on the nodes"
              : "no node agent has sent a heartbeat in the last " + TIMEOUT.toSeconds() + " s");
    }
    List<String> blind = nodes(fresh, Agent.UNREADABLE);
    if (!blind.isEmpty()) {
      return warning(
          "the DRBD state cannot be read on "
              + Finding.some(blind)
              + ", so VMs cannot fail over from or to those nodes; check the node agent's log");
    }
    List<String> missing = nodes(fresh, Agent.NOT_LOADED);
    List<String> old = nodes(fresh, Agent.OLD);
    String modules =
        (missing.isEmpty() ? "" : "; no DRBD kernel module on " + Finding.some(missing))
            + (old.isEmpty() ? "" : "; DRBD 8.4 instead of DRBD 9 on " + Finding.some(old));
    List<String> versions =
        agents.stream()
            .map(Agent::drbd)
            .filter(drbd -> !drbd.equals(Agent.NOT_LOADED) && !drbd.equals(Agent.OLD))
            .distinct()
            .sorted()
            .toList();
    // Not a failure: the storage may be installed after the deployment.
    if (versions.isEmpty()) {
      return warning(
          "no node of this site can hold a replica"
              + modules
              + ": load DRBD 9 on the storage nodes");
    }
    int late = agents.size() - fresh.size();
    String shown =
        fresh.size()
            + " reporting; DRBD "
            + String.join(", ", versions)
            + modules
            + (late == 0 ? "" : "; not reporting: " + late);
    Optional<String> faults = DrbdVersions.warning(versions);
    if (faults.isPresent()) {
      return warning(shown + ". " + faults.get());
    }
    // Agents also run on nodes that need no DRBD, such as those of the control plane.
    return late > 0 || versions.size() > 1 || !old.isEmpty()
        ? warning(shown)
        : OnboardingPreflight.ok(Check.AGENTS, shown);
  }

  private static List<String> nodes(List<Agent> agents, String drbd) {
    return agents.stream()
        .filter(agent -> agent.drbd().equals(drbd))
        .map(Agent::node)
        .sorted()
        .toList();
  }

  private static Finding warning(String message) {
    return new Finding(Check.AGENTS, Outcome.WARNING, message);
  }

  private AgentCheck() {}
}
