package io.siterecovery.failover.core.proof;

import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.failover.core.replication.Replication;

/** The replicas of a disk whose source is lost, for tests of other packages. */
public final class LostSource extends EmergencyScene {

  public static Replication withTarget(boolean quorum, DiskState disk) {
    LostSource scene = new LostSource();
    scene.target.quorum = quorum;
    scene.target.mayPromote = quorum;
    scene.target.disk = disk;
    return scene.both();
  }

  private LostSource() {}
}
