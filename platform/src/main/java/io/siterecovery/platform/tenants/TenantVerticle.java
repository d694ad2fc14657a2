package io.siterecovery.platform.tenants;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.ClusterIdentity;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.ServiceModule;
import io.siterecovery.platform.Tenant;
import io.siterecovery.platform.TenantContext;
import io.siterecovery.platform.TenantPart;
import io.siterecovery.platform.kubernetes.ClusterClients;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one tenant on a virtual-thread context of its own: its clients first, then every module. A
 * start needs only the quorum cluster, because the tenant must also work while a site is down.
 */
public final class TenantVerticle extends VerticleBase {

  private static final Logger LOG = LoggerFactory.getLogger(TenantVerticle.class);
  private static final Duration IDENTITY_TIMEOUT = Duration.ofSeconds(2);

  /** Names of the Secrets with the kubeconfigs of a deployment's sites. */
  static final String PRIMARY_KUBECONFIG = "primary-kubeconfig";

  static final String DR_KUBECONFIG = "dr-kubeconfig";

  private static final String KUBECONFIG = "kubeconfig";

  /** Key in these Secrets for the last kubeconfig that passed the tenant-manager's preflight. */
  private static final String LAST_GOOD = "last-good";

  /** The resources that all tenants of the process share. */
  public interface Environment {

    List<ServiceModule> modules();

    /** A client with the platform's credential; closed with the tenant. */
    KubernetesCluster newQuorumClient(Tenant tenant);

    /** Creates clients of clusters that several tenants may use. */
    ClusterClients clients();

    TenantContext context(
        Tenant tenant, KubernetesCluster quorum, KubernetesCluster primary, KubernetesCluster dr);

    Duration kubernetesDeadline();

    /** Address rules for all deployments. */
    AddressRules addresses();

    /** Id of the quorum cluster; empty while unknown. */
    Optional<String> quorumSite();
  }

  record Deployed(Vertx vertx, String id, TenantVerticle verticle)
      implements TenantSupervisor.Running {

    @Override
    public Future<Void> stop() {
      return vertx.undeploy(id).otherwiseEmpty();
    }

    @Override
    public Optional<String> notReady() {
      return verticle.notReady();
    }

    @Override
    public Future<Boolean> isReplaced(String secret) {
      return verticle.isReplaced(secret);
    }
  }

  private record Part(String module, TenantPart part) {}

  private final Environment environment;
  private final Tenant tenant;
  private final List<Part> parts = new CopyOnWriteArrayList<>();
  private final List<KubernetesCluster> clusters = new ArrayList<>();
  private Optional<EventWriter> writer = Optional.empty();
  private final CredentialAges ages = new CredentialAges();
  private final Map<String, Kubeconfig> inUse = new ConcurrentHashMap<>();

  private TenantVerticle(Environment environment, Tenant tenant) {
    this.environment = environment;
    this.tenant = tenant;
  }

  public static Future<Deployed> deploy(Vertx vertx, Environment environment, Tenant tenant) {
    TenantVerticle verticle = new TenantVerticle(environment, tenant);
    DeploymentOptions options =
        new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD);
    return vertx.deployVerticle(verticle, options).map(id -> new Deployed(vertx, id, verticle));
  }

  @Override
  public Future<?> start() {
    try {
      KubernetesCluster quorum = environment.newQuorumClient(tenant);
      clusters.add(quorum);
      KubernetesCluster primary = cluster(quorum, PRIMARY_KUBECONFIG, tenant.zone().primary());
      KubernetesCluster dr = cluster(quorum, DR_KUBECONFIG, tenant.zone().dr());
      TenantContext tenantContext = environment.context(tenant, quorum, primary, dr);
      writer = Optional.of(tenantContext.writer());
      ages.register(tenantContext);
      for (ServiceModule module : environment.modules()) {
        parts.add(new Part(module.name(), Future.await(module.start(tenantContext))));
      }
      return Future.succeededFuture();
    } catch (Exception e) {
      // A module's start may fail with any exception: await throws it undeclared.
      Future.await(stopAll());
      return Future.failedFuture(e);
    }
  }

  @Override
  public Future<?> stop() {
    return stopAll();
  }

  /** The parts of this tenant that are not ready yet. */
  Optional<String> notReady() {
    List<String> missing = new ArrayList<>();
    for (Part part : parts) {
      part.part().notReady().ifPresent(why -> missing.add(part.module() + ": " + why));
    }
    return missing.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", missing));
  }

  private Future<Void> stopAll() {
    List<Future<?>> stopping = new ArrayList<>();
    for (Part part : parts.reversed()) {
      stopping.add(part.part().stop());
    }
    parts.clear();
    ages.close();
    Future<?> stopped = stopping.isEmpty() ? Future.succeededFuture() : Future.join(stopping);
    return stopped
        .<Void>mapEmpty()
        .otherwiseEmpty()
        .onComplete(done -> {
          writer.ifPresent(EventWriter::drop);
          clusters.forEach(KubernetesCluster::close);
        });
  }

  /**
   * Validates a changed kubeconfig. One that is broken or points to a different cluster must not
   * replace a working one.
   */
  private Future<Boolean> isReplaced(String secretName) {
    Promise<Boolean> result = Promise.promise();
    context.runOnContext(now -> {
      try {
        result.complete(hasNewKubeconfig(secretName));
      } catch (RuntimeException | Kubeconfig.Refused e) {
        LOG.atWarn()
            .addKeyValue("tenant", tenant.name())
            .addKeyValue("secret", secretName)
            .addKeyValue("reason", e.getMessage())
            .log("new kubeconfig rejected; still using the previous one");
        result.complete(false);
      }
    });
    return result.future();
  }

  private boolean hasNewKubeconfig(String secretName) throws Kubeconfig.Refused {
    Kubeconfig next = kubeconfig(secretName, secret(clusters.getFirst(), secretName), KUBECONFIG);
    if (next.equals(inUse.get(secretName))) {
      return false;
    }
    boolean primary = secretName.equals(PRIMARY_KUBECONFIG);
    Optional<String> site = clusters.get(primary ? 1 : 2).siteId();
    try (KubernetesCluster trial =
        connect(next, primary ? tenant.zone().primary() : tenant.zone().dr())) {
      Future.await(identified(trial));
      if (site.isPresent() && !site.equals(trial.siteId())) {
        throw new Kubeconfig.Refused(secretName + " points to a different cluster");
      }
    } catch (KubernetesFailure e) {
      // The site is unreachable, so no kubeconfig can be tested. Use the latest one.
      if (e.reason() != KubernetesFailure.Reason.UNREACHABLE) {
        throw e;
      }
    }
    return true;
  }

  /**
   * Creates the client of a site. If the kubeconfig does not work, the last good one is used.
   * Otherwise a bad kubeconfig would keep the deployment from starting.
   */
  private KubernetesCluster cluster(
      KubernetesCluster quorum, String secretName, ProtectionZoneSpec.Site site)
      throws Kubeconfig.Refused {
    GenericKubernetesResource secret = secret(quorum, secretName);
    if (!hasAnother(secret)) {
      return cluster(secretName, kubeconfig(secretName, secret, KUBECONFIG), site, false);
    }
    try {
      return cluster(secretName, kubeconfig(secretName, secret, KUBECONFIG), site, true);
    } catch (Kubeconfig.Refused | KubernetesFailure e) {
      LOG.atWarn()
          .addKeyValue("tenant", tenant.name())
          .addKeyValue("secret", secretName)
          .addKeyValue("reason", e.getMessage())
          .log("kubeconfig rejected; using the last good one");
      return cluster(secretName, kubeconfig(secretName, secret, LAST_GOOD), site, false);
    }
  }

  private KubernetesCluster cluster(
      String secretName, Kubeconfig kubeconfig, ProtectionZoneSpec.Site site, boolean strict) {
    KubernetesCluster cluster = connect(kubeconfig, site);
    try {
      identify(cluster, strict);
    } catch (KubernetesFailure e) {
      cluster.close();
      throw e;
    }
    inUse.put(secretName, kubeconfig);
    clusters.add(cluster);
    return cluster;
  }

  private KubernetesCluster connect(Kubeconfig kubeconfig, ProtectionZoneSpec.Site site) {
    return environment
        .clients()
        .ofSite(
            vertx,
            tenant,
            site,
            kubeconfig,
            environment.kubernetesDeadline(),
            environment.addresses());
  }

  private GenericKubernetesResource secret(KubernetesCluster quorum, String secretName)
      throws Kubeconfig.Refused {
    return Future.await(quorum.get(ResourceKind.SECRET, tenant.namespace(), secretName))
        .orElseThrow(() -> new Kubeconfig.Refused("the Secret " + secretName + " is missing"));
  }

  private Kubeconfig kubeconfig(String secretName, GenericKubernetesResource secret, String key)
      throws Kubeconfig.Refused {
    ages.add(secretName, secret);
    try {
      return KubeconfigReader.read(content(secret, key));
    } catch (Kubeconfig.Refused e) {
      throw new Kubeconfig.Refused(secretName + ": " + e.getMessage());
    }
  }

  /**
   * Identifies a cluster; fails if it is the wrong one.
   *
   * @param strict also fail if the cluster rejects the credential
   */
  private void identify(KubernetesCluster cluster, boolean strict) {
    try {
      Future.await(identified(cluster));
      if (!tenant.granted().platformSite() && cluster.siteId().equals(environment.quorumSite())) {
        throw new KubernetesFailure(
            KubernetesFailure.Reason.WRONG_CLUSTER,
            0,
            cluster.name() + " is the quorum cluster, which cannot be a site");
      }
    } catch (KubernetesFailure e) {
      boolean refused = strict && e.reason() == KubernetesFailure.Reason.FORBIDDEN;
      if (refused || e.reason() == KubernetesFailure.Reason.WRONG_CLUSTER) {
        throw e;
      }
      LOG.atWarn()
          .addKeyValue("tenant", tenant.name())
          .addKeyValue("cluster", cluster.name())
          .addKeyValue("reason", e.getMessage())
          .log("cannot identify the cluster; starting without it");
    }
  }

  /** Identifies a cluster. Fails with a {@link KubernetesFailure}, also after a timeout. */
  private static Future<ClusterIdentity> identified(KubernetesCluster cluster) {
    return cluster
        .identify()
        .timeout(IDENTITY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .recover(thrown ->
            Future.failedFuture(
                thrown instanceof KubernetesFailure failure
                    ? failure
                    : new KubernetesFailure(
                        KubernetesFailure.Reason.UNREACHABLE,
                        0,
                        "timed out waiting for a response")));
  }

  private static boolean hasAnother(GenericKubernetesResource secret) {
    Object lastGood = data(secret, LAST_GOOD);
    return lastGood != null && !lastGood.equals(data(secret, KUBECONFIG));
  }

  private static @Nullable Object data(GenericKubernetesResource secret, String key) {
    Object data = secret.getAdditionalProperties().get("data");
    return data instanceof Map<?, ?> map ? map.get(key) : null;
  }

  private static byte[] content(GenericKubernetesResource secret, String key)
      throws Kubeconfig.Refused {
    if (!(data(secret, key) instanceof String text)) {
      throw new Kubeconfig.Refused("the data key " + key + " is missing");
    }
    try {
      return Base64.getDecoder().decode(text.getBytes(StandardCharsets.US_ASCII));
    } catch (IllegalArgumentException e) {
      throw new Kubeconfig.Refused("data key " + key + " is not Base64");
    }
  }
}
