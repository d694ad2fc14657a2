package io.siterecovery.simulator.world;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** KubeVirt on one cluster, with its launcher pods and the attachments of their volumes. */
public final class KubeVirt {

  private static final long WRITES = 400 * EventQueue.MILLI;

  /** virt-launcher exits if its guest has not started after about this time. */
  private static final long LAUNCHER_TIMEOUT = 300 * EventQueue.SECOND;

  /**
   * The least time in which a kubelet that has opened a pod's disks starts its containers and
   * reports them. The model skips it where no other Primary makes it matter.
   */
  private static final long CONTAINER_START = EventQueue.SECOND;

  private final ApiServer server;
  private final Scheduler scheduler;
  private final Volumes volumes;
  private final Map<String, Machine> machines = new TreeMap<>();
  private final Map<String, DrbdResource> resources;
  private final Map<String, Guest> guests = new TreeMap<>();
  private final Map<String, Boolean> powerSetByUsers = new TreeMap<>();
  private final GuestObjects objects;
  private final EventQueue events;
  private final RandomSource random;
  private final RunTrace trace;
  private final Map<String, Long> lastRun = new TreeMap<>();
  private final Map<String, Long> lastReady = new TreeMap<>();
  private final Set<String> denied = new HashSet<>();
  private final Set<String> nodesOn;
  private int pods;
  private long gaveUpAt = Long.MIN_VALUE;
  private double stubborn;

  KubeVirt(
      ApiServer server,
      List<String> nodes,
      List<Machine> machines,
      Map<String, DrbdResource> resources,
      EventQueue events,
      RandomSource random,
      RunTrace trace) {
    this.server = server;
    this.scheduler = new Scheduler(server, nodes);
    this.nodesOn = new HashSet<>(nodes);
    this.volumes = new Volumes(server, events);
    machines.forEach(m -> this.machines.put(m.toString(), m));
    this.resources = resources;
    this.events = events;
    this.random = random;
    this.trace = trace;
    this.objects = new GuestObjects(server, volumes, events, random);
    server.listen(this::onChange);
  }

  /** Sets the share of guests that ignore a request to shut down for minutes. */
  public void stubborn(double share) {
    stubborn = share;
  }

  Scheduler scheduler() {
    return scheduler;
  }

  Volumes volumes() {
    return volumes;
  }

  public Stream<Guest> guests() {
    return guests.values().stream();
  }

  public Optional<Guest> guest(Machine machine) {
    return Optional.ofNullable(guests.get(machine.toString()));
  }

  /** Whether the VM has started at that time or later. */
  public boolean hasRunSince(Machine machine, long micros) {
    return lastRun.getOrDefault(machine.toString(), -1L) >= micros;
  }

  /** The time of the VM's last start; negative if it never ran. */
  public long lastRun(Machine machine) {
    return lastRun.getOrDefault(machine.toString(), -1L);
  }

  /**
   * Whether the VM was ready at that time or later, or the API still shows it as ready because no
   * update arrived.
   */
  public boolean hasBeenReadySince(Machine machine, long micros) {
    return guest(machine).filter(g -> g.isReady() || g.diedReady).isPresent()
        || lastReady.getOrDefault(machine.toString(), -1L) >= micros;
  }

  /** Lets the VM run from the beginning of the schedule. */
  void runsAlready(Machine machine) {
    reconcile(machine.toString());
    Guest guest = guests.get(machine.toString());
    if (guest != null) {
      objects.attach(guest);
      open(guest);
    }
  }

  private void onChange(ApiServer.Change change) {
    ResourceKind kind = change.key().kind();
    String vm = change.key().namespace() + "/" + change.key().name();
    if (kind.equals(ResourceKind.VIRTUAL_MACHINE)) {
      Stored now = change.now();
      Stored before = change.before();
      if (now != null && !machines.containsKey(vm) && isCopy(now)) {
        machines.put(vm, copied(now));
      }
      boolean starts = now != null && !Admission.halted(now.tree());
      boolean ran = before != null && !Admission.halted(before.tree());
      if (starts != ran) {
        powerSetByUsers.put(vm, change.author().human());
      }
      soon(vm);
    } else if (kind.equals(ResourceKind.VIRTUAL_MACHINE_INSTANCE) && change.author().human()) {
      soon(vm);
    }
  }

  private static boolean isCopy(Stored vm) {
    return !vm.text("metadata", "labels", ApiGroups.TEST_LABEL).isEmpty();
  }

  /** A VM that a test failover has made. */
  private static Machine copied(Stored vm) {
    List<String> claims =
        vm.at("spec", "template", "spec", "volumes").findValuesAsText("claimName");
    return new Machine(vm.key().namespace(), vm.key().name(), claims, true, null);
  }

  private void soon(String vm) {
    events.after(random.around(15 * EventQueue.MILLI), () -> reconcile(vm));
  }

  private void reconcile(String vm) {
    Machine machine = machines.get(vm);
    if (machine == null) {
      return;
    }
    Optional<Stored> definition =
        server.get(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name());
    boolean wanted =
        definition.filter(d -> !d.deleting() && !Admission.halted(d.tree())).isPresent();
    Optional<Stored> instance = instance(machine);
    if (wanted && instance.isEmpty() && !guests.containsKey(vm)) {
      create(machine);
    } else if (instance.isPresent() && (!wanted || instance.get().deleting())) {
      stop(machine, instance.get());
    } else if (instance.isPresent() && !guests.containsKey(vm)) {
      place(machine, instance.get());
    } else if (instance.isEmpty()
        && !guests.containsKey(vm)
        && definition.filter(Stored::deleting).isPresent()) {
      server.update(
          Author.KUBEVIRT,
          definition.get().key(),
          tree -> ((ObjectNode) tree.get("metadata")).remove("finalizers"));
    }
  }

  private Optional<Stored> instance(Machine machine) {
    return server.get(ResourceKind.VIRTUAL_MACHINE_INSTANCE, machine.namespace(), machine.name());
  }

  private void create(Machine machine) {
    ObjectNode vmi =
        Objects.object(ResourceKind.VIRTUAL_MACHINE_INSTANCE, machine.namespace(), machine.name());
    ((ObjectNode) vmi.get("metadata")).putArray("finalizers").add("foregroundDelete");
    machine
        .claims()
        .forEach(claim ->
            vmi.withArray("/spec/volumes")
                .addObject()
                .putObject("persistentVolumeClaim")
                .put("claimName", claim));
    vmi.putObject("status").put("phase", "Pending");
    Stored created;
    try {
      created = server.create(Author.KUBEVIRT, ResourceKind.VIRTUAL_MACHINE_INSTANCE, vmi);
    } catch (KubernetesFailure refused) {
      events.after(random.around(3 * EventQueue.SECOND), () -> reconcile(machine.toString()));
      return;
    }
    place(machine, created);
  }

  private List<String> tolerated(Machine machine) {
    return server
        .get(ResourceKind.VIRTUAL_MACHINE, machine.namespace(), machine.name())
        .map(vm -> vm.at("spec", "template", "spec", "tolerations").findValuesAsText("key"))
        .orElse(List.of());
  }

  /** Starts the VMI on a node. If no node accepts it, it waits and is tried again. */
  private void place(Machine machine, Stored created) {
    Map<String, DrbdResource> disks = disks(machine);
    List<String> able =
        disks.size() < machine.claims().size()
            ? List.of()
            : scheduler.eligibleNodes(disks.values(), tolerated(machine));
    // virt-controller, which creates the pod, is a pod on one of the nodes itself.
    if (able.isEmpty() || nodesOn.isEmpty()) {
      events.after(EventQueue.SECOND, () -> reconcile(machine.toString()));
      return;
    }
    String node = random.of(able);
    if (server.admission().deniesStart(machine, node)) {
      if (denied.add(created.uid())) {
        trace.log("kubevirt", () -> "the start guard holds " + machine + "@" + node);
      }
      events.after(EventQueue.SECOND, () -> reconcile(machine.toString()));
      return;
    }
    String pod = "virt-launcher-" + machine.name() + "-" + ++pods;
    Guest guest =
        new Guest(
            machine,
            server.name(),
            node,
            created.uid(),
            pod,
            powerSetByUsers.getOrDefault(machine.toString(), false),
            disks);
    guests.put(machine.toString(), guest);
    trace.log("kubevirt", () -> server.name() + ": creates VMI " + guest);
    objects.createPod(guest);
    events.after(
        random.around(20 * EventQueue.MILLI),
        () -> {
          if (starting(guest)) {
            objects.attach(guest);
            events.after(random.around(30 * EventQueue.MILLI), () -> open(guest));
          }
        });
  }

  /** The disks of a VM by claim, without claims that are not bound. */
  private Map<String, DrbdResource> disks(Machine machine) {
    Map<String, DrbdResource> disks = new TreeMap<>();
    for (String claim : machine.claims()) {
      volumes.behind(machine, claim).map(resources::get).ifPresent(disk -> disks.put(claim, disk));
    }
    return disks;
  }

  private boolean starting(Guest guest) {
    return !guest.stopping && !guest.off;
  }

  private void open(Guest guest) {
    if (!starting(guest) || guest.running) {
      return;
    }
    for (String claim : guest.machine.claims()) {
      if (!guest.disk(claim).isOn(guest.node)) {
        // LINSTOR has not added the diskless node yet.
        events.after(EventQueue.SECOND, () -> open(guest));
        return;
      }
      Replica device = guest.disk(claim).on(guest.node);
      if (device.resource.open(device)) {
        if (!guest.devices.contains(device)) {
          guest.devices.add(device);
        }
      } else {
        trace.log("kubevirt", () -> guest + " cannot open " + device);
        events.after(random.around(2 * EventQueue.SECOND), () -> open(guest));
        return;
      }
    }
    long deadline = events.micros() + LAUNCHER_TIMEOUT;
    if (guest.devices.stream().anyMatch(device -> device.resource.primaryCount() > 1)) {
      events.after(CONTAINER_START, () -> boot(guest, deadline));
    } else {
      boot(guest, deadline);
    }
  }

  /** The pod holds the disks open while it waits. */
  private void boot(Guest guest, long deadline) {
    if (!starting(guest) || guest.running) {
      return;
    }
    if (scheduler.deniesBoot(guest.node, tolerated(guest.machine))
        || server.admission().deniesBoot(guest.machine, guest.node)) {
      Runnable next =
          events.micros() < deadline ? () -> boot(guest, deadline) : () -> giveUp(guest);
      events.after(EventQueue.SECOND, next);
      return;
    }
    guest.running = true;
    guest.hasRun = true;
    guest.devices.forEach(d -> guest.startedFrom.put(d.resource, d.readable()));
    lastRun.put(guest.machine.toString(), events.micros());
    trace.log("kubevirt", () -> guest + " runs");
    guest.ready = guest.machine.boot() == null;
    objects.showPhase(guest, "Running");
    if (!guest.ready) {
      events.after(timeToReady(), () -> ready(guest));
    }
    objects.podRuns(guest);
    objects.showStatus(guest, "Running");
    writes(guest);
  }

  private void giveUp(Guest guest) {
    gaveUpAt = events.micros();
    off(guest);
  }

  /** Whether a launcher has ended at that time or later because its guest was denied. */
  public boolean hasGivenUpSince(long micros) {
    return gaveUpAt >= micros;
  }

  /** Some guests need half a minute until their readiness probe succeeds. */
  private long timeToReady() {
    return random.chance(0.1)
        ? random.between(5, 40) * EventQueue.SECOND
        : random.around(300 * EventQueue.MILLI);
  }

  private void ready(Guest guest) {
    if (guest.isRunning()) {
      guest.ready = true;
      trace.log("kubevirt", () -> guest + " is ready");
      objects.showPhase(guest, "Running");
    }
  }

  private void writes(Guest guest) {
    if (!guest.off) {
      guest.devices.forEach(d -> d.resource.write(d));
      events.after(WRITES, () -> writes(guest));
    }
  }

  /** Ends the guest's instance. A VM that is still set to run gets a new one. */
  void evict(Guest guest) {
    instance(guest.machine).ifPresent(instance -> stop(guest.machine, instance));
  }

  private void stop(Machine machine, Stored instance) {
    if (!instance.deleting()) {
      server.delete(Author.KUBEVIRT, instance.key(), null);
    }
    Guest guest = guests.get(machine.toString());
    if (guest == null) {
      server.update(
          Author.KUBEVIRT,
          instance.key(),
          tree -> ((ObjectNode) tree.get("metadata")).remove("finalizers"));
      return;
    }
    if (guest.stopping) {
      return;
    }
    recordReady(guest);
    guest.stopping = true;
    // A guest that has never booted cannot ignore a shutdown request.
    guest.stubborn = random.chance(stubborn) && guest.hasRun;
    long shutdown =
        guest.stubborn
            ? random.between(100, 500) * EventQueue.SECOND
            : random.around(200 * EventQueue.MILLI);
    trace.log(
        "kubevirt", () -> guest + " is told to shut down and takes " + shutdown / 1000 + " ms");
    objects.showStatus(guest, "Stopping");
    events.after(shutdown, () -> off(guest));
  }

  private void off(Guest guest) {
    if (guest.off) {
      return;
    }
    if (guest.isBlocked()) {
      events.after(WRITES, () -> off(guest));
      return;
    }
    recordReady(guest);
    guest.off = true;
    guest.running = false;
    guest.devices.forEach(d -> d.resource.close(d));
    trace.log("kubevirt", () -> guest + " is off");
    events.after(
        random.around(10 * EventQueue.MILLI),
        () -> {
          objects.showPhase(guest, "Succeeded");
          events.after(random.around(20 * EventQueue.MILLI), () -> podGone(guest));
          events.after(random.around(40 * EventQueue.MILLI), () -> detached(guest));
        });
  }

  private void recordReady(Guest guest) {
    if (guest.isReady()) {
      lastReady.put(guest.machine.toString(), events.micros());
    }
  }

  private void podGone(Guest guest) {
    objects.removePod(guest);
    guest.podGone = true;
    events.after(random.around(10 * EventQueue.MILLI), () -> instanceGone(guest));
  }

  private void instanceGone(Guest guest) {
    objects.removeInstance(guest);
    objects.showStatus(guest, "Stopped");
    gone(guest);
  }

  private void detached(Guest guest) {
    objects.detach(guest);
    guest.detached = true;
    gone(guest);
  }

  private void gone(Guest guest) {
    if (guest.podGone && guest.detached && instance(guest.machine).isEmpty()) {
      guests.remove(guest.machine.toString(), guest);
      soon(guest.machine.toString());
    }
  }

  /** A node has lost power. Its VMs stop writing, but the API does not show that yet. */
  void lost(String node) {
    nodesOn.remove(node);
    for (Guest guest : List.copyOf(guests.values())) {
      if (guest.node.equals(node) && !guest.off) {
        guest.diedReady = guest.isReady();
        guest.off = true;
        guest.running = false;
        trace.log("kubevirt", () -> guest + " died with its node");
      }
    }
  }

  /** The node is back. Its kubelet and virt-handler remove the remains of its VMs. */
  void back(String node) {
    nodesOn.add(node);
    for (Guest guest : List.copyOf(guests.values())) {
      if (guest.node.equals(node) && guest.off && !guest.podGone) {
        events.after(
            random.around(2 * EventQueue.SECOND),
            () -> {
              if (guest.podGone) {
                // The node rebooted twice, and the name may belong to a new VMI.
                return;
              }
              if (guest.diedReady) {
                lastReady.put(guest.machine.toString(), events.micros());
                guest.diedReady = false;
              }
              objects.showPhase(guest, "Failed");
              podGone(guest);
              detached(guest);
            });
      }
    }
  }
}
