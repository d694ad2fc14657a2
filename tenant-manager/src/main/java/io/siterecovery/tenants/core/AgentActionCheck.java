package io.siterecovery.tenants.core;

import io.siterecovery.events.drbd.ActionSupport;
import io.siterecovery.tenants.core.InspectionResult.Agent;
import io.siterecovery.tenants.core.OnboardingPreflight.Check;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.OnboardingPreflight.Outcome;
import java.util.List;
import java.util.Optional;

/** Warns a deployment with {@code drbdActions: Agent} about agents that cannot run the commands. */
public final class AgentActionCheck {

  private static final String UPGRADE = "upgrade the drbd-agent chart with --set drbdActions=true";

  public static Optional<Finding> of(List<Agent> agents) {
    List<Agent> unable =
        agents.stream()
            .filter(agent -> !agent.actions().equals(Optional.of(ActionSupport.ENABLED)))
            .toList();
    if (unable.isEmpty()) {
      return Optional.empty();
    }
    Agent first = unable.getFirst();
    String advice =
        first
            .actions()
            .map(AgentActionCheck::advice)
            .orElse("is too old to support them; " + UPGRADE);
    return Optional.of(
        new Finding(
            Check.AGENTS,
            Outcome.WARNING,
            "%d of %d node agents cannot run DRBD commands, so a recovery may require shell access to their nodes. The agent on %s %s"
                .formatted(unable.size(), agents.size(), first.node(), advice)));
  }

  private static String advice(ActionSupport support) {
    return switch (support) {
      case ENABLED, DISABLED -> "has them disabled; " + UPGRADE;
      case NO_ACCESS ->
          "cannot read its action topic; allow its Kafka user to read and describe dr-_actions.<site id>";
      case OTHER_NETWORK ->
          "cannot reconnect replicas, because DRBD uses another network namespace; run the agents, and the pods that set DRBD up, with hostNetwork: true";
    };
  }

  private AgentActionCheck() {}
}
