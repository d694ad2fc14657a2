package io.siterecovery.sandbox.players;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The hosts of all sites with their network and DRBD, either simulated by {@link DrbdWorld} or
 * booted in the lab. What uses only this interface runs on both.
 */
public interface DrbdHosts extends AutoCloseable {

  /** Is called when the state of a resource, or the power of a node, has changed. */
  interface Listener {
    void resourceChanged(String resource);

    void powerChanged(String node);
  }

  /** What a command on a node printed, by line. */
  record Output(int exitCode, List<String> stdout, List<String> stderr) {}

  // --- the machines ---

  /** Adds a node that is switched on. Adding it again changes nothing. */
  void addNode(String site, String node);

  default void addNodes(String site, Collection<String> nodes) {
    nodes.forEach(node -> addNode(site, node));
  }

  /** The site a node was added to; empty when there is no such node. */
  Optional<String> siteOf(String node);

  /** The node's IPv4 address in the replication network. */
  String addressOf(String node);

  boolean isPowered(String node);

  /** Identifies the node's latest boot. Its kubelet and its agent read the same value. */
  String bootId(String node);

  /** Switches off all these nodes at the same moment. */
  void powerOff(Collection<String> nodes);

  /** Returns when the nodes have booted and their replicas from {@link #create} are up. */
  void powerOn(Collection<String> nodes);

  /**
   * Cuts all links between these nodes at the same moment.
   *
   * @return how many were not cut before
   */
  int cutLinks(Collection<String> here, Collection<String> there);

  /**
   * @return how many were cut
   */
  int healLinks(Collection<String> here, Collection<String> there);

  /**
   * The block device of a volume without DRBD. All nodes of a site see the same content, which is
   * blank at first.
   *
   * @param volume the name of a PersistentVolume at the node's site
   */
  String disk(String node, String volume);

  // --- commands ---

  /**
   * Runs a command on a node until it ends. On a node that is off, it fails with exit code 20.
   *
   * @param command the program, such as {@code drbdsetup}, and its arguments
   */
  Output run(String node, List<String> command);

  /** Writes programs into {@code dir} that stand in for the node's DRBD tools. */
  List<String> drbdsetupCommand(String node, Path dir);

  // --- resources ---

  /** Creates a resource as LINSTOR does, and returns when its replicas are in sync. */
  void create(ResourceDefinition definition);

  /**
   * @throws IllegalStateException if a device of the resource is open
   */
  void delete(String resource);

  boolean exists(String resource);

  boolean hasDisk(String node, String resource);

  /** Whether the resource has a diskless replica on the node for its VM to run on. */
  boolean hasClient(String node, String resource);

  /** Whether a resource on this node that needs a quorum has none. */
  boolean lostQuorum(String node);

  // --- devices ---

  /** Attaches a volume, as linstor-csi does. Only live migration depends on it. */
  default void attach(String node, String resource, boolean sharedBlock) {}

  default void detach(String node, String resource) {}

  /** False while LINSTOR's controller is down, without which its CSI driver does nothing. */
  default boolean hasController() {
    return true;
  }

  /** Empty if linstor-csi cannot add replicas to these hosts. */
  default Optional<DisklessAccess> disklessAccess() {
    return Optional.empty();
  }

  /** The diskless replicas that linstor-csi creates for attachments. */
  interface DisklessAccess {

    /** Whether the node is on and has DRBD's module. */
    boolean isPossibleOn(String node);

    /** Adds a diskless replica, unless the node has a replica. */
    void grant(String node, String resource);

    /** Removes the replica if {@link #grant} added it. */
    void revoke(String node, String resource);
  }

  /**
   * Opens the device for a guest that writes to it, which promotes it. Opening what is open already
   * changes nothing.
   *
   * @return empty when it is open now, else the refusal as the kernel words it
   */
  Optional<String> open(String node, String resource, int volume);

  default Optional<String> open(String node, String resource) {
    return open(node, resource, 0);
  }

  void close(String node, String resource, int volume);

  default void close(String node, String resource) {
    close(node, resource, 0);
  }

  boolean isOpen(String node, String resource, int volume);

  default boolean isOpen(String node, String resource) {
    return isOpen(node, resource, 0);
  }

  /** The resources that are in use on a node. */
  List<String> openOn(String node);

  /** Whether a guest's write on this node would be acknowledged now. */
  boolean canWrite(String node, String resource);

  /** Whether a guest on this node waits in the kernel for its I/O, so that it cannot end. */
  boolean isFrozen(String node, String resource);

  // --- the oracle ---

  /** The writes of the guests at both sites. */
  WriteLog writes();

  /** All writes that were acknowledged to guests on a node. */
  long acknowledgedBytes(String node, String resource);

  /** Acknowledged writes that a guest did not find on the disk, or that a resync overwrote. */
  long lostBytes(String resource);

  /** The moments at which a resource was open on two nodes at once. There must be none. */
  List<DeviceUses.Event> doubleUses();

  void addListener(Listener listener);

  void removeListener(Listener listener);

  @Override
  void close();
}
