package io.siterecovery.simulator;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A kind of fault. Its name in lower case is a released value of {@code --faults}. */
public enum FaultKind {
  /** Requests and responses are lost; some requests take effect a minute late. */
  CALLS,
  /** A cluster's API server is temporarily unreachable. */
  OUTAGES,
  /** Watch events are delayed, duplicated, or missed until the next list. */
  WATCHES,
  /** Kafka records are delayed or duplicated. */
  TOPICS,
  /** The broker is temporarily down. */
  BROKER,
  /** Control plane processes crash at any point, and others take over. */
  CRASHES,
  /** Processes are paused at any point, and resume after others have taken over. */
  PAUSES,
  /** Clocks differ by up to minutes, and the control plane's run at different rates. */
  CLOCKS,
  /** The replication network between the sites is cut. */
  REPLICATION,
  /** Nodes lose power. */
  NODES,
  /** Node agents restart. After a boot they are minutes late, crash, or do not start. */
  AGENTS,
  /** Guests ignore the request to shut down for minutes. */
  STUBBORN,
  /** A GitOps tool keeps resetting the power state of VMs and the desiredState of groups. */
  GIT,
  /** Users edit, start, stop, delete and recreate objects. */
  PEOPLE,
  /** Users create several Failovers, and cancel, delete or recreate some of them. */
  ORDERS,
  /** A whole site loses power, or is isolated while its VMs keep running. */
  SITES,
  /** Users request emergency failovers, some with a false confirmation. */
  EMERGENCIES,
  /** The quorum cluster is isolated from both sites, which stay healthy. */
  HUB,
  /** DRBD taints nodes, and users fail groups over to them, sometimes with force. */
  TAINTS,
  /** Users try to delete GroupOwnerships, and in the end a restore of etcd loses them. */
  RECORDS,
  /** VMs are removed from their groups and added again. */
  MEMBERS,
  /** A site stays down until forced failovers have recovered every recoverable VM. */
  RESCUES,
  /** A host at the surviving site failed earlier, and its last reports are still stored. */
  HOSTS,
  /** The agent of a host runs, but its DRBD module is not loaded. */
  MODULES,
  /** LINSTOR has placed diskless tie-breakers. */
  TIEBREAKERS,
  /** DRBD runs an online verification. */
  VERIFY,
  /** Replicas that lose their Primary are Consistent for a while. */
  CONSISTENT,
  /** Groups list names of VMs that do not exist. */
  NAMES,
  /** Resources are missing at the surviving site. */
  COPIES,
  /** VMs and their disks are recreated under the same names. */
  DISKS,
  /** Groups are edited at the surviving site while the site with the original is down. */
  EDITS,
  /** Only one host of the site fails. The API server stays up and still lists that host's VMs. */
  HALF,
  /** The lost site returns before the control plane and its own node agents. */
  RETURNS,
  /** Groups list a VM in another namespace. */
  NAMESPACES,
  /** Users delete PVCs that running VMs use. */
  CLAIMS,
  /** A host at the surviving site loses its replication network. Its agent keeps reporting. */
  CABLES,
  /** DRBD notices a dead link only after its timeout. Protocol A acknowledges writes meanwhile. */
  TIMEOUTS,
  /** A Primary without quorum suspends I/O, and its VM cannot be stopped. */
  FREEZES,
  /** After a resync, Secondaries keep blocks marked out of sync. */
  BITMAPS,
  /** Links become StandAlone without a split brain. */
  STANDALONE,
  /** A tie-breaker never connects. */
  UNREACHABLE,
  /** DRBD action requests are delayed, duplicated or lost, and agents crash mid-action. */
  ACTIONS,
  /** Agents receive arbitrary requests. Runs a separate kind of schedule: {@link GuardSchedule}. */
  REQUESTS,
  /** Users edit VMs at both sites, clone objects with their annotations, and clean up. */
  CHANGES,
  /**
   * A VM is protected and unprotected while the DRBD Operator fails and users interfere. Runs a
   * separate kind of schedule: {@link ProtectionSchedule}.
   */
  PROTECTIONS,
  /**
   * Groups have selectors, Services, routes, policies, mapped networks and DNS names, which users
   * change.
   */
  NETWORKS,
  /** VMs have no scheduling preferences, so the control plane makes them prefer replicas. */
  PLACEMENT,
  /** A user starts a VM at both sites on RWX disks while it is outside its group, and lists it. */
  DOUBLES,
  /** A group is failed over and back, and a GitOps tool then recreates the first Failover. */
  FAILBACKS,
  /** Before a site is lost, the port of one disk of each VM with several is blocked. */
  PORTS,
  /**
   * A site is lost during a resync, and its VMs are started from snapshots. Runs a separate kind of
   * schedule: {@link SnapshotSchedule}.
   */
  SNAPSHOTS,
  /** Each disk has a replica at each site, and a tie-breaker on the quorum cluster. */
  THIRDSITE,
  /**
   * Each disk has a replica at each site, and VMs also run on diskless nodes. Quorum is off, unless
   * there is a third site.
   */
  DISKLESS,
  /** The DRBD Operator replicates the disks. */
  OPERATOR,
  /**
   * The loss of a rescue strikes during a failover: the target, just after ownership has moved to
   * it, or with {@link #HALF} the node of a VM that is stopping. With {@link #HOSTS}, a surviving
   * node also reboots.
   */
  MIDWAY,
  /** Users put pods on their VMs' PVCs, at either site, and also before the PVC exists there. */
  PODS;

  private static final String NONE = "none";
  private static final String DEFAULT = "default";
  private static final String MIXED = "mixed";
  private static final String ALL = "all";

  /**
   * All faults except those that change the protected objects or our records of them, and those of
   * a rescue. These have schedules of their own.
   */
  static Set<FaultKind> usual() {
    Set<FaultKind> faults = EnumSet.range(CALLS, TAINTS);
    faults.addAll(ofDrbd());
    return faults;
  }

  /** DRBD faults observed on real nodes, and faults of DRBD actions. */
  static Set<FaultKind> ofDrbd() {
    return EnumSet.range(TIMEOUTS, ACTIONS);
  }

  /** Faults that can delay facts on their way to the control plane, or status updates. */
  static Set<FaultKind> delayingFacts() {
    Set<FaultKind> faults = EnumSet.range(CALLS, CLOCKS);
    faults.addAll(Set.of(AGENTS, SITES, HUB));
    return faults;
  }

  /** All faults for schedules with planned failovers only. */
  static Set<FaultKind> aroundPlannedOnes() {
    return EnumSet.range(CALLS, ORDERS);
  }

  /** Faults that must not block any failover. */
  static Set<FaultKind> harmless() {
    return EnumSet.of(TIEBREAKERS, VERIFY, THIRDSITE, DISKLESS, OPERATOR);
  }

  /** All faults for schedules with a permanent site loss. */
  static Set<FaultKind> ofRescues() {
    Set<FaultKind> faults = EnumSet.range(RESCUES, HALF);
    faults.addAll(EnumSet.range(CALLS, STUBBORN));
    faults.addAll(ofDrbd());
    return faults;
  }

  /** All site loss faults, without those of calls, watches and instances. */
  static Set<FaultKind> aroundRescues() {
    Set<FaultKind> faults = EnumSet.range(RESCUES, CABLES);
    faults.removeAll(Set.of(TIEBREAKERS, VERIFY));
    return faults;
  }

  /** All site loss faults, plus those of calls, watches, instances and DRBD. */
  static Set<FaultKind> mixed() {
    Set<FaultKind> faults = EnumSet.range(CALLS, STUBBORN);
    faults.addAll(EnumSet.range(RESCUES, ACTIONS));
    return faults;
  }

  /** All faults for schedules with a ProtectionRequest. */
  static Set<FaultKind> ofProtections() {
    Set<FaultKind> faults = EnumSet.range(CALLS, REPLICATION);
    faults.add(PROTECTIONS);
    return faults;
  }

  /** All faults for schedules that start VMs from snapshots. */
  static Set<FaultKind> ofSnapshots() {
    Set<FaultKind> faults = EnumSet.range(CALLS, CLOCKS);
    faults.addAll(Set.of(AGENTS, TIMEOUTS, THIRDSITE, SNAPSHOTS));
    return faults;
  }

  static Set<FaultKind> all() {
    return EnumSet.range(CALLS, ACTIONS);
  }

  String flag() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** All fault names, separated by commas. */
  static String flags() {
    return Stream.of(values()).map(FaultKind::flag).collect(Collectors.joining(", "));
  }

  static String write(Set<FaultKind> faults) {
    return faults.isEmpty()
        ? NONE
        : faults.stream().sorted().map(FaultKind::flag).collect(Collectors.joining(","));
  }

  /**
   * @throws IllegalArgumentException if a fault name is unknown
   */
  static Set<FaultKind> parse(String words) {
    Set<FaultKind> faults = EnumSet.noneOf(FaultKind.class);
    for (String word : words.split(",", -1)) {
      faults.addAll(
          switch (word.strip()) {
            case NONE -> Set.<FaultKind>of();
            case DEFAULT -> usual();
            case MIXED -> mixed();
            case ALL -> all();
            default -> Set.of(named(word));
          });
    }
    if (faults.contains(OPERATOR)
        && Stream.of(THIRDSITE, DISKLESS, NETWORKS).anyMatch(faults::contains)) {
      throw new IllegalArgumentException(
          "operator cannot be combined with thirdsite, diskless or networks");
    }
    if (faults.contains(REQUESTS) && faults.size() > 1) {
      throw new IllegalArgumentException("requests cannot be combined with other faults");
    }
    if (faults.contains(PROTECTIONS) && !ofProtections().containsAll(faults)) {
      throw new IllegalArgumentException(
          "with protections, the valid faults are " + write(ofProtections()));
    }
    if (faults.contains(SNAPSHOTS) && !ofSnapshots().containsAll(faults)) {
      throw new IllegalArgumentException(
          "with snapshots, the valid faults are " + write(ofSnapshots()));
    }
    return faults;
  }

  private static FaultKind named(String word) {
    return Stream.of(values())
        .filter(t -> t.flag().equals(word.strip()))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "unknown fault '%s'. Valid faults: %s. Presets: %s, %s, %s, %s"
                    .formatted(word, flags(), NONE, DEFAULT, MIXED, ALL)));
  }
}
