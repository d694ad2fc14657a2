package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.sandbox.kubernetes.api.PodLogs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Simulates KubeVirt, CDI, CSI, the node controller and DRBD's agents on one cluster. An event only
 * identifies the object to reconcile; all decisions follow from the current state.
 */
public final class WorkloadPlayers implements AutoCloseable {

  /** An annotation of a VMI: while it is there its guest does not shut down. */
  public static final String HANGS = "sandbox.siterecovery.trilio.io/hangs";

  /** On a Namespace: the commands of its Jobs run on this machine, with the sandbox's rights. */
  public static final String RUNS_JOBS = "sandbox.siterecovery.trilio.io/run-jobs";

  /** VMI annotation that gives its guest a working guest agent. */
  public static final String AGENT = "sandbox.siterecovery.trilio.io/guest-agent";

  /**
   * With the name of an interface appended, a VMI label: the guest has this static address there,
   * or none if the value is {@code dhcp}. It also has a guest agent, which reports that.
   */
  public static final String ADDRESS = "sandbox.siterecovery.trilio.io/address-";

  /** On the Namespace kube-system: the cluster has Multus's CRD, but Multus does not run. */
  public static final String WITHOUT_MULTUS = "sandbox.siterecovery.trilio.io/without-multus";

  /** VMI annotation: its guest ends a freeze before a snapshot is done, as Windows does. */
  public static final String THAWS_EARLY = "sandbox.siterecovery.trilio.io/thaws-early";

  /** On a DataVolume: while it is {@code held} or {@code failing}, CDI does not finish. */
  public static final String POPULATION = "sandbox.siterecovery.trilio.io/population";

  private static final Logger log = LoggerFactory.getLogger(WorkloadPlayers.class);

  /**
   * Limit for VMs in work at once, so that their parallel calls fit into the streams of one
   * connection.
   */
  private static final int VMS_AT_ONCE = 16;

  /** After the return of a site, the pods of KubeVirt and CSI need this time to start. */
  private static final Duration CONTROLLERS_START = Duration.ofSeconds(5);

  private static final int PROBE_SECONDS = 2;
  private static final int FULL_PASS_SECONDS = 30;

  private final String site;
  private final DrbdHosts drbd;
  private final List<String> machines;
  private final ClusterApi api;
  private final ClusterView view;
  private final VmPlayer vmPlayer;
  private final WorkQueue vms;
  private final WorkQueue statuses;
  private final WorkQueue storage;
  private final WorkQueue nodes;
  private final WorkQueue jobs;
  private final WorkQueue endpoints;
  private final WorkQueue fills;
  private final GuestConsoles consoles;
  private final LinstorCsi csi;
  private final JobPlayer jobPlayer;
  private final QuorumTaints taints;
  private final Optional<CdiPlayer> cdi;
  private final DrbdHosts.Listener hardware = new Hardware();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("players").factory());
  private volatile Optional<VmSnapshotPlayer> snapshots = Optional.empty();
  private volatile Optional<GroupSnapshotPlayer> groupSnapshots = Optional.empty();
  private boolean responded = true;
  private volatile long actsFrom = System.nanoTime();
  private volatile long virtApiFrom = System.nanoTime();

  private WorkloadPlayers(
      String site, String kubeconfig, DrbdHosts drbd, Delays delays, List<String> machines) {
    this.site = site;
    this.drbd = drbd;
    this.machines = List.copyOf(machines);
    api = new ClusterApi(kubeconfig);
    view = new ClusterView(api.client(), new Changes());
    var binder = new VolumeBinder(api, view);
    var problems = new VmProblems(api, this::status);
    consoles = new GuestConsoles(drbd);
    csi = new LinstorCsi(api, view);
    vmPlayer =
        new VmPlayer(
            api, view, drbd, delays, machines, binder, problems, consoles, csi, this::later);
    fills =
        new WorkQueue(
            "fills",
            2,
            timer,
            drbd instanceof DrbdWorld model
                ? new FillPodPlayer(site, this.machines, api, view, model, binder)
                : _ -> true);
    vms = new WorkQueue("vms", VMS_AT_ONCE, timer, this::enqueueVm);
    statuses = new WorkQueue("statuses", 4, timer, new VmStatusPlayer(api, view, problems));
    storage = new WorkQueue("storage", 4, timer, new StorageWork(binder));
    taints = new QuorumTaints(api, view, drbd, this.machines);
    nodes = new WorkQueue("nodes", 2, timer, new NodePlayer(site, api, view, drbd));
    cdi =
        drbd instanceof DrbdWorld world
            ? Optional.of(new CdiPlayer(api, view, world, this.machines, timer))
            : Optional.empty();
    jobPlayer = new JobPlayer(api, view);
    jobs = new WorkQueue("jobs", 2, timer, jobPlayer);
    endpoints = new WorkQueue("endpoints", 2, timer, new EndpointPlayer(api, view));
  }

  /**
   * Returns immediately. The simulators start once the cluster has been read, and run until closed.
   *
   * @param site the name the DRBD world knows this cluster's nodes under
   * @param kubeconfig the text of a kubeconfig for the simulators' own user
   * @param nodes the machines of this cluster, all known to {@code drbd}
   */
  public static WorkloadPlayers start(
      String site, String kubeconfig, DrbdHosts drbd, Delays delays, List<String> nodes) {
    var players = new WorkloadPlayers(site, kubeconfig, drbd, delays, nodes);
    players.begin();
    return players;
  }

  /** Installs KubeVirt's CRDs and waits until they are served. */
  public static void installCrds(String kubeconfig) {
    try (var api = new ClusterApi(kubeconfig)) {
      KubeVirtCrds.install(api);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while installing KubeVirt's CRDs", e);
    }
  }

  /**
   * Simulates virt-api behind an embedded API server: KubeVirt's subresources and webhooks. Also
   * serves the guests' console logs.
   */
  public void serveVirtApi(KubernetesApiServer server) {
    BooleanSupplier isUp = () -> System.nanoTime() - virtApiFrom >= 0;
    server.serve("apis/subresources.kubevirt.io/v1", new VirtApi(api, isUp));
    server.serveLogs(consoles);
    server.admitBy(new VirtWebhooks(isUp));
  }

  /** The guests' console logs, for the kubelets of a real API server. */
  public PodLogs logs() {
    return consoles;
  }

  /** Installs a VolumeSnapshotClass, and takes VirtualMachineSnapshots through LINSTOR. */
  public void serveSnapshots(LinstorRest linstor) {
    try {
      VmSnapshotPlayer.install(api);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while installing the snapshot API", e);
    }
    snapshots = Optional.of(new VmSnapshotPlayer(api, view, linstor, timer));
    groupSnapshots = Optional.of(new GroupSnapshotPlayer(api, view, linstor, timer));
  }

  /** Installs LINSTOR's CSI driver. From then on, its volumes are attached only while it works. */
  public void installCsiDriver(LinstorRest linstor) {
    try {
      csi.install(linstor, machines);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while installing the CSI driver", e);
    }
  }

  /** Takes virt-api down for a time from now, as after a power cut. Zero ends an outage. */
  public void interruptVirtApi(Duration outage) {
    virtApiFrom = System.nanoTime() + outage.toNanos();
  }

  /**
   * Limits the rate of KubeVirt's client.
   *
   * @param burst calls without a delay after a pause
   */
  public void pace(int callsPerSecond, int burst) {
    api.pace(new ClientRateLimiter(callsPerSecond, burst));
  }

  @Override
  public void close() {
    drbd.removeListener(hardware);
    timer.shutdownNow();
    List.of(vms, statuses, storage, nodes, jobs, endpoints, fills).forEach(WorkQueue::close);
    jobPlayer.close();
    cdi.ifPresent(CdiPlayer::close);
    snapshots.ifPresent(VmSnapshotPlayer::close);
    groupSnapshots.ifPresent(GroupSnapshotPlayer::close);
    view.close();
    api.close();
  }

  private void begin() {
    drbd.addListener(hardware);
    machines.forEach(nodes::add);
    var _ =
        view.start()
            .thenRun(() -> {
              List.of(vms, statuses, storage, nodes, jobs, endpoints, fills)
                  .forEach(WorkQueue::open);
              cdi.ifPresent(CdiPlayer::start);
              log.atInfo().addKeyValue("site", site).log("simulators started");
            });
    every(1, consoles::tick);
    every(PROBE_SECONDS, this::probe);
    every(FULL_PASS_SECONDS, this::fullPass);
    every(QuorumTaints.EVERY_SECONDS, taints::reconcile);
  }

  /**
   * Restarts the informers when the API server is reachable again, because their backoff grows to
   * 30 seconds.
   */
  private void probe() {
    var _ =
        api.get("/readyz")
            .handle((response, failure) -> {
              boolean now = failure == null && response.ok();
              if (now && !responded) {
                log.atInfo().addKeyValue("site", site).log("the API server is reachable again");
                view.restart();
                cdi.ifPresent(CdiPlayer::restart);
                snapshots.ifPresent(VmSnapshotPlayer::restart);
                groupSnapshots.ifPresent(GroupSnapshotPlayer::restart);
              }
              responded = now;
              return now;
            });
  }

  private void fullPass() {
    view.forgetOld();
    view.vms.all().forEach(this::virtualMachine);
    view.vmis.all().forEach(this::virtualMachine);
    view.pods.all().forEach(this::launcherPod);
    view.attachments.all().forEach(this::attachment);
    machines.forEach(nodes::add);
  }

  private void every(int seconds, Runnable task) {
    var _ =
        timer.scheduleWithFixedDelay(
            () -> {
              try {
                task.run();
              } catch (RuntimeException e) {
                log.atError().setCause(e).log("periodic work failed");
              }
            },
            seconds,
            seconds,
            TimeUnit.SECONDS);
  }

  private void virtualMachine(HasMetadata object) {
    enqueue(new VmKey(object.getMetadata().getNamespace(), object.getMetadata().getName()));
  }

  private void launcherPod(Pod pod) {
    String vm = pod.getMetadata().getLabels().get(KubeVirt.VM_LABEL);
    if (vm != null) {
      vms.add(new VmKey(pod.getMetadata().getNamespace(), vm).toString());
    }
  }

  private void attachment(VolumeAttachment attachment) {
    VolumeAttacher.vmOf(attachment).ifPresent(vm -> vms.add(vm.toString()));
  }

  private void enqueue(VmKey vm) {
    vms.add(vm.toString());
    status(vm);
  }

  private void status(VmKey vm) {
    statuses.add(vm.toString());
  }

  private boolean enqueueVm(String vm) throws IOException, InterruptedException {
    long early = actsFrom - System.nanoTime();
    if (early > 0) {
      vms.addAfter(vm, Duration.ofNanos(early));
      return true;
    }
    return vmPlayer.reconcile(vm);
  }

  private void later(VmKey vm, Duration delay) {
    if (delay.isZero()) {
      vms.add(vm.toString());
    } else {
      vms.addAfter(vm.toString(), delay);
    }
  }

  private void enqueueWaiting() {
    vmPlayer.waiting().forEach(vm -> vms.add(vm.toString()));
  }

  private final class Changes implements ClusterView.Changes {
    @Override
    public void virtualMachine(HasMetadata vmOrVmi) {
      WorkloadPlayers.this.virtualMachine(vmOrVmi);
      endpoints.add(vmOrVmi.getMetadata().getNamespace());
    }

    @Override
    public void migration(GenericKubernetesResource migration) {
      vms.add(MigrationPlayer.vmOf(migration).toString());
    }

    @Override
    public void service(Service service) {
      endpoints.add(service.getMetadata().getNamespace());
    }

    @Override
    public void launcherPod(Pod pod) {
      WorkloadPlayers.this.launcherPod(pod);
    }

    @Override
    public void otherPod(Pod pod) {
      if (LinstorCsi.isOfDriver(pod)) {
        enqueueWaiting();
        view.attachments.all().forEach(WorkloadPlayers.this::attachment);
      }
      fills.add(pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName());
    }

    @Override
    public void claim(PersistentVolumeClaim claim) {
      storage.add(
          "claim " + claim.getMetadata().getNamespace() + "/" + claim.getMetadata().getName());
      String volume = claim.getSpec().getVolumeName();
      if (volume != null) {
        storage.add("volume " + volume);
      }
      enqueueWaiting();
    }

    @Override
    public void volume(PersistentVolume volume) {
      storage.add("volume " + volume.getMetadata().getName());
      enqueueWaiting();
    }

    @Override
    public void attachment(VolumeAttachment attachment) {
      WorkloadPlayers.this.attachment(attachment);
    }

    @Override
    public void job(Job job) {
      jobs.add(job.getMetadata().getNamespace() + "/" + job.getMetadata().getName());
    }

    @Override
    public void node(Node node) {
      if (machines.contains(node.getMetadata().getName())) {
        nodes.add(node.getMetadata().getName());
        enqueueWaiting();
        if (!drbd.isPowered(node.getMetadata().getName())) {
          // A player that has been given up releases its VMs.
          fullPass();
        }
      }
    }
  }

  private final class Hardware implements DrbdHosts.Listener {
    @Override
    public void resourceChanged(String resource) {
      enqueueWaiting();
    }

    @Override
    public void powerChanged(String node) {
      if (machines.contains(node)) {
        if (machines.stream().filter(drbd::isPowered).allMatch(node::equals)) {
          actsFrom = System.nanoTime() + CONTROLLERS_START.toNanos();
        }
        nodes.add(node);
        fullPass();
      }
      enqueueWaiting();
    }
  }

  /** Keys are {@code claim <namespace>/<name>} and {@code volume <name>}. */
  private final class StorageWork implements WorkQueue.Work {
    private final VolumeBinder binder;

    StorageWork(VolumeBinder binder) {
      this.binder = binder;
    }

    @Override
    public boolean reconcile(String key) throws IOException, InterruptedException {
      String name = key.substring(key.indexOf(' ') + 1);
      if (key.startsWith("volume ")) {
        Optional<PersistentVolume> volume = view.volumes.get(null, name);
        return volume.isEmpty()
            || (binder.reconcileVolume(volume.get())
                && (!(drbd instanceof DrbdWorld model)
                    || new Provisioner(api, view, model).reconcile(volume.get())));
      }
      VmKey claim = VmKey.parse(name);
      Optional<PersistentVolumeClaim> found = view.claims.get(claim.namespace(), claim.name());
      return found.isEmpty() || binder.reconcilePvc(found.get());
    }
  }
}
