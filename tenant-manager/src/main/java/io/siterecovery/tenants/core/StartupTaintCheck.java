package io.siterecovery.tenants.core;

import io.siterecovery.tenants.core.InspectionResult.Agent;
import io.siterecovery.tenants.core.OnboardingPreflight.Check;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.OnboardingPreflight.Outcome;
import java.util.List;
import java.util.Optional;

/** Warns about nodes that would start VMs before DRBD is ready. */
public final class StartupTaintCheck {

  public static Optional<Finding> of(List<Agent> agents) {
    List<Agent> without = agents.stream().filter(agent -> !agent.startupTaint()).toList();
    if (without.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            Check.AGENTS,
            Outcome.WARNING,
            "%d of %d node agents do not set the startup taint (for example, on %s). After a reboot, VMs can start there before DRBD has reconnected. Set STARTUP_TAINT=on"
                .formatted(without.size(), agents.size(), without.getFirst().node())));
  }

  private StartupTaintCheck() {}
}
