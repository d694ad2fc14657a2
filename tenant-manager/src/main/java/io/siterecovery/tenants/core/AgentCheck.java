package io.siterecovery.tenants.core;

import io.siterecovery.tenants.core.InspectionResult.Agent;
import io.siterecovery.tenants.core.OnboardingPreflight.Check;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.OnboardingPreflight.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Checks that a site's node agents are reporting. */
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
    List<String> blind =
        fresh.stream()
            .filter(agent -> agent.drbd().equals(Agent.UNREADABLE))
            .map(Agent::node)
            .sorted()
            .toList();
    if (!blind.isEmpty()) {
      return warning(
          "the DRBD state cannot be read on "
              + Finding.some(blind)
              + ", so VMs cannot fail over from or to those nodes; check the node agent's log");
    }
    int late = agents.size() - fresh.size();
    String shown = fresh.size() + " reporting";
    return late > 0
        ? warning(shown + "; not reporting: " + late)
        : OnboardingPreflight.ok(Check.AGENTS, shown);
  }

  private static Finding warning(String message) {
    return new Finding(Check.AGENTS, Outcome.WARNING, message);
  }

  private AgentCheck() {}
}
