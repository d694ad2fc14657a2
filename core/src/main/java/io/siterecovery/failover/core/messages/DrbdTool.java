package io.siterecovery.failover.core.messages;

import io.siterecovery.common.OperatorModel;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import java.util.List;

/**
 * Composes the DRBD commands for one resource. drbdadm needs the configuration files that LINSTOR
 * writes. The DRBD Operator writes none, so its resources take drbdsetup, which names a peer by its
 * node ID. They have a single volume, and a single peer.
 */
public record DrbdTool(String resource) {

  public String forcePromote() {
    return local("primary --force") + " && " + demote();
  }

  public String status() {
    return local("status");
  }

  public String demote() {
    return local("secondary");
  }

  public String forceDemote() {
    return local("secondary --force");
  }

  public String down() {
    return local("down");
  }

  /** drbdsetup needs the device's number for this, which node agents do not report. */
  public String resumeIo() {
    return OperatorModel.owns(resource)
        ? "drbdsetup resume-io $(drbdsetup events2 --now %s | grep -o 'minor:[0-9]*' | cut -d: -f2)"
            .formatted(resource)
        : local("resume-io");
  }

  public String connect(Peer peer) {
    return toward("connect", peer);
  }

  public String reconnect(Peer peer) {
    return toward("disconnect", peer) + " && " + connect(peer);
  }

  public String verify(Peer peer, long startBytes) {
    return ofVolumes("verify --start=" + startBytes / 512, peer);
  }

  public String resync(Peer peer) {
    return ofVolumes("invalidate-remote --reset-bitmap=no", peer);
  }

  /**
   * After a split brain the node may still be Connecting, and DRBD refuses {@code connect} until it
   * is disconnected. A disk in use is not disconnected, because {@code secondary} fails first.
   */
  public String discard(List<Peer> peers) {
    return demote() + " && " + restartAll("connect --discard-my-data", peers);
  }

  /** DRBD keeps {@code --discard-my-data} for each peer until it connects, or is disconnected. */
  public String endDiscard(List<Peer> peers) {
    return restartAll("connect", peers);
  }

  private String restartAll(String connect, List<Peer> peers) {
    String id =
        OperatorModel.owns(resource) && !peers.isEmpty() ? " " + peers.getFirst().nodeId() : "";
    return local("disconnect") + id + " && " + local(connect) + id;
  }

  private String ofVolumes(String command, Peer peer) {
    return toward(command, peer) + (OperatorModel.owns(resource) ? " 0" : "");
  }

  private String toward(String command, Peer peer) {
    return local(command)
        + (OperatorModel.owns(resource) ? " " + peer.nodeId() : ":" + peer.name());
  }

  private String local(String command) {
    return String.join(
        " ", OperatorModel.owns(resource) ? "drbdsetup" : "drbdadm", command, resource);
  }
}
