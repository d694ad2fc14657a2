package io.siterecovery.tests.scenarios;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.Failure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A user's clusters, which the suite knows only through their API servers and the user's commands.
 */
final class ClusterTestbed implements Testbed, AutoCloseable {

  private final ClusterFile file;
  private final Session session;
  private final Clusters clusters;
  private final Groups groups;
  private final Pgctl pgctl;
  private final Commands commands;
  private final Consoles consoles;

  /** The nodes that can run VMs. */
  private final Map<String, Site> nodes = new LinkedHashMap<>();

  private final Map<Layout, List<String>> resources = new HashMap<>();
  private boolean missedIsolatedGuests;

  /** Changes nothing on the clusters. */
  ClusterTestbed(ClusterFile file, Session session, Clusters clusters) {
    this.file = file;
    this.session = session;
    this.clusters = clusters;
    groups = new Groups(clusters, Map.of());
    String seconds = Long.toString(file.limit().toSeconds());
    pgctl =
        new Pgctl(
            session,
            clusters,
            session.folder().resolve("pgctl"),
            Map.of("FAILOVER_TIMEOUT", seconds, "VM_START_TIMEOUT", seconds));
    commands = new Commands(file, session);
    consoles = new Consoles(session, clusters, file.vms());
    for (Site site : Site.values()) {
      clusters.list(site, ResourceKind.NODE).stream()
          .filter(node -> node.at("/metadata/labels").has("kubevirt.io/schedulable"))
          .forEach(node -> nodes.put(Clusters.name(node), site));
    }
  }

  /** The rules of the sandbox that cannot be checked here, or only in part. */
  List<String> unchecked() {
    List<String> rules = new ArrayList<>();
    rules.add("that no device is open on two nodes; only two guests that write are seen");
    rules.add("that DRBD is promoted by force only where the layout needs it");
    rules.add("the writes whose console lines were still in transit at a power cut");
    if (!commands.hasDrbdStatus()) {
      rules.add("that DRBD is connected when the groups say so; add commands.drbdStatus");
    }
    if (!commands.comparesReplicas()) {
      rules.add("that the replicas are equal; add commands.compareReplicas");
    }
    if (missedIsolatedGuests) {
      rules.add(
          "what the guests of the isolated site wrote, because this machine could not reach it");
    }
    return rules;
  }

  ClusterFile file() {
    return file;
  }

  @Override
  public List<Layout> layouts() {
    return file.vms().stream().map(TestVm::layout).toList();
  }

  @Override
  public Session session() {
    return session;
  }

  @Override
  public Clusters clusters() {
    return clusters;
  }

  @Override
  public Groups groups() {
    return groups;
  }

  @Override
  public Pgctl pgctl() {
    return pgctl;
  }

  @Override
  public Consoles disks() {
    return consoles;
  }

  @Override
  public Optional<Replicas> replicas() {
    return commands.hasDrbdStatus()
        ? Optional.of(
            new Replicas(
                this::drbdStatus,
                List.copyOf(nodes.keySet()),
                List.of(),
                layout -> resources.computeIfAbsent(layout, this::resources)))
        : Optional.empty();
  }

  /** The suite changes nothing in DRBD on a user's nodes. */
  private Optional<String> drbdStatus(String node, List<String> arguments) {
    return arguments.getFirst().equals("status")
        ? commands.drbdStatus(clusters.name(nodes.getOrDefault(node, Site.PRIMARY)), node)
        : Optional.empty();
  }

  /**
   * @throws Failure if the command fails for a node
   */
  void tryDrbdStatus() {
    for (String node : commands.hasDrbdStatus() ? nodes.keySet() : List.<String>of()) {
      if (drbdStatus(node, List.of("status")).filter(o -> o.strip().startsWith("[")).isEmpty()) {
        throw Failure.configuration(
            "commands.drbdStatus failed for the node %s. It must print only the output of drbdsetup status --json; see %s"
                .formatted(node, commands.drbdErrors()));
      }
    }
  }

  private List<String> resources(Layout layout) {
    return vm(layout).claims().stream().map(claim -> resource(layout, claim)).toList();
  }

  private String resource(Layout layout, String claim) {
    Optional<String> name =
        vm(layout).usesOperator()
            ? clusters.list(Site.PRIMARY, ResourceKind.DRBD_VOLUME).stream()
                .filter(volume -> Removal.isReplicaOf(volume, layout.group()))
                .map(volume -> volume.at("/status/drbdResource").asText())
                .findFirst()
            : clusters
                .find(Site.PRIMARY, ResourceKind.PERSISTENT_VOLUME_CLAIM, claim)
                .map(pvc -> pvc.at("/spec/volumeName").asText())
                .filter(volume -> !volume.isEmpty())
                .flatMap(v -> clusters.find(Site.PRIMARY, ResourceKind.PERSISTENT_VOLUME, v))
                .map(volume -> volume.at("/spec/csi/volumeHandle").asText());
    return name.filter(found -> !found.isEmpty())
        .orElseThrow(() -> new Failure(Failure.Kind.NOT_FOUND, claim + " has no DRBD resource"));
  }

  /** The nodes of the primary site on which DRBD has a disk for the layout. */
  List<String> replicaNodes(Replicas replicas, Layout layout) {
    return nodes.keySet().stream()
        .filter(node -> nodes.get(node) == Site.PRIMARY)
        .filter(
            node -> replicas.diskState(layout, node).filter(s -> !s.equals("Diskless")).isPresent())
        .toList();
  }

  @Override
  public void inject(Fault fault) {
    commands.run(fault, true, clusters);
    if (fault instanceof Fault.Isolation(Site site)) {
      pgctl.cutOff(site);
    }
  }

  @Override
  public void repair(Fault fault) {
    commands.run(fault, false, clusters);
    if (fault instanceof Fault.Isolation(Site site)) {
      pgctl.reconnect(site);
    }
  }

  @Override
  public boolean watchesIsolated(Site site) {
    try {
      clusters.list(site, ResourceKind.POD);
      return true;
    } catch (Failure e) {
      session.log("cannot follow the guests of the isolated site: " + e.sentence());
      missedIsolatedGuests = true;
      return false;
    }
  }

  /** Every trial ends at the primary site. */
  @Override
  public Optional<String> compareReplicas(Layout layout) {
    return commands.comparesReplicas()
        ? commands.compareReplicas(clusters.name(Site.PRIMARY), vm(layout))
        : Optional.empty();
  }

  @Override
  public OptionalLong forcedPromotions(Layout layout) {
    return OptionalLong.empty();
  }

  /** Also notes where the VM runs, since that decides what a pass means. */
  @Override
  public List<String> errors(Layout layout) {
    List<String> errors = new ArrayList<>(consoles.faultyStarts(layout));
    if (consoles.ioErrors(layout) > 0) {
      errors.add("the guest got %d I/O errors".formatted(consoles.ioErrors(layout)));
    }
    JsonNode instance = new Vms(clusters, Site.PRIMARY).instances().apply(layout);
    String node = Vms.node(instance);
    if (commands.hasDrbdStatus() && !node.isEmpty()) {
      String state = replicas().orElseThrow().diskState(layout, node).orElse("absent");
      session.log("%s: runs on %s, where DRBD is %s".formatted(layout.label(), node, state));
      if (vm(layout).diskless() && !state.equals("Diskless")) {
        errors.add(
            "the VM must run on a diskless node, but DRBD on %s is %s".formatted(node, state));
      }
    }
    return errors;
  }

  private TestVm vm(Layout layout) {
    return file.vms().get(layouts().indexOf(layout));
  }

  @Override
  public boolean isDisposable() {
    return false;
  }

  @Override
  public void close() {
    consoles.close();
  }
}
