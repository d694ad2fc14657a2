package io.siterecovery.failover.protection;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.RestartStep;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.adapter.Fallbacks;
import io.siterecovery.failover.adapter.ResourceStore;
import io.siterecovery.failover.adapter.StartRequests;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.protection.Eligibility;
import io.siterecovery.failover.core.protection.InitialSyncProgress;
import io.siterecovery.failover.core.protection.ProtectionObservation;
import io.siterecovery.failover.core.protection.ProtectionObservation.Machine;
import io.siterecovery.failover.core.protection.ProtectionObservation.Validation;
import io.siterecovery.failover.core.protection.ProtectionObservation.Volume;
import io.siterecovery.failover.core.protection.ProtectionPolicy;
import io.siterecovery.failover.core.protection.ProtectionStep;
import io.siterecovery.failover.core.protection.ProtectionStep.Disks;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.runtime.ReconcileLoop;
import io.siterecovery.failover.runtime.ReconcileQueue;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.CustomKind.Trait;
import io.siterecovery.model.ProtectionRequestSpec;
import io.siterecovery.model.ProtectionRequestStatus;
import io.siterecovery.model.ProtectionRequestStatus.Disk;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.Urgency;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reconciles the ProtectionRequests of a deployment. */
public final class ProtectionRequests implements Capability {

  private static final Logger LOG = LoggerFactory.getLogger(ProtectionRequests.class);
  private static final Duration UNREACHABLE_RETRY = Duration.ofSeconds(2);
  private static final Duration RETRY = Duration.ofSeconds(10);
  private static final String LINSTOR =
      "this deployment uses LINSTOR disks, which are already replicated. Delete this request and add"
          + " the VM to a ProtectionGroup instead";

  private final Ports ports;
  private final Fallbacks fallbacks;
  private final TenantRuntime runtime;
  private final ResourceStore<ProtectionRequestSpec, ProtectionRequestStatus> objects;
  private final RequestList requests;
  private final EligibilityFacts subjects;
  private final ProtectionObserver observer;
  private final VolumeWrites volumes;
  private final ChosenNodes nodes;
  private final ReplicaFences fences;
  private final VolumeMirror mirror;
  private final SyncRateEstimator pace = new SyncRateEstimator();
  private final RestartLock restarts = new RestartLock();
  private final ReconcileQueue<String> queue;
  private final ReconcileLoop policies;
  private final Instant watchedSince;

  /** When this instance last validated each request. */
  private final Map<String, Instant> validatedAt = new HashMap<>();

  public ProtectionRequests(DeploymentServices services) {
    this.ports = services.ports();
    this.fallbacks = new Fallbacks(ports);
    this.runtime = services.runtime();
    this.watchedSince = runtime.now();
    TenantView view = services.view();
    this.objects = services.store(TypedKind.PROTECTION_REQUEST);
    this.requests = new RequestList(ports, view);
    this.observer = new ProtectionObserver(ports, view, services.views());
    this.subjects = new EligibilityFacts(ports, view, observer);
    this.volumes = new VolumeWrites(ports, view, observer);
    this.nodes = new ChosenNodes(ports, view, services.views(), observer);
    this.fences = new ReplicaFences(services, observer);
    this.mirror = new VolumeMirror(ports, view, observer);
    this.queue = runtime.queue(_ -> Urgency.NORMAL, this::reconcile);
    PolicyReports reports = new PolicyReports(ports, view, subjects);
    this.policies =
        runtime.loop(
            "replication policies",
            () -> {
              reports.report(runtime.now());
              new OrphanedVolumes(ports, view, requests, volumes).delete();
              return Optional.empty();
            });
  }

  /**
   * Enqueues all requests, because any of them may be waiting for its VM, disks, policy or another
   * request.
   */
  @Override
  public void changed(ChangeBatch batch) {
    boolean any =
        batch.everything() || batch.changes().stream().anyMatch(ProtectionRequests::mayConcern);
    if (any) {
      if (ports.tenant().usesDrbdOperator()) {
        policies.enqueue();
      }
      objects.cached().forEach(request -> queue.enqueue(request.name()));
    }
  }

  private static boolean mayConcern(Change change) {
    return switch (change) {
      case Change.Resource resource -> resource.has(Trait.DRBD_OPERATOR);
      case Change.Everything _,
          Change.Machines _,
          Change.Running _,
          Change.Namespace _,
          Change.GroupSpec _ ->
          true;
      case Change.Rewritten _,
          Change.Written _,
          Change.Group _,
          Change.GroupStatus _,
          Change.Operation _,
          Change.Overtaken _,
          Change.HeartbeatsReceived _ ->
          false;
    };
  }

  private TypedResource<ProtectionRequestSpec, ProtectionRequestStatus> resource(
      ObservedRequest request) {
    return objects.typed(request.name(), request.fact());
  }

  private Optional<Instant> reconcile(String name) {
    Optional<ObservedRequest> found = objects.cached(name).flatMap(RequestList::read);
    if (found.isEmpty() || runtime.isClosed()) {
      pace.forget(name);
      validatedAt.remove(name);
      return Optional.empty();
    }
    ObservedRequest request = found.get();
    Instant now = runtime.now();
    if (!ports.tenant().usesDrbdOperator()) {
      refuse(request, now);
      return Optional.empty();
    }
    Optional<Instant> showAgain = mirror.mirror(request, now);
    Optional<Instant> next = reconcile(request, now);
    return Stream.concat(showAgain.stream(), next.stream()).min(Instant::compareTo);
  }

  private void refuse(ObservedRequest request, Instant now) {
    if (request.deleting()) {
      objects.removeFinalizer(resource(request));
    } else if (!LINSTOR.equals(request.status().message())) {
      store(request, request.status().in("Failed", null, LINSTOR, now));
    }
  }

  private Optional<Instant> reconcile(ObservedRequest request, Instant now) {
    try {
      return reconcileStep(request, now);
    } catch (KubernetesFailure failure) {
      if (failure.reason() != KubernetesFailure.Reason.UNREACHABLE) {
        throw failure;
      }
      String message = observer.unreachableCluster(request) + " is unreachable";
      if (!message.equals(request.status().message())) {
        store(request, request.status().saying(message));
      }
      return Optional.of(now.plus(UNREACHABLE_RETRY));
    }
  }

  private Optional<Instant> reconcileStep(ObservedRequest request, Instant now) {
    fences.catchUp(request);
    String name = request.name();
    List<ObservedRequest> all = requests.cached();
    ProtectionLimiter turns = new ProtectionLimiter(all, observer::isStarting, now);
    if (skipsValidation(request, turns, now)) {
      return Optional.of(now.plus(RETRY));
    }
    boolean needsAnswer = ProtectionPolicy.needsValidation(request.status(), request.deleting());
    if (needsAnswer) {
      validatedAt.put(name, now);
    }
    Eligibility.Result result =
        needsAnswer ? subjects.validate(request, all) : new Eligibility.Result(List.of(), Map.of());
    List<Volume> disks = observer.volumes(request);
    boolean hasMoved = request.deleting() && observer.elsewhere(request).isPresent();
    Optional<ProtectedVm> vm =
        !hasMoved && ProtectionPolicy.changesVm(request.status(), request.deleting())
            ? observer.read(request)
            : Optional.empty();
    Machine machine =
        vm.map(present -> observer.machine(request, disks, present))
            .orElseGet(() -> observer.cachedMachine(request, disks));
    ProtectionObservation observed =
        new ProtectionObservation(
            now,
            watchedSince,
            request.deleting(),
            new Validation(
                result.faults(),
                observer.here(request),
                result.volumes().keySet().stream()
                    .map(claim -> new Disk(claim, claim, null))
                    .toList()),
            turns
                .copyWaits(request)
                .or(() -> subjects.preflightWaits(request))
                .or(() -> subjects.releaseWaits(request)),
            turns.restartWaits(request).or(() -> nodes.restartWaits(request)),
            observer.group(request),
            machine,
            disks,
            pace.timeLeft(name, InitialSyncProgress.of(disks), now));
    ProtectionStep step = ProtectionPolicy.next(request.status(), observed);
    // A write at a site cannot be guarded by the request's version, and the view may lag.
    boolean acts = !(step instanceof ProtectionStep.Enter || step instanceof ProtectionStep.Wait);
    return acts && !requests.isCurrent(request)
        ? Optional.of(now.plusSeconds(1))
        : execute(request, result, vm, observed, step);
  }

  /**
   * Whether to skip validation for now. It reads the VM and its PVCs, so it is not repeated on
   * every change for a request that is queued or has just failed.
   */
  private boolean skipsValidation(ObservedRequest request, ProtectionLimiter turns, Instant now) {
    if (request.deleting()) {
      return false;
    }
    boolean queued =
        request.phase().equals("Validating")
            && turns
                .copyWaits(request)
                .filter(text -> text.equals(request.status().message()))
                .isPresent();
    Instant last = validatedAt.get(request.name());
    boolean justEvaluated =
        request.phase().equals("Failed")
            && ProtectionPolicy.needsValidation(request.status(), false)
            && last != null
            && now.isBefore(last.plus(RETRY));
    return queued || justEvaluated;
  }

  private Optional<Instant> execute(
      ObservedRequest request,
      Eligibility.Result result,
      Optional<ProtectedVm> vm,
      ProtectionObservation observed,
      ProtectionStep step) {
    return switch (step) {
      case ProtectionStep.Enter(ProtectionRequestStatus next) -> enter(request, next, observed);
      case ProtectionStep.CreateVolumes() -> create(request, result, observed);
      case ProtectionStep.SetCutover(boolean open) -> {
        volumes.cutover(request, observed.volumes(), open);
        yield requeue(request);
      }
      case ProtectionStep.CloseStandby() -> {
        volumes.closeStandby(request, observed.volumes());
        yield requeue(request);
      }
      case ProtectionStep.AdoptFrontends() -> {
        volumes.adopt(request, observed.volumes());
        yield requeue(request);
      }
      case ProtectionStep.PairReplicas() ->
          written(request, volumes.pair(request, observed.volumes()), observed);
      case ProtectionStep.StopVm() -> stop(request, vm.orElseThrow());
      case ProtectionStep.StartAsBefore() -> patch(request, vm.orElseThrow().startedAsBefore());
      case ProtectionStep.StartOn(Disks disks) ->
          patch(
              request,
              vm.orElseThrow()
                  .startedOn(ProtectionObserver.replacements(observed.volumes(), disks)));
      case ProtectionStep.DeleteVolumes() -> {
        volumes.delete(request);
        yield Optional.of(observed.now().plusSeconds(1));
      }
      case ProtectionStep.RemoveFinalizer() -> {
        mirror.mirror(request, observed.now());
        objects.removeFinalizer(resource(request));
        pace.forget(request.name());
        yield Optional.empty();
      }
      case ProtectionStep.Wait(Instant until) -> Optional.of(until);
    };
  }

  private Optional<Instant> requeue(ObservedRequest request) {
    queue.enqueue(request.name());
    return Optional.empty();
  }

  /** A pending start request is cancelled first, because KubeVirt would undo the halt. */
  private Optional<Instant> stop(ObservedRequest request, ProtectedVm vm) {
    ObjectNode halt = vm.stopped();
    if (vm.fact().hasPendingStart()) {
      var subject =
          new Fallbacks.Subject(
              observer.here(request),
              request.spec().vmNamespace(),
              request.spec().vmName(),
              vm.fact().meta().uid(),
              request.name());
      VirtualMachineFact cancelled =
          await(
              StartRequests.cancel(
                  ports.cluster(subject.cluster()),
                  subject.namespace(),
                  subject.name(),
                  vm.fact(),
                  fallback -> fallbacks.report(subject, fallback)));
      halt.withObject("/metadata").put("resourceVersion", cancelled.meta().resourceVersion());
    }
    return patch(request, halt);
  }

  private Optional<Instant> patch(ObservedRequest request, ObjectNode patch) {
    await(
        ports
            .cluster(observer.here(request))
            .mergePatch(
                ResourceKind.VIRTUAL_MACHINE,
                request.spec().vmNamespace(),
                request.spec().vmName(),
                patch));
    return requeue(request);
  }

  private Optional<Instant> create(
      ObservedRequest request, Eligibility.Result result, ProtectionObservation observed) {
    Optional<String> refusal =
        result.faults().isEmpty()
            ? nodes.choose(request, choice -> volumes.create(request, result.volumes(), choice))
            : Optional.of(String.join("; ", result.faults()));
    return written(request, refusal, observed);
  }

  private Optional<Instant> written(
      ObservedRequest request, Optional<String> refusal, ProtectionObservation observed) {
    if (refusal.isEmpty()) {
      return requeue(request);
    }
    enter(request, request.status().saying(refusal.get()), observed);
    return Optional.of(observed.now().plus(RETRY));
  }

  private Optional<Instant> enter(
      ObservedRequest request, ProtectionRequestStatus next, ProtectionObservation observed) {
    ProtectionRequestStatus before = request.status();
    if (next.equals(before)) {
      return Optional.of(observed.now().plus(RETRY));
    }
    // The cutover brings DRBD up at the other site too.
    Optional<String> obstacle =
        RestartStep.of(next) == RestartStep.STOPPING && before.step() == null
            ? fences.ensure(request)
            : Optional.empty();
    if (obstacle.isPresent()) {
      String waits = "the disks are ready; waiting until " + obstacle.get();
      if (!waits.equals(before.message())) {
        store(request, before.saying(waits));
      }
      return Optional.of(observed.now().plus(UNREACHABLE_RETRY));
    }
    boolean stops = ProtectionLimiter.takesDown(request.step(), RestartStep.of(next));
    if (stops && !restarts.tryStore(() -> mayRestart(request), () -> store(request, next))) {
      return Optional.of(observed.now().plusSeconds(1));
    }
    if (!stops) {
      store(request, next);
    }
    if (!Objects.equals(before.phase(), next.phase())
        || !Objects.equals(before.step(), next.step())) {
      report(request, next, observed.now());
    }
    return requeue(request);
  }

  private boolean mayRestart(ObservedRequest request) {
    return new ProtectionLimiter(requests.stored(), observer::isStarting, runtime.now())
        .restartWaits(request)
        .isEmpty();
  }

  private void store(ObservedRequest request, ProtectionRequestStatus next) {
    objects.writeRequestStatus(
        resource(request), next.observing(request.fact().meta().generation()));
  }

  private void report(ObservedRequest request, ProtectionRequestStatus next, Instant now) {
    LOG.atInfo()
        .addKeyValue("tenant", runtime.tenant())
        .addKeyValue("request", request.name())
        .addKeyValue("vm", request.spec().vmNamespace() + "/" + request.spec().vmName())
        .addKeyValue("from", request.status().phase())
        .addKeyValue("to", next.phase())
        .addKeyValue("step", next.step())
        .addKeyValue("reason", next.message())
        .log("protection request step");
    objects
        .named(request.name())
        .recordEvent(
            request.uid(),
            Objects.requireNonNullElse(next.step(), String.valueOf(next.phase())),
            String.valueOf(next.message()),
            "Failed".equals(next.phase()),
            now);
  }
}
