package io.siterecovery.sandbox.quickstart;

import io.siterecovery.agent.AgentConfig;
import io.siterecovery.agent.DrbdAgent;
import io.siterecovery.sandbox.players.DrbdHosts;
import io.siterecovery.sandbox.players.DrbdOperator;
import io.siterecovery.sandbox.players.DrbdWorld;
import io.siterecovery.sandbox.players.WorkloadPlayers;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The machines of both sites with their node agents. Injects faults into power, links, kernel
 * modules and API servers.
 */
final class Hardware {

  /**
   * How long virt-api is down after a power cut, by default. It was about 25 s on real KubeVirt.
   */
  static final Duration VIRT_API_START = Duration.ofSeconds(2);

  private final Clusters clusters;
  private final Function<Role, Optional<WorkloadPlayers>> players;
  private final DrbdHosts drbd;
  private final CleanupStack cleanup;
  private final Map<String, AgentConfig> configs = new HashMap<>();
  private final Map<String, DrbdAgent> agents = new HashMap<>();
  private final Set<Role> dark = EnumSet.noneOf(Role.class);
  private final Set<Role> agentsOff = EnumSet.noneOf(Role.class);
  private @Nullable DrbdOperator operator;

  Hardware(
      Clusters clusters,
      DrbdHosts drbd,
      CleanupStack cleanup,
      Function<Role, Optional<WorkloadPlayers>> players) {
    this.players = players;
    this.clusters = clusters;
    this.drbd = drbd;
    this.cleanup = cleanup;
  }

  /** Runs the agent of a node, now and whenever the node starts. */
  synchronized void runAgent(AgentConfig agent) {
    configs.put(agent.node(), agent);
    startAgent(agent.node());
  }

  // --- power ---

  /** Switches off a site: its API server, its nodes and everything that runs on them. */
  synchronized void powerOff(Role site) {
    dark.add(site);
    embedded().server(site).stop();
    powerOff(site.nodes());
  }

  /** Switches on the nodes and the API server of a site. The players then start the VMs. */
  synchronized void powerOn(Role site) {
    powerOn(site, VIRT_API_START);
  }

  /**
   * @param virtApiStart how long writes to VMs fail after the API server is back
   */
  synchronized void powerOn(Role site, Duration virtApiStart) {
    drbd.powerOn(site.nodes());
    site.nodes().forEach(this::startAgent);
    if (dark.remove(site)) {
      interruptVirtApi(site, virtApiStart);
    }
    embedded().server(site).resume();
  }

  void interruptVirtApi(Role site, Duration outage) {
    players.apply(site).ifPresent(kubevirt -> kubevirt.interruptVirtApi(outage));
  }

  /** Destroys a site permanently. New hosts with the same names start without disks or agents. */
  synchronized void destroy(Role site) {
    if (!isDark(site)) {
      powerOff(site);
    }
    site.nodes().forEach(configs::remove);
    agentsOff.remove(site);
    model().linstor().destroy(site.nodes());
  }

  synchronized boolean isDark(Role site) {
    return dark.contains(site);
  }

  /** Switches off a host and its agent. */
  synchronized void powerOff(String node) {
    powerOff(List.of(node));
  }

  synchronized void powerOn(String node) {
    drbd.powerOn(List.of(node));
    startAgent(node);
  }

  /**
   * Stops the agents first. Otherwise they would report DRBD going down, which a dead host cannot
   * do.
   */
  private void powerOff(Collection<String> nodes) {
    stopAgents(nodes);
    drbd.powerOff(nodes);
  }

  // --- agents ---

  /** Agents that are off stay off when their nodes boot, as if their image were missing. */
  synchronized void switchAgents(Role site, boolean on) {
    if (on) {
      agentsOff.remove(site);
      site.nodes().forEach(this::startAgent);
    } else {
      agentsOff.add(site);
      stopAgents(site.nodes());
    }
  }

  synchronized boolean areAgentsOff(Role site) {
    return agentsOff.contains(site);
  }

  /** Ends agents. Their nodes continue. */
  synchronized void stopAgents(Collection<String> nodes) {
    nodes.stream()
        .flatMap(node -> Optional.ofNullable(agents.remove(node)).stream())
        .toList()
        .parallelStream()
        .forEach(DrbdAgent::close);
  }

  synchronized void startAgent(String node) {
    AgentConfig config = configs.get(node);
    boolean off = agentsOff.stream().anyMatch(site -> site.nodes().contains(node));
    if (config != null && !off && drbd.isPowered(node) && !agents.containsKey(node)) {
      DrbdAgent agent = cleanup.hold(new DrbdAgent(config.inBoot(drbd.bootId(node))));
      agents.put(node, agent);
      agent.start();
    }
  }

  // --- networks ---

  /** Disconnects a site from the network. Its VMs continue. */
  synchronized void isolate(Role site) {
    embedded().server(site).stop();
    drbd.cutLinks(site.nodes(), outside(site));
    stopAgents(site.nodes());
  }

  synchronized void reach(Role site) {
    drbd.healLinks(site.nodes(), outside(site));
    site.nodes().forEach(this::startAgent);
    embedded().server(site).resume();
  }

  private static List<String> outside(Role site) {
    Role other = site == Role.PRIMARY ? Role.DR : Role.PRIMARY;
    return Stream.concat(other.nodes().stream(), Stream.of(Replicas.THIRD_SITE_NODE)).toList();
  }

  void cutReplication() {
    drbd.cutLinks(Role.PRIMARY.nodes(), Role.DR.nodes());
  }

  void healReplication() {
    drbd.healLinks(Role.PRIMARY.nodes(), Role.DR.nodes());
  }

  // --- queries for commands ---

  DrbdHosts drbd() {
    return drbd;
  }

  /** For what only the simulated DRBD can do. */
  DrbdWorld model() {
    if (drbd instanceof DrbdWorld model) {
      return model;
    }
    throw new IllegalStateException("not supported in the lab");
  }

  synchronized void install(DrbdOperator installed) {
    operator = installed;
  }

  synchronized Optional<DrbdOperator> operator() {
    return Optional.ofNullable(operator);
  }

  Optional<EmbeddedClusters> ownClusters() {
    return clusters instanceof EmbeddedClusters embedded ? Optional.of(embedded) : Optional.empty();
  }

  private EmbeddedClusters embedded() {
    return ownClusters()
        .orElseThrow(() -> new IllegalStateException("not supported with --clusters"));
  }
}
