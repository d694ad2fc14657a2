package io.siterecovery.tenants.core;

import io.siterecovery.model.UserText;
import io.siterecovery.tenants.core.InspectionResult.Linstor;
import io.siterecovery.tenants.core.LinstorSatellite.Connection;
import io.siterecovery.tenants.core.OnboardingPreflight.Check;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.OnboardingPreflight.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that one LINSTOR cluster can span both sites and survive the loss of either. */
public final class LinstorChecks {

  private static final String AFFINITY_HARM =
      "It can recreate another cluster's PersistentVolume, which then deletes the volume when it is reclaimed: set spec.affinityController.enabled: false in the LinstorCluster, or uninstall the controller's chart";

  /**
   * LINSTOR's components on the quorum cluster. Their names are not shown to tenants.
   *
   * @param satellites where LINSTOR places tie-breakers
   */
  public record OnQuorum(List<LinstorSatellite> satellites, boolean hasAffinityController) {

    public static final OnQuorum NOTHING = new OnQuorum(List.of(), false);
  }

  /** The check of the components that run at a site. */
  static Finding components(Linstor inspection) {
    List<String> warnings = new ArrayList<>();
    if (!inspection.controllers().isEmpty()) {
      warnings.add(
          "the LINSTOR controller runs at this site ("
              + String.join(", ", inspection.controllers())
              + "), so the other site cannot attach volumes if this one is lost: run the controller outside both sites");
    }
    List<String> localOnly =
        inspection.classes().stream()
            .filter(LinstorClass::localOnly)
            .map(LinstorClass::name)
            .toList();
    if (!localOnly.isEmpty()) {
      warnings.add(
          "storage class "
              + String.join(", ", localOnly)
              + " prevents VMs from starting on nodes without a replica: set allowRemoteVolumeAccess: \"true\"");
    }
    List<LinstorClass> untuned =
        inspection.classes().stream()
            .filter(one -> one.replicas() > 1 && !one.unsetOptions().isEmpty())
            .toList();
    if (!untuned.isEmpty()) {
      warnings.add(
          "storage class "
              + Finding.some(untuned.stream().map(LinstorClass::name).toList())
              + " does not set "
              + untuned.stream()
                  .flatMap(one -> one.unsetOptions().stream())
                  .distinct()
                  .collect(Collectors.joining(" and "))
              + ". With DRBD's defaults, the resync of a large, busy disk takes months, and a delay of 0.5 s drops a link: unless LINSTOR sets them elsewhere, copy them from deploy/linstor/two-sites/storage-class.yaml");
    }
    inspection.classes().stream()
        .filter(one -> one.replicas() > 1)
        .flatMap(one -> one.risks().stream())
        .limit(UserText.MAX_NAMED)
        .forEach(warnings::add);
    if (!inspection.inPodNetwork().isEmpty()) {
      warnings.add(
          "LINSTOR satellites use the pod network ("
              + Finding.some(inspection.inPodNetwork())
              + "), so they cannot replicate unless the sites share that network, and node agents cannot repair a split brain: set hostNetwork: true in a LinstorSatelliteConfiguration");
    }
    if (!inspection.lockedOut().isEmpty()) {
      warnings.add(
          "LINSTOR satellites do not tolerate the startup taint ("
              + Finding.some(inspection.lockedOut())
              + "), so DRBD cannot connect on a tainted node and the taint is never removed: add the toleration {key: siterecovery.trilio.io/not-ready, operator: Exists} to spec.tolerations of the LinstorCluster");
    }
    return warnings.isEmpty()
        ? new Finding(Check.LINSTOR, Outcome.OK, "the LINSTOR controller does not run at this site")
        : new Finding(Check.LINSTOR, Outcome.WARNING, String.join("; ", warnings));
  }

  /**
   * The checks of a site's part in the shared LINSTOR cluster.
   *
   * @param other {@link Linstor#UNKNOWN} if the other site is unreachable
   * @param active whether the deployment is Active. It may protect VMs already, and may have been
   *     accepted by a release without these checks, so it gets warnings instead of failures
   */
  public static List<Finding> evaluate(
      Linstor site, Linstor other, OnQuorum quorum, boolean active) {
    return Stream.of(
            nodeNames(site, other),
            satellites(site),
            PoolCheck.of(site),
            PlacementCheck.of(site, other),
            tieBreakers(site, quorum),
            affinityController(site, quorum))
        .flatMap(Optional::stream)
        .map(finding -> active ? finding.atMostWarning() : finding)
        .toList();
  }

  private static Optional<Finding> nodeNames(Linstor site, Linstor other) {
    if (site.nodes().isEmpty() || other.nodes().isEmpty()) {
      return Optional.empty();
    }
    Set<String> taken = other.nodes().stream().map(LinstorNode::name).collect(Collectors.toSet());
    List<String> shared =
        site.nodes().stream().map(LinstorNode::name).filter(taken::contains).toList();
    return Optional.of(
        shared.isEmpty()
            ? new Finding(Check.NODES, Outcome.OK, "the sites share no node name")
            : new Finding(
                Check.NODES,
                Outcome.FAILED,
                "both sites have nodes named "
                    + Finding.some(shared)
                    + ". LINSTOR identifies a node by its name, so the sites overwrite each other's addresses: rejoin the nodes of one site under other names"));
  }

  private static Optional<Finding> satellites(Linstor site) {
    if (site.satellitesUnreadable()) {
      return Optional.of(
          new Finding(
              Check.SATELLITES,
              Outcome.UNKNOWN,
              "the LinstorSatellites cannot be listed, so their connections and properties are not checked; apply rbac-workload.yaml"));
    }
    boolean anyOnline = !nodesIn(site, Connection.ONLINE).isEmpty();
    List<Finding> findings =
        Stream.of(Connection.values())
            .filter(state -> !nodesIn(site, state).isEmpty())
            .map(state -> connection(state, nodesIn(site, state)))
            .map(finding -> anyOnline ? finding.atMostWarning() : finding)
            .toList();
    return findings.isEmpty()
        ? Optional.empty()
        : Optional.of(Finding.merge(Check.SATELLITES, findings));
  }

  private static List<String> nodesIn(Linstor site, Connection state) {
    return site.nodes().stream()
        .filter(node -> node.connection().equals(Optional.of(state)))
        .map(LinstorNode::name)
        .toList();
  }

  private static Finding connection(Connection state, List<String> nodes) {
    String some = Finding.some(nodes);
    return switch (state) {
      case ONLINE -> new Finding(Check.SATELLITES, Outcome.OK, nodes.size() + " online");
      case NO_CONTROLLER ->
          new Finding(
              Check.SATELLITES,
              Outcome.FAILED,
              "Piraeus cannot reach the LINSTOR controller to register "
                  + some
                  + ", so no volume can be created or attached: check that this site can reach spec.externalController.url of the LinstorCluster");
      case OFFLINE ->
          new Finding(
              Check.SATELLITES,
              Outcome.FAILED,
              "the LINSTOR controller is not connected to the satellites on "
                  + some
                  + ", so no volume can be created or attached there: check that their pods are running and that the controller can reach port 3366 (3367 with TLS) of those nodes");
      case NOT_REPORTED ->
          new Finding(
              Check.SATELLITES,
              Outcome.UNKNOWN,
              "Piraeus has not reported the state of the satellites on "
                  + some
                  + ": check that its operator is running");
    };
  }

  /** With one replica at each site, only nodes elsewhere qualify for a volume's tie-breaker. */
  private static Optional<Finding> tieBreakers(Linstor site, OnQuorum quorum) {
    List<LinstorSatellite> satellites = quorum.satellites();
    if (satellites.isEmpty()
        || site.classes().stream().noneMatch(one -> one.spreads() && one.usesQuorum())) {
      return Optional.empty();
    }
    String harm =
        ". With a tie-breaker that cannot connect, VMs freeze when the standby site is lost: ";
    if (!satellites.stream().allMatch(LinstorSatellite::usesHostNetwork)) {
      return warning(
          Check.TIEBREAKER,
          "LINSTOR satellites on the quorum cluster use the pod network"
              + harm
              + "set hostNetwork: true there, as in deploy/linstor/tie-breaker/quorum.yaml");
    }
    if (!satellites.stream().allMatch(one -> one.connection() == Connection.ONLINE)) {
      return warning(
          Check.TIEBREAKER,
          "LINSTOR satellites on the quorum cluster are not online"
              + harm
              + "run kubectl describe linstorsatellites there to find the cause");
    }
    return Optional.of(
        new Finding(
            Check.TIEBREAKER,
            Outcome.OK,
            "the satellites on the quorum cluster are online and use the host network"));
  }

  private static Optional<Finding> affinityController(Linstor site, OnQuorum quorum) {
    List<String> locations = new ArrayList<>();
    if (!site.affinityControllers().isEmpty()) {
      locations.add("at this site (" + Finding.some(site.affinityControllers()) + ")");
    }
    if (quorum.hasAffinityController()) {
      locations.add("on the quorum cluster");
    }
    return locations.isEmpty()
        ? Optional.empty()
        : warning(
            Check.AFFINITY,
            "the LINSTOR affinity controller runs "
                + String.join(" and ", locations)
                + ". "
                + AFFINITY_HARM);
  }

  private static Optional<Finding> warning(Check check, String message) {
    return Optional.of(new Finding(check, Outcome.WARNING, message));
  }

  private LinstorChecks() {}
}
