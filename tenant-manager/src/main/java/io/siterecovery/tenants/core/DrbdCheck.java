package io.siterecovery.tenants.core;

import io.siterecovery.events.drbd.DrbdVersions;
import io.siterecovery.tenants.core.InspectionResult.Agent;
import io.siterecovery.tenants.core.OnboardingPreflight.Check;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.OnboardingPreflight.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Checks that a site runs no DRBD version that is known to lose acknowledged writes.
 *
 * <p>A deployment that has passed its preflight once stays Active. So a version that is not known
 * yet fails too: otherwise a deployment would pass while its agents start or its nodes build DRBD.
 */
public final class DrbdCheck {

  private static final String ACCEPT =
      ". To accept that risk, add each version to acceptedDrbdVersions of the deployment, or create it with --accept-drbd-version";

  /**
   * @param agentNodes the nodes that have an agent's pod, whether or not it has started
   * @param accepted the versions that the deployment's user has accepted by name
   * @param active whether the deployment is Active. It may protect VMs already, so it gets a
   *     warning instead of a failure
   * @return empty if no agent has reported, which fails the check of the agents
   */
  public static Optional<Finding> of(
      List<Agent> agents, Set<String> agentNodes, Collection<String> accepted, boolean active) {
    if (agents.isEmpty()) {
      return Optional.empty();
    }
    List<String> versions =
        agents.stream().filter(Agent::hasVersion).map(Agent::drbd).distinct().sorted().toList();
    List<Finding> parts = new ArrayList<>();
    DrbdVersions.warning(versions.stream().filter(one -> !accepted.contains(one)).toList())
        .ifPresent(why -> parts.add(failed(why + ACCEPT)));
    DrbdVersions.warning(versions.stream().filter(accepted::contains).toList())
        .ifPresent(why -> parts.add(warning(why + ". The deployment accepts that risk")));
    unknown(agents, agentNodes).ifPresent(parts::add);
    parts.addAll(modules(agents, versions));
    Finding all = Finding.merge(Check.DRBD, parts);
    return Optional.of(active ? all.atMostWarning() : all);
  }

  private static Optional<Finding> unknown(List<Agent> agents, Set<String> agentNodes) {
    Set<String> nodes = new TreeSet<>(agentNodes);
    agents.forEach(agent -> nodes.remove(agent.node()));
    nodes.addAll(nodes(agents, agent -> !agent.hasVersion() && !agent.lacksDrbd9()));
    return nodes.isEmpty()
        ? Optional.empty()
        : Optional.of(
            failed(
                "the DRBD version on "
                    + Finding.some(List.copyOf(nodes))
                    + " is not known yet. If that lasts, check that those nodes are up, and restart their node agents"));
  }

  /** Agents also run on nodes that need no DRBD, such as those of the control plane. */
  private static List<Finding> modules(List<Agent> agents, List<String> versions) {
    List<String> missing = nodes(agents, agent -> agent.drbd().equals(Agent.NOT_LOADED));
    List<String> old = nodes(agents, agent -> agent.drbd().equals(Agent.OLD));
    String without =
        (missing.isEmpty() ? "" : "; no DRBD kernel module on " + Finding.some(missing))
            + (old.isEmpty() ? "" : "; DRBD 8.4 instead of DRBD 9 on " + Finding.some(old));
    List<String> locked = nodes(agents, agent -> agent.lacksDrbd9() && agent.signedModulesOnly());
    String unsigned =
        "Secure Boot or kernel lockdown refuses unsigned modules on "
            + Finding.some(locked)
            + ": if DRBD is to run there, sign its module with a key that those nodes trust, or turn Secure Boot off";
    if (agents.stream().allMatch(Agent::lacksDrbd9)) {
      return List.of(
          failed(
              "no node of this site can hold a replica"
                  + without
                  + ". "
                  + (locked.isEmpty()
                      ? "Load DRBD 9 on the storage nodes. If the installation does that, wait for it, or check the logs of the drbd-module-loader containers"
                      : unsigned)));
    }
    if (versions.isEmpty()) {
      return List.of();
    }
    String shown = "DRBD " + String.join(", ", versions) + without;
    Finding loaded =
        versions.size() > 1 || !old.isEmpty()
            ? warning(shown)
            : OnboardingPreflight.ok(Check.DRBD, shown);
    return locked.isEmpty() ? List.of(loaded) : List.of(loaded, warning(unsigned));
  }

  private static List<String> nodes(List<Agent> agents, Predicate<Agent> which) {
    return agents.stream().filter(which).map(Agent::node).sorted().toList();
  }

  private static Finding failed(String message) {
    return OnboardingPreflight.failed(Check.DRBD, message);
  }

  private static Finding warning(String message) {
    return new Finding(Check.DRBD, Outcome.WARNING, message);
  }

  private DrbdCheck() {}
}
