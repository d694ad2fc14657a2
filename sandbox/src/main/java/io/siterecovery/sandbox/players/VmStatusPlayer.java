package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import io.siterecovery.sandbox.players.VmProblems.Problem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Updates the finalizer and the status of each VM. No start or stop waits for it. */
final class VmStatusPlayer implements WorkQueue.Work {

  private final VmObjects vms;
  private final VmRevisions revisions;
  private final ClusterView view;
  private final VmProblems problems;

  VmStatusPlayer(ClusterApi api, ClusterView view, VmProblems problems) {
    this.vms = new VmObjects(api, view);
    this.revisions = new VmRevisions(api);
    this.view = view;
    this.problems = problems;
  }

  @Override
  public boolean reconcile(String key) throws IOException, InterruptedException {
    VmKey name = VmKey.parse(key);
    Optional<GenericKubernetesResource> found = view.vms.get(name.namespace(), name.name());
    if (found.isEmpty()) {
      return true;
    }
    GenericKubernetesResource vm = found.get();
    Optional<GenericKubernetesResource> vmi = view.vmis.get(name.namespace(), name.name());
    boolean finalized = vm.getMetadata().getFinalizers().contains(KubeVirt.CONTROLLER_FINALIZER);
    if (KubeVirt.isDeleting(vm) ? finalized && vmi.isEmpty() : !finalized) {
      // The write triggers another reconcile.
      return isDone(vms.setFinalizer(vm, !finalized));
    }
    Map<String, Object> should = new HashMap<>(status(vm, vmi, problems.of(name)));
    should.putAll(revisions.status(vm));
    StateChangeRequests requests = StateChangeRequests.of(vm);
    if (requests.isFirstDone(vmi)) {
      should.putAll(
          StateChangeRequests.field(requests.entries().subList(1, requests.entries().size())));
    }
    return matches(vm, should) || isDone(vms.setStatus(vm, should));
  }

  private static boolean isDone(Response response) {
    return response.ok() || response.missing();
  }

  private static Map<String, Object> status(
      GenericKubernetesResource vm,
      Optional<GenericKubernetesResource> vmi,
      Optional<Problem> problem) {
    boolean ready = vmi.filter(VmStatusPlayer::isReady).isPresent();
    var conditions = new ArrayList<Map<String, String>>();
    conditions.add(
        ready
            ? Map.of("type", "Ready", "status", "True")
            : Map.of(
                "type", "Ready",
                "status", "False",
                "reason", vmi.isPresent() ? "GuestNotRunning" : "VMINotExists"));
    vmi.flatMap(PodScheduler::unscheduled).ifPresent(conditions::add);
    problem.ifPresent(p ->
        conditions.add(
            Map.of(
                "type",
                "Failure",
                "status",
                "True",
                "reason",
                p.reason(),
                "message",
                p.message())));
    // Nothing has followed a new strategy before there is a VMI.
    String strategy = KubeVirt.strategy(vm);
    String before = Objects.requireNonNullElse(vm.get("status", "runStrategy"), "");
    boolean followed = vmi.isPresent() || !strategy.equals(KubeVirt.RERUN);
    return Map.of(
        "runStrategy",
        followed ? strategy : before,
        "created",
        vmi.isPresent(),
        "ready",
        ready,
        "printableStatus",
        printable(vm, vmi, problem),
        "conditions",
        List.copyOf(conditions));
  }

  /** First match wins, as in KubeVirt. */
  private static String printable(
      GenericKubernetesResource vm,
      Optional<GenericKubernetesResource> vmi,
      Optional<Problem> problem) {
    if (KubeVirt.isDeleting(vm)) {
      return "Terminating";
    }
    if (vmi.isEmpty()) {
      return problem.map(Problem::printable).filter("Provisioning"::equals).orElse("Stopped");
    }
    if (KubeVirt.isFinal(vmi.get())) {
      // KubeVirt requests the restart before it shows the VM as stopped.
      return KubeVirt.needsRerun(vm, vmi.get()) ? "Running" : "Stopped";
    }
    if (KubeVirt.isDeleting(vmi.get())) {
      return "Stopping";
    }
    List<Map<String, Object>> conditions = vmi.get().get("status", "conditions");
    if (conditions != null
        && conditions.stream().anyMatch(one -> "Paused".equals(one.get("type")))) {
      return "Paused";
    }
    return KubeVirt.isRunning(vmi.get())
        ? "Running"
        : problem.map(Problem::printable).orElse("Starting");
  }

  private static boolean isReady(GenericKubernetesResource vmi) {
    return KubeVirt.isRunning(vmi) && KubeVirt.isReady(vmi) && !KubeVirt.isDeleting(vmi);
  }

  private static boolean matches(GenericKubernetesResource vm, Map<String, Object> should) {
    return should.entrySet().stream()
        .allMatch(e -> e.getValue().equals(vm.get("status", e.getKey())));
  }
}
