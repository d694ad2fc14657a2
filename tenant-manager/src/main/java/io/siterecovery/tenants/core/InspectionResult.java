package io.siterecovery.tenants.core;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.common.SiteIds;
import io.siterecovery.events.drbd.ActionSupport;
import io.siterecovery.events.drbd.DrbdVersions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The result of inspecting one of a deployment's clusters. */
public sealed interface InspectionResult {

  /**
   * The cluster was not called, because its kubeconfig is invalid or its address is forbidden.
   *
   * @param why names keys and limits, never values
   */
  record Rejected(String why) implements InspectionResult {}

  /**
   * The cluster was unreachable or returned an unexpected response.
   *
   * @param why the kind of failure, without the text of the remote server
   */
  record Unreachable(String why) implements InspectionResult {}

  /**
   * What a reachable cluster reported.
   *
   * @param uid of its namespace kube-system
   * @param version for example 1.34
   * @param groups API groups that it serves
   * @param resources {@code plural.group} of our API groups and of admission
   * @param denied permissions that the control plane lacks
   * @param provisioners of its storage classes
   * @param clockAhead offset from our clock; empty if the cluster did not report its time
   * @param agents time of the last heartbeat and DRBD version of each node's agent
   * @param agentNodes the nodes that have a pod of the node agent
   * @param linstor how LINSTOR is installed there
   */
  record Reachable(
      String uid,
      String version,
      Set<String> groups,
      Set<String> resources,
      List<RequiredPermission> denied,
      Set<String> provisioners,
      Optional<Duration> clockAhead,
      List<Agent> agents,
      Set<String> agentNodes,
      Linstor linstor)
      implements InspectionResult {

    public String siteId() {
      return uid.substring(0, Math.min(SiteIds.LENGTH, uid.length()));
    }

    public Reachable with(List<Agent> agents) {
      return new Reachable(
          uid,
          version,
          groups,
          resources,
          denied,
          provisioners,
          clockAhead,
          agents,
          agentNodes,
          linstor);
    }
  }

  /**
   * How LINSTOR is installed, which determines whether the other site can attach volumes if this
   * one is lost.
   *
   * @param controllers Pods of LINSTOR's controller, as {@code <namespace>/<name>}
   * @param affinityControllers Pods of LINSTOR's affinity controller
   * @param inPodNetwork satellite Pods that do not use the host network
   * @param lockedOut satellite Pods that do not tolerate the agent's startup taint
   * @param satellitesUnreadable Piraeus is installed, but its satellites could not be listed
   * @param snapshots empty if the site has no storage class of LINSTOR
   */
  record Linstor(
      List<String> controllers,
      List<String> affinityControllers,
      List<String> inPodNetwork,
      List<String> lockedOut,
      List<LinstorClass> classes,
      List<LinstorNode> nodes,
      boolean satellitesUnreadable,
      Optional<SnapshotSetup> snapshots) {

    public static final Linstor UNKNOWN =
        new Linstor(
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            false,
            Optional.empty());

    /**
     * @param registered the nodes in LINSTOR's API
     * @param pools the storage pools in it
     */
    public Linstor with(List<JsonNode> registered, List<JsonNode> pools) {
      return new Linstor(
          controllers,
          affinityControllers,
          inPodNetwork,
          lockedOut,
          classes,
          nodes.stream().map(node -> node.with(registered, pools)).toList(),
          satellitesUnreadable,
          snapshots);
    }
  }

  /**
   * The agent of one node.
   *
   * @param drbd the version of DRBD there, {@link #UNREADABLE}, {@link #NOT_LOADED} or {@link #OLD}
   * @param actions absent for an agent that is too old to run DRBD actions
   */
  record Agent(
      String node,
      Instant lastHeartbeat,
      String drbd,
      Optional<ActionSupport> actions,
      boolean startupTaint,
      boolean signedModulesOnly) {

    public Agent(String node, Instant lastHeartbeat, String drbd) {
      this(node, lastHeartbeat, drbd, Optional.empty(), true, false);
    }

    boolean lacksDrbd9() {
      return drbd.equals(NOT_LOADED) || drbd.equals(OLD);
    }

    boolean hasVersion() {
      return DrbdVersions.isVersion(drbd);
    }

    /** The agent runs, but cannot read DRBD's state. */
    public static final String UNREADABLE = "unreadable";

    public static final String NOT_LOADED = "not loaded";

    /** The DRBD that Linux ships. */
    public static final String OLD = "8.4";
  }
}
