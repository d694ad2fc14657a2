package io.siterecovery.failover.protection;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.adapter.Events;
import io.siterecovery.failover.adapter.Fallbacks;
import io.siterecovery.failover.adapter.OrderStatusWriter;
import io.siterecovery.failover.adapter.StartRequests;
import io.siterecovery.failover.capability.Capability;
import io.siterecovery.failover.capability.ChangeBatch;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.protection.CopyProgress;
import io.siterecovery.failover.core.protection.Eligibility;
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
import io.siterecovery.model.ProtectionRequestStatus;
import io.siterecovery.model.ProtectionRequestStatus.Disk;
import io.siterecovery.model.ResourceJson;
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

/** Carries out the ProtectionRequests of a deployment. */
public final class ProtectionRequests implements Capability {

    private static final Logger LOG = LoggerFactory.getLogger(ProtectionRequests.class);
    private static final Duration UNANSWERED = Duration.ofSeconds(2);
    private static final Duration RETRY = Duration.ofSeconds(10);
    private static final String LINSTOR =
            "this deployment has LINSTOR disks, which are replicated already; protect the VM with a"
                    + " ProtectionGroup, and delete this request";

    private final Ports ports;
    private final Fallbacks fallbacks;
    private final TenantRuntime runtime;
    private final OrderStatusWriter objects;
    private final RequestList requests;
    private final EligibilityFacts subjects;
    private final ProtectionObserver observer;
    private final VolumeWrites volumes;
    private final VolumeMirror mirror;
    private final CopyPace pace = new CopyPace();
    private final RestartLock restarts = new RestartLock();
    private final Events events;
    private final ReconcileQueue<String> queue;
    private final ReconcileLoop policies;

    /** When this instance last judged a request. */
    private final Map<String, Instant> judged = new HashMap<>();

    public ProtectionRequests(DeploymentServices services) {
        this.ports = services.ports();
        this.fallbacks = new Fallbacks(ports);
        this.runtime = services.runtime();
        TenantView view = services.view();
        this.objects = new OrderStatusWriter(ports, view, ResourceKind.PROTECTION_REQUEST);
        this.requests = new RequestList(ports, view);
        this.subjects = new EligibilityFacts(ports, view);
        this.observer = new ProtectionObserver(ports, view, services.views());
        this.volumes = new VolumeWrites(ports, view, observer);
        this.mirror = new VolumeMirror(ports, view, observer);
        this.events = new Events(ports);
        this.queue = runtime.queue(_ -> Urgency.NORMAL, this::look);
        PolicyReports reports = new PolicyReports(ports, view, subjects);
        this.policies =
                runtime.loop(
                        "replication policies",
                        () -> {
                            reports.tell(runtime.now());
                            return Optional.empty();
                        });
    }

    /**
     * Wakes all requests, because one may wait for its VM, its disks, its policy or another
     * request.
     */
    @Override
    public void changed(ChangeBatch batch) {
        boolean any =
                batch.everything()
                        || batch.changes().stream().anyMatch(ProtectionRequests::mayConcern);
        if (any) {
            if (ports.tenant().usesDrbdOperator()) {
                policies.wake();
            }
            requests.facts().keySet().forEach(queue::wake);
        }
    }

    private static boolean mayConcern(Change change) {
        return switch (change) {
            case Change.Everything _,
                    Change.Protection _,
                    Change.Machines _,
                    Change.Running _,
                    Change.Namespace _,
                    Change.Wish _ ->
                    true;
            case Change.Rewritten _,
                    Change.Group _,
                    Change.Told _,
                    Change.Operation _,
                    Change.Overtaken _,
                    Change.Beats _,
                    Change.Test _,
                    Change.Edge _ ->
                    false;
        };
    }

    @Override
    public void close() {
        queue.close();
        policies.close();
    }

    private FactKey key(String name) {
        return new FactKey(
                FactKey.QUORUM,
                ResourceKind.PROTECTION_REQUEST.qualified(),
                ports.tenant().namespace(),
                name);
    }

    private Optional<Instant> look(String name) {
        Optional<Request> found =
                objects.seen(key(name)).flatMap(fact -> RequestList.read(name, fact));
        if (found.isEmpty() || runtime.isClosed()) {
            pace.forget(name);
            judged.remove(name);
            return Optional.empty();
        }
        Request request = found.get();
        Instant now = runtime.now();
        if (!ports.tenant().usesDrbdOperator()) {
            refuse(request, now);
            return Optional.empty();
        }
        Optional<Instant> showAgain = mirror.show(request, now);
        Optional<Instant> next = look(request, now);
        return Stream.concat(showAgain.stream(), next.stream()).min(Instant::compareTo);
    }

    private void refuse(Request request, Instant now) {
        if (request.deleting()) {
            objects.removeFinalizer(key(request.name()), request.fact());
        } else if (!LINSTOR.equals(request.status().message())) {
            store(request, request.status().in("Failed", null, LINSTOR, now));
        }
    }

    private Optional<Instant> look(Request request, Instant now) {
        try {
            return lookAt(request, now);
        } catch (KubernetesFailure failure) {
            if (failure.reason() != KubernetesFailure.Reason.UNREACHABLE) {
                throw failure;
            }
            String words = observer.silent(request) + " does not answer";
            if (!words.equals(request.status().message())) {
                store(request, request.status().saying(words));
            }
            return Optional.of(now.plus(UNANSWERED));
        }
    }

    private Optional<Instant> lookAt(Request request, Instant now) {
        String name = request.name();
        List<Request> all = requests.seen();
        ProtectionLimiter turns = new ProtectionLimiter(all, observer::isStarting, now);
        if (waits(request, turns, now)) {
            return Optional.of(now.plus(RETRY));
        }
        boolean needsAnswer =
                ProtectionPolicy.needsValidation(request.status(), request.deleting());
        if (needsAnswer) {
            judged.put(name, now);
        }
        Eligibility.Answer answer =
                needsAnswer
                        ? subjects.judge(request, all)
                        : new Eligibility.Answer(List.of(), Map.of());
        List<Volume> disks = observer.volumes(request);
        boolean hasMoved = request.deleting() && observer.elsewhere(request).isPresent();
        Optional<ProtectedVm> vm =
                !hasMoved && ProtectionPolicy.changesVm(request.status(), request.deleting())
                        ? observer.read(request)
                        : Optional.empty();
        Machine machine =
                vm.map(present -> observer.machine(request, disks, present))
                        .orElseGet(() -> observer.seen(request, disks));
        ProtectionObservation seen =
                new ProtectionObservation(
                        now,
                        request.deleting(),
                        new Validation(
                                answer.faults(),
                                observer.here(request),
                                answer.volumes().keySet().stream()
                                        .map(claim -> new Disk(claim, claim, null))
                                        .toList()),
                        turns.copyWaits(request),
                        turns.restartWaits(request),
                        observer.group(request),
                        machine,
                        disks,
                        pace.timeLeft(name, CopyProgress.of(disks), now));
        return carryOut(request, answer, vm, seen, ProtectionPolicy.next(request.status(), seen));
    }

    /**
     * Whether a request is not judged now. A judgement reads the VM and its claims. A request that
     * waits for its turn, or has just failed, is therefore not judged at every change.
     */
    private boolean waits(Request request, ProtectionLimiter turns, Instant now) {
        if (request.deleting()) {
            return false;
        }
        boolean queued =
                request.phase().equals("Validating")
                        && turns.copyWaits(request)
                                .filter(words -> words.equals(request.status().message()))
                                .isPresent();
        Instant last = judged.get(request.name());
        boolean justJudged =
                request.phase().equals("Failed")
                        && ProtectionPolicy.needsValidation(request.status(), false)
                        && last != null
                        && now.isBefore(last.plus(RETRY));
        return queued || justJudged;
    }

    private Optional<Instant> carryOut(
            Request request,
            Eligibility.Answer answer,
            Optional<ProtectedVm> vm,
            ProtectionObservation seen,
            ProtectionStep step) {
        return switch (step) {
            case ProtectionStep.Enter(ProtectionRequestStatus next) -> enter(request, next, seen);
            case ProtectionStep.CreateVolumes() -> create(request, answer, seen);
            case ProtectionStep.SetCutover(boolean open) -> {
                volumes.cutover(request, open);
                yield again(request);
            }
            case ProtectionStep.AdoptFrontends() -> {
                volumes.adopt(request);
                yield again(request);
            }
            case ProtectionStep.StopVm() -> stop(request, vm.orElseThrow());
            case ProtectionStep.StartAsBefore() ->
                    patch(request, vm.orElseThrow().startedAsBefore());
            case ProtectionStep.StartOn(Disks disks) ->
                    patch(request, vm.orElseThrow().startedOn(claims(seen.volumes(), disks)));
            case ProtectionStep.DeleteVolumes() -> {
                volumes.delete(request);
                yield Optional.of(seen.now().plusSeconds(1));
            }
            case ProtectionStep.RemoveFinalizer() -> {
                mirror.show(request, seen.now());
                objects.removeFinalizer(key(request.name()), request.fact());
                pace.forget(request.name());
                yield Optional.empty();
            }
            case ProtectionStep.Rest(Instant until) -> Optional.of(until);
        };
    }

    /** Maps each old claim that the VM may have to its new one. */
    private static Map<String, String> claims(List<Volume> volumes, Disks disks) {
        Map<String, String> claims = new HashMap<>();
        for (Volume volume : volumes) {
            String frontend = ProtectionObserver.frontend(volume).orElseThrow();
            switch (disks) {
                case FRONTEND -> claims.put(volume.disk().claim(), frontend);
                case BACKING ->
                        claims.put(
                                frontend,
                                Objects.requireNonNull(volume.here().status().backingPVC()));
            }
        }
        return claims;
    }

    private Optional<Instant> again(Request request) {
        queue.wake(request.name());
        return Optional.empty();
    }

    /** A pending start request is cancelled first, because KubeVirt would undo the halt. */
    private Optional<Instant> stop(Request request, ProtectedVm vm) {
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

    private Optional<Instant> patch(Request request, ObjectNode patch) {
        await(
                ports.cluster(observer.here(request))
                        .mergePatch(
                                ResourceKind.VIRTUAL_MACHINE,
                                request.spec().vmNamespace(),
                                request.spec().vmName(),
                                patch));
        return again(request);
    }

    private Optional<Instant> create(
            Request request, Eligibility.Answer answer, ProtectionObservation seen) {
        Optional<String> refusal =
                answer.faults().isEmpty()
                        ? volumes.create(request, answer.volumes())
                        : Optional.of(String.join("; ", answer.faults()));
        if (refusal.isEmpty()) {
            return again(request);
        }
        enter(request, request.status().saying(refusal.get()), seen);
        return Optional.of(seen.now().plus(RETRY));
    }

    private Optional<Instant> enter(
            Request request, ProtectionRequestStatus next, ProtectionObservation seen) {
        ProtectionRequestStatus before = request.status();
        if (next.equals(before)) {
            return Optional.of(seen.now().plus(RETRY));
        }
        boolean stops = ProtectionLimiter.takesDown(request.step(), String.valueOf(next.step()));
        if (stops && !restarts.tryStore(() -> mayRestart(request), () -> store(request, next))) {
            return Optional.of(seen.now().plusSeconds(1));
        }
        if (!stops) {
            store(request, next);
        }
        if (!Objects.equals(before.phase(), next.phase())
                || !Objects.equals(before.step(), next.step())) {
            tell(request, next, seen.now());
        }
        return again(request);
    }

    private boolean mayRestart(Request request) {
        return new ProtectionLimiter(requests.stored(), observer::isStarting, runtime.now())
                .restartWaits(request)
                .isEmpty();
    }

    private void store(Request request, ProtectionRequestStatus next) {
        objects.store(
                key(request.name()),
                request.fact(),
                ResourceJson.write(next.observing(request.fact().meta().generation())));
    }

    private void tell(Request request, ProtectionRequestStatus next, Instant now) {
        LOG.atInfo()
                .addKeyValue("tenant", runtime.tenant())
                .addKeyValue("request", request.name())
                .addKeyValue("vm", request.spec().vmNamespace() + "/" + request.spec().vmName())
                .addKeyValue("from", request.status().phase())
                .addKeyValue("to", next.phase())
                .addKeyValue("step", next.step())
                .addKeyValue("reason", next.message())
                .log("protection request step");
        events.write(
                ports.quorum(),
                new Events.About(
                        ResourceKind.PROTECTION_REQUEST,
                        ports.tenant().namespace(),
                        request.name(),
                        request.uid()),
                Objects.requireNonNullElse(next.step(), String.valueOf(next.phase())),
                String.valueOf(next.message()),
                "Failed".equals(next.phase()),
                now);
    }
}
