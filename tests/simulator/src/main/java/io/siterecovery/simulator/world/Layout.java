package io.siterecovery.simulator.world;

import io.siterecovery.simulator.engine.RandomSource;
import java.util.ArrayList;
import java.util.List;

/**
 * The layout of the model world: sites, nodes, groups, and the replication of disks.
 *
 * @param eastPolicies whether that cluster has admission policies
 * @param unclear whether VMs of the first group are meant to run on both sites at the beginning
 * @param automatic whether groups leave a lost site by themselves
 * @param tieBreaker where LINSTOR has placed one without a disk; empty if nowhere
 * @param bare whether nothing is defined at the second site at the beginning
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
        boolean bare) {

    /** The place of a tie-breaker that never connects. */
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
                false);
    }

    /** So many groups of one VM each. */
    public static Layout of(int groups) {
        List<Group> all = new ArrayList<>();
        for (int i = 1; i <= groups; i++) {
            all.add(group("prod", "shop", "app" + i, 1, 1, false, false));
        }
        return plain().with(List.of("prod"), all);
    }

    /** So many groups that have nothing but replicas at the second site. */
    public static Layout unprotected(int groups, int vms) {
        List<Group> all = new ArrayList<>();
        for (int i = 1; i <= groups; i++) {
            all.add(group("prod", "shop", "app" + i, vms, 1, false, false));
        }
        return plain().with(List.of("prod"), all).emptied();
    }

    /** Some estate. */
    public static Layout any(RandomSource dice) {
        boolean two = dice.chance(0.15);
        List<Group> groups = new ArrayList<>();
        boolean atHub = dice.chance(0.25);
        groups.add(
                group(
                        "prod",
                        "shop",
                        "web",
                        dice.between(1, 3),
                        dice.between(1, 2),
                        dice.chance(0.3),
                        atHub));
        if (dice.chance(0.3)) {
            groups.add(group("prod", "shop", "db", 1, 1, dice.chance(0.5), false));
        }
        if (two) {
            groups.add(group("test", "lab", "web", dice.between(1, 2), 1, true, dice.chance(0.3)));
        }
        int eastReplicas = dice.between(1, 2);
        int westReplicas = dice.chance(0.25) ? 2 : 1;
        boolean majority = eastReplicas + westReplicas > 2 && dice.chance(0.6);
        Layout flat =
                new Layout(
                        two ? List.of("prod", "test") : List.of("prod"),
                        groups,
                        dice.between(eastReplicas, 2),
                        dice.between(westReplicas, 2),
                        eastReplicas,
                        westReplicas,
                        new DrbdResource.Options(dice.chance(0.4), majority),
                        dice.chance(0.75),
                        dice.chance(0.75),
                        dice.chance(0.05),
                        dice.chance(0.3),
                        "",
                        false);
        // Drawn last: seeds without an order tell the story they always told.
        return dice.between(1, 10) > 7 ? flat.ordered(dice) : flat;
    }

    /** The same, with machines that start one after the other. */
    private Layout ordered(RandomSource dice) {
        return with(
                deployments,
                groups.stream().map(g -> g.machines().size() > 1 ? ordered(g, dice) : g).toList());
    }

    private static Group ordered(Group group, RandomSource dice) {
        List<Machine> machines = new ArrayList<>();
        for (Machine m : group.machines()) {
            int bootGroup = dice.between(2, 3);
            List<String> dependsOn =
                    machines.stream()
                            .filter(o -> o.boot() != null && o.boot().bootGroup() <= bootGroup)
                            .filter(_ -> dice.chance(0.6))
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
                group.atHub());
    }

    /** The same with neighbours: two groups of one deployment, and one of another. */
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
                bare);
    }

    /** The same, with a replica of each disk on so many nodes of a site at least. */
    public Layout wide(String site, int replicas) {
        boolean east = site.equals(World.EAST);
        int eastWanted = east ? Math.max(eastReplicas, replicas) : eastReplicas;
        int westWanted = east ? westReplicas : Math.max(westReplicas, replicas);
        return placed(eastWanted, westWanted, drbd, tieBreaker);
    }

    /**
     * The same, as LINSTOR makes it by default: an even number of replicas gets a tie-breaker on a
     * node without one, and from then on, or with three replicas, a majority is asked for.
     */
    public Layout withTieBreaker(String site) {
        boolean even = (eastReplicas + westReplicas) % 2 == 0;
        return placed(
                eastReplicas,
                westReplicas,
                new DrbdResource.Options(drbd.asynchronous(), true),
                even ? site : "");
    }

    /** The same, as LINSTOR sets it for three replicas and more. */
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
                bare);
    }

    /** The same, with nothing at the second site but replicas. */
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
                true);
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
            boolean atHub) {
        List<Machine> machines = new ArrayList<>();
        for (int i = 1; i <= vms; i++) {
            String vm = name + "-" + i;
            List<String> claims = new ArrayList<>();
            for (int d = 1; d <= disks; d++) {
                claims.add(vm + "-disk" + d);
            }
            machines.add(new Machine(namespace, vm, List.copyOf(claims), runStrategy, null));
        }
        return new Group(deployment, namespace, name, List.copyOf(machines), atHub);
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
