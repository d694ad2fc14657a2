package io.siterecovery.sandbox.players;

import io.siterecovery.sandbox.players.EventObject.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A replica's view of a volume on one peer: how much of the data the peer has. */
final class PeerDevice {

  private final PeerLink link;
  final Volume volume;
  long outOfSyncKib;

  /** Reported as out of sync, although the data is the same. A new handshake clears it. */
  long staleKib;

  /** Acknowledged under protocol A, and sent into a link that delivers nothing. */
  long inFlightKib;

  long receivedKib;
  long sentKib;

  /** KiB that the running resync or verify began with; 0 when none runs. */
  long workKib;

  PeerDevice(PeerLink link, Volume volume) {
    this.link = link;
    this.volume = volume;
  }

  void disconnected() {
    workKib = 0;
    outOfSyncKib = Math.min(volume.sizeKib(), outOfSyncKib + inFlightKib);
    inFlightKib = 0;
  }

  long reportedOutOfSyncKib() {
    return Math.max(outOfSyncKib, staleKib);
  }

  double percentInSync() {
    return 100.0 * (volume.sizeKib() - reportedOutOfSyncKib()) / volume.sizeKib();
  }

  EventObject event() {
    String resource = link.owner.resource.name;
    String keys = link.keys() + " volume:" + volume.number();
    long leftKib = link.verifying() ? workKib : outOfSyncKib;
    boolean works = link.works() && workKib > 0;
    var fields = new ArrayList<Field>();
    fields.add(Field.of("replication", link.replication));
    fields.add(Field.grouped("peer-disk", link.peerDisk, "peer-disk"));
    fields.add(Field.grouped("peer-client", PeerLink.yes(!link.peer.diskful), "peer-disk"));
    fields.add(Field.of("resync-suspended", "no"));
    if (works) {
      double done = 100.0 * (workKib - leftKib) / workKib;
      fields.add(Field.statistic("done", String.format(Locale.ROOT, "%.2f", done)));
    }
    fields.add(Field.statistic("received", receivedKib));
    fields.add(Field.statistic("sent", sentKib));
    fields.add(Field.statistic("out-of-sync", reportedOutOfSyncKib()));
    fields.add(Field.statistic("pending", 0));
    fields.add(Field.statistic("unacked", 0));
    if (works) {
      long speed = link.owner.resource.resyncKibPerSecond();
      boolean begun = leftKib < workKib;
      String rate = String.format(Locale.ROOT, "%.2f", begun ? speed / 1024.0 : 0);
      fields.add(Field.statistic("dbdt1", rate));
      fields.add(Field.statistic("eta", begun ? Long.toString(leftKib / speed) : "nan"));
    }
    return new EventObject("peer-device", resource, keys, keys, List.copyOf(fields));
  }
}
