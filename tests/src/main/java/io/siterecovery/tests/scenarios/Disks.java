package io.siterecovery.tests.scenarios;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.sandbox.players.DrbdHosts;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The ground truth: what guests and DRBD did. Nothing here comes from the product. */
final class Disks implements AutoCloseable {

    private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(200);

    private static final String THIRD_SITE_NODE = "third-node1";

    /** The tie-breaker that never connects. */
    private static final String UNREACHABLE_NODE = "never-node1";

    private record Use(boolean open, long acknowledged) {}

    private record Sample(Instant at, Map<Layout, Map<Site, Use>> uses) {

        Use of(Layout layout, Site site) {
            return requireNonNull(requireNonNull(uses.get(layout)).get(site));
        }
    }

    private final DrbdHosts drbd;
    private final Map<Layout, String> resources;
    private final List<Sample> samples = new ArrayList<>();
    private final Set<Layout> writtenTwice = EnumSet.noneOf(Layout.class);
    private final Map<Layout, Sample> openTwiceSince = new EnumMap<>(Layout.class);
    private final Map<Layout, Long> lostSoFar = new EnumMap<>(Layout.class);
    private final Map<Layout, Long> lostBefore = new EnumMap<>(Layout.class);
    private final ScheduledExecutorService sampler = Executors.newSingleThreadScheduledExecutor();
    private int doubleUsesBefore;

    Disks(DrbdHosts drbd, Map<Layout, String> resources) {
        this.drbd = drbd;
        this.resources = resources;
        begin();
        long millis = SAMPLE_INTERVAL.toMillis();
        var _ = sampler.scheduleWithFixedDelay(this::sample, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Forgets what happened so far. */
    synchronized void begin() {
        samples.clear();
        writtenTwice.clear();
        doubleUsesBefore = drbd.doubleUses().size();
        lostBefore.putAll(lostSoFar);
        sample();
    }

    private synchronized void sample() {
        Map<Layout, Map<Site, Use>> uses = new EnumMap<>(Layout.class);
        for (Layout layout : Layout.ALL) {
            uses.put(
                    layout,
                    Map.of(Site.PRIMARY, use(layout, Site.PRIMARY), Site.DR, use(layout, Site.DR)));
        }
        Sample now = new Sample(Instant.now(), uses);
        for (Layout layout : Layout.ALL) {
            if (Stream.of(Site.values()).allMatch(site -> now.of(layout, site).open())) {
                Sample first = openTwiceSince.computeIfAbsent(layout, _ -> now);
                if (Stream.of(Site.values())
                        .allMatch(
                                site ->
                                        now.of(layout, site).acknowledged()
                                                > first.of(layout, site).acknowledged())) {
                    writtenTwice.add(layout);
                }
            } else {
                openTwiceSince.remove(layout);
            }
        }
        samples.add(now);
    }

    private Use use(Layout layout, Site site) {
        return new Use(isOpen(layout, site), acknowledged(layout, site));
    }

    boolean isOpen(Layout layout, Site site) {
        return site.nodes().stream().anyMatch(node -> drbd.isOpen(node, resource(layout)));
    }

    /** In bytes, since the world began. */
    long acknowledged(Layout layout, Site site) {
        return site.nodes().stream()
                .mapToLong(node -> drbd.acknowledgedBytes(node, resource(layout)))
                .sum();
    }

    /** A time before {@link #begin} counts as that moment. */
    synchronized long acknowledgedSince(Instant since, Layout layout, Site site) {
        Sample then =
                samples.reversed().stream()
                        .filter(sample -> !sample.at().isAfter(since))
                        .findFirst()
                        .orElse(samples.getFirst());
        return acknowledged(layout, site) - then.of(layout, site).acknowledged();
    }

    synchronized boolean wasOpenTwice(Layout layout) {
        return drbd.doubleUses().stream()
                .skip(doubleUsesBefore)
                .anyMatch(use -> use.resource().equals(resource(layout)));
    }

    synchronized boolean wasWrittenTwice(Layout layout) {
        return writtenTwice.contains(layout);
    }

    /** The lab reads the disk for this. */
    long lost(Layout layout) {
        long all = drbd.lostBytes(resource(layout));
        lostSoFar.put(layout, all);
        return all - lostBefore.getOrDefault(layout, 0L);
    }

    /** For each layout that is not fully replicated, what DRBD says about it. */
    Map<Layout, String> unreplicated() {
        Map<Layout, String> found = new EnumMap<>(Layout.class);
        List<JsonNode> statuses = nodes().map(this::status).toList();
        List<String> nodes = nodes().toList();
        for (Layout layout : Layout.ALL) {
            for (int i = 0; i < nodes.size(); i++) {
                String node = nodes.get(i);
                statuses.get(i)
                        .valueStream()
                        .filter(one -> one.path("name").asText().equals(resource(layout)))
                        .flatMap(Disks::faults)
                        .forEach(
                                fault -> found.merge(layout, node + fault, (a, b) -> a + ", " + b));
                if (statuses.get(i).isMissingNode() && drbd.hasDisk(node, resource(layout))) {
                    found.put(layout, node + " does not answer");
                }
            }
        }
        return found;
    }

    /** The third site has no agent, so its administrator has to end StandAlone there. */
    List<Layout> reconnectThirdSite() {
        JsonNode status = status(THIRD_SITE_NODE);
        List<Layout> reconnected = new ArrayList<>();
        for (Layout layout : Layout.ALL) {
            status.valueStream()
                    .filter(one -> one.path("name").asText().equals(resource(layout)))
                    .flatMap(one -> one.path("connections").valueStream())
                    .filter(link -> link.path("connection-state").asText().equals("StandAlone"))
                    .forEach(
                            link -> {
                                String peer = link.path("peer-node-id").asText();
                                drbd.run(
                                        THIRD_SITE_NODE,
                                        List.of("drbdsetup", "connect", resource(layout), peer));
                                reconnected.add(layout);
                            });
        }
        return reconnected;
    }

    /** As {@code drbdadm invalidate-remote} does; the lab has no resource files. */
    void resync(Layout layout, String from, String to) {
        status(from)
                .valueStream()
                .filter(one -> one.path("name").asText().equals(resource(layout)))
                .flatMap(one -> one.path("connections").valueStream())
                .filter(link -> link.path("name").asText().equals(to))
                .map(link -> link.path("peer-node-id").asText())
                .forEach(
                        id ->
                                drbd.run(
                                        from,
                                        List.of(
                                                "drbdsetup",
                                                "invalidate-remote",
                                                resource(layout),
                                                id,
                                                "0",
                                                "--reset-bitmap=no")));
    }

    private static Stream<String> faults(JsonNode resource) {
        Stream<String> disk =
                Stream.of(resource.at("/devices/0/disk-state").asText())
                        .filter(state -> !Set.of("UpToDate", "Diskless").contains(state))
                        .map(state -> " is " + state);
        boolean diskless = resource.at("/devices/0/client").asBoolean();
        Stream<String> links =
                resource.path("connections")
                        .valueStream()
                        .filter(link -> !link.path("name").asText().equals(UNREACHABLE_NODE))
                        .filter(
                                link ->
                                        diskless
                                                ? !link.path("connection-state")
                                                        .asText()
                                                        .equals("Connected")
                                                : !replication(link).equals("Established"))
                        .map(
                                link ->
                                        " to %s is %s/%s"
                                                .formatted(
                                                        link.path("name").asText(),
                                                        link.path("connection-state").asText(),
                                                        replication(link)));
        return Stream.concat(disk, links);
    }

    private static String replication(JsonNode link) {
        return link.at("/peer_devices/0/replication-state").asText();
    }

    /** A missing node if the command fails. */
    private JsonNode status(String node) {
        DrbdHosts.Output output = drbd.run(node, List.of("drbdsetup", "status", "--json"));
        try {
            return KubernetesJson.mapper().readTree(String.join("\n", output.stdout()));
        } catch (IOException e) {
            throw new IllegalStateException("drbdsetup printed no JSON: " + output, e);
        }
    }

    private String resource(Layout layout) {
        return requireNonNull(resources.get(layout));
    }

    private static Stream<String> nodes() {
        return Stream.of(Site.values()).flatMap(site -> site.nodes().stream());
    }

    @Override
    public void close() {
        sampler.shutdownNow();
    }
}
