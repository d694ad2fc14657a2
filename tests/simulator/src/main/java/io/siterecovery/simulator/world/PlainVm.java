package io.siterecovery.simulator.world;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A VM on ordinary disks at the first site, and KubeVirt for it. Unlike with {@link KubeVirt}, its
 * disks can be exchanged: each guest uses the PVCs that the VM named when its VMI was created.
 */
public final class PlainVm {

  public static final String NAMESPACE = "shop";
  public static final String NAME = "ledger";
  public static final ObjectKey KEY = new ObjectKey(ResourceKind.VIRTUAL_MACHINE, NAMESPACE, NAME);

  private static final ObjectKey INSTANCE =
      new ObjectKey(ResourceKind.VIRTUAL_MACHINE_INSTANCE, NAMESPACE, NAME);
  private static final Author OWNER = Author.ofUser("owner");
  private static final long TICK = 200 * EventQueue.MILLI;

  /** The chance that a guest writes once more instead of finishing its shutdown. */
  private static final double LINGERS = 0.8;

  private final ApiServer server;
  private final List<PlainDisk> disks;
  private final EventQueue events;
  private final RandomSource random;
  private final RunTrace trace;
  private final Consumer<String> lost;

  /** The PVC through which the guest uses each disk; empty while there is no guest. */
  private final Map<PlainDisk, String> opened = new LinkedHashMap<>();

  private boolean stopping;
  private int stops;
  private long stoppedAt;
  private long longestDowntime;

  /**
   * @param lost told when a guest misses an acknowledged write
   */
  public PlainVm(
      World world,
      List<String> claims,
      EventQueue events,
      RandomSource random,
      RunTrace trace,
      Consumer<String> lost) {
    this.server = world.at(World.EAST);
    this.disks = claims.stream().map(PlainDisk::new).toList();
    this.events = events;
    this.random = random;
    this.trace = trace;
    this.lost = lost;
    claims.forEach(claim -> createPvc(server, claim));
    ObjectNode vm = Objects.virtualMachine(new Machine(NAMESPACE, NAME, claims, true, null), true);
    vm.withArray("/spec/template/spec/volumes")
        .addObject()
        .put("name", "cloud-init")
        .putObject("cloudInitNoCloud");
    server.create(OWNER, ResourceKind.VIRTUAL_MACHINE, vm);
    events.after(TICK, this::tick);
  }

  /** Creates a bound PVC, unless it exists. */
  static void createPvc(ApiServer server, String name) {
    if (server.get(ResourceKind.PERSISTENT_VOLUME_CLAIM, NAMESPACE, name).isEmpty()) {
      Machine machine = new Machine(NAMESPACE, NAME, List.of(name), true, null);
      server.create(
          Author.SYSTEM,
          ResourceKind.PERSISTENT_VOLUME_CLAIM,
          Objects.claim(machine, name, "pv-" + name));
    }
  }

  public List<PlainDisk> disks() {
    return disks;
  }

  public boolean runs() {
    return !opened.isEmpty() && !stopping;
  }

  public boolean isHalted() {
    return Admission.halted(definition().tree());
  }

  public int stops() {
    return stops;
  }

  /** In microseconds. */
  public long longestDowntime() {
    return longestDowntime;
  }

  /** The PVCs that the VM's spec names. */
  public List<String> claims() {
    return volumes().findValuesAsText("claimName");
  }

  /** The owner starts the VM. */
  public void start() {
    server.update(OWNER, KEY, vm -> vm.withObject("/spec").put("runStrategy", "Always"));
  }

  /** The guest shuts down, and KubeVirt starts another unless the VM is halted. */
  public void restart() {
    stopping = server.get(INSTANCE).isPresent();
  }

  /** A GitOps tool gives the VM its original PVCs back. */
  public void revert() {
    server.update(
        OWNER,
        KEY,
        vm -> {
          for (JsonNode volume : vm.at("/spec/template/spec/volumes")) {
            if (volume.path("persistentVolumeClaim") instanceof ObjectNode pvc) {
              pvc.set("claimName", volume.path("name"));
            }
          }
        });
  }

  private Stored definition() {
    return server.get(KEY).orElseThrow();
  }

  private JsonNode volumes() {
    return definition().at("spec", "template", "spec", "volumes");
  }

  private void tick() {
    events.after(TICK, this::tick);
    if (server.get(INSTANCE).isEmpty()) {
      if (!isHalted()) {
        ObjectNode vmi = Objects.object(INSTANCE.kind(), NAMESPACE, NAME);
        vmi.putObject("spec").set("volumes", volumes());
        vmi.putObject("status").put("phase", "Pending");
        server.create(Author.KUBEVIRT, INSTANCE.kind(), vmi);
      }
      return;
    }
    stopping |= isHalted();
    if (stopping && (opened.isEmpty() || !random.chance(LINGERS))) {
      off();
    } else if (opened.isEmpty()) {
      open(server.get(INSTANCE).orElseThrow().at("spec").findValuesAsText("claimName"));
    } else {
      opened.forEach(this::write);
    }
  }

  private void write(PlainDisk disk, String pvc) {
    if (disk.missingOn(pvc) > 0) {
      lost.accept("the guest misses %d writes on %s".formatted(disk.missingOn(pvc), pvc));
    }
    disk.write(pvc);
  }

  private void open(List<String> claims) {
    Map<PlainDisk, String> found = new LinkedHashMap<>();
    for (PlainDisk disk : disks) {
      claims.stream()
          .filter(pvc -> disk.isBehind(pvc) && disk.canOpen(pvc))
          .forEach(pvc -> found.put(disk, pvc));
    }
    if (found.size() < disks.size()) {
      return;
    }
    opened.putAll(found);
    opened.forEach((disk, pvc) -> disk.inUse = pvc.equals(disk.frontend()));
    opened.forEach(this::write);
    if (stops > 0) {
      longestDowntime = Math.max(longestDowntime, events.micros() - stoppedAt);
    }
    trace.log("kubevirt", () -> NAME + " runs on " + claims);
    server.update(
        Author.KUBEVIRT, INSTANCE, vmi -> vmi.putObject("status").put("phase", "Running"));
  }

  private void off() {
    if (!opened.isEmpty()) {
      stops++;
      stoppedAt = events.micros();
    }
    opened.keySet().forEach(disk -> disk.inUse = false);
    opened.clear();
    stopping = false;
    trace.log("kubevirt", () -> NAME + " is off");
    server.delete(Author.KUBEVIRT, INSTANCE, null);
  }
}
