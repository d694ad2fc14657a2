package io.siterecovery.simulator.world;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RunTrace;
import java.util.List;

/**
 * linstor-csi with {@code allowRemoteVolumeAccess}: a node without a replica has a diskless
 * resource for as long as the volume is attached to it.
 */
record DisklessClients(World world, EventQueue events, RunTrace trace) {

  void start() {
    for (String site : List.of(World.EAST, World.WEST)) {
      world
          .at(site)
          .listen(change -> {
            Stored it = change.now() == null ? change.before() : change.now();
            if (it != null && it.key().kind().equals(ResourceKind.VOLUME_ATTACHMENT)) {
              reconcile(site, it);
            }
          });
    }
  }

  private void reconcile(String site, Stored attachment) {
    String node = attachment.text("spec", "nodeName");
    DrbdResource disk =
        world.resources().get(attachment.text("spec", "source", "persistentVolumeName"));
    boolean attached = world.at(site).get(attachment.key()).isPresent();
    if (disk == null || disk.hasDiskOn(node) || attached == disk.isOn(node)) {
      return;
    }
    // LINSTOR's controller runs on the quorum cluster.
    if (!world.reaches(site) || !world.hosts().isOn(node)) {
      events.after(EventQueue.SECOND, () -> reconcile(site, attachment));
    } else if (attached) {
      trace.log("linstor", () -> "adds the diskless " + disk.name() + "@" + node);
      disk.diskless().addClient(site, node, world.layout().access() == Layout.Access.REMOTE);
    } else {
      trace.log("linstor", () -> "deletes the diskless " + disk.on(node));
      disk.diskless().removeClient(disk.on(node));
    }
  }
}
