package io.siterecovery.tests.scenarios;

import static java.util.Objects.requireNonNull;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.sandbox.lab.Lab;
import io.siterecovery.sandbox.players.DrbdBehavior;
import io.siterecovery.sandbox.players.DrbdHosts;
import io.siterecovery.sandbox.players.DrbdWorld;
import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** A world of the sandbox, on its model of DRBD or in the lab. It serves many trials. */
final class SandboxTestbed implements Testbed, AutoCloseable {

  /** The limit suits emulated guests on a busy machine. */
  static final Session.Pace PACE =
      new Session.Pace(Duration.ofMinutes(3), Duration.ofMillis(500), Duration.ofSeconds(2));

  private static final Duration PEER_TIMEOUT = Duration.ofSeconds(3);

  /** Shorter than the default, because a failover in a fault often waits for all of it. */
  private static final Map<String, String> TIMEOUTS = Map.of("DRBD_WAIT_TIME", "10");

  private static final String QUORUM = "cluster3";
  private static final String THIRD_SITE_NODE = "third-node1";

  private final Session session;
  private final EmbeddedWorld world;
  private final Clusters clusters;
  private final Groups groups;
  private final Pgctl pgctl;
  private final SampledDisks disks;
  private final Map<Layout, String> resources = new HashMap<>();

  /**
   * @param lab the folder with the kernel and DRBD; empty for the model
   */
  SandboxTestbed(Session session, Path state, Optional<Path> lab) {
    this.session = session;
    Map<String, DiskLayout> vms = new LinkedHashMap<>();
    Layout.OF_SANDBOX.forEach(l -> vms.put(l.group(), DiskLayout.parse(l.label())));
    DrbdHosts hosts =
        lab.<DrbdHosts>map(files -> boot(files, state)).orElseGet(SandboxTestbed::model);
    world =
        EmbeddedWorld.withLayouts(state, session.home(), Duration.ZERO, Duration.ZERO, vms, hosts);
    try {
      var kubeconfigs =
          new Clusters.Kubeconfigs(
              world.kubeconfig(Site.PRIMARY.sandboxCluster()),
              world.kubeconfig(Site.DR.sandboxCluster()),
              world.kubeconfig(QUORUM));
      clusters = new Clusters(kubeconfigs, QUORUM, "prod", "production");
      groups = new Groups(clusters, TIMEOUTS);
      pgctl = new Pgctl(session, clusters, state.resolve("pgctl-scenarios"), Map.of());
      Layout.OF_SANDBOX.forEach(layout -> resources.put(layout, protect(clusters, layout)));
      disks = new SampledDisks(world.hosts(), resources);
    } catch (RuntimeException e) {
      world.close();
      throw e;
    }
  }

  /** The world empties its own folder, so the guests get one beside it. */
  private static Lab boot(Path files, Path state) {
    Lab lab = Lab.start(files, state.resolveSibling(""));
    System.out.println(lab.versions());
    return lab;
  }

  private static DrbdWorld model() {
    DrbdWorld model = DrbdWorld.start();
    model.behave(DrbdBehavior.RECORDED.withPeerTimeout(PEER_TIMEOUT));
    return model;
  }

  /** Creates the group, and returns its DRBD resource. */
  private static String protect(Clusters clusters, Layout layout) {
    clusters.create(Site.PRIMARY, ResourceKind.PROTECTION_GROUP, Groups.manifest(layout));
    return clusters
        .find(Site.PRIMARY, ResourceKind.PERSISTENT_VOLUME_CLAIM, layout.group() + "-disk")
        .orElseThrow()
        .at("/spec/volumeName")
        .asText();
  }

  @Override
  public List<Layout> layouts() {
    return Layout.OF_SANDBOX;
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
  public Disks disks() {
    return disks;
  }

  @Override
  public Optional<Replicas> replicas() {
    return Optional.of(
        new Replicas(
            this::drbdsetup,
            Stream.of(Site.values()).flatMap(s -> s.sandboxNodes().stream()).toList(),
            List.of(THIRD_SITE_NODE),
            layout -> List.of(requireNonNull(resources.get(layout)))));
  }

  private Optional<String> drbdsetup(String node, List<String> arguments) {
    List<String> command = Stream.concat(Stream.of("drbdsetup"), arguments.stream()).toList();
    return Optional.of(world.hosts().run(node, command))
        .filter(output -> output.exitCode() == 0)
        .map(output -> String.join("\n", output.stdout()));
  }

  @Override
  public void inject(Fault fault) {
    switch (fault) {
      case Fault.LinkCut _ -> world.cutReplication();
      case Fault.NodeCut(var site, var node) ->
          world.hosts().cutLinks(List.of(node), site.other().sandboxNodes());
      case Fault.Isolation(var site) -> world.isolate(site.sandboxCluster());
      case Fault.SitePower(var site) -> world.powerOff(site.sandboxCluster());
      case Fault.NodePower(_, var node) -> world.powerOffNode(node);
      case Fault.AgentStop(var node) -> world.stopAgent(node);
    }
  }

  @Override
  public void repair(Fault fault) {
    switch (fault) {
      case Fault.LinkCut _ -> world.healReplication();
      case Fault.NodeCut(var site, var node) ->
          world.hosts().healLinks(List.of(node), site.other().sandboxNodes());
      case Fault.Isolation(var site) -> world.reach(site.sandboxCluster());
      case Fault.SitePower(var site) -> world.powerOn(site.sandboxCluster());
      case Fault.NodePower(_, var node) -> world.powerOnNode(node);
      case Fault.AgentStop(var node) -> world.startAgent(node);
    }
  }

  @Override
  public boolean watchesIsolated(Site site) {
    return true;
  }

  /** The hosts know each acknowledged block, so a difference shows as a loss at the next start. */
  @Override
  public Optional<String> compareReplicas(Layout layout) {
    return Optional.empty();
  }

  @Override
  public OptionalLong forcedPromotions(Layout layout) {
    String action = ".*RegainQuorum .* of VM " + layout.group() + " on \\S+ succeeded.*";
    try (Stream<String> lines = Files.lines(world.controlPlaneLog())) {
      return OptionalLong.of(
          lines.filter(line -> line.contains("RegainQuorum") && line.matches(action)).count());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public List<String> errors(Layout layout) {
    return world.hosts() instanceof Lab lab ? lab.crashes() : List.of();
  }

  @Override
  public boolean isDisposable() {
    return true;
  }

  @Override
  public void close() {
    try (world) {
      disks.close();
    }
  }
}
