package io.siterecovery.tenants.api;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.github.bucket4j.TimeMeter;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.siterecovery.common.OnboardingTls;
import io.siterecovery.common.PemCertificate;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.https.ServedCertificate;
import io.siterecovery.platform.kafka.KafkaEvents;
import io.siterecovery.platform.kubernetes.kubeconfig.QuorumAccess;
import io.siterecovery.tenants.adapter.AgentHeartbeats;
import io.siterecovery.tenants.adapter.DeletionEvents;
import io.siterecovery.tenants.adapter.Inspection;
import io.siterecovery.tenants.adapter.IssuedCertificates;
import io.siterecovery.tenants.adapter.KafkaAccess;
import io.siterecovery.tenants.adapter.Quorum;
import io.siterecovery.tenants.adapter.RunningInstances;
import io.siterecovery.tenants.core.RequiredPermission;
import io.siterecovery.tenants.reconciler.ClusterChecks;
import io.siterecovery.tenants.reconciler.DeploymentReconciler;
import io.siterecovery.tenants.reconciler.SiteReplacements;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The process that serves the onboarding API and reconciles deployments. Only it may create
 * namespaces and Kafka users; failovers run in another process.
 */
public final class TenantManager extends VerticleBase {

  private static final Logger LOG = LoggerFactory.getLogger(TenantManager.class);

  private static final String HELP =
      """
      Usage: tenant-manager [-h] [--issue-certificates]
      Serves the onboarding API, and creates, validates and removes deployments on a
      quorum cluster.
      Settings are read from SITE_RECOVERY_* environment variables and from the file
      specified by SITE_RECOVERY_CONFIG_FILE.
        -h, --help             show this help and exit
        --issue-certificates   keep a CA in Secrets, and serve TLS with a certificate
                               from it, as the chart does
      """;

  private final Configuration configuration;
  private final Kubeconfig quorumKubeconfig;
  private final boolean issuesCertificates;
  private final PrometheusMeterRegistry metrics =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  private final Deque<Runnable> stopActions = new ArrayDeque<>();

  private TenantManager(
      Configuration configuration, Kubeconfig quorumKubeconfig, boolean issuesCertificates) {
    this.issuesCertificates = issuesCertificates;
    this.configuration = configuration;
    this.quorumKubeconfig = quorumKubeconfig;
  }

  public static void main(String[] args) {
    if (List.of(args).contains("--help") || List.of(args).contains("-h")) {
      System.out.print(HELP);
      return;
    }
    try {
      Configuration configuration = Configuration.load(System.getenv());
      Kubeconfig kubeconfig = QuorumAccess.read(configuration.quorumKubeconfig(), System.getenv());
      Vertx vertx = Vertx.vertx();
      Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(vertx, configuration), "stop"));
      deploy(vertx, configuration, kubeconfig, List.of(args).contains("--issue-certificates"))
          .await();
    } catch (Configuration.Faulty | Kubeconfig.Refused | IOException | RuntimeException e) {
      LOG.atError().addKeyValue("reason", e.getMessage()).log("cannot start");
      System.exit(2);
    }
  }

  /** Completes when the API accepts requests. */
  public static Future<?> deploy(
      Vertx vertx,
      Configuration configuration,
      Kubeconfig quorumKubeconfig,
      boolean issuesCertificates) {
    return vertx.deployVerticle(
        new TenantManager(configuration, quorumKubeconfig, issuesCertificates),
        new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD));
  }

  private static void stop(Vertx vertx, Configuration configuration) {
    try {
      vertx.close().await(configuration.stopTimeout().toMillis(), TimeUnit.MILLISECONDS);
      LOG.info("tenant manager stopped");
    } catch (Exception e) {
      LOG.atWarn().addKeyValue("reason", String.valueOf(e)).log("shutdown timed out");
    }
  }

  @Override
  public Future<?> start() throws IOException, GeneralSecurityException {
    new JvmMemoryMetrics().bindTo(metrics);
    KubernetesCluster quorum =
        KubernetesCluster.of(
            vertx, FactKey.QUORUM, quorumKubeconfig, configuration.kubernetesDeadline(), null);
    stopActions.push(quorum::close);
    Clock clock = quorum.clock();
    KafkaEvents kafka = new KafkaEvents(vertx, configuration.kafka(), metrics);
    stopActions.push(kafka::close);
    DeletionEvents deletions =
        new DeletionEvents(quorum, configuration.onboarding().namespace(), clock);
    Quorum quorumCluster = new Quorum(quorum, deletions);
    PemCertificate issued =
        issuesCertificates
            ? new IssuedCertificates(quorumCluster, configuration.onboarding().namespace()).ensure()
            : null;
    KafkaAccess access =
        new KafkaAccess(
            vertx, configuration.kafka(), configuration.onboarding().kafkaReplication(), deletions);
    Inspection inspection =
        new Inspection(vertx, configuration.kubernetesDeadline(), requiredPermissions(), clock);
    ClusterChecks checks =
        new ClusterChecks(
            quorumCluster,
            inspection,
            new AgentHeartbeats(kafka.reader(), clock),
            AddressRules.of(configuration, quorumKubeconfig),
            clock);
    stopActions.push(access::close);
    DeploymentReconciler reconciler =
        new DeploymentReconciler(
            vertx,
            vertx.getOrCreateContext(),
            quorumCluster,
            access,
            checks,
            DeploymentValidation::fault,
            configuration,
            metrics,
            clock);
    reconciler.start();
    stopActions.push(reconciler::stop);
    Configuration.Onboarding onboarding = configuration.onboarding();
    int requestsPerSecond = onboarding.requestsPerSecond();
    Callers callers =
        new Callers(
            quorum::review,
            onboarding.tokenAudience(),
            clock,
            new CallerRateLimiter(requestsPerSecond, TimeMeter.SYSTEM_NANOTIME));
    RunningInstances instances = new RunningInstances(configuration.kafka());
    stopActions.push(instances::close);

    KnownDeployments known = new KnownDeployments(reconciler, quorumCluster);
    Router router = Router.router(vertx);
    router.errorHandler(400, Api::refuseMalformedPath);
    endpoints(router, reconciler);
    router
        .route()
        .subRouter(
            new Api(
                    new DeploymentsApi(known, reconciler, quorumCluster, checks, callers),
                    new DeploymentCreation(known, reconciler, quorumCluster, checks),
                    new CredentialRotation(known, reconciler, checks, callers),
                    new SiteReplacementApi(
                        known,
                        new SiteReplacements(quorumCluster, checks, reconciler.deployments())),
                    new EventStreams(vertx, configuration.kafka()),
                    instances,
                    callers,
                    new CallerRateLimiter(requestsPerSecond, TimeMeter.SYSTEM_NANOTIME))
                .router(vertx));
    if (onboarding.metricsPort() != 0) {
      await(serveMetrics(onboarding.metricsPort()));
    }
    HttpServer server = await(serve(router, issued));
    LOG.atInfo().addKeyValue("port", server.actualPort()).log("tenant manager started");
    return Future.succeededFuture();
  }

  private Future<HttpServer> serve(Router router, @Nullable PemCertificate issued) {
    HttpServerOptions options =
        new HttpServerOptions().setMaxHeaderSize(32 << 10).setIdleTimeout(120);
    Configuration.Certificate files = configuration.onboarding().certificate();
    KeyCertOptions own =
        issued == null
            ? null
            : new PemKeyCertOptions()
                .setCertValue(Buffer.buffer(issued.certificate()))
                .setKeyValue(Buffer.buffer(issued.key()));
    if (files == null) {
      if (own == null) {
        LOG.atWarn()
            .addKeyValue("host", configuration.httpHost())
            .log("no certificate configured; serving plain HTTP");
      }
      return listen(options.setSsl(own != null).setKeyCertOptions(own), router);
    }
    ServedCertificate certificate =
        new ServedCertificate(
            files, own == null ? Map.of() : Map.of(OnboardingTls.SERVER_NAME, own));
    return listen(certificate.on(options), router)
        .onSuccess(server -> certificate.reloadPeriodically(vertx, server));
  }

  private Future<HttpServer> listen(HttpServerOptions options, Router router) {
    return vertx
        .createHttpServer(options)
        .requestHandler(router)
        .listen(configuration.httpPort(), configuration.httpHost());
  }

  @Override
  public Future<?> stop() {
    stopActions.forEach(Runnable::run);
    return Future.succeededFuture();
  }

  private void endpoints(Router router, DeploymentReconciler reconciler) {
    router
        .get("/healthz")
        .handler(context ->
            context
                .response()
                .putHeader("Content-Type", "application/json")
                .end("{\"alive\":true}\n"));
    router
        .get("/readyz")
        .handler(context -> {
          boolean ready = reconciler.deployments().complete();
          context
              .response()
              .setStatusCode(ready ? 200 : 503)
              .putHeader("Content-Type", "application/json")
              .end(new JsonObject().put("ready", ready).encode() + "\n");
        });
  }

  /**
   * The metrics name all deployments, which the API hides from its callers. A NetworkPolicy or a
   * firewall can tell the two kinds of client apart only if they use different ports.
   */
  private Future<HttpServer> serveMetrics(int port) {
    Router router = Router.router(vertx);
    router
        .get("/metrics")
        .handler(context ->
            context
                .response()
                .putHeader("Content-Type", "text/plain; version=0.0.4")
                .end(metrics.scrape()));
    return vertx.createHttpServer().requestHandler(router).listen(port, configuration.httpHost());
  }

  /** The permissions that preflight checks, read from the manifest that administrators apply. */
  private static List<RequiredPermission> requiredPermissions() throws IOException {
    try (InputStream in = TenantManager.class.getResourceAsStream("/rbac-workload.yaml");
        var documents = new YAMLMapper().readerFor(JsonNode.class).<JsonNode>readValues(in)) {
      while (documents.hasNext()) {
        JsonNode document = documents.next();
        if (document.path("kind").asText().equals("ClusterRole")) {
          return RequiredPermission.of(document);
        }
      }
    }
    throw new IOException("no ClusterRole in rbac-workload.yaml");
  }
}
