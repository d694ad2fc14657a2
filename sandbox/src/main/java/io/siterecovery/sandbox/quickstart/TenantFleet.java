package io.siterecovery.sandbox.quickstart;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.SiteIds;
import io.siterecovery.events.Topics;
import io.siterecovery.sandbox.kafka.EmbeddedKafka;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.sandbox.kubernetes.json.Json;
import io.siterecovery.sandbox.quickstart.SettledDeployment.Copy;
import io.siterecovery.sandbox.quickstart.SettledDeployment.SiteRecord;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Many idle deployments {@code tenant-<n>} on several pairs of clusters. They are copies of a
 * deployment that was protected in another world. The statuses of their VMs report them as running.
 * KubeVirt is not simulated, and agents only send heartbeats.
 */
public final class TenantFleet implements AutoCloseable {

  /** The namespaces on the workload clusters have the names of their deployments. */
  private static final String PREFIX = "tenant-";

  private final CleanupStack cleanup = new CleanupStack();
  private final SettledDeployment original;
  private final StateFolder state;
  private final Path home;
  private final ProgressPrinter progress = new ProgressPrinter(System.out);
  private final Vertx vertx = Vertx.vertx();
  private final List<Map<Role, KubernetesApiServer>> pairs = new ArrayList<>();
  private final KubernetesApiServer quorum;
  private final EmbeddedKafka kafka;
  private final KafkaProducer<String, byte[]> agents;
  private final Map<String, String> settings = new HashMap<>();
  private final Map<Copy, KubernetesApiServer> atDrSite = new LinkedHashMap<>();
  private volatile boolean primariesLost;

  private TenantFleet(SettledDeployment original, Path folder, Path home, int copies, int pairs) {
    this.original = original;
    this.home = home;
    this.state = cleanup.hold(StateFolder.take(folder));
    cleanup.hold(() -> vertx.close().await(5, TimeUnit.SECONDS));
    this.quorum = cluster(Role.QUORUM, "quorum");
    for (int pair = 1; pair <= pairs; pair++) {
      Map<Role, KubernetesApiServer> sites = new EnumMap<>(Role.class);
      for (Role role : List.of(Role.PRIMARY, Role.DR)) {
        sites.put(role, cluster(role, role.cluster() + "-" + pair));
      }
      this.pairs.add(sites);
    }
    this.kafka = cleanup.hold(EmbeddedKafka.start(state.subfolder("kafka"), 0));
    this.agents =
        cleanup.hold(
            new KafkaProducer<>(
                Map.copyOf(kafka.adminProperties()),
                new StringSerializer(),
                new ByteArraySerializer()));
    Messaging messaging = new Messaging(kafka);
    messaging.prepare(
        IntStream.rangeClosed(1, copies)
            .mapToObj(n -> new Deployment(PREFIX + n, List.of(PREFIX + n)))
            .toList());
    for (Map<Role, KubernetesApiServer> sites : this.pairs) {
      sites.values().forEach(site -> kafka.createTopic(topic(site), true, 1));
    }
    IntStream.rangeClosed(1, copies).forEach(this::settle);
    agents.flush();
    startHeartbeats();
    settings.putAll(messaging.controlPlaneEnvironment());
    settings.put(
        "SITE_RECOVERY_QUORUM_KUBECONFIG",
        state
            .write(
                "control-plane.kubeconfig",
                quorum.kubeconfig("site-recovery", EmbeddedClusters.CONTROL_PLANE))
            .toString());
    settings.put("SITE_RECOVERY_HTTP_HOST", "127.0.0.1");
    settings.put("SITE_RECOVERY_MANY_DEPLOYMENTS", "true");
    progress.log("%d deployments on %d pairs of clusters", copies, pairs);
  }

  public static TenantFleet of(
      SettledDeployment original, Path folder, Path home, int copies, int pairs) {
    return new TenantFleet(original, folder, home, copies, pairs);
  }

  /** Starts a control plane for these deployments. It runs until it is closed. */
  public ServiceProcess controlPlane(String name) {
    return cleanup.hold(ProductProcesses.startControlPlane(home, settings, state, name, progress));
  }

  /** The kubeconfig of an administrator of the quorum cluster. */
  public Path quorumKubeconfig() {
    return state.write("admin.kubeconfig", quorum.kubeconfig("admin", "system:masters"));
  }

  /** Stops the API servers and the agents of all primary sites. The DR sites report the cut. */
  public void losePrimarySites() {
    primariesLost = true;
    pairs.forEach(sites -> Objects.requireNonNull(sites.get(Role.PRIMARY)).stop());
    atDrSite.forEach((copy, site) -> {
      for (SiteRecord template : original.states(Role.DR)) {
        SiteRecord word = copy.of(template);
        String cut = word.value().replace("\"Connected\"", "\"Connecting\"");
        emit(site, new SiteRecord(word.key(), cut, word.headers()));
      }
    });
  }

  /** Number of writes to all clusters until now. */
  public long writes() {
    return quorum.resourceVersion()
        + pairs.stream()
            .flatMap(sites -> sites.values().stream())
            .mapToLong(KubernetesApiServer::resourceVersion)
            .sum();
  }

  private KubernetesApiServer cluster(Role role, String name) {
    KubernetesApiServer server =
        cleanup.hold(
            KubernetesApiServer.start(
                vertx,
                new KubernetesApiServer.Options(name, state.subfolder("clusters/" + name), 0)));
    original.shared(role).forEach(server::put);
    return server;
  }

  private void settle(int number) {
    Map<Role, KubernetesApiServer> sites = pairs.get(number % pairs.size());
    String name = PREFIX + number;
    Map<Role, String> kubeSystem = new EnumMap<>(Role.class);
    Map<Role, String> kubeconfigs = new EnumMap<>(Role.class);
    kubeSystem.put(Role.QUORUM, quorum.kubeSystemUid());
    sites.forEach((role, site) -> {
      kubeSystem.put(role, site.kubeSystemUid());
      String kubeconfig = site.kubeconfig("site-recovery:" + name, EmbeddedClusters.CONTROL_PLANE);
      kubeconfigs.put(
          role, Base64.getEncoder().encodeToString(kubeconfig.getBytes(StandardCharsets.UTF_8)));
    });
    Copy copy = new Copy(name, number, kubeSystem, kubeconfigs);
    atDrSite.put(copy, Objects.requireNonNull(sites.get(Role.DR)));
    sites.forEach((role, site) -> {
      original.own(role).forEach(object -> site.put(copy.of(object)));
      original.states(role).forEach(word -> emit(site, copy.of(word)));
    });
    // The label is set last, because it makes the namespace a deployment.
    original.own(Role.QUORUM).forEach(object -> quorum.put(copy.of(object)));
  }

  private void startHeartbeats() {
    ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    cleanup.hold(clock::shutdownNow);
    var _ =
        clock.scheduleAtFixedRate(() -> pairs.forEach(this::sendHeartbeat), 0, 1, TimeUnit.SECONDS);
  }

  private void sendHeartbeat(Map<Role, KubernetesApiServer> sites) {
    sites.forEach((role, site) -> {
      if (role == Role.DR || !primariesLost) {
        original.heartbeats(role).forEach(heartbeat -> emit(site, now(heartbeat)));
      }
    });
  }

  private static SiteRecord now(SiteRecord heartbeat) {
    ObjectNode value = Json.reread(heartbeat.value().getBytes(StandardCharsets.UTF_8));
    value.put("observedAt", Instant.now().toString());
    return new SiteRecord(heartbeat.key(), value.toString(), heartbeat.headers());
  }

  private void emit(KubernetesApiServer site, SiteRecord word) {
    var _ =
        agents.send(
            new ProducerRecord<>(
                topic(site),
                0,
                word.key(),
                word.value().getBytes(StandardCharsets.UTF_8),
                word.headers()));
  }

  private static String topic(KubernetesApiServer site) {
    return Topics.siteDrbd(site.kubeSystemUid().substring(0, SiteIds.LENGTH));
  }

  @Override
  public void close() {
    cleanup.close();
  }
}
