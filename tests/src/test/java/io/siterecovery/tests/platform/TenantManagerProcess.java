package io.siterecovery.tests.platform;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import io.siterecovery.sandbox.kubernetes.faults.Fault;
import io.siterecovery.tenants.adapter.AgentHeartbeats;
import io.siterecovery.tenants.adapter.DeletionEvents;
import io.siterecovery.tenants.adapter.Inspection;
import io.siterecovery.tenants.adapter.KafkaAccess;
import io.siterecovery.tenants.adapter.Quorum;
import io.siterecovery.tenants.api.DeploymentValidation;
import io.siterecovery.tenants.core.DeploymentRequest;
import io.siterecovery.tenants.reconciler.ClusterChecks;
import io.siterecovery.tenants.reconciler.DeploymentReconciler;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;

/**
 * One run of the process that manages deployments. It may end at any of its writes, and sends
 * nothing afterwards.
 */
final class TenantManagerProcess implements AutoCloseable {

  private static final Duration DEADLINE = Duration.ofSeconds(20);
  private static final Set<String> KUBERNETES_WRITES =
      Set.of("create", "update", "patch", "delete", "deletecollection");
  private static final Set<String> KAFKA_WRITES =
      Set.of(
          "createTopics",
          "deleteTopics",
          "createAcls",
          "deleteAcls",
          "alterClientQuotas",
          "alterUserScramCredentials",
          "deleteConsumerGroups");

  private final Vertx vertx = Vertx.vertx();
  private final KubernetesCluster quorum;
  private final KafkaAccess kafka;
  private final DeploymentReconciler steward;
  private final Context context;
  private final Ahead clock = new Ahead();
  private volatile WriteBudget fate = WriteBudget.eternal();

  /** The system's clock, as far ahead as a test says. */
  private static final class Ahead extends Clock {

    private volatile Duration by = Duration.ZERO;

    @Override
    public Instant instant() {
      return Instant.now().plus(by);
    }

    @Override
    public ZoneId getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return this;
    }
  }

  /**
   * @param run different for each run
   */
  TenantManagerProcess(TwoSites world, Configuration configuration, int run) throws Exception {
    String user = "steward-" + run;
    world.quorum.faults().evaluatedBy((who, verb, resource) -> evaluate(who, user, verb, resource));
    byte[] kubeconfig =
        world.quorum.kubeconfig(user, "system:masters").getBytes(StandardCharsets.UTF_8);
    quorum =
        KubernetesCluster.of(vertx, "quorum", KubeconfigReader.read(kubeconfig), DEADLINE, null);
    DeletionEvents deletions =
        new DeletionEvents(quorum, configuration.onboarding().namespace(), clock);
    Quorum quorumCluster = new Quorum(quorum, deletions);
    kafka =
        new KafkaAccess(
            vertx,
            configuration.kafka(),
            mortal(Admin.create(Map.copyOf(world.kafka().adminProperties()))),
            1,
            deletions);
    context = virtualThreads(vertx);
    ClusterChecks checks =
        new ClusterChecks(
            quorumCluster,
            new Inspection(vertx, DEADLINE, List.of(), clock),
            new AgentHeartbeats(world.events.reader(), InstantSource.system()),
            new AddressRules(List.of(), List.of()),
            clock);
    steward =
        new DeploymentReconciler(
            vertx,
            context,
            quorumCluster,
            kafka,
            checks,
            DeploymentValidation::fault,
            configuration,
            new SimpleMeterRegistry(),
            clock);
    context.runOnContext(_ -> steward.start());
  }

  void dieAt(int write, boolean thatIsDone) {
    fate = new WriteBudget(write, thatIsDone);
  }

  /**
   * Ends the process at the first write of this kind.
   *
   * @param verb in Kubernetes' words
   * @param thatIsDone whether the write takes effect before the process ends
   */
  void dieAt(String verb, String resource, boolean thatIsDone) {
    fate = new WriteBudget(verb + " " + resource, thatIsDone);
  }

  void passTime(Duration time) {
    clock.by = clock.by.plus(time);
  }

  void liveOn() {
    fate = WriteBudget.eternal();
  }

  boolean isDead() {
    return fate.isDead();
  }

  /** Accepts an order like the API. */
  void accept(DeploymentRequest request) throws Exception {
    CompletableFuture<Boolean> accepted = new CompletableFuture<>();
    context.runOnContext(_ -> {
      try {
        steward.accept(request, Map.of());
        accepted.complete(true);
      } catch (RuntimeException e) {
        accepted.completeExceptionally(e);
      }
    });
    accepted.get(30, TimeUnit.SECONDS);
  }

  @Override
  public void close() throws TimeoutException {
    steward.stop();
    quorum.close();
    kafka.close();
    vertx.close().await(10, TimeUnit.SECONDS);
  }

  private Fault evaluate(String who, String user, String verb, String resource) {
    if (!who.startsWith("steward-")
        || !KUBERNETES_WRITES.contains(verb)
        || resource.endsWith("reviews")
        || resource.equals("events")) {
      return null;
    }
    WriteBudget.Outcome outcome =
        who.equals(user) ? fate.nextWrite(verb + " " + resource) : WriteBudget.Outcome.NOT_DONE;
    return switch (outcome) {
      case DONE -> null;
      case DONE_AND_NOT_HEARD -> new Fault.TimeoutAfter();
      case NOT_DONE -> new Fault.TimeoutBefore();
    };
  }

  private Admin mortal(Admin admin) {
    return (Admin)
        Proxy.newProxyInstance(
            Admin.class.getClassLoader(),
            new Class<?>[] {Admin.class},
            (_, method, arguments) -> {
              if (!KAFKA_WRITES.contains(method.getName())) {
                return call(admin, method, arguments);
              }
              WriteBudget.Outcome outcome = fate.nextWrite(method.getName());
              if (outcome == WriteBudget.Outcome.NOT_DONE) {
                throw new IllegalStateException("dead");
              }
              Object result = call(admin, method, arguments);
              if (outcome == WriteBudget.Outcome.DONE_AND_NOT_HEARD) {
                Method all = result.getClass().getMethod("all");
                ((KafkaFuture<?>) call(result, all)).get(20, TimeUnit.SECONDS);
                throw new IllegalStateException("dead");
              }
              return result;
            });
  }

  private static Object call(Object on, Method method, Object... arguments) throws Throwable {
    try {
      return method.invoke(on, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private static Context virtualThreads(Vertx vertx) throws Exception {
    CompletableFuture<Context> made = new CompletableFuture<>();
    vertx
        .deployVerticle(
            new VerticleBase() {
              @Override
              public Future<?> start() {
                made.complete(context);
                return Future.succeededFuture();
              }
            },
            new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD))
        .await(10, TimeUnit.SECONDS);
    return made.get();
  }
}
