package io.siterecovery.sandbox.quickstart;

import io.siterecovery.sandbox.kafka.EmbeddedKafka;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.sandbox.players.DrbdHosts;
import io.siterecovery.sandbox.players.DrbdOperator;
import io.siterecovery.sandbox.players.DrbdWorld;
import io.siterecovery.sandbox.players.LinstorRest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The quickstart's environment without the demonstration, for fault injection: three API servers,
 * Kafka, the simulators, the node agents, and the control plane in a separate process.
 */
public final class EmbeddedWorld implements AutoCloseable {

  private final CleanupStack cleanup;
  private final StateFolder state;
  private final World world;

  private EmbeddedWorld(CleanupStack cleanup, StateFolder state, World world) {
    this.cleanup = cleanup;
    this.state = state;
    this.world = world;
  }

  /**
   * @param folder for kubeconfigs, logs and Kafka's data
   * @param home the project's folder, built: the control plane is started from there
   */
  public static EmbeddedWorld start(Path folder, Path home, Duration vmStop, Duration vmBoot) {
    return start(home, documented(folder, vmStop, vmBoot), Replicas.DEFAULT);
  }

  /** A world whose disks have a tie-breaker each, which is LINSTOR's default. */
  public static EmbeddedWorld withTieBreakers(
      Path folder, Path home, Duration vmStop, Duration vmBoot) {
    return start(home, documented(folder, vmStop, vmBoot), Replicas.WITH_TIE_BREAKER);
  }

  /** A world whose disks have neither a third replica nor a tie-breaker, so DRBD has no quorum. */
  public static EmbeddedWorld withoutQuorum(
      Path folder, Path home, Duration vmStop, Duration vmBoot) {
    return start(home, documented(folder, vmStop, vmBoot), Replicas.ONE_EACH);
  }

  /** A world with DRBD's quorum on the DR site, which has two of three replicas of each disk. */
  public static EmbeddedWorld withQuorumAtDr(
      Path folder, Path home, Duration vmStop, Duration vmBoot) {
    return start(home, documented(folder, vmStop, vmBoot), Replicas.TWO_AT_DR);
  }

  /** The documented world, with deployments created through the tenant-manager. */
  public static EmbeddedWorld onboarded(Path folder, Path home, Duration vmStop, Duration vmBoot) {
    return onboarded(folder, home, 1, vmStop, vmBoot);
  }

  /** The same with machines {@code group-<n>-vm-1} and {@code -2} for so many groups. */
  public static EmbeddedWorld onboarded(
      Path folder, Path home, int groups, Duration vmStop, Duration vmBoot) {
    QuickstartOptions options =
        new QuickstartOptions(Optional.empty(), groups, 2, vmStop, vmBoot, folder, false);
    return start(home, options, Replicas.DEFAULT, TenantLayout.onboarded(options));
  }

  /**
   * A world as the quickstart onboards it, with only the deployment {@code prod}. It has {@code
   * drbdActions: Agent}; the other worlds have {@code Manual}.
   *
   * @param vms by name, in the namespace {@code production}
   */
  public static EmbeddedWorld withLayouts(
      Path folder, Path home, Duration vmStop, Duration vmBoot, Map<String, DiskLayout> vms) {
    QuickstartOptions options = documented(folder, vmStop, vmBoot);
    return start(home, options, Replicas.DEFAULT, TenantLayout.onboarded(vms).withAgentActions());
  }

  /** The same on the given hosts, which it closes when it ends. */
  public static EmbeddedWorld withLayouts(
      Path folder,
      Path home,
      Duration vmStop,
      Duration vmBoot,
      Map<String, DiskLayout> vms,
      DrbdHosts hosts) {
    QuickstartOptions options = documented(folder, vmStop, vmBoot).on(() -> hosts);
    return start(home, options, Replicas.DEFAULT, TenantLayout.onboarded(vms).withAgentActions());
  }

  /**
   * A world without a quorum cluster: the control plane uses the API server of the DR cluster. Its
   * deployment {@code operator} has no VMs yet.
   */
  public static EmbeddedWorld onTwoClusters(
      Path folder, Path home, Duration vmStop, Duration vmBoot) {
    return start(
        home,
        new QuickstartOptions(Optional.empty(), 1, 1, vmStop, vmBoot, folder, false, true),
        Replicas.DEFAULT,
        TenantLayout.ofDrbdOperator("operator", "ledger"));
  }

  /**
   * A world with only the deployment {@code prod}, which has no VMs yet, and {@code drbdActions:
   * Agent}.
   *
   * @param storageModel as in its ProtectionZone
   */
  public static EmbeddedWorld withNamespaces(
      Path folder, Path home, String storageModel, List<String> namespaces) {
    List<Deployment> prod = List.of(new Deployment("prod", namespaces, storageModel));
    return start(
        home,
        documented(folder, Duration.ZERO, Duration.ZERO),
        Replicas.DEFAULT,
        new TenantLayout(prod, List.of(), true, true));
  }

  private static QuickstartOptions documented(Path folder, Duration vmStop, Duration vmBoot) {
    return new QuickstartOptions(Optional.empty(), 1, 2, vmStop, vmBoot, folder, false);
  }

  /**
   * A world whose guests start and stop at once, with machines {@code group-<n>-vm-<k>} in {@code
   * production}.
   *
   * @param clusters folder of the kubeconfigs to use instead of embedded API servers
   */
  public static EmbeddedWorld withGroups(
      Path folder, Path home, Optional<Path> clusters, int groups, int vms) {
    return start(
        home,
        new QuickstartOptions(clusters, groups, vms, Duration.ZERO, Duration.ZERO, folder, false),
        Replicas.ONE_EACH);
  }

  /**
   * A world with DRBD's quorum on the DR site and onboarded deployments {@code tenant-<n>}, each
   * with machines {@code group-<g>-vm-<k>} in the namespace {@code tenant-<n>}. Guests stop at
   * once.
   *
   * @param clusters folder of the kubeconfigs to use instead of embedded API servers
   * @param groups the number of VMs in each group of a deployment
   */
  public static EmbeddedWorld withTenants(
      Path folder,
      Path home,
      Optional<Path> clusters,
      int deployments,
      List<Integer> groups,
      Duration vmBoot) {
    return start(
        home,
        new QuickstartOptions(clusters, 0, 0, Duration.ZERO, vmBoot, folder, false),
        Replicas.TWO_AT_DR,
        TenantLayout.tenants(deployments, groups));
  }

  private static EmbeddedWorld start(Path home, QuickstartOptions options, Replicas replicas) {
    return start(home, options, replicas, TenantLayout.documented(options));
  }

  private static EmbeddedWorld start(
      Path home, QuickstartOptions options, Replicas replicas, TenantLayout inhabitants) {
    CleanupStack cleanup = new CleanupStack();
    StateFolder state = cleanup.hold(StateFolder.take(options.state()));
    try {
      World world =
          World.start(
              options,
              replicas,
              inhabitants,
              state,
              cleanup,
              new ProgressPrinter(System.out),
              home);
      return new EmbeddedWorld(cleanup, state, world);
    } catch (RuntimeException e) {
      cleanup.close();
      throw e;
    }
  }

  /**
   * @param cluster {@code cluster1} (primary), {@code cluster2} (dr) or {@code cluster3} (quorum)
   */
  public Path kubeconfig(String cluster) {
    return state.resolve(cluster + ".kubeconfig");
  }

  public KubernetesApiServer apiServer(String cluster) {
    for (Role role : Role.values()) {
      if (role.cluster().equals(cluster) && world.clusters() instanceof EmbeddedClusters e) {
        return e.server(role);
      }
    }
    throw new IllegalArgumentException("no embedded API server " + cluster);
  }

  public DrbdHosts hosts() {
    return world.hosts();
  }

  /** The simulated DRBD, which a world in the lab does not have. */
  public DrbdWorld drbd() {
    return world.drbd();
  }

  /** Adds a running VM at the primary site, in a namespace of one of the deployments. */
  public void addVm(String namespace, String name, DiskLayout layout) {
    new MachineSetup(world.api(Role.PRIMARY), world.api(Role.DR), hosts(), Replicas.DEFAULT)
        .place(List.of(new Machine(namespace, name, Machine.REPLICATED, true).with(layout)));
  }

  /**
   * Sets who runs a deployment's DRBD commands. The node agents are always able to.
   *
   * @param mode {@code Agent} or {@code Manual}
   */
  public void setDrbdActions(String deployment, String mode) {
    world.setDrbdActions(deployment, mode);
  }

  public LinstorRest linstor() {
    return world.linstor();
  }

  /**
   * Starts a DRBD Operator, and the deployment {@code operator} with VMs on ordinary disks. Once
   * they are there, it adds VMs.
   *
   * @param vms in the namespace {@code ledger}
   */
  public DrbdOperator startDrbdOperator(String... vms) {
    return world.addDrbdOperator(TenantLayout.ofDrbdOperator("operator", "ledger", vms));
  }

  public EmbeddedKafka kafka() {
    return world.kafka();
  }

  public void stopKafka() {
    world.broker().stop();
  }

  /** Starts Kafka on the same port, with the same data. */
  public void startKafka() {
    world.broker().start();
  }

  /**
   * Starts Kafka on the same port with only the platform's two users, as after a loss of its disks.
   */
  public void startEmptyKafka() {
    world.broker().startEmpty();
  }

  /** Switches off a workload cluster: its nodes, its agents and its API server. */
  public void powerOff(String cluster) {
    world.hardware().powerOff(role(cluster));
  }

  public void powerOn(String cluster) {
    world.hardware().powerOn(role(cluster));
  }

  /**
   * @param virtApiStart how long writes to VMs fail after the API server is back
   */
  public void powerOn(String cluster, Duration virtApiStart) {
    world.hardware().powerOn(role(cluster), virtApiStart);
  }

  /** Takes virt-api down for a time, so that writes to VMs fail. Zero ends an outage. */
  public void interruptVirtApi(String cluster, Duration outage) {
    world.hardware().interruptVirtApi(role(cluster), outage);
  }

  /** As {@code bin/sandbox site rebuild}; returns what that prints. */
  public String rebuild(String cluster) {
    return world.rebuild().rebuild(cluster).text();
  }

  /** Switches off a host and its agent. The API server still shows its VMs. */
  public void powerOffNode(String node) {
    world.hardware().powerOff(node);
  }

  public void powerOnNode(String node) {
    world.hardware().powerOn(node);
  }

  /** Ends the agent of a node. The node continues. */
  public void stopAgent(String node) {
    world.hardware().stopAgents(List.of(node));
  }

  public void startAgent(String node) {
    world.hardware().startAgent(node);
  }

  /** As {@code bin/sandbox agents off|on}. */
  public void switchAgents(String cluster, boolean on) {
    world.hardware().switchAgents(role(cluster), on);
  }

  /** Interrupts only the replication between the sites. */
  public void cutReplication() {
    world.hardware().cutReplication();
  }

  public void healReplication() {
    world.hardware().healReplication();
  }

  /** Disconnects a workload cluster from the network. Its VMs continue. */
  public void isolate(String cluster) {
    world.hardware().isolate(role(cluster));
  }

  public void reach(String cluster) {
    world.hardware().reach(role(cluster));
  }

  /** Limits the rate of KubeVirt's client on each site. */
  public void paceKubeVirt(int callsPerSecond, int burst) {
    world.paceKubeVirt(callsPerSecond, burst);
  }

  private static Role role(String cluster) {
    return Stream.of(Role.values())
        .filter(role -> role.cluster().equals(cluster))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no cluster " + cluster));
  }

  /** Process id of the control plane; a dead one is started again. */
  public long controlPlanePid() {
    return world.processes().controlPlane().pid();
  }

  public ServiceProcess controlPlane() {
    return world.processes().controlPlane();
  }

  /** For example {@code http://127.0.0.1:8081}. Available only in onboarded worlds. */
  public String onboardingApi() {
    return world.processes().onboardingApi();
  }

  /** Available only in onboarded worlds. */
  public ServiceProcess tenantManager() {
    return world.processes().tenantManager();
  }

  /** Site Manager, served at an address as in {@code http://127.0.0.1:8082}. */
  public record Page(String url, ServiceProcess process) {}

  /** Starts Site Manager. Available only in onboarded worlds. */
  public Page startWebPage() {
    WebPage page = world.startWebPage();
    return new Page(page.url(), page.process());
  }

  /** One more control plane beside the first, until it is closed. */
  public ServiceProcess anotherControlPlane(String name) {
    return world.processes().anotherControlPlane(name);
  }

  /**
   * One that runs a single deployment, until it is closed.
   *
   * @param settings those in which it differs from the others: its own credentials
   */
  public ServiceProcess controlPlaneOf(String deployment, Map<String, String> settings) {
    return world.processes().controlPlaneOf(deployment, settings);
  }

  public Path controlPlaneLog() {
    return world.processes().controlPlane().log();
  }

  @Override
  public void close() {
    cleanup.close();
  }
}
