package io.siterecovery.simulator.world;

import java.util.Map;
import java.util.TreeMap;

/**
 * The data of one VM disk that the DRBD Operator replicates. Each PVC holds a number of the guest's
 * writes, and has them all only if that number is {@link #acknowledged}.
 */
public final class PlainDisk {

  /** The content of a PVC that is empty or half synced. */
  static final long NOTHING = -1;

  final String claim;
  long acknowledged;

  /** The PVCs on the VM's cluster, by name. */
  final Map<String, Long> local = new TreeMap<>();

  /** The replica on the other cluster. */
  long remote = NOTHING;

  /** The writes that DRBD has seen, and therefore resyncs. */
  long tracked;

  /** The PVC that DRBD is up on, on the VM's cluster; empty while it is down. */
  String underDrbd = "";

  boolean inUse;
  boolean connected;

  PlainDisk(String claim) {
    this.claim = claim;
    local.put(claim, 0L);
  }

  public String claim() {
    return claim;
  }

  String frontend() {
    return claim + "-drbd";
  }

  boolean isBehind(String pvc) {
    return pvc.equals(frontend()) || local.containsKey(pvc);
  }

  boolean canOpen(String pvc) {
    return !pvc.equals(frontend()) || !underDrbd.isEmpty();
  }

  /** The number of acknowledged writes that a guest would miss on this PVC. */
  long missingOn(String pvc) {
    return acknowledged - local.getOrDefault(behind(pvc), NOTHING);
  }

  void write(String pvc) {
    acknowledged++;
    local.merge(behind(pvc), 1L, Long::sum);
    if (pvc.equals(frontend())) {
      tracked++;
      if (connected && remote != NOTHING) {
        resync();
      }
    }
  }

  /** Copies everything. */
  void sync() {
    remote = local.getOrDefault(underDrbd, NOTHING);
    tracked = 0;
  }

  /** Copies what DRBD knows to have changed. */
  void resync() {
    remote += tracked;
    tracked = 0;
  }

  public boolean wasSynced() {
    return remote != NOTHING;
  }

  public boolean isReplicated() {
    return remote == acknowledged;
  }

  private String behind(String pvc) {
    return pvc.equals(frontend()) ? underDrbd : pvc;
  }
}
