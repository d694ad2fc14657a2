package io.siterecovery.sandbox.quickstart;

import io.siterecovery.sandbox.players.DrbdWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Carries out orders such as {@code power off cluster1}. Each answer describes the new state. */
final class HardwareOrders {

    /**
     * @param accepted false if nothing was done because the order makes no sense
     */
    record Answer(boolean accepted, String text) {

        static Answer done(String text, Object... values) {
            return new Answer(true, text.formatted(values));
        }

        static Answer refused(String text, Object... values) {
            return new Answer(false, text.formatted(values));
        }
    }

    private static final List<Role> SITES = List.of(Role.PRIMARY, Role.DR);

    private final Hardware hardware;
    private final DrbdWorld drbd;
    private final Optional<KafkaBroker> kafka;
    private final Optional<SiteRebuild> rebuild;

    HardwareOrders(Hardware hardware) {
        this(hardware, Optional.empty(), Optional.empty());
    }

    HardwareOrders(Hardware hardware, Optional<KafkaBroker> kafka, Optional<SiteRebuild> rebuild) {
        this.rebuild = rebuild;
        this.kafka = kafka;
        this.hardware = hardware;
        this.drbd = hardware.drbd();
    }

    synchronized Answer carryOut(List<String> words) {
        String order = words.stream().limit(2).collect(Collectors.joining(" "));
        List<String> names = words.stream().skip(2).toList();
        return switch (order) {
            case "power off" -> power(names, this::powerOff, this::powerOff);
            case "power on" ->
                    power(
                            names,
                            (site, clusters) -> powerOn(site, clusters, Hardware.VIRT_API_START),
                            this::powerOn);
            // The first name is the outage of virt-api in seconds.
            case "power on-slowly" ->
                    power(
                            names.subList(1, names.size()),
                            (site, clusters) ->
                                    powerOn(
                                            site,
                                            clusters,
                                            Duration.ofSeconds(Long.parseLong(names.getFirst()))),
                            this::powerOn);
            case "link cut" -> link(names, true);
            case "link heal" -> link(names, false);
            case "api stop" -> api(names, false);
            case "api start" -> api(names, true);
            case "kafka stop" -> kafka(KafkaBroker::stop);
            case "kafka start" ->
                    kafka(names.isEmpty() ? KafkaBroker::start : KafkaBroker::startEmpty);
            case "site rebuild" ->
                    rebuild.map(sites -> sites.rebuild(String.join(" ", names)))
                            .orElseGet(() -> Answer.refused("this world has no sites to rebuild"));
            case "module unload" -> module(names, this::unload);
            case "module load" -> module(names, this::load);
            case "writes count" -> writes();
            case "operator stop" -> operator(names, true);
            case "operator start" -> operator(names, false);
            case "operator full" -> space(names, true);
            case "operator free" -> space(names, false);
            default -> Answer.refused("there is no order %s", order);
        };
    }

    private Answer kafka(Function<KafkaBroker, Answer> action) {
        return kafka.map(action).orElseGet(() -> Answer.refused("this world has no Kafka"));
    }

    // --- power ---

    private interface OfSite {
        Answer apply(Role site, EmbeddedClusters clusters);
    }

    private interface OfNode {
        Answer apply(String node);
    }

    private Answer power(List<String> names, OfSite ofSite, OfNode ofNode) {
        String name = String.join(" ", names);
        Optional<Role> site = site(name);
        if (site.isPresent()) {
            return hardware.ownClusters()
                    .map(clusters -> ofSite.apply(site.get(), clusters))
                    .orElseGet(() -> notOurs(site.get()));
        }
        return isNode(name) ? ofNode.apply(name) : unknown(name, "site or node");
    }

    private Answer powerOff(Role site, EmbeddedClusters clusters) {
        if (hardware.isDark(site)) {
            return Answer.done("%s is off already; nothing was changed", site.cluster());
        }
        long open = disksInUse(site.nodes());
        hardware.powerOff(site);
        return Answer.done(
                "%s is off: its API server, its nodes and their agents. Disks that were in use:"
                        + " %d. To start it again: bin/sandbox power on %1$s",
                site.cluster(), open);
    }

    private Answer powerOn(Role site, EmbeddedClusters clusters, Duration virtApiStart) {
        boolean all = site.nodes().stream().allMatch(drbd::isPowered);
        if (all && clusters.server(site).isServing()) {
            return Answer.done("%s is on already; nothing was changed", site.cluster());
        }
        hardware.powerOn(site, virtApiStart);
        return Answer.done(
                "%s is on: its API server answers, and its nodes and agents start", site.cluster());
    }

    private Answer powerOff(String node) {
        if (!drbd.isPowered(node)) {
            return Answer.done("%s is off already; nothing was changed", node);
        }
        long open = disksInUse(List.of(node));
        hardware.powerOff(node);
        return Answer.done(
                "%s is off, with its agent. Disks that were in use: %d. VMIs, pods and attachments"
                        + " of their VMs stay as they are. To start it again: bin/sandbox power on %1$s",
                node, open);
    }

    private Answer powerOn(String node) {
        Role site = siteOf(node);
        if (hardware.isDark(site)) {
            return isOff(site);
        }
        if (drbd.isPowered(node)) {
            return Answer.done("%s is on already; nothing was changed", node);
        }
        hardware.powerOn(node);
        return Answer.done("%s is on, and starts with its agent", node);
    }

    private long disksInUse(List<String> nodes) {
        return nodes.stream().mapToLong(node -> drbd.openOn(node).size()).sum();
    }

    // --- links ---

    /** Between two nodes or sites; without names, between the sites. */
    private Answer link(List<String> names, boolean cut) {
        if (!names.isEmpty() && names.size() != 2) {
            return Answer.refused("name two nodes, or none for all links between the sites");
        }
        List<List<String>> ends = new ArrayList<>();
        for (String name : names.isEmpty() ? sites() : names) {
            if (!isNode(name) && site(name).isEmpty()) {
                return unknown(name, "site or node");
            }
            ends.add(site(name).map(Role::nodes).orElse(List.of(name)));
        }
        List<String> here = ends.getFirst();
        List<String> there = ends.getLast();
        if (here.equals(there) && here.size() == 1) {
            return Answer.refused("a link has two ends: name two nodes");
        }
        int changed = cut ? drbd.cutLinks(here, there) : drbd.healLinks(here, there);
        String where =
                names.isEmpty() ? "between the sites" : "between " + String.join(" and ", names);
        String now = cut ? "cut" : "up";
        return changed == 0
                ? Answer.done("replication %s is %s already; nothing was changed", where, now)
                : Answer.done(
                        "replication %s is %s (links: %d)%s",
                        where, now, changed, cut ? delay() : "");
    }

    private String delay() {
        Duration timeout = drbd.admin().behavior().peerTimeout();
        return timeout.isZero()
                ? ""
                : ". DRBD reports Connected until its timeout, for another %d s"
                        .formatted(Math.ceilDiv(timeout.toMillis(), 1000));
    }

    // --- API servers ---

    private Answer api(List<String> names, boolean start) {
        String name = String.join(" ", names);
        Optional<Role> cluster =
                Stream.of(Role.values()).filter(role -> isCalled(role, name)).findFirst();
        if (cluster.isEmpty()) {
            return Answer.refused(
                    "there is no API server %s; there are %s",
                    quoted(name),
                    Stream.of(Role.values())
                            .map(HardwareOrders::told)
                            .collect(Collectors.joining(", ")));
        }
        return hardware.ownClusters()
                .map(clusters -> api(cluster.get(), clusters, start))
                .orElseGet(() -> notOurs(cluster.get()));
    }

    private Answer api(Role role, EmbeddedClusters clusters, boolean start) {
        if (hardware.isDark(role)) {
            return isOff(role);
        }
        boolean serving = clusters.server(role).isServing();
        if (serving == start) {
            return Answer.done(
                    "the API server of %s %s already; nothing was changed",
                    role.cluster(), start ? "answers" : "is silent");
        }
        if (start) {
            clusters.server(role).resume();
            return Answer.done("the API server of %s answers", role.cluster());
        }
        clusters.server(role).stop();
        return Answer.done(
                "the API server of %s is silent; all else there goes on. To start it again:"
                        + " bin/sandbox api start %1$s",
                role.cluster());
    }

    // --- kernel modules ---

    private Answer module(List<String> names, OfNode what) {
        String name = String.join(" ", names);
        if (!isNode(name)) {
            return unknown(name, "node");
        }
        return drbd.isPowered(name)
                ? what.apply(name)
                : Answer.refused("%s is off: bin/sandbox power on %1$s", name);
    }

    private Answer unload(String node) {
        if (!drbd.hasModule(node)) {
            return Answer.done("DRBD's module is not loaded on %s; nothing was changed", node);
        }
        List<String> open = drbd.openOn(node);
        if (!open.isEmpty()) {
            return Answer.refused(
                    "rmmod: ERROR: Module drbd is in use: VMs on %s use %s. Stop them first",
                    node, String.join(", ", open));
        }
        drbd.unloadModule(node);
        return Answer.done(
                "DRBD's module is unloaded on %s: its replicas are down. To load it again:"
                        + " bin/sandbox module load %1$s",
                node);
    }

    private Answer load(String node) {
        if (drbd.hasModule(node)) {
            return Answer.done("DRBD's module is loaded on %s already; nothing was changed", node);
        }
        drbd.loadModule(node);
        return Answer.done("DRBD's module is loaded on %s, and its replicas are up", node);
    }

    // --- the DRBD Operator ---

    private Answer operator(List<String> names, boolean stop) {
        if (!names.isEmpty()) {
            return Answer.refused("it stops on both clusters: name none");
        }
        return hardware.operator()
                .map(
                        operator -> {
                            operator.silent(stop);
                            return Answer.done(
                                    "the DRBD Operator %s",
                                    stop
                                            ? "does nothing, and says nothing. To start it again:"
                                                    + " bin/sandbox operator start"
                                            : "works");
                        })
                .orElseGet(HardwareOrders::noOperator);
    }

    private Answer space(List<String> names, boolean full) {
        String name = String.join(" ", names);
        Optional<Role> site = site(name);
        if (site.isEmpty()) {
            return Answer.refused("there is no cluster %s with disks", quoted(name));
        }
        String cluster = site.get().cluster();
        return hardware.operator()
                .map(
                        operator -> {
                            operator.noSpace(cluster, full);
                            return Answer.done(
                                    full
                                            ? "the storage pool of %s is full: it takes no new disk."
                                                    + " To free it: bin/sandbox operator free %1$s"
                                            : "the storage pool of %s has room",
                                    cluster);
                        })
                .orElseGet(HardwareOrders::noOperator);
    }

    private Answer writes() {
        StringBuilder text = new StringBuilder();
        drbd.writes().all().forEach((vm, count) -> text.append(vm + " " + count + "\n"));
        List<String> lost = drbd.writes().lost();
        text.append(lost.isEmpty() ? "no write is lost" : "LOST: " + String.join("; ", lost));
        return Answer.done("%s", text);
    }

    private static Answer noOperator() {
        return Answer.refused(
                "this world has no DRBD Operator: ./quickstart --storage drbd-operator");
    }

    // --- names ---

    private static Optional<Role> site(String name) {
        return SITES.stream().filter(role -> isCalled(role, name)).findFirst();
    }

    private static Role siteOf(String node) {
        return SITES.stream().filter(site -> site.nodes().contains(node)).findFirst().orElseThrow();
    }

    private static boolean isCalled(Role role, String name) {
        return role.cluster().equals(name) || role.word().equals(name);
    }

    private static boolean isNode(String name) {
        return SITES.stream().anyMatch(site -> site.nodes().contains(name));
    }

    private static List<String> sites() {
        return SITES.stream().map(Role::cluster).toList();
    }

    private static Answer isOff(Role role) {
        return Answer.refused("%s is off: bin/sandbox power on %1$s", role.cluster());
    }

    private static Answer notOurs(Role role) {
        return Answer.refused(
                "the API server of %s is your own (--clusters): only nodes, links and modules can be"
                        + " switched",
                role.cluster());
    }

    private static Answer unknown(String name, String what) {
        String nodes =
                SITES.stream()
                        .flatMap(site -> site.nodes().stream())
                        .collect(Collectors.joining(", "));
        String sites =
                what.startsWith("site")
                        ? SITES.stream().map(HardwareOrders::told).collect(Collectors.joining(", "))
                                + ", "
                        : "";
        return Answer.refused("there is no %s %s; there are %s", what, quoted(name), sites + nodes);
    }

    private static String told(Role role) {
        return "%s (%s)".formatted(role.cluster(), role.word());
    }

    private static String quoted(String name) {
        return name.isEmpty() ? "without a name" : name;
    }
}
