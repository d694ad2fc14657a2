package io.siterecovery.platform.server;

import static io.vertx.micrometer.MetricsDomain.EVENT_BUS;
import static io.vertx.micrometer.MetricsDomain.HTTP_CLIENT;
import static io.vertx.micrometer.MetricsDomain.NAMED_POOLS;
import static io.vertx.micrometer.MetricsDomain.NET_CLIENT;

import com.sun.management.ThreadMXBean;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.Meters;
import io.siterecovery.platform.Metric;
import io.siterecovery.platform.ServiceModule;
import io.siterecovery.platform.Tenant;
import io.siterecovery.platform.TenantContext;
import io.siterecovery.platform.kafka.KafkaEvents;
import io.siterecovery.platform.kubernetes.ClusterClients;
import io.siterecovery.platform.kubernetes.QuorumClients;
import io.siterecovery.platform.kubernetes.kubeconfig.QuorumAccess;
import io.siterecovery.platform.sharding.PartitionAssignment;
import io.siterecovery.platform.sharding.PartitionMembership;
import io.siterecovery.platform.tenants.TenantSupervisor;
import io.siterecovery.platform.tenants.TenantVerticle;
import io.siterecovery.platform.tenants.Tenants;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.micrometer.MetricsDomain;
import io.vertx.micrometer.MicrometerMetricsFactory;
import io.vertx.micrometer.MicrometerMetricsOptions;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The control plane's process: configuration, metrics, health endpoints, tenants and their modules.
 */
public final class ControlPlane {

  private static final Logger LOG = LoggerFactory.getLogger(ControlPlane.class);

  private static final Duration CLOCK_INTERVAL = Duration.ofSeconds(10);

  private final Configuration configuration;
  private final ClusterClients clients = new ClusterClients();
  private final List<ServiceModule> modules;
  private final PrometheusMeterRegistry metrics =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final String instanceId = hostName() + "-" + UUID.randomUUID().toString().substring(0, 8);
  private final AtomicLong starts = new AtomicLong();

  /**
   * Metrics of Vert.x that are recorded many times per event. Recording them would cost more than
   * they are worth.
   */
  private static final Set<String> UNMEASURED =
      Stream.of(HTTP_CLIENT, NET_CLIENT, NAMED_POOLS, EVENT_BUS)
          .map(MetricsDomain::toCategory)
          .collect(Collectors.toUnmodifiableSet());

  private final Vertx vertx;
  private final Kubeconfig quorumKubeconfig;
  private final QuorumClients quorum;
  private final AddressRules addresses;
  private final KafkaEvents kafka;
  private final Tenants tenants;
  private final Context tenantsContext;
  private final PartitionMembership membership;
  private final OutageTenants outageTenants;

  /**
   * Creates all parts without starting them.
   *
   * @param deployment the only deployment that this instance runs; empty: all pooled deployments
   * @throws Kubeconfig.Refused if the kubeconfig of the quorum cluster is not accepted
   */
  public ControlPlane(
      Configuration configuration, List<ServiceModule> modules, Optional<String> deployment)
      throws IOException, Kubeconfig.Refused {
    this.configuration = configuration;
    this.modules = modules.stream().sorted(Comparator.comparingInt(ServiceModule::order)).toList();
    this.quorumKubeconfig = QuorumAccess.read(configuration.quorumKubeconfig(), System.getenv());
    this.vertx =
        Vertx.builder()
            .with(
                new VertxOptions()
                    .setMetricsOptions(
                        new MicrometerMetricsOptions()
                            .setEnabled(true)
                            .setDisabledMetricsCategories(UNMEASURED)))
            .withMetrics(new MicrometerMetricsFactory(metrics))
            .build();
    this.addresses = AddressRules.of(configuration, quorumKubeconfig);
    this.kafka = new KafkaEvents(vertx, configuration.kafka(), metrics);
    PartitionAssignment.Mode mode =
        deployment
            .<PartitionAssignment.Mode>map(PartitionAssignment.Mode.Dedicated::new)
            .orElseGet(PartitionAssignment.Mode.Pooled::new);
    this.quorum =
        new QuorumClients(vertx, quorumKubeconfig, configuration.kubernetesDeadline(), clients);
    this.tenants = tenants(mode, false);
    this.tenantsContext = vertx.getOrCreateContext();
    this.membership = new PartitionMembership(configuration.kafka(), mode, this::shareChanged);
    this.outageTenants =
        new OutageTenants(vertx, kafka.writer(), membership, () -> tenants(mode, true));
  }

  private Tenants tenants(PartitionAssignment.Mode mode, boolean forKafkaOutage) {
    TenantVerticle.Environment environment = new Environment(forKafkaOutage);
    return new Tenants(
        quorum.platform(),
        mode,
        (name, queue, whenGone) ->
            new TenantSupervisor(
                vertx,
                name,
                queue,
                tenant -> TenantVerticle.deploy(vertx, environment, tenant),
                whenGone));
  }

  /** Starts all parts; completes with the HTTP port. Tenants start as they are found. */
  public Future<Integer> start() {
    new JvmMemoryMetrics().bindTo(metrics);
    new JvmThreadMetrics().bindTo(metrics);
    new ProcessorMetrics().bindTo(metrics);
    Meters meters = new Meters(metrics, Map.of());
    // Micrometer's own count advances only with a collection, which may be minutes away.
    meters.counter(
        Metric.ALLOCATED_BYTES,
        ManagementFactory.getPlatformMXBean(ThreadMXBean.class)::getTotalThreadAllocatedBytes);
    meters.gauge(Metric.TENANTS_RUNNING, Map.of(), () -> tenants.names().size());
    meters.gauge(Metric.PARTITIONS_HELD, Map.of(), () -> membership.share().held().size());
    meters.gauge(
        Metric.ALL_QUEUE_DEPTH, Map.of(), () -> Meters.values(metrics, Metric.QUEUE_DEPTH).sum());
    meters.gauge(
        Metric.ALL_CREDENTIAL_AGE,
        Map.of(),
        () -> Meters.values(metrics, Metric.CREDENTIAL_AGE).max().orElse(0));
    quorum.platform().identify();
    // Any response sets the clock. The first is the list of tenants, before any of them starts.
    vertx.setPeriodic(CLOCK_INTERVAL.toMillis(), _ -> quorum.platform().read("/version"));
    tenantsContext.runOnContext(now -> tenants.start());
    tenantsContext.runOnContext(now -> outageTenants.start());
    membership.start();
    return new HttpEndpoints(vertx, tenants, membership, kafka, metrics)
        .listen(configuration.httpHost(), configuration.httpPort())
        .map(server -> {
          LOG.atInfo()
              .addKeyValue("instance", instanceId)
              .addKeyValue("port", server.actualPort())
              .addKeyValue("modules", modules.stream().map(ServiceModule::name).toList())
              .log("control plane started");
          return server.actualPort();
        });
  }

  private Future<Void> shareChanged(PartitionAssignment share) {
    Promise<Void> stopped = Promise.promise();
    tenantsContext.runOnContext(now -> tenants.share(share).onComplete(stopped));
    return stopped.future();
  }

  /**
   * Leaves the consumer group, stops all tenants and closes all clients. Waits for the configured
   * time at most.
   */
  public void stop() {
    Promise<Void> stopped = Promise.promise();
    membership
        .leave()
        .eventually(tenants::stop)
        .eventually(this::stopOutageTenants)
        .eventually(kafka::close)
        .onComplete(done -> quorum.close())
        .eventually(vertx::close)
        .onComplete(stopped);
    Duration timeout = configuration.stopTimeout();
    try {
      stopped.future().await(timeout.toMillis(), TimeUnit.MILLISECONDS);
      LOG.atInfo().addKeyValue("instance", instanceId).log("control plane stopped");
    } catch (TimeoutException | RuntimeException e) {
      LOG.atWarn().addKeyValue("reason", String.valueOf(e)).log("shutdown timed out");
    }
  }

  private Future<Void> stopOutageTenants() {
    Promise<Void> stopped = Promise.promise();
    tenantsContext.runOnContext(now -> outageTenants.stop().onComplete(stopped));
    return stopped.future();
  }

  private final class Environment implements TenantVerticle.Environment {
    private final boolean forKafkaOutage;

    Environment(boolean forKafkaOutage) {
      this.forKafkaOutage = forKafkaOutage;
    }

    @Override
    public List<ServiceModule> modules() {
      return modules.stream()
          .filter(module -> module.isForKafkaOutages() == forKafkaOutage)
          .toList();
    }

    @Override
    public KubernetesCluster newQuorumClient(Tenant tenant) {
      return quorum.of(tenant);
    }

    @Override
    public ClusterClients clients() {
      return clients;
    }

    @Override
    public TenantContext context(
        Tenant tenant, KubernetesCluster quorum, KubernetesCluster primary, KubernetesCluster dr) {
      return new TenantContext(
          vertx,
          tenant,
          "%08d-%06d-%s"
              .formatted(
                  membership.generation(tenant.name()), starts.incrementAndGet(), instanceId),
          quorum,
          primary,
          dr,
          kafka.reader(),
          kafka.writer(tenant.name(), tenant.granted().eventBytesPerSecond()),
          // The same tenant may be running twice, and its meters must not replace each other.
          forKafkaOutage ? new SimpleMeterRegistry() : metrics,
          configuration,
          ControlPlane.this.quorum.platform().clock(),
          clients.services(vertx, addresses.granting(tenant.granted())));
    }

    @Override
    public AddressRules addresses() {
      return addresses;
    }

    @Override
    public Optional<String> quorumSite() {
      if (quorum.platform().siteId().isEmpty()) {
        quorum.platform().identify();
      }
      return quorum.platform().siteId();
    }

    @Override
    public Duration kubernetesDeadline() {
      return configuration.kubernetesDeadline();
    }
  }

  private static String hostName() {
    String given = System.getenv("HOSTNAME");
    if (given != null && !given.isEmpty()) {
      return given;
    }
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      return "unnamed-host";
    }
  }
}
