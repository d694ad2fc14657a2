package io.siterecovery.agent.core;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DrbdResourceState;
import io.siterecovery.events.drbd.DrbdResourceState.Peer;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.events.drbd.Word;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides how long a node stays tainted against new pods after it starts.
 *
 * <p>The taint is removed when every resource is Connected, or with a warning after a timeout. It
 * stays longer for {@link FormerPrimaries}. At any time, the node also names its {@link
 * DualPrimaries}.
 */
public final class NodeReadiness {

  /** If no new resource appears for this long, the list of resources is considered complete. */
  static final Duration SETTLED = Duration.ofSeconds(10);

  /**
   * The desired state of the node.
   *
   * @param tainted whether the taint is set
   * @param primaries resources that are Primary on this node, or were and keep it tainted; absent
   *     while that is unknown, which leaves the annotation unchanged
   * @param dualPrimaries PVCs that no guest may use here; absent like {@code primaries}
   * @param warning to publish now
   */
  public record DesiredState(
      boolean tainted,
      Optional<Set<String>> primaries,
      Optional<Set<String>> dualPrimaries,
      Optional<Warning> warning) {}

  /** The subject of a warning. */
  public enum WarningReason {
    /** The taint is removed although some resources are not connected. */
    OPENED,
    /** The taint stays because former Primaries may have newer data on other nodes. */
    PEERS_UNSEEN
  }

  /**
   * A warning about the taint.
   *
   * @param reasons by resource
   */
  public record Warning(WarningReason kind, Map<String, String> reasons) {
    public Warning {
      reasons = new TreeMap<>(reasons);
    }
  }

  private final Instant started;
  private final Duration limit;
  private final FormerPrimaries former = new FormerPrimaries();
  private final DualPrimaries dual = new DualPrimaries(this::isRemote);
  private final Map<String, Optional<Boolean>> isLocal = new HashMap<>();
  private final Set<String> warnedOf = new TreeSet<>();
  private @Nullable Set<String> expected;
  private Set<String> primaries = Set.of();
  private Map<String, String> unconnected = Map.of();
  private Set<String> present = Set.of();
  private Instant appeared;
  private boolean nodeIsKnown;
  private boolean complete;
  private boolean moduleIsMissing;
  private boolean open;

  public NodeReadiness(Instant started, Duration limit) {
    this.started = started;
    this.limit = limit;
    this.appeared = started;
  }

  /**
   * Takes in what a previous run of the agent stored on the Node.
   *
   * @param formerPrimaries resources that were Primary on this node
   */
  public void nodeRead(Set<String> formerPrimaries) {
    former.remember(formerPrimaries);
    nodeIsKnown = true;
  }

  /** Takes in the resources that a user has released; {@code *} stands for all. */
  public void release(Set<String> resources) {
    former.release(resources.contains("*") ? former.uncleared() : resources);
  }

  /** Whether the taint waits for resources that a user could release. */
  public boolean awaitsRelease() {
    return !open && !former.held(this::isRemote).isEmpty();
  }

  /** Peers whose cluster is not known yet. */
  public Set<String> unknownPeers() {
    Set<String> peers = new TreeSet<>(dual.peers());
    if (!open) {
      peers.addAll(former.peers());
    }
    peers.removeAll(isLocal.keySet());
    return peers;
  }

  /**
   * @param results whether each peer is a node of this cluster; empty if that cannot be known
   */
  public void located(Map<String, Optional<Boolean>> results) {
    isLocal.putAll(results);
  }

  public DualPrimaries dualPrimaries() {
    return dual;
  }

  private boolean isRemote(String peer) {
    return Optional.of(false).equals(isLocal.get(peer));
  }

  /** Sets the resources that an earlier run of the agent has published. */
  public void expect(Set<String> resources) {
    expected = new TreeSet<>(resources);
  }

  /** Sets whether the kernel has no DRBD module now. It may be loaded later. */
  public void moduleIsMissing(boolean missing) {
    moduleIsMissing = missing;
  }

  /**
   * Updates the state of the resources.
   *
   * @param reported whether the stream has reported everything that exists
   */
  public void observe(boolean reported, Collection<DrbdResourceState> states, Instant now) {
    complete = reported;
    Set<String> primary = new TreeSet<>();
    Map<String, String> missing = new TreeMap<>();
    Set<String> names = new TreeSet<>();
    for (DrbdResourceState state : states) {
      String name = state.resource();
      names.add(name);
      if (state.role().is(Role.PRIMARY)
          || (!reportsRole(state.role()) && primaries.contains(name))) {
        primary.add(name);
      }
      for (Peer peer : state.peers()) {
        obstacle(peer)
            .ifPresent(why ->
                missing.merge(
                    name, peer.name() + " is " + why, (one, other) -> one + ", " + other));
      }
    }
    if (!present.containsAll(names)) {
      appeared = now;
    }
    present = names;
    primaries = primary;
    unconnected = missing;
    dual.observe(states);
    if (!open) {
      former.observe(states);
    }
  }

  /**
   * DRBD 9.3.3 drops the connection if a VM opens the disk just as its resync begins, which can
   * leave every replica Outdated.
   */
  private static Optional<String> obstacle(Peer peer) {
    if (!peer.connection().is(ConnectionState.CONNECTED)) {
      return Optional.of(peer.connection().text());
    }
    return peer.volumes().stream().anyMatch(v -> v.replication().is(ReplicationState.WFBIT_MAP_T))
        ? Optional.of("starting a resync")
        : Optional.empty();
  }

  /** Decides about the taint. Must be called after each change and after some time. */
  public DesiredState decide(Instant now) {
    boolean overdue = !now.isBefore(started.plus(limit));
    Optional<Warning> warning = Optional.empty();
    if (!open && nodeIsKnown) {
      Optional<Warning> hold = hold();
      Map<String, String> waiting = waiting();
      boolean ready = waiting.isEmpty() && (hasNoDrbd() || everythingIsThere(now));
      open = hold.isEmpty() && (ready || overdue);
      if (open && !waiting.isEmpty()) {
        warning = Optional.of(new Warning(WarningReason.OPENED, waiting));
      } else if (overdue) {
        warning = hold.filter(reason -> warnedOf.addAll(reason.reasons().keySet()));
      }
    }
    Set<String> memory = new TreeSet<>(primaries);
    if (!open) {
      memory.addAll(former.uncleared());
    }
    boolean isKnown = nodeIsKnown && complete;
    return new DesiredState(
        !open,
        Optional.of(memory).filter(_ -> isKnown),
        Optional.of(dual.claims()).filter(_ -> isKnown),
        warning);
  }

  /** What keeps the taint beyond the timeout. */
  private Optional<Warning> hold() {
    Map<String, String> reasons = new TreeMap<>();
    former
        .held(this::isRemote)
        .forEach(name -> reasons.put(name, unconnected.getOrDefault(name, "")));
    return reasons.isEmpty()
        ? Optional.empty()
        : Optional.of(new Warning(WarningReason.PEERS_UNSEEN, reasons));
  }

  /**
   * Whether all resources have appeared. This follows from the topic's history, or from the time
   * since the last one appeared.
   */
  private boolean everythingIsThere(Instant now) {
    return expected != null || !now.isBefore(appeared.plus(SETTLED));
  }

  /** Whether the node takes no part in replication, as control-plane nodes usually do. */
  private boolean hasNoDrbd() {
    return moduleIsMissing && expected != null && expected.isEmpty();
  }

  private Map<String, String> waiting() {
    Map<String, String> waiting = new TreeMap<>(unconnected);
    if (hasNoDrbd()) {
      return waiting;
    }
    if (!complete) {
      waiting.put("", "DRBD has not listed its resources yet");
    } else if (expected != null) {
      for (String name : expected) {
        if (!present.contains(name)) {
          waiting.put(name, "is not configured");
        }
      }
    }
    return waiting;
  }

  private static boolean reportsRole(Word<Role> role) {
    return role.known().isPresent();
  }
}
