package io.siterecovery.simulator.world;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.Restores;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Tenant;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The true state of everything outside the control plane. */
public final class World {

  public static final String EAST = "east";
  public static final String WEST = "west";
  public static final String QUORUM = "quorum";

  /** Without faults, the control plane knows of a new object by then. */
  private static final long TIME_TO_REPORT = 2 * EventQueue.SECOND;

  private final EventQueue events;
  private final RunTrace trace;
  private final Layout layout;
  private final Clocks clocks;
  private final Broker broker;
  private final Map<String, ApiServer> servers = new LinkedHashMap<>();
  private final Map<String, KubeVirt> kubeVirts = new LinkedHashMap<>();
  private final Map<String, DrbdResource> resources = new TreeMap<>();
  private final Map<String, String> remade = new TreeMap<>();
  private final Map<String, Agent> agents = new TreeMap<>();
  private final List<Tenant> tenants = new ArrayList<>();
  private final Map<String, Long> unreachedSince = new TreeMap<>();
  private long outageEnded = Long.MIN_VALUE;
  private Optional<Linstor> linstor = Optional.empty();
  private final Hosts hosts;
  private final ThirdSite thirdSite;
  private final Set<DrbdResource> visible = new HashSet<>();
  private final Set<Quirk> quirks = EnumSet.noneOf(Quirk.class);
  final List<UserPod> pods = new ArrayList<>();
  private boolean replicationCut;
  private boolean factsMayBeLate;

  public World(Layout layout, EventQueue events, RandomSource random, RunTrace trace) {
    this(layout, Clocks.agreeing(events), events, random, trace);
  }

  public World(
      Layout layout, Clocks clocks, EventQueue events, RandomSource random, RunTrace trace) {
    this.clocks = clocks;
    this.layout = layout;
    this.events = events;
    this.trace = trace;
    this.hosts = new Hosts(this, events, random.fork(), trace);
    this.thirdSite = new ThirdSite(this, trace);
    this.broker = new Broker(clocks);
    server(EAST, layout.eastPolicies());
    server(WEST, layout.westPolicies());
    server(QUORUM, true);
    layout.groups().forEach(g -> g.machines().forEach(m -> disks(m, random.fork())));
    for (String site : List.of(EAST, WEST)) {
      site(site, random);
    }
    resources.values().forEach(r -> r.bringUp(replica -> changed(replica)));
    if (layout.bare()) {
      kubeVirts.values().forEach(k -> k.volumes().play());
    }
    if (layout.access().isRemote()) {
      new DisklessClients(this, events, trace).start();
    }
    layout.deployments().forEach(this::deployment);
    if (layout.access() == Layout.Access.FRONTEND) {
      new OperatorReplicas(this, events, random.fork(), trace).start();
    }
    layout.groups().forEach(this::group);
    agents.values().forEach(Agent::start);
  }

  private void server(String name, boolean policies) {
    servers.put(
        name, new ApiServer(name, name + "-cluster-uid".substring(0, 8), events, clocks, policies));
  }

  private void disks(Machine machine, RandomSource random) {
    machine.claims().forEach(claim -> disk(machine.resource(claim), random.fork()));
  }

  private DrbdResource disk(String name, RandomSource random) {
    DrbdResource resource = new DrbdResource(name, layout.drbd(), events, random, this::replicates);
    for (String site : List.of(EAST, WEST)) {
      List<String> nodes = layout.nodes(site);
      int replicas = layout.replicas(site);
      nodes.stream().limit(replicas).forEach(n -> resource.place(site, n));
      if (layout.tieBreaker().equals(site)) {
        resource.breakTies(site, nodes.get(replicas));
      }
    }
    if (layout.tieBreaker().equals(Layout.NOWHERE)) {
      resource.breakTies(Layout.NOWHERE, Layout.NOWHERE + "-node1");
    }
    if (layout.hasThirdSite()) {
      resource.breakTies(Layout.THIRD_SITE, ThirdSite.NODE);
    }
    resource.remoteAccess = layout.access().isRemote();
    resource.relays = layout.hasThirdSite() || resource.remoteAccess;
    quirks.forEach(resource::add);
    resources.put(name, resource);
    return resource;
  }

  private boolean replicates(String one, String other) {
    if (one.equals(Layout.THIRD_SITE) || other.equals(Layout.THIRD_SITE)) {
      return thirdSite.reaches(one.equals(Layout.THIRD_SITE) ? other : one);
    }
    return one.equals(other) || !replicationCut;
  }

  public static String otherThan(String site) {
    return site.equals(EAST) ? WEST : EAST;
  }

  public ThirdSite thirdSite() {
    return thirdSite;
  }

  /** Gives all disks this behaviour, including those that are created later. */
  public void add(Quirk quirk) {
    quirks.add(quirk);
    resources.values().forEach(resource -> resource.add(quirk));
  }

  /** Whether this is the group's active site and no failover is in progress. */
  public boolean isActiveAt(Group group, String site) {
    return at(QUORUM)
        .get(ResourceKind.GROUP_OWNERSHIP, "dr-" + group.deployment(), group.ownershipName())
        .filter(own -> own.text("spec", "holder", "at").equals(site))
        .filter(own -> own.text("spec", "operation").isEmpty())
        .isPresent();
  }

  /** The VM's current disk, which differs from the first if the disk was recreated. */
  public DrbdResource disk(Machine machine, String claim) {
    String first = machine.resource(claim);
    return resource(remade.getOrDefault(first, first));
  }

  private DrbdResource resource(String name) {
    DrbdResource found = resources.get(name);
    if (found == null) {
      throw new IllegalArgumentException(name);
    }
    return found;
  }

  /** Starts LINSTOR's controller, for test failovers. */
  public Linstor playLinstor() {
    Linstor played = new Linstor(this, events, trace);
    linstor = Optional.of(played);
    servers().forEach(server -> server.listen(World::emptyNamespace));
    return played;
  }

  public Optional<Linstor> linstor() {
    return linstor;
  }

  /** Deletes all objects of a deleted namespace. */
  private static void emptyNamespace(ApiServer.Change change) {
    if (change.now() == null && change.key().kind().equals(ResourceKind.NAMESPACE)) {
      for (ResourceKind kind :
          List.of(
              ResourceKind.NETWORK_POLICY,
              ResourceKind.VIRTUAL_MACHINE,
              ResourceKind.PERSISTENT_VOLUME_CLAIM)) {
        change
            .server()
            .list(kind, change.key().name())
            .forEach(left -> change.server().delete(Author.SYSTEM, left.key(), null));
      }
    }
  }

  /** Does what {@code pgctl restore} does for one disk, before it asks for a Failover. */
  public void restoreDisk(Machine machine, String claim, String restored, String node) {
    String volume = Restores.RESOURCE_PREFIX + machine.resource(claim);
    copyDisk(volume, node);
    changed(resource(volume).on(node));
    ObjectNode pv = Objects.volume(machine, restored, volume);
    pv.withObject("/metadata/annotations").put(Restores.RESTORED_FROM, claim);
    Author admin = Author.ofUser("user");
    ApiServer site = at(layout.siteOf(node));
    site.create(admin, ResourceKind.PERSISTENT_VOLUME, pv);
    site.create(
        admin, ResourceKind.PERSISTENT_VOLUME_CLAIM, Objects.claim(machine, restored, volume));
  }

  /** Creates a separate disk on one node from a snapshot. */
  void copyDisk(String name, String node) {
    DrbdResource copy =
        new DrbdResource(
            name, layout.drbd(), events, new RandomSource(name.hashCode()), (_, _) -> true);
    copy.place(layout.siteOf(node), node);
    copy.bringUp(this::changed);
    resources.put(name, copy);
  }

  /** The first disk of a VM, whether or not it was created again. */
  public DrbdResource firstDisk(Machine machine, String claim) {
    return resource(machine.resource(claim));
  }

  /** The VM continues with its first disks, so its writes go there from now on. */
  public void keepsFirstDisks(Machine machine) {
    machine.claims().forEach(claim -> remade.remove(machine.resource(claim)));
  }

  /** The volume behind this PVC at a site; empty while the PVC is unbound there. */
  public Optional<String> volume(String site, Machine machine, String claim) {
    return kubeVirt(site).volumes().behind(machine, claim);
  }

  /** Notes that this schedule has faults that can keep facts from the control plane. */
  public void delayFacts() {
    factsMayBeLate = true;
  }

  public boolean mayDelayFacts() {
    return factsMayBeLate;
  }

  /** Whether nothing kept the control plane from learning of a disk that was created again. */
  public boolean wasVisible(DrbdResource disk) {
    return visible.contains(disk);
  }

  public boolean disksWereRemade() {
    return !remade.isEmpty();
  }

  /** Recreates a PVC with an empty disk. */
  public void recreateDisk(Machine machine, String claim, RandomSource random) {
    String first = machine.resource(claim);
    String volume = first + "-" + resources.size();
    DrbdResource disk = disk(volume, random);
    disk.bringUp(this::changed);
    for (Replica old : resource(first).replicas()) {
      if (disk.isOn(old.node())) {
        disk.on(old.node()).farCut = old.farCut;
        disk.on(old.node()).nearCut = old.nearCut;
      }
    }
    disk.reconsiderLinks();
    disk.replicas().stream()
        .filter(r -> isWithoutDrbd(r.node()))
        .forEach(r -> disk.power(r, false));
    disk.replicas().forEach(this::changed);
    remade.put(first, volume);
    events.after(
        TIME_TO_REPORT,
        () -> {
          if (!factsMayBeLate && reaches(EAST)) {
            visible.add(disk);
          }
        });
    Author owner = Author.ofUser("owner");
    ApiServer home = at(EAST);
    ObjectKey former =
        new ObjectKey(ResourceKind.PERSISTENT_VOLUME_CLAIM, machine.namespace(), claim);
    if (home.get(former).isPresent()) {
      home.delete(owner, former, null);
    }
    home.create(owner, ResourceKind.PERSISTENT_VOLUME, Objects.volume(machine, claim, volume));
    home.create(owner, ResourceKind.PERSISTENT_VOLUME_CLAIM, Objects.claim(machine, claim, volume));
  }

  private boolean isWithoutDrbd(String node) {
    return resources.values().stream().anyMatch(r -> r.isOn(node) && !r.on(node).up);
  }

  private void site(String site, RandomSource random) {
    ApiServer server = at(site);
    List<Machine> machines = layout.groups().stream().flatMap(g -> g.machines().stream()).toList();
    kubeVirts.put(
        site,
        new KubeVirt(
            server, layout.nodes(site), machines, resources, events, random.fork(), trace));
    server.create(Author.SYSTEM, ResourceKind.STORAGE_CLASS, Objects.storageClass());
    layout.groups().stream()
        .map(Group::namespace)
        .distinct()
        .map(name -> Objects.object(ResourceKind.NAMESPACE, null, name))
        .forEach(object -> server.create(Author.SYSTEM, ResourceKind.NAMESPACE, object));
    for (String node : layout.nodes(site)) {
      server.create(Author.SYSTEM, ResourceKind.NODE, Objects.node(node));
      agents.put(node, new Agent(this, node, server.siteId(), events, random.fork(), trace));
    }
  }

  private void deployment(String name) {
    List<String> namespaces =
        layout.groups().stream()
            .filter(g -> g.deployment().equals(name))
            .map(Group::namespace)
            .distinct()
            .toList();
    tenants.add(
        new Tenant(
            name,
            "dr-" + name,
            new ProtectionZoneSpec(
                new ProtectionZoneSpec.Site(EAST, null, null),
                new ProtectionZoneSpec.Site(WEST, null, null),
                layout.access() == Layout.Access.FRONTEND ? "drbd-operator" : "linstor",
                namespaces,
                layout.automatic() ? "Automatic" : "Manual",
                60,
                "Remove",
                null,
                null,
                null)));
  }

  /** Sets {@code drbdActions: Agent}, before the control plane starts. */
  public void letAgentsAct(String deployment) {
    changeTenant(
        deployment,
        t ->
            new Tenant(
                t.name(), t.namespace(), t.zone().withDrbdActions(ProtectionZoneSpec.AGENT)));
  }

  /** Has an effect only before the control plane starts. */
  public void changeTenant(String deployment, UnaryOperator<Tenant> change) {
    tenants.replaceAll(t -> t.name().equals(deployment) ? change.apply(t) : t);
  }

  public boolean agentsAct(Group group) {
    return tenants.stream()
        .anyMatch(t -> t.name().equals(group.deployment()) && t.zone().agentsRunDrbdActions());
  }

  /** The group of the VM that has or had this DRBD resource. */
  public Optional<Group> groupOf(String resource) {
    return layout.groups().stream()
        .filter(g ->
            g.machines().stream()
                .flatMap(m -> m.claims().stream().map(m::resource))
                .anyMatch(first -> resource.equals(first) || resource.startsWith(first + "-")))
        .findFirst();
  }

  private void group(Group group) {
    for (Machine machine : group.machines()) {
      define(machine, EAST, true);
      if (!layout.bare()) {
        boolean twice = layout.unclear() && group.equals(layout.groups().getFirst());
        define(machine, WEST, twice);
      }
      kubeVirt(EAST).runsAlready(machine);
    }
    writeGroup(group, group.members());
  }

  private void define(Machine machine, String site, boolean runs) {
    Author owner = Author.ofUser("owner");
    ApiServer server = at(site);
    boolean ofLinstor = layout.access() != Layout.Access.FRONTEND;
    for (String claim : ofLinstor ? machine.claims() : List.<String>of()) {
      String volume = machine.resource(claim);
      server.create(owner, ResourceKind.PERSISTENT_VOLUME, Objects.volume(machine, claim, volume));
      server.create(
          owner,
          ResourceKind.PERSISTENT_VOLUME_CLAIM,
          Objects.claim(machine, claim, runs ? volume : ""));
    }
    server.create(owner, ResourceKind.VIRTUAL_MACHINE, Objects.virtualMachine(machine, runs));
  }

  /** Writes the group's object where the user keeps it. */
  public void writeGroup(Group group, List<String> members) {
    String namespace = group.onQuorumCluster() ? "dr-" + group.deployment() : null;
    at(group.onQuorumCluster() ? QUORUM : EAST)
        .create(
            Author.ofUser("owner"),
            ResourceKind.PROTECTION_GROUP,
            Objects.group(namespace, group, members, "running"));
  }

  private void changed(Replica replica) {
    Agent agent = agents.get(replica.node());
    if (agent != null) {
      agent.changed(replica.resource);
    }
  }

  public Hosts hosts() {
    return hosts;
  }

  public Layout layout() {
    return layout;
  }

  public Clocks clocks() {
    return clocks;
  }

  public Broker broker() {
    return broker;
  }

  public List<Tenant> tenants() {
    return tenants;
  }

  public ApiServer at(String cluster) {
    ApiServer server = servers.get(cluster);
    if (server == null) {
      throw new IllegalArgumentException(cluster);
    }
    return server;
  }

  public Stream<ApiServer> servers() {
    return servers.values().stream();
  }

  public KubeVirt kubeVirt(String site) {
    KubeVirt found = kubeVirts.get(site);
    if (found == null) {
      throw new IllegalArgumentException(site);
    }
    return found;
  }

  public Map<String, DrbdResource> resources() {
    return resources;
  }

  public Map<String, Agent> agents() {
    return agents;
  }

  /** All pods that users have created, including those that have ended. */
  public List<UserPod> pods() {
    return Collections.unmodifiableList(pods);
  }

  public Stream<Guest> guests(Machine machine) {
    return Stream.of(EAST, WEST)
        .flatMap(site -> kubeVirt(site).guests())
        .filter(g -> g.machine().equals(machine));
  }

  public Stream<Guest> guestsOf(DrbdResource resource) {
    return Stream.of(EAST, WEST)
        .flatMap(site -> kubeVirt(site).guests())
        .filter(g -> g.disks.containsValue(resource));
  }

  /** Connects or disconnects a site, except for its replication to the other site. */
  public void reached(String site, boolean reached) {
    if (reached) {
      unreachedSince.remove(site);
    } else {
      unreachedSince.put(site, events.micros());
    }
    thirdSite.reconsiderLinks();
  }

  /** When the site became unreachable; never, if it is reachable. */
  public long unreachedSince(String site) {
    return unreachedSince.getOrDefault(site, Long.MAX_VALUE);
  }

  public boolean reaches(String site) {
    return !unreachedSince.containsKey(site);
  }

  /** Marks the end of an API server outage. */
  public void outageEnds() {
    outageEnded = events.micros();
  }

  public boolean hasOutageEndedWithin(long micros) {
    return outageEnded > events.micros() - micros;
  }

  /** How long both sites have been unreachable, in microseconds; 0 if either is reachable. */
  public long bothSitesUnreachableFor() {
    return unreachedSince.size() < 2
        ? 0
        : events.micros() - Collections.max(unreachedSince.values());
  }

  boolean isReplicationCut() {
    return replicationCut;
  }

  /** Interrupts or restores the replication network between the sites. */
  public void replicationCut(boolean cut) {
    replicationCut = cut;
    trace.log("network", () -> cut ? "replication is cut" : "replication is back");
    resources.values().forEach(DrbdResource::reconsiderLinks);
  }

  /** Starts DRBD's agents, which keep VMs off nodes that could not open their disks. */
  public void nodesAreTainted() {
    kubeVirts.values().forEach(k -> k.scheduler().enableTaints());
  }
}
