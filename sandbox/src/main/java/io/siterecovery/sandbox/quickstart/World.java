package io.siterecovery.sandbox.quickstart;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.agent.AgentConfig;
import io.siterecovery.agent.KubernetesAccess;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.sandbox.kafka.EmbeddedKafka;
import io.siterecovery.sandbox.players.Delays;
import io.siterecovery.sandbox.players.DrbdHosts;
import io.siterecovery.sandbox.players.DrbdOperator;
import io.siterecovery.sandbox.players.DrbdWorld;
import io.siterecovery.sandbox.players.LinstorRest;
import io.siterecovery.sandbox.players.PiraeusController;
import io.siterecovery.sandbox.players.WorkloadPlayers;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Three clusters with machines, Kafka and the processes of the product. This is the quickstart
 * without its demonstration.
 */
final class World {

  static final Duration SNAPSHOT = Duration.ofMillis(300);

  /** Shorter than on real nodes, whose other site needs minutes to boot. */
  private static final Duration NOT_READY_LIMIT = Duration.ofSeconds(15);

  private final QuickstartOptions options;
  private final Replicas replicas;
  private final TenantLayout tenants;
  private final StateFolder state;
  private final CleanupStack cleanup;
  private final ProgressPrinter progress;
  private final Map<Role, SiteApi> apis = new EnumMap<>(Role.class);
  private final Map<Role, WorkloadPlayers> players = new EnumMap<>(Role.class);
  private @Nullable Clusters clusters;
  private @Nullable KafkaBroker broker;
  private @Nullable Messaging messaging;
  private @Nullable LinstorRest linstor;
  private @Nullable DrbdOperator operator;
  private Path home = Path.of("");
  private @Nullable Hardware hardware;
  private @Nullable PlatformAdmin admin;
  private @Nullable ProductProcesses processes;
  private @Nullable SiteRebuild rebuild;

  private World(
      QuickstartOptions options,
      Replicas replicas,
      TenantLayout tenants,
      StateFolder state,
      CleanupStack cleanup,
      ProgressPrinter progress) {
    this.options = options;
    this.replicas = replicas;
    this.tenants = tenants;
    this.state = state;
    this.cleanup = cleanup;
    this.progress = progress;
  }

  static World start(
      QuickstartOptions options,
      Replicas replicas,
      TenantLayout inhabitants,
      StateFolder state,
      CleanupStack cleanup,
      ProgressPrinter progress,
      Path home) {
    World world = new World(options, replicas, inhabitants, state, cleanup, progress);
    world.start(home);
    return world;
  }

  SiteApi api(Role role) {
    SiteApi api = apis.get(role);
    if (api == null) {
      throw new IllegalStateException("no " + role);
    }
    return api;
  }

  Clusters clusters() {
    return Objects.requireNonNull(clusters);
  }

  EmbeddedKafka kafka() {
    return broker().current();
  }

  KafkaBroker broker() {
    return Objects.requireNonNull(broker);
  }

  Messaging messaging() {
    return Objects.requireNonNull(messaging);
  }

  DrbdHosts hosts() {
    return hardware().drbd();
  }

  /** The simulated DRBD, which a world in the lab does not have. */
  DrbdWorld drbd() {
    return hardware().model();
  }

  ProductProcesses processes() {
    return Objects.requireNonNull(processes);
  }

  private void start(Path home) {
    this.home = home;
    Vertx vertx = Vertx.vertx();
    cleanup.hold(
        () -> vertx.close().toCompletionStage().toCompletableFuture().get(5, TimeUnit.SECONDS));
    try (ExecutorService beside = Executors.newVirtualThreadPerTaskExecutor()) {
      CompletableFuture<KafkaBroker> kafkaStarts =
          CompletableFuture.supplyAsync(() -> cleanup.hold(new KafkaBroker(state)), beside);
      Clusters clusters = startClusters(vertx, home);
      this.clusters = clusters;
      Onboarding onboarding = new Onboarding(clusters, apis, tenants.agentActions());
      installDefinitions(clusters, onboarding);
      broker = kafkaStarts.join();
      progress.log("Kafka is listening on %s", kafka().bootstrap());
      Messaging messaging = broker().messaging();
      this.messaging = messaging;
      ProductProcesses processes =
          new ProductProcesses(
              home, clusters, api(Role.QUORUM), messaging, state, cleanup, progress);
      this.processes = processes;
      if (tenants.onboarded()) {
        messaging.prepare(List.of());
        PlatformAdmin administrator = processes.startTenantManager();
        admin = administrator;
        processes.startControlPlane();
        request(onboarding, administrator);
      } else {
        messaging.prepare(tenants.deployments());
        tenants.deployments().forEach(onboarding::onboard);
        processes.startControlPlane();
      }
      progress.log(
          tenants.deployments().size() == 1 ? "%s is set up" : "deployments %s are set up",
          tenants.deployments().stream()
              .map(Deployment::name)
              .collect(Collectors.joining(" and ")));
      DrbdHosts drbd = cleanup.hold(options.hosts().get());
      Hardware hardware =
          new Hardware(clusters, drbd, cleanup, site -> Optional.ofNullable(players.get(site)));
      this.hardware = hardware;
      if (drbd instanceof DrbdWorld model) {
        startLinstor(clusters, model);
      }
      startMachines(clusters, drbd);
      if (tenants.deployments().stream().anyMatch(Deployment::usesDrbdOperator)) {
        startDrbdOperator();
      }
      List.of(Role.PRIMARY, Role.DR).forEach(role -> startAgents(home, role));
      progress.log("node agents started on 6 nodes");
      rebuild = cleanup.hold(new SiteRebuild(this, vertx, home, state, tenants));
      cleanup.hold(
          ControlChannel.open(
              state, new FaultInjector(hardware, Optional.of(broker()), Optional.of(rebuild()))));
    }
  }

  private Clusters startClusters(Vertx vertx, Path home) {
    Clusters clusters =
        options.clusters().isPresent()
            ? GivenClusters.in(options.clusters().get(), progress, options.twoClusters())
            : EmbeddedClusters.start(vertx, state.subfolder("clusters"), options.twoClusters());
    cleanup.hold(clusters);
    for (Role role : Role.values()) {
      connect(vertx, clusters, role, home);
    }
    progress.log(
        "API servers %s: cluster1 (primary), cluster2 (%s",
        options.clusters().map(folder -> "from " + folder).orElse("in this process"),
        options.twoClusters() ? "dr, also used by the control plane)" : "dr), cluster3 (quorum)");
    return clusters;
  }

  SiteApi connect(Vertx vertx, Clusters clusters, Role role, Path home) {
    String kubeconfig = clusters.administrator(role);
    Path file = state.write(role.cluster() + ".kubeconfig", kubeconfig);
    state.write(role.word() + ".kubeconfig", kubeconfig);
    SiteApi api = cleanup.hold(SiteApi.connect(vertx, role, file));
    apis.put(role, api);
    if (clusters instanceof EmbeddedClusters embedded) {
      embedded.grant(api, home);
    } else {
      new EarlierRun(api).clear();
    }
    RequesterPolicies.apply(api, home, progress);
    return api;
  }

  private void installDefinitions(Clusters clusters, Onboarding onboarding) {
    WorkloadPlayers.installCrds(clusters.administrator(Role.PRIMARY));
    WorkloadPlayers.installCrds(clusters.administrator(Role.DR));
    onboarding.installDefinitions();
  }

  private void startMachines(Clusters clusters, DrbdHosts drbd) {
    MachineSetup estate = new MachineSetup(api(Role.PRIMARY), api(Role.DR), drbd, replicas);
    estate.prepareClusters(tenants.deployments());
    for (Role role : List.of(Role.PRIMARY, Role.DR)) {
      drbd.addNodes(role.cluster(), role.nodes());
      startPlayers(clusters, role);
    }
    List<Machine> machines = tenants.machines();
    estate.place(machines);
    progress.log(
        machines.stream().allMatch(Machine::isPlain)
            ? "%d VMs on cluster1, on ordinary disks"
            : "%d VMs on cluster1, with disks replicated to cluster2",
        machines.size());
  }

  void startPlayers(Clusters clusters, Role site) {
    Delays delays = new Delays(options.vmStop(), options.vmBoot());
    WorkloadPlayers started =
        cleanup.hold(
            WorkloadPlayers.start(
                site.cluster(), clusters.players(site), hosts(), delays, site.nodes()));
    players.put(site, started);
    if (clusters instanceof EmbeddedClusters embedded) {
      started.serveVirtApi(embedded.server(site));
    }
    if (linstor != null) {
      started.serveSnapshots(linstor);
      if (clusters instanceof EmbeddedClusters) {
        started.installCsiDriver(linstor);
      }
    }
  }

  void stopPlayers(Role site) {
    Objects.requireNonNull(players.remove(site)).close();
  }

  /** Starts LINSTOR's controller, which runs on the quorum cluster. */
  private void startLinstor(Clusters clusters, DrbdWorld drbd) {
    LinstorRest controller = new LinstorRest(drbd, SNAPSHOT);
    linstor = controller;
    if (clusters instanceof EmbeddedClusters embedded) {
      cleanup.hold(
          new PiraeusController(
              controller,
              embedded.server(Role.QUORUM),
              api(Role.QUORUM).cluster(),
              "piraeus-datastore"));
    }
  }

  private void startDrbdOperator() {
    List<DrbdOperator.Site> sites =
        Stream.of(Role.PRIMARY, Role.DR)
            .map(role -> OperatorAccounts.at(api(role), clusters(), home))
            .toList();
    DrbdOperator started = cleanup.hold(DrbdOperator.start(hosts(), sites));
    operator = started;
    hardware().install(started);
    progress.log("DRBD Operator on cluster1 and cluster2");
  }

  /** Adds a deployment whose VMs are on ordinary disks. Later calls only add VMs to it. */
  DrbdOperator addDrbdOperator(TenantLayout more) {
    MachineSetup estate = new MachineSetup(api(Role.PRIMARY), api(Role.DR), hosts(), replicas);
    if (operator != null) {
      estate.place(more.machines());
      return operator;
    }
    estate.prepareClusters(more.deployments());
    estate.place(more.machines());
    startDrbdOperator();
    Onboarding onboarding = new Onboarding(clusters(), apis, tenants.agentActions());
    for (Deployment deployment : more.deployments()) {
      messaging().on(kafka()).createTopics(deployment);
      onboarding.onboard(deployment);
    }
    return operator();
  }

  WebPage startWebPage() {
    return processes().startWebPage(List.of(api(Role.PRIMARY), api(Role.DR)));
  }

  DrbdOperator operator() {
    return Objects.requireNonNull(operator);
  }

  LinstorRest linstor() {
    return Objects.requireNonNull(linstor);
  }

  void startAgents(Path home, Role role) {
    String siteId = api(role).siteId();
    Map<String, String> kafka =
        admin == null ? messaging().agents(siteId) : messaging().clientOf(admin.agents(siteId));
    Optional<KubernetesAccess> account =
        hardware().ownClusters().map(own -> AgentAccount.at(api(role), own, home, state));
    Path folder = state.subfolder("nodes");
    for (String node : role.nodes()) {
      List<String> drbdsetup = hosts().drbdsetupCommand(node, folder);
      AgentConfig agent = new AgentConfig(node, siteId, drbdsetup, kafka);
      if (account.isPresent()) {
        agent =
            agent
                .withActions(account.get())
                .in(account.get(), NOT_READY_LIMIT, AgentConfig.GONE_AFTER);
      }
      hardware().runAgent(agent);
    }
  }

  void setDrbdActions(String deployment, String mode) {
    ObjectNode patch =
        Definitions.object(ResourceKind.PROTECTION_ZONE, "dr-" + deployment, deployment);
    patch.putObject("spec").put("drbdActions", mode);
    api(Role.QUORUM).merge(ResourceKind.PROTECTION_ZONE, patch);
  }

  SiteRebuild rebuild() {
    return Objects.requireNonNull(rebuild);
  }

  Hardware hardware() {
    return Objects.requireNonNull(hardware);
  }

  void paceKubeVirt(int callsPerSecond, int burst) {
    players.values().forEach(site -> site.pace(callsPerSecond, burst));
  }

  private void request(Onboarding onboarding, PlatformAdmin ordering) {
    tenants.deployments().forEach(one -> ordering.submit(onboarding.requestFor(one)));
    Deployment another = new Deployment("demo", List.of("demo"));
    state.write("manifests/demo.json", onboarding.requestFor(another).toPrettyString() + "\n");
    tenants.deployments().forEach(ordering::awaitProvisioned);
  }
}
