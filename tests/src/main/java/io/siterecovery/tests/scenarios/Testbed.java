package io.siterecovery.tests.scenarios;

import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.lab.Lab;
import io.siterecovery.sandbox.players.DrbdBehavior;
import io.siterecovery.sandbox.players.DrbdHosts;
import io.siterecovery.sandbox.players.DrbdWorld;
import io.siterecovery.sandbox.quickstart.DiskLayout;
import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** One world with a protected group for each layout. It serves many scenarios and sequences. */
final class Testbed implements AutoCloseable {

    /** For each wait. It only ends failures, so it suits emulated guests on a busy machine. */
    static final Duration LIMIT = Duration.ofMinutes(3);

    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(3);

    private final Path home;
    private final Path pgctlHome;
    private final PrintStream log;
    private final EmbeddedWorld world;
    private final Groups groups;
    private final Disks disks;
    private final Map<Site, Set<String>> boots = new EnumMap<>(Site.class);
    private boolean spoiled;

    /**
     * @param home the project's folder, built
     * @param lab the folder with the kernel and DRBD; empty for the model
     */
    Testbed(Path home, Path state, Optional<Path> lab, PrintStream log) {
        this.home = home;
        this.log = log;
        Map<String, DiskLayout> vms = new LinkedHashMap<>();
        Layout.ALL.forEach(layout -> vms.put(layout.group(), DiskLayout.parse(layout.label())));
        DrbdHosts hosts = lab.<DrbdHosts>map(files -> boot(files, state)).orElseGet(Testbed::model);
        world = EmbeddedWorld.withLayouts(state, home, Duration.ZERO, Duration.ZERO, vms, hosts);
        try {

            pgctlHome = configurePgctl(state.resolve("pgctl-scenarios"));
            groups = new Groups(world);
            disks = new Disks(world.hosts(), groups.protect());
        } catch (RuntimeException e) {
            world.close();
            throw e;
        }
    }

    /** The world empties its own folder, so the guests get one beside it. */
    private static Lab boot(Path files, Path state) {
        Lab lab = Lab.start(files, state.resolveSibling(""));
        System.out.println(lab.versions());
        return lab;
    }

    private static DrbdWorld model() {
        DrbdWorld model = DrbdWorld.start();
        model.behave(DrbdBehavior.RECORDED.withPeerTimeout(PEER_TIMEOUT));
        return model;
    }

    private Path configurePgctl(Path folder) {
        try {
            Files.createDirectories(folder);
            for (String name : List.of(Site.PRIMARY.cluster(), Site.DR.cluster(), Groups.QUORUM)) {
                Files.copy(world.kubeconfig(name), folder.resolve(name + ".kubeconfig"));
            }
            Files.writeString(
                    folder.resolve("config"),
                    "PRIMARY_CLUSTER=cluster1\nDR_CLUSTER=cluster2\nQUORUM_CLUSTER=cluster3\n");
            return folder;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    EmbeddedWorld world() {
        return world;
    }

    Groups groups() {
        return groups;
    }

    Disks disks() {
        return disks;
    }

    /** Marks the world as unfit for another trial. */
    void spoil() {
        spoiled = true;
    }

    boolean isSpoiled() {
        return spoiled;
    }

    void powerOff(Site site) {
        boots.put(site, groups.untaintedBoots(site, site.nodes()));
        world.powerOff(site.cluster());
    }

    /**
     * The start-up taint needs agents that start before KubeVirt, whose virt-api took 25 s on real
     * nodes. Here it takes until they have, so that a busy machine changes nothing.
     */
    void powerOn(Site site) {
        world.powerOn(site.cluster(), LIMIT);
        awaitStartupTaint(site, site.nodes(), boots.getOrDefault(site, Set.of()));
        world.interruptVirtApi(site.cluster(), Duration.ZERO);
    }

    /** The same order for one node. The cordon stands for a virt-handler that is still starting. */
    void powerOn(Site site, String node) {
        Set<String> before = groups.untaintedBoots(site, List.of(node));
        groups.cordon(site, node, true);
        world.powerOnNode(node);
        awaitStartupTaint(site, List.of(node), before);
        groups.cordon(site, node, false);
    }

    private void awaitStartupTaint(Site site, List<String> nodes, Set<String> earlierBoots) {
        await().ignoreExceptions()
                .pollInterval(Duration.ofMillis(500))
                .atMost(LIMIT)
                .until(
                        () ->
                                Collections.disjoint(
                                        groups.untaintedBoots(site, nodes), earlierBoots));
    }

    /** How often agents have promoted a layout's disk by force. */
    long forcedPromotions(Layout layout) {
        String action = ".*RegainQuorum .* of VM " + layout.group() + " on \\S+ succeeded.*";
        try (Stream<String> lines = Files.lines(world.controlPlaneLog())) {
            return lines.filter(line -> line.contains("RegainQuorum") && line.matches(action))
                    .count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Types a command line, without the name of the program. */
    Program.Result pgctl(String words) {
        List<String> command = new ArrayList<>(List.of(home.resolve("bin/pgctl").toString()));
        command.addAll(List.of(words.split(" ", -1)));
        note("$ pgctl " + words);
        Program.Result result =
                Program.run(
                        command,
                        Map.of(
                                "SITE_RECOVERY_SKIP_BUILD",
                                "1",
                                "PGCTL_HOME",
                                pgctlHome.toString()));
        note("exit code " + result.code() + "\n" + result.output());
        return result;
    }

    /** Lets the present state last. No condition could end that earlier. */
    void last(Duration length) {
        new CompletableFuture<Duration>()
                .completeOnTimeout(length, length.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** Adds a line to the transcript. */
    void note(String text) {
        log.println(LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS) + " " + text);
    }

    @Override
    public void close() {
        try (world;
                groups) {
            disks.close();
        }
    }
}
