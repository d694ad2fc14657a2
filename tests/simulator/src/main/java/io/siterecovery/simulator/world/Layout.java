package io.siterecovery.simulator.world;

import io.siterecovery.simulator.engine.RandomSource;
import java.util.ArrayList;
import java.util.List;

/**
 * The simulated topology: sites, nodes, groups, and how disks are replicated.
 *
 * @param eastPolicies whether the east cluster has admission policies
 * @param unclear whether VMs of the first group are initially set to run at both sites
 * @param automatic whether groups fail over automatically after a site loss
 * @param tieBreaker where LINSTOR has placed a diskless tie-breaker; empty if there is none
 * @param bare whether the second site initially has no Kubernetes resources
 */
public record Layout(
    List<String> deployments,
    List<Group> groups,
    int eastNodes,
    int westNodes,
    int eastReplicas,
    int westReplicas,
    DrbdResource.Options drbd,
    boolean eastPolicies,
    boolean westPolicies,
    boolean unclear,
    boolean automatic,
    String tieBreaker,
    boolean bare,
    Access access) {

  /** How a VM reaches its disks. */
  public enum Access {
    /** LINSTOR's disks, from a node that has a replica. */
    LOCAL,
    /** LINSTOR's disks, from any node. */
    REMOTE,
    /** The same, and a diskless node has {@code tiebreaker no}. */
    REMOTE_WITHOUT_VOTE,
    /** The DRBD Operator's frontend volumes. */
    FRONTEND;

    boolean isRemote() {
      return this == REMOTE || this == REMOTE_WITHOUT_VOTE;
    }
  }

  /** The location of a tie-breaker on the quorum cluster, which has no agent. */
  public static final String THIRD_SITE = "third";

  /** The location of a tie-breaker that never connects. */
  public static final String NOWHERE = "nowhere";

  /** One group of two VMs; the first cluster has admission policies, the second has none. */
  public static Layout plain() {
    return new Layout(
        List.of("prod"),
        List.of(group("prod", "shop", "web", 2, 1, false, false)),
        1,
        1,
        1,
        1,
        new DrbdResource.Options(false, false),
        true,
        false,
        false,
        false,
        "",
        false,
        Access.LOCAL);
  }

  /** The given number of groups, with one VM each. */
  public static Layout of(int groups) {
    List<Group> all = new ArrayList<>();
    for (int i = 1; i <= groups; i++) {
      all.add(group("prod", "shop", "app" + i, 1, 1, false, false));
    }
    return plain().with(List.of("prod"), all);
  }

  /** The given number of groups, with only DRBD replicas at the second site. */
  public static Layout unprotected(int groups, int vms) {
    List<Group> all = new ArrayList<>();
    for (int i = 1; i <= groups; i++) {
      all.add(group("prod", "shop", "app" + i, vms, 1, false, false));
    }
    return plain().with(List.of("prod"), all).emptied();
  }

  /** The same with a tie-breaker at the first site, so that the second has no quorum alone. */
  public Layout withQuorumAtEast() {
    return new Layout(
        deployments,
        groups,
        2,
        westNodes,
        eastReplicas,
        westReplicas,
        new DrbdResource.Options(false, true),
        eastPolicies,
        westPolicies,
        unclear,
        automatic,
        World.EAST,
        bare,
        access);
  }

  /** A random layout. */
  public static Layout any(RandomSource random) {
    boolean two = random.chance(0.15);
    List<Group> groups = new ArrayList<>();
    boolean onQuorumCluster = random.chance(0.25);
    groups.add(
        group(
            "prod",
            "shop",
            "web",
            random.between(1, 3),
            random.between(1, 2),
            random.chance(0.3),
            onQuorumCluster));
    if (random.chance(0.3)) {
      groups.add(group("prod", "shop", "db", 1, 1, random.chance(0.5), false));
    }
    if (two) {
      groups.add(group("test", "lab", "web", random.between(1, 2), 1, true, random.chance(0.3)));
    }
    int eastReplicas = random.between(1, 2);
    int westReplicas = random.chance(0.25) ? 2 : 1;
    boolean majority = eastReplicas + westReplicas > 2 && random.chance(0.6);
    Layout flat =
        new Layout(
            two ? List.of("prod", "test") : List.of("prod"),
            groups,
            random.between(eastReplicas, 2),
            random.between(westReplicas, 2),
            eastReplicas,
            westReplicas,
            new DrbdResource.Options(random.chance(0.4), majority),
            random.chance(0.75),
            random.chance(0.75),
            random.chance(0.05),
            random.chance(0.3),
            "",
            false,
            Access.LOCAL);
    // Drawn last, so that seeds without a boot order keep their schedules.
    return random.between(1, 10) > 7 ? flat.ordered(random) : flat;
  }

  /** This layout with a boot order. */
  private Layout ordered(RandomSource random) {
    return with(
        deployments,
        groups.stream().map(g -> g.machines().size() > 1 ? ordered(g, random) : g).toList());
  }

  private static Group ordered(Group group, RandomSource random) {
    List<Machine> machines = new ArrayList<>();
    for (Machine m : group.machines()) {
      int bootGroup = random.between(2, 3);
      List<String> dependsOn =
          machines.stream()
              .filter(o -> o.boot() != null && o.boot().bootGroup() <= bootGroup)
              .filter(_ -> random.chance(0.6))
              .map(Machine::name)
              .toList();
      machines.add(
          new Machine(
              m.namespace(),
              m.name(),
              m.claims(),
              m.runStrategy(),
              new Machine.Boot(bootGroup, dependsOn)));
    }
    return new Group(
        group.deployment(),
        group.namespace(),
        group.name(),
        List.copyOf(machines),
        group.onQuorumCluster());
  }

  /** This layout with two groups in one deployment and one group in another. */
  public Layout crowded() {
    List<Group> all = new ArrayList<>(groups);
    List<String> names = new ArrayList<>(deployments);
    if (groups.stream().noneMatch(g -> g.name().equals("db"))) {
      all.add(group("prod", "shop", "db", 1, 1, false, false));
    }
    if (!names.contains("test")) {
      names.add("test");
      all.add(group("test", "lab", "web", 1, 1, true, false));
    }
    return with(List.copyOf(names), List.copyOf(all));
  }

  private Layout with(List<String> names, List<Group> all) {
    return new Layout(
        names,
        all,
        eastNodes,
        westNodes,
        eastReplicas,
        westReplicas,
        drbd,
        eastPolicies,
        westPolicies,
        unclear,
        automatic,
        tieBreaker,
        bare,
        access);
  }

  /** This layout with each disk replicated on at least this many nodes of a site. */
  public Layout wide(String site, int replicas) {
    boolean east = site.equals(World.EAST);
    int eastWanted = east ? Math.max(eastReplicas, replicas) : eastReplicas;
    int westWanted = east ? westReplicas : Math.max(westReplicas, replicas);
    return placed(eastWanted, westWanted, drbd, tieBreaker);
  }

  /**
   * This layout with LINSTOR's defaults: an even number of replicas gets a tie-breaker on a node
   * that has no replica. With a tie-breaker or three replicas, quorum requires a majority.
   */
  public Layout withTieBreaker(String site) {
    boolean even = (eastReplicas + westReplicas) % 2 == 0;
    return placed(
        eastReplicas,
        westReplicas,
        new DrbdResource.Options(drbd.asynchronous(), true),
        even ? site : "");
  }

  /** This layout with majority quorum, which LINSTOR sets for three or more replicas. */
  public Layout withMajority() {
    return placed(
        eastReplicas,
        westReplicas,
        new DrbdResource.Options(drbd.asynchronous(), true),
        tieBreaker);
  }

  private Layout placed(int east, int west, DrbdResource.Options options, String tieBreakerAt) {
    return new Layout(
        deployments,
        groups,
        Math.max(eastNodes, east + (tieBreakerAt.equals(World.EAST) ? 1 : 0)),
        Math.max(westNodes, west + (tieBreakerAt.equals(World.WEST) ? 1 : 0)),
        east,
        west,
        options,
        eastPolicies,
        westPolicies,
        unclear,
        automatic,
        tieBreakerAt,
        bare,
        access);
  }

  /** This layout with only DRBD replicas at the second site. */
  public Layout emptied() {
    return new Layout(
        deployments,
        groups,
        eastNodes,
        westNodes,
        eastReplicas,
        westReplicas,
        drbd,
        eastPolicies,
        westPolicies,
        false,
        automatic,
        tieBreaker,
        true,
        access);
  }

  /**
   * This layout with one replica at each site, as deploy/linstor and the DRBD Operator place them.
   * Only a tie-breaker at a third site turns quorum on.
   */
  public Layout shipped(boolean thirdSite, Access how, boolean failsOverAutomatically) {
    boolean remote = how.isRemote();
    return new Layout(
        deployments,
        how == Access.FRONTEND ? groups.stream().map(Group::ofDrbdOperator).toList() : groups,
        remote ? 2 : eastNodes,
        remote ? 2 : westNodes,
        1,
        1,
        // The model has no protocol A for a diskless Primary. The classes use protocol C.
        new DrbdResource.Options(drbd.asynchronous() && !remote, thirdSite),
        eastPolicies,
        westPolicies,
        unclear,
        failsOverAutomatically,
        thirdSite ? THIRD_SITE : "",
        bare,
        how);
  }

  public boolean hasThirdSite() {
    return tieBreaker.equals(THIRD_SITE);
  }

  int replicas(String site) {
    return site.equals(World.EAST) ? eastReplicas : westReplicas;
  }

  private static Group group(
      String deployment,
      String namespace,
      String name,
      int vms,
      int disks,
      boolean runStrategy,
      boolean onQuorumCluster) {
    List<Machine> machines = new ArrayList<>();
    for (int i = 1; i <= vms; i++) {
      String vm = name + "-" + i;
      List<String> claims = new ArrayList<>();
      for (int d = 1; d <= disks; d++) {
        claims.add(vm + "-disk" + d);
      }
      machines.add(new Machine(namespace, vm, List.copyOf(claims), runStrategy, null));
    }
    return new Group(deployment, namespace, name, List.copyOf(machines), onQuorumCluster);
  }

  public List<String> nodes(String site) {
    List<String> nodes = new ArrayList<>();
    for (int i = 1; i <= (site.equals(World.EAST) ? eastNodes : westNodes); i++) {
      nodes.add(site + "-node" + i);
    }
    return nodes;
  }

  List<String> allNodes() {
    List<String> nodes = new ArrayList<>(nodes(World.EAST));
    nodes.addAll(nodes(World.WEST));
    return nodes;
  }

  public String siteOf(String node) {
    return node.startsWith(World.EAST) ? World.EAST : World.WEST;
  }
}
