package io.siterecovery.failover.plans;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.network.NetworkPolicy;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.plan.hook.HookJob;
import io.siterecovery.failover.core.plan.hook.HookTraffic;
import io.siterecovery.failover.core.plan.model.Hook;
import io.siterecovery.failover.core.plan.model.HookState;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.RunEffect;
import io.siterecovery.failover.core.plan.model.SiteObjectName;
import io.siterecovery.failover.core.plan.resolve.HookChecks;
import io.siterecovery.failover.core.testfailover.network.ProbeRoute;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Granted;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Tenant;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Checks, starts, reads and stops the Jobs of hooks. A hook runs only with the consent of the owner
 * of its CronJob or Secret, in a namespace of the deployment.
 */
final class HookJobs {

  private static final String OPENSHIFT = "node.openshift.io/os_id";
  private static final String OLD_ROLES = "Apply the current rbac-workload.yaml there";

  private final DeploymentServices services;
  private final Tenant tenant;

  HookJobs(DeploymentServices services) {
    this.services = services;
    this.tenant = services.tenant();
  }

  /** What is known without asking a site. */
  HookChecks unread() {
    return checks(Map.of(), Map.of());
  }

  /** Asks the reachable sites. A hook at another site is checked when it starts. */
  HookChecks check(String plan, RecoveryPlanSpec spec) {
    Map<HookChecks.At, String> objections = new HashMap<>();
    List<Future<?>> reads = new ArrayList<>();
    for (Hook hook : Hook.of(spec).stream().limit(RecoveryPlanSpec.MAX_STEPS).toList()) {
      for (ClusterId site : services.views().sites()) {
        if (hook.step().probe() == null && services.views().known(site)) {
          reads.add(
              consenting(plan, hook.step(), site)
                  .otherwise(e -> {
                    if (e instanceof KubernetesFailure failure
                        && failure.reason() == Reason.INVALID) {
                      objections.put(
                          new HookChecks.At(site, hook.step().name()), failure.message());
                    }
                    return JsonNodeFactory.instance.missingNode();
                  }));
        }
      }
    }
    await(Future.join(reads));
    return checks(objections, PlanNamespaces.objections(services, spec));
  }

  /** The http and probe hooks that NetworkPolicies block. A site that cannot be read adds none. */
  List<String> blocked(RecoveryPlanSpec spec) {
    List<Future<Optional<String>>> reads = new ArrayList<>();
    for (Hook hook : Hook.of(spec).stream().limit(RecoveryPlanSpec.MAX_STEPS).toList()) {
      if (hook.step().job() == null && tenant.ownsNamespace(Hook.object(hook.step()).namespace())) {
        services.views().sites().stream()
            .filter(services.views()::known)
            .forEach(site -> reads.add(blocked(hook, site).otherwise(Optional.empty())));
      }
    }
    return reads.stream().flatMap(read -> await(read).stream()).toList();
  }

  private Future<Optional<String>> blocked(Hook hook, ClusterId site) {
    SiteObjectName name = Hook.object(hook.step());
    Future<Optional<JsonNode>> vm =
        hook.step().probe() == null
            ? Future.succeededFuture(Optional.empty())
            : cluster(site)
                .get(ResourceKind.VIRTUAL_MACHINE, name.namespace(), name.name())
                .map(found -> found.map(KubernetesJson::tree));
    return cluster(site)
        .list(ResourceKind.NETWORK_POLICY, name.namespace(), null)
        .map(all -> all.stream().map(KubernetesJson::tree).map(NetworkPolicy::new).toList())
        .compose(policies -> vm.map(found -> new HookTraffic(hook, policies).warning(site, found)));
  }

  private HookChecks checks(Map<HookChecks.At, String> objections, Map<String, String> namespaces) {
    return new HookChecks(
        objections, vm -> services.views().memberOf(vm.namespace(), vm.name()), namespaces);
  }

  /** The CronJob or Secret of a hook. Fails as invalid if the plan may not use it. */
  private Future<JsonNode> consenting(String plan, RecoveryPlanSpec.Step hook, ClusterId site) {
    SiteObjectName name = Hook.object(hook);
    ResourceKind kind = hook.job() != null ? ResourceKind.CRON_JOB : ResourceKind.SECRET;
    if (!tenant.ownsNamespace(name.namespace())) {
      return refuse(
          "namespace %s does not belong to the deployment. Move the %s to one that does"
              .formatted(name.namespace(), kind.kind()));
    }
    if (hook.http() != null && tenant.granted().hooks().allowed().isEmpty()) {
      return refuse(
          "the deployment may not call any address. Ask the platform's administrator to annotate namespace %s with %s, a list of ranges such as 10.0.0.0/8"
              .formatted(tenant.namespace(), ApiGroups.HOOK_CIDRS));
    }
    return cluster(site)
        .get(kind, name.namespace(), name.name())
        .recover(e ->
            e instanceof KubernetesFailure failure && failure.reason() == Reason.FORBIDDEN
                ? refuse(
                    "the control plane may not read %s %s on %s. %s"
                        .formatted(kind.kind(), name, site, OLD_ROLES))
                : Future.failedFuture(e))
        // One message for both cases, so that a plan cannot find out which Secrets exist.
        .compose(found ->
            found
                .<JsonNode>map(KubernetesJson::tree)
                .filter(object -> HookJob.consents(object, tenant.name(), plan))
                .map(Future::succeededFuture)
                .orElseGet(() ->
                    refuse(
                        "%s has no %s %s that consents to this plan. Have its owner annotate it with %s=%s/%s"
                            .formatted(
                                site,
                                kind.kind(),
                                name,
                                ApiGroups.HOOK_FOR,
                                tenant.name(),
                                plan))));
  }

  private static <T> Future<T> refuse(String why) {
    return Future.failedFuture(new KubernetesFailure(Reason.INVALID, 0, why));
  }

  Future<?> start(Run run, RunEffect.StartHook start) {
    RecoveryPlanSpec.Step hook = start.hook();
    HookJob job = new HookJob(run, start);
    Future<Optional<ObjectNode>> manifest =
        hook.probe() != null
            ? probe(run, start, job)
            : consenting(String.valueOf(run.spec().plan()), hook, start.site())
                .map(object ->
                    Optional.of(
                        hook.job() != null ? job.of(object) : job.webhook(platform(start.site()))));
    return manifest.compose(made ->
        made.isEmpty() || !services.runtime().isActive()
            ? Future.succeededFuture()
            : cluster(start.site())
                .create(ResourceKind.JOB, KubernetesJson.object(made.get()))
                .mapEmpty());
  }

  /** The Job of a probe; empty until its VM, or the VM's copy in a test, has an address. */
  private Future<Optional<ObjectNode>> probe(Run run, RunEffect.StartHook start, HookJob job) {
    Optional<String> objection = unread().objection(start.hook(), start.site(), run.plan());
    if (objection.isPresent()) {
      return refuse(objection.get());
    }
    SiteObjectName vm = Hook.object(start.hook());
    return cluster(start.site())
        .list(
            ResourceKind.VIRTUAL_MACHINE_INSTANCE,
            SiteObjectName.parse(start.job()).namespace(),
            null)
        .map(all -> all.stream().<JsonNode>map(KubernetesJson::tree).toList())
        .compose(instances ->
            run.isTest()
                ? probeCopy(run, start, job, instances)
                : Future.succeededFuture(
                    address(instances, vm.name())
                        .map(address -> job.probe(platform(start.site()), address))));
  }

  private Future<Optional<ObjectNode>> probeCopy(
      Run run, RunEffect.StartHook start, HookJob job, List<JsonNode> instances) {
    SiteObjectName vm = Hook.object(start.hook());
    String copy = run.copyNames(vm.namespace()).of(vm.name());
    ProbeRoute route = new ProbeRoute(instances, copy, run.spec().probeAddresses());
    if (route.fault().isPresent()) {
      return refuse(route.fault().get());
    }
    return Future.succeededFuture(
        Optional.ofNullable(route.hosts().get(copy))
            .map(address -> job.probe(platform(start.site()), address))
            .map(made -> made.set("spec", route.attach(made.withObject("/spec")))));
  }

  private static Optional<String> address(List<JsonNode> instances, String name) {
    return instances.stream()
        .filter(instance -> instance.at("/metadata/name").asText().equals(name))
        .map(instance -> instance.at("/status/interfaces/0/ipAddress").asText())
        .filter(address -> !address.isEmpty())
        .findFirst();
  }

  private HookJob.Platform platform(ClusterId site) {
    Granted.Hooks granted = tenant.granted().hooks();
    return new HookJob.Platform(
        granted.image().orElse(HookJob.DEFAULT_IMAGE),
        granted.allowed().stream().map(Object::toString).collect(Collectors.joining(",")),
        services.view().list(site.name(), ResourceKind.NODE, "").values().stream()
            .anyMatch(fact ->
                fact instanceof NodeFact node
                    && node.labels() != null
                    && node.labels().containsKey(OPENSHIFT)));
  }

  Future<?> stop(RunEffect.StopHook stop) {
    SiteObjectName job = SiteObjectName.parse(stop.job());
    return cluster(stop.site())
        .patch(
            ResourceKind.JOB,
            job.namespace(),
            job.name(),
            JsonPatch.create()
                .test("/metadata/uid", stop.uid())
                .add("/spec/activeDeadlineSeconds", Hook.STOP_DEADLINE_SECONDS));
  }

  /** The Jobs of the hooks that are running. One that cannot be read has no entry. */
  Map<String, HookState> read(Run run) {
    Map<String, HookState> jobs = new HashMap<>();
    run.runningHooks()
        .forEach((job, site) -> {
          SiteObjectName name = SiteObjectName.parse(job);
          // An emergency run may name any namespace. Its hook is refused when it
          // starts.
          if (!tenant.ownsNamespace(name.namespace())
              && !(run.isTest() && name.namespace().equals(run.testNamespace()))) {
            jobs.put(job, new HookState.Missing());
          } else if (!RunObserver.isUnreachable(services, site)) {
            read(cluster(site), name).ifPresent(state -> jobs.put(job, state));
          }
        });
    return jobs;
  }

  private static Optional<HookState> read(KubernetesApi cluster, SiteObjectName name) {
    try {
      var job = await(cluster.get(ResourceKind.JOB, name.namespace(), name.name()));
      if (job.isEmpty()) {
        return Optional.of(new HookState.Missing());
      }
      List<JsonNode> pods =
          await(cluster.list(ResourceKind.POD, name.namespace(), "job-name=" + name.name()))
              .stream()
              .<JsonNode>map(KubernetesJson::tree)
              .toList();
      return Optional.of(HookState.of(KubernetesJson.tree(job.get()), pods));
    } catch (KubernetesFailure failure) {
      return failure.reason() == Reason.FORBIDDEN
          ? Optional.of(new HookState.Missing())
          : Optional.empty();
    }
  }

  private KubernetesApi cluster(ClusterId site) {
    return services.ports().cluster(site.name());
  }
}
