package io.siterecovery.simulator.world;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RunTrace;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A user's pod on a VM's PVC, which also stands for the launcher of a VM of another name. It waits
 * for its PVC, and then writes until it is deleted or its node loses power. It has no
 * VolumeAttachment, as on a local volume, so the control plane has one sign of it less.
 */
public final class UserPod {

  private static final long TICK = 400 * EventQueue.MILLI;

  private final World world;
  private final EventQueue events;
  private final RunTrace trace;
  private final ApiServer server;
  private final Machine machine;
  private final String claim;
  private final ObjectKey key;
  private @Nullable Replica device;
  private int boot;
  private long endedAt = Long.MAX_VALUE;

  public UserPod(
      World world, EventQueue events, RunTrace trace, String site, Machine machine, String claim) {
    this.world = world;
    this.events = events;
    this.trace = trace;
    this.server = world.at(site);
    this.machine = machine;
    this.claim = claim;
    this.key = new ObjectKey(ResourceKind.POD, machine.namespace(), "job-" + world.pods.size());
  }

  /**
   * @param pending how long no node has room for it
   * @throws KubernetesFailure if it is refused
   */
  public void create(Author author, long pending) {
    ObjectNode pod = Objects.object(ResourceKind.POD, key.namespace(), key.name());
    pod.withArray("/spec/volumes")
        .addObject()
        .putObject("persistentVolumeClaim")
        .put("claimName", claim);
    pod.putObject("status").put("phase", "Pending");
    server.create(author, ResourceKind.POD, pod);
    world.pods.add(this);
    events.after(pending, this::tick);
  }

  public void delete() {
    if (device != null && isAlive() && device.blocksItsUser()) {
      events.after(TICK, this::delete);
      return;
    }
    endedAt = events.micros();
    if (device != null && isAlive() && device.pods.remove(this)) {
      Replica closed = device;
      if (world.guestsOf(closed.resource).noneMatch(g -> !g.off && g.devices.contains(closed))) {
        closed.resource.close(closed);
      }
    }
    trace.log("kubelet", () -> this + " is gone");
    server.delete(Author.SYSTEM, key, null);
  }

  private void tick() {
    if (hasEnded()) {
      return;
    }
    if (device == null) {
      openableDevice().filter(replica -> replica.resource.open(replica)).ifPresent(this::start);
    } else if (isAlive()) {
      device.resource.write(device);
    }
    events.after(TICK, this::tick);
  }

  /** It runs beside the VM, if that runs at its site. */
  private Optional<Replica> openableDevice() {
    if (server.get(ResourceKind.PERSISTENT_VOLUME_CLAIM, key.namespace(), claim).isEmpty()) {
      return Optional.empty();
    }
    List<Replica> replicas =
        world.volume(site(), machine, claim).map(world.resources()::get).stream()
            .flatMap(disk -> disk.replicas().stream())
            .filter(r -> r.site.equals(site()) && r.up && !r.diskless)
            .filter(r -> world.hosts().isOpen(r.node))
            .toList();
    return replicas.stream().filter(r -> r.open).findFirst().or(replicas.stream()::findFirst);
  }

  private void start(Replica opened) {
    device = opened;
    boot = world.hosts().boots(opened.node);
    opened.pods.add(this);
    server.update(
        Author.SYSTEM,
        key,
        pod -> {
          pod.withObject("/spec").put("nodeName", opened.node);
          pod.withObject("/status").put("phase", "Running");
        });
    trace.log("kubelet", () -> this + " has opened " + opened);
  }

  private boolean isAlive() {
    return device != null && device.up && world.hosts().boots(device.node) == boot;
  }

  private boolean hasEnded() {
    return endedAt <= events.micros();
  }

  public boolean hasExistedSince(long micros) {
    return endedAt >= micros;
  }

  public boolean canWrite() {
    return !hasEnded() && device != null && isAlive() && device.canWrite();
  }

  public String site() {
    return server.name();
  }

  public Machine machine() {
    return machine;
  }

  public String claim() {
    return claim;
  }

  @Override
  public String toString() {
    return "the pod %s on %s at %s".formatted(key.name(), claim, site());
  }
}
