package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import io.siterecovery.sandbox.players.Disk.DrbdVolume;
import io.siterecovery.sandbox.players.KubeVirt.DesiredState;
import io.siterecovery.sandbox.players.VmProblems.Problem;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Simulates KubeVirt for one VM at a time. Each reconcile advances the VM as far as possible.
 *
 * <p>Order of a start: VMI, pod, binding, attachments, devices open, Scheduled, Running. Order of a
 * stop: guest off, devices closed, VMI final, pod gone, VMI gone, attachments gone.
 */
final class VmPlayer implements WorkQueue.Work {

  interface Later {
    void requeue(VmKey vm, Duration delay);
  }

  private static final Duration CONTAINER_START = Duration.ofSeconds(3);
  private static final Map<String, String> NODE_NOT_READY =
      Map.of("type", "Ready", "status", "False", "reason", "NodeNotReady");

  private static final Map<String, String> READY = Map.of("type", "Ready", "status", "True");
  private static final Map<String, String> AGENT_ANSWERS =
      Map.of("type", "AgentConnected", "status", "True");

  private final ClusterApi api;
  private final ClusterView view;
  private final DrbdHosts drbd;
  private final Delays delays;
  private final NodePicker picker;
  private final VolumeBinder binder;
  private final DeadHosts hosts;
  private final VolumeAttacher attacher;
  private final PodLauncher launcher;
  private final VmProblems problems;
  private final VmInstances instances;
  private final PodScheduler scheduler;
  private final MigrationPlayer migrations;
  private final VmObjects vms;
  private final DataVolumes dataVolumes;
  private final HotplugPlayer hotplugs;
  private final Later later;

  /** When a guest will be up, or off, by uid of its VMI. */
  private final Map<String, Long> due = new ConcurrentHashMap<>();

  /** VMs that cannot run because of a PVC, a volume or a node. */
  private final Set<VmKey> waiting = ConcurrentHashMap.newKeySet();

  VmPlayer(
      ClusterApi api,
      ClusterView view,
      DrbdHosts drbd,
      Delays delays,
      List<String> machines,
      VolumeBinder binder,
      VmProblems problems,
      GuestConsoles consoles,
      LinstorCsi csi,
      Later later) {
    this.api = api;
    this.view = view;
    this.drbd = drbd;
    this.delays = delays;
    this.picker = new NodePicker(view, drbd, machines);
    this.binder = binder;
    this.hosts = new DeadHosts(view, drbd);
    this.attacher = new VolumeAttacher(api, view, drbd, hosts, consoles, csi);
    this.launcher = new PodLauncher(api, view, hosts);
    this.problems = problems;
    this.instances = new VmInstances(api, view);
    this.scheduler = new PodScheduler(api, view, instances);
    this.migrations = new MigrationPlayer(api, view, launcher, attacher, instances);
    this.vms = new VmObjects(api, view);
    this.dataVolumes = new DataVolumes(api, view);
    this.hotplugs = new HotplugPlayer(api, view, drbd, binder, attacher);
    this.later = later;
  }

  /** The VMs to requeue when a PVC, a volume, a node or a DRBD resource changes. */
  List<VmKey> waiting() {
    return List.copyOf(waiting);
  }

  @Override
  public boolean reconcile(String key) throws IOException, InterruptedException {
    VmKey vm = VmKey.parse(key);
    if (launcher.awaitsKubelet(vm)) {
      return false;
    }
    Optional<GenericKubernetesResource> wanted = view.vms.get(vm.namespace(), vm.name());
    Optional<GenericKubernetesResource> running = view.vmis.get(vm.namespace(), vm.name());
    List<String> populating = wanted.isEmpty() ? List.of() : dataVolumes.create(wanted.get());
    if (running.isEmpty() && !populating.isEmpty()) {
      return staysFrozen(vm)
          || (clearUp(vm) && awaitPopulation(vm, wanted.orElseThrow(), populating.getFirst()));
    }
    if (running.isEmpty()) {
      return staysFrozen(vm) || (clearUp(vm) && startIfWanted(vm, wanted));
    }
    GenericKubernetesResource vmi = running.get();
    if (!KubeVirt.isDeleting(vmi)
        && KubeVirt.isFinal(vmi)
        && wanted.filter(KubeVirt::keepsEnded).isPresent()) {
      return staysFrozen(vm) || clearUp(vm);
    }
    if (wanted.filter(v -> KubeVirt.needsRerun(v, vmi)).isPresent()
        && !vms.setStatus(
                wanted.get(), StateChangeRequests.field(List.of(StateChangeRequests.START)))
            .ok()) {
      return false;
    }
    if (KubeVirt.isDeleting(vmi) || KubeVirt.isFinal(vmi)) {
      return stop(vm, vmi);
    }
    if (mayRun(wanted, vmi)) {
      return KubeVirt.isRunning(vmi) ? keepRunning(vm, vmi) : bringUp(vm, vmi);
    }
    return delete(vm, vmi);
  }

  private static boolean mayRun(
      Optional<GenericKubernetesResource> vm, GenericKubernetesResource vmi) {
    Optional<String> owner = KubeVirt.ownerVm(vmi);
    if (owner.isEmpty()) {
      return true;
    }
    return vm.filter(v -> v.getMetadata().getUid().equals(owner.get()))
        .filter(v -> !KubeVirt.isDeleting(v))
        .filter(v ->
            KubeVirt.desiredState(v) != DesiredState.STOP
                && !StateChangeRequests.of(v).stopsNext(vmi))
        .isPresent();
  }

  // --- start ---

  private boolean startIfWanted(VmKey key, Optional<GenericKubernetesResource> wanted)
      throws IOException, InterruptedException {
    boolean start =
        wanted
            .filter(v -> !KubeVirt.isDeleting(v))
            .filter(v ->
                KubeVirt.hasStartRequest(v)
                    || (KubeVirt.desiredState(v) == DesiredState.RUN && !KubeVirt.isLeftOff(v)))
            .isPresent();
    if (!start) {
      problems.clear(key);
      return true;
    }
    GenericKubernetesResource vm = wanted.orElseThrow();
    boolean halted = KubeVirt.desiredState(vm) == DesiredState.STOP;
    Response response = halted ? vms.switchOn(vm) : ClusterApi.await(instances.create(key, vm));
    if (response.ok() && !halted) {
      problems.clear(key);
      return bringUp(key, view.vmis.wrote(api.read(response, GenericKubernetesResource.class)));
    }
    if (response.refused()) {
      problem(key, vm, "FailedCreate", response.message(), "Stopped");
    }
    return false;
  }

  private boolean bringUp(VmKey key, GenericKubernetesResource vmi)
      throws IOException, InterruptedException {
    var disks = new ArrayList<Disk>();
    for (String name : KubeVirt.pvcs(vmi)) {
      Optional<PersistentVolumeClaim> claim = view.claims.get(key.namespace(), name);
      if (claim.isEmpty()) {
        String text = "PersistentVolumeClaim %s does not exist".formatted(name);
        return wait(key, vmi, "FailedPvcNotFound", text, "ErrorPvcNotFound");
      }
      Optional<PersistentVolume> volume = binder.volumeFor(claim.get());
      boolean isOfCdi = DataVolumes.isOfCdi(claim.get());
      // Otherwise only further disks are provisioned, because a guest cannot boot from a blank one.
      // A PVC of a consistency group stands for one that CDI fills without a populator.
      if (volume.isEmpty()
          && (isOfCdi || !disks.isEmpty() || Provisioner.group(claim.get()).isPresent())) {
        volume = provision(claim.get(), vmi, disks);
      }
      if (volume.isEmpty() && isOfCdi) {
        return awaitPopulation(key, vmi, name);
      }
      if (volume.isEmpty()) {
        String text = "PersistentVolumeClaim %s has no volume to bind to".formatted(name);
        return wait(key, vmi, "FailedBinding", text, "WaitingForVolumeBinding");
      }
      disks.add(new Disk(claim.get(), volume.get()));
    }
    Optional<Pod> pod = launcher.podOf(key, vmi);
    Optional<String> network =
        pod.isEmpty() ? new Multus(api).missingNetwork(vmi) : Optional.empty();
    if (network.isPresent()) {
      String text = "failed to locate network attachment definition " + network.get();
      wait(key, vmi, "FailedCreate", text, "Starting");
      return false;
    }
    List<Disk> local = disks.stream().filter(this::staysWithItsReplicas).toList();
    Optional<String> node =
        pod.flatMap(PodLauncher::nodeOf)
            .or(() -> picker.pick(vmi, existing(disks), existing(local)));
    if (node.isEmpty()) {
      String text = "no node takes it: not ready, tainted, or without a replica of its disks";
      if (pod.isPresent()) {
        scheduler.report(key, vmi, pod.get(), "Unschedulable", text);
      }
      return wait(key, vmi, "Unschedulable", text, "ErrorUnschedulable");
    }
    if (pod.filter(PodLauncher::isRunning).isPresent()
        && drbd.isPowered(node.get())
        && !attacher.isOpen(key, drbdDisks(disks), node.get())) {
      // The node has rebooted, and a launcher pod never starts twice.
      return ClusterApi.await(instances.setStatus(key, vmi, Map.of("phase", "Failed")));
    }
    return place(key, vmi, disks, pod, node.get());
  }

  /**
   * The VMs that a world begins with keep to the nodes of their layout, while one of those is on.
   * Their copies in a test have no layout.
   */
  private boolean staysWithItsReplicas(Disk disk) {
    return !Provisioner.allowsRemoteAccess(disk.volume())
        || (!Provisioner.isLinstorVolume(disk.volume())
            && !disk.volume().getMetadata().getLabels().containsKey(ApiGroups.TEST_LABEL)
            && picker.isOnAnyNode(existing(List.of(disk))));
  }

  private Optional<PersistentVolume> provision(
      PersistentVolumeClaim claim, GenericKubernetesResource vmi, List<Disk> others)
      throws IOException, InterruptedException {
    if (claim.getSpec().getVolumeName() == null && drbd instanceof DrbdWorld model) {
      // If the replicas of its other disks are on different nodes, it uses some over the network.
      List<Disk> local = others.stream().filter(this::staysWithItsReplicas).toList();
      Optional<String> node =
          picker
              .pick(vmi, existing(others), existing(others))
              .or(() -> picker.pick(vmi, existing(others), existing(local)));
      if (node.isPresent()) {
        new Provisioner(api, view, model).consume(claim, node.get());
      }
    }
    return binder.volumeFor(claim);
  }

  private boolean place(
      VmKey key, GenericKubernetesResource vmi, List<Disk> disks, Optional<Pod> known, String node)
      throws IOException, InterruptedException {
    List<CompletableFuture<Boolean>> bound =
        disks.stream().filter(d -> !VolumeBinder.isBound(d)).map(this::bind).toList();
    Optional<Pod> launched = known.isPresent() ? known : launcher.create(key, vmi);
    if (launched.isEmpty()) {
      return false;
    }
    Pod pod = launched.get();
    if (PodLauncher.nodeOf(pod).isEmpty()) {
      problems.clear(key);
      if (!scheduler.bind(key, vmi, pod, node) || hosts.isBooting(node)) {
        return false;
      }
    }
    Optional<String> refusal = attacher.attach(key, disks, node);
    if (refusal.isEmpty()) {
      refusal = attacher.open(key, drbdDisks(disks), node);
    }
    if (refusal.isPresent()) {
      wait(key, vmi, "FailedAttachVolume", refusal.get(), "Starting");
      return false;
    }
    List<CompletableFuture<Boolean>> writes = new ArrayList<>(attacher.markAttached(disks, node));
    if (isStartingContainers(key, vmi, disks, node)) {
      return all(writes);
    }
    writes.add(launcher.markRunning(pod));
    if (!KubeVirt.phase(vmi).equals("Scheduled")) {
      writes.add(instances.setNode(key, vmi, node));
    }
    writes.addAll(bound);
    if (!all(writes)) {
      return false;
    }
    attacher.used(key, disks, node);
    attacher.boot(key, pod.getMetadata().getName(), disks, node);
    return boot(key, vmi, node);
  }

  /**
   * A kubelet opens a pod's disks, and then needs seconds to start its containers. The sandbox
   * skips that time unless another Primary makes it matter.
   */
  private boolean isStartingContainers(
      VmKey key, GenericKubernetesResource vmi, List<Disk> disks, String node) {
    return drbd instanceof DrbdWorld model
        && existing(disks).stream().anyMatch(resource -> model.seesPrimary(node, resource))
        && !isDue(key, vmi, "start", CONTAINER_START);
  }

  /** Binding takes two round trips of its own, beside those of the pod and the attachments. */
  private CompletableFuture<Boolean> bind(Disk disk) {
    var done = new CompletableFuture<Boolean>();
    Thread.ofVirtual()
        .start(() -> {
          try {
            done.complete(binder.bind(disk));
          } catch (IOException | InterruptedException | RuntimeException e) {
            done.completeExceptionally(e);
          }
        });
    return done;
  }

  private boolean boot(VmKey key, GenericKubernetesResource vmi, String node)
      throws IOException, InterruptedException {
    waiting.remove(key);
    problems.clear(key);
    if (!isDue(key, vmi, "boot", delays.vmBoot())) {
      return true;
    }
    var status = new HashMap<String, Object>();
    status.put("phase", "Running");
    status.put("nodeName", node);
    status.put(
        "conditions",
        VmInstances.reportsAddresses(vmi) ? List.of(READY, AGENT_ANSWERS) : List.of(READY));
    status.put("interfaces", VmInstances.interfaces(vmi));
    boolean done = ClusterApi.await(instances.setStatus(key, vmi, status));
    if (done) {
      due.remove(vmi.getMetadata().getUid() + "/boot");
    }
    return done;
  }

  private boolean keepRunning(VmKey key, GenericKubernetesResource vmi)
      throws IOException, InterruptedException {
    waiting.remove(key);
    problems.clear(key);
    String node = Objects.requireNonNullElse(KubeVirt.nodeName(vmi), "");
    if (hosts.areUnreachable(node)) {
      return !KubeVirt.isReady(vmi)
          || ClusterApi.await(
              instances.setStatus(key, vmi, Map.of("conditions", List.of(NODE_NOT_READY))));
    }
    if (launcher.isDeleting(key, vmi)) {
      return delete(key, vmi);
    }
    Optional<GenericKubernetesResource> migration = migrations.of(key);
    if (migration.isPresent() && hasGuest(key, vmi)) {
      return migrate(key, vmi, migration.get());
    }
    if (!launcher.deleteOthers(key, vmi) || !attacher.detachElsewhere(key, node)) {
      return false;
    }
    if (hasGuest(key, vmi)) {
      if (KubeVirt.hasNewAgent(vmi)) {
        return ClusterApi.await(
            instances.setStatus(key, vmi, Map.of("conditions", List.of(READY, AGENT_ANSWERS))));
      }
      Optional<GenericKubernetesResource> vm = view.vms.get(key.namespace(), key.name());
      return vm.isEmpty() || hotplugs.reconcile(key, vm.get(), vmi, disks(key, vmi), node);
    }
    return ClusterApi.await(instances.setStatus(key, vmi, Map.of("phase", "Failed")));
  }

  private boolean migrate(
      VmKey key, GenericKubernetesResource vmi, GenericKubernetesResource migration)
      throws IOException, InterruptedException {
    List<Disk> disks = disks(key, vmi);
    List<Disk> local =
        disks.stream().filter(d -> !Provisioner.allowsRemoteAccess(d.volume())).toList();
    return migrations.advance(
        migration,
        vmi,
        disks,
        drbdDisks(disks),
        picker.pick(vmi, existing(disks), existing(local)));
  }

  /** A Running VMI with closed devices has lost its guest, because its node lost power. */
  private boolean hasGuest(VmKey key, GenericKubernetesResource vmi) {
    String node = Objects.requireNonNullElse(KubeVirt.nodeName(vmi), "");
    return attacher.isOpen(key, drbdDisks(disks(key, vmi)), node);
  }

  private List<Disk> disks(VmKey key, GenericKubernetesResource vmi) {
    List<String> pending = HotplugPlayer.pendingPvcs(vmi);
    return KubeVirt.pvcs(vmi).stream()
        .filter(name -> !pending.contains(name))
        .flatMap(name -> view.claims.get(key.namespace(), name).stream())
        .flatMap(claim -> binder.volumeFor(claim).map(volume -> new Disk(claim, volume)).stream())
        .toList();
  }

  // --- stop ---

  private boolean delete(VmKey key, GenericKubernetesResource vmi)
      throws IOException, InterruptedException {
    Response response =
        ClusterApi.await(
            api.delete(KubeVirt.vmiPath(key.namespace(), key.name()), vmi.getMetadata().getUid()));
    if (!response.ok()) {
      if (response.missing()) {
        view.vmis.deleted(vmi);
      }
      return false;
    }
    GenericKubernetesResource now = api.read(response, GenericKubernetesResource.class);
    if (!"VirtualMachineInstance".equals(now.getKind())) {
      // A Status object: there was no finalizer, so it is gone already.
      view.vmis.deleted(vmi);
      return false;
    }
    return stop(key, view.vmis.wrote(now));
  }

  private boolean stop(VmKey key, GenericKubernetesResource vmi)
      throws IOException, InterruptedException {
    waiting.remove(key);

    boolean shutsDown = KubeVirt.isRunning(vmi) && !launcher.isKilled(key);
    if (shutsDown && KubeVirt.hangs(vmi) && hasGuest(key, vmi)) {
      return true;
    }
    Duration grace = shutsDown ? delays.vmStop() : Duration.ZERO;
    if (!isDue(key, vmi, "stop", grace) || staysFrozen(key)) {
      return true;
    }
    if (!KubeVirt.isDeleting(vmi)) {
      return delete(key, vmi);
    }
    if (launcher.isStuck(key)) {
      return launcher.deleteAll(key);
    }
    Map<String, String> ended = Map.of("phase", shutsDown ? "Succeeded" : "Failed");
    boolean gone =
        (KubeVirt.isFinal(vmi) || ClusterApi.await(instances.setStatus(key, vmi, ended)))
            && instances.setFinalizers(key, vmi, List.of(KubeVirt.POD_FINALIZER))
            && launcher.deleteAll(key)
            && instances.setFinalizers(key, vmi, List.of());
    if (!gone) {
      return false;
    }
    due.keySet().removeIf(step -> step.startsWith(vmi.getMetadata().getUid()));
    later.requeue(key, Duration.ZERO);
    return clearUp(key);
  }

  /** Ends the guest if DRBD lets it. Otherwise the next change of a resource repeats this. */
  private boolean staysFrozen(VmKey key) {
    waiting.add(key);
    boolean ended = attacher.closeAll(key, !launcher.isKilled(key));
    if (ended) {
      waiting.remove(key);
    }
    return !ended;
  }

  /** Pod first, then attachments; false when something is left. */
  private boolean clearUp(VmKey key) throws IOException, InterruptedException {
    return launcher.deleteAll(key) && attacher.detachAll(key);
  }

  // --- small parts ---

  private boolean isDue(VmKey key, GenericKubernetesResource vmi, String step, Duration delay) {
    if (delay.isZero()) {
      return true;
    }
    String id = vmi.getMetadata().getUid();
    long now = System.nanoTime();
    String stepId = id + "/" + step;
    long at = due.computeIfAbsent(stepId, _ -> now + delay.toNanos());
    if (at - now <= 0) {
      return true;
    }
    later.requeue(key, Duration.ofNanos(at - now));
    return false;
  }

  private boolean awaitPopulation(VmKey key, GenericKubernetesResource object, String dataVolume) {
    return wait(
        key,
        object,
        "NotAllDVsReady",
        "DataVolume %s is not ready".formatted(dataVolume),
        "Provisioning");
  }

  private boolean wait(
      VmKey key, GenericKubernetesResource vmi, String reason, String message, String printable) {
    waiting.add(key);
    problem(key, vmi, reason, message, printable);
    return true;
  }

  private void problem(
      VmKey key,
      GenericKubernetesResource object,
      String reason,
      String message,
      String printable) {
    problems.set(key, object.getMetadata().getUid(), new Problem(reason, message, printable));
  }

  private List<String> existing(List<Disk> disks) {
    List<DrbdVolume> volumes = VolumeAttacher.volumes(disks);
    return volumes.stream().map(DrbdVolume::resource).distinct().filter(drbd::exists).toList();
  }

  /** Volumes without a DRBD resource in this world are plain disks: they just attach. */
  private List<Disk> drbdDisks(List<Disk> disks) {
    return disks.stream()
        .filter(d -> Disk.drbd(d.volume()).filter(v -> drbd.exists(v.resource())).isPresent())
        .toList();
  }

  private static boolean all(List<CompletableFuture<Boolean>> calls)
      throws IOException, InterruptedException {
    boolean all = true;
    for (CompletableFuture<Boolean> call : calls) {
      all &= ClusterApi.await(call);
    }
    return all;
  }
}
