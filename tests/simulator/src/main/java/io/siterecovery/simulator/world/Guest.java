package io.siterecovery.simulator.world;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A VM's process on a node, from the creation of its VMI until no object of it is left. */
public final class Guest {

  final Machine machine;
  final String site;
  final String node;
  final String vmiUid;
  final String pod;

  /** Whether a user or a tool started it, and not the control plane. */
  final boolean startedByUser;

  /** The disks by PVC name. */
  final Map<String, DrbdResource> disks;

  final List<Replica> devices = new ArrayList<>();

  /** The last write that each disk showed when the guest booted. */
  final Map<DrbdResource, Long> startedFrom = new HashMap<>();

  boolean running;
  boolean hasRun;
  boolean ready;
  boolean stopping;
  boolean stubborn;
  boolean off;

  /** Whether it was ready when its node lost power, and the API does not show the loss yet. */
  boolean diedReady;

  boolean podGone;
  boolean detached;

  Guest(
      Machine machine,
      String site,
      String node,
      String vmiUid,
      String pod,
      boolean startedByUser,
      Map<String, DrbdResource> disks) {
    this.machine = machine;
    this.site = site;
    this.node = node;
    this.vmiUid = vmiUid;
    this.pod = pod;
    this.startedByUser = startedByUser;
    this.disks = Map.copyOf(disks);
  }

  public Machine machine() {
    return machine;
  }

  public String site() {
    return site;
  }

  public String node() {
    return node;
  }

  public boolean startedByUser() {
    return startedByUser;
  }

  /** Whether it has ever run. */
  public boolean hasRun() {
    return hasRun;
  }

  public boolean isRunning() {
    return running && !stopping && !off;
  }

  /** Whether its readiness probe succeeds. */
  public boolean isReady() {
    return ready && isRunning();
  }

  /** Whether its shutdown takes minutes. */
  public boolean isStubborn() {
    return stubborn;
  }

  /** Whether it was told to shut down. */
  public boolean isStopping() {
    return stopping;
  }

  /** Whether it waits for DRBD in the kernel, so that not even a kill ends it. */
  public boolean isBlocked() {
    return !off && devices.stream().anyMatch(Replica::blocksItsUser);
  }

  /** Whether it can never use a disk again. */
  public boolean isOff() {
    return off;
  }

  /** Whether at least one of its disks accepts writes now. */
  public boolean canWrite() {
    // The oracle asks after each step, and a stream would take a good part of a schedule's
    // time.
    for (Replica device : devices) {
      if (!off && device.canWrite()) {
        return true;
      }
    }
    return false;
  }

  /** Whether a disk accepts writes now, and has not had to regain its quorum since that time. */
  public boolean canWriteSince(long micros) {
    return !off && devices.stream().anyMatch(d -> d.canWrite() && d.quorumRestoredAt <= micros);
  }

  public boolean hasBootedFrom(DrbdResource disk) {
    return startedFrom.containsKey(disk);
  }

  /** The writes up to {@code head} that the guest did not find on the disk when it booted. */
  public WriteLog.Missing missed(DrbdResource disk, long head) {
    return disk.missing(head, startedFrom.getOrDefault(disk, head));
  }

  public DrbdResource disk(String claim) {
    DrbdResource disk = disks.get(claim);
    if (disk == null) {
      throw new IllegalArgumentException(claim);
    }
    return disk;
  }

  @Override
  public String toString() {
    return machine + "@" + node;
  }
}
