package io.siterecovery.tests.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.sandbox.quickstart.ServiceProcess;
import io.siterecovery.sandbox.quickstart.SettledDeployment;
import io.siterecovery.sandbox.quickstart.TenantFleet;
import io.siterecovery.tests.bench.Fleet.Group;
import io.siterecovery.tests.bench.FleetCost.Takeover;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** {@code bin/bench tenants}. */
@Command(
        name = "tenants",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures the cost of idle deployments with groups and VMs: heap,"
                    + " processor, threads, connections and watches. Also measures how long it"
                    + " takes until all run after a start, and until another instance runs the"
                    + " half of them whose instance was killed.",
            "The deployments are copies of one that was protected before, on pairs"
                    + " of embedded clusters in this process. The control planes are processes"
                    + " of their own. 1,000 deployments need"
                    + " SITE_RECOVERY_BENCH_JAVA_OPTIONS=-Xmx10g for this process."
                    + " With more than 200, the control planes have SITE_RECOVERY_MANY_DEPLOYMENTS=true.",
            "ratio: heap per VM with the largest number of deployments, to that with"
                    + " the smallest; the aim is 1, so that the cost grows linearly at most."
                    + " heapKibPerFurtherVm: the cost of one more VM in each deployment, with"
                    + " its disks; the aim is 2."
        })
final class TenantsBench implements Callable<Integer> {

    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    private static final Duration RETRY = Duration.ofMillis(500);

    /**
     * An answer lists all deployments, so asking often would cost what is measured. The next
     * question waits this long for each missing deployment, which is far less than a start takes.
     */
    private static final Duration FOR_EACH_MISSING = Duration.ofMillis(10);

    private static final Duration QUIET = Duration.ofSeconds(5);

    /** First statuses follow the starts, and write nothing that would show their end. */
    private static final Duration FOR_FIRST_STATUSES = Duration.ofMillis(60);

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @Option(
            names = "--tenants",
            split = ",",
            paramLabel = "N",
            defaultValue = "10,100,1000",
            description = "deployments at once (default: ${DEFAULT-VALUE})")
    private List<Integer> sizes = List.of();

    @Option(
            names = "--pairs",
            paramLabel = "P",
            defaultValue = "20",
            description = "pairs of clusters that they share (default: ${DEFAULT-VALUE})")
    private int pairs;

    @Option(
            names = "--groups",
            paramLabel = "M",
            defaultValue = "10",
            description = "groups in each (default: ${DEFAULT-VALUE})")
    private int groups;

    @Option(
            names = "--vms",
            paramLabel = "K",
            defaultValue = "5",
            description = "VMs in a group (default: ${DEFAULT-VALUE})")
    private int vms;

    @Option(
            names = "--more-vms",
            paramLabel = "K,L",
            split = ",",
            defaultValue = "45,85",
            description = {
                "VMs in a group, for what one more costs: the smallest number of deployments runs"
                        + " with K and with L. With few VMs, what is kept in bounded numbers would"
                        + " count as theirs; 0: not (default: ${DEFAULT-VALUE})"
            })
    private List<Integer> moreVms = List.of();

    @Option(
            names = "--idle",
            paramLabel = "SECONDS",
            defaultValue = "45",
            description = {
                "how long nothing happens, until heap is counted: what was just told is kept for"
                        + " half a minute (default: ${DEFAULT-VALUE})"
            })
    private int idleSeconds;

    @Option(
            names = "--takeovers",
            paramLabel = "T",
            defaultValue = "1",
            description =
                    "how often an instance is killed, each time the older one; the median counts (default: ${DEFAULT-VALUE})")
    private int takeovers;

    @Option(
            names = "--lose-sites",
            description =
                    "afterwards the primary sites of all deployments are lost at once, and return")
    private boolean loseSites;

    @Override
    public Integer call() throws Exception {
        if (takeovers < 1) {
            System.err.println("--takeovers must be 1 or more, not " + takeovers);
            return ExitCode.USAGE;
        }
        Path home = Path.of(System.getProperty("site-recovery.home", "")).toAbsolutePath();
        SettledDeployment original = original(home, vms);
        List<FleetCost> costs = new ArrayList<>();
        for (int tenants : sizes) {
            try (TenantFleet tenantFleet = tenantFleet(home, original, tenants)) {
                costs.add(measure(tenantFleet, tenants));
            }
            System.out.println(costs.getLast());
        }
        FleetCost first = costs.getFirst();
        FleetCost last = costs.getLast();
        Figures figures = figures(first, last);
        if (moreVms.size() == 2) {
            figures.with("heapKibPerFurtherVm", heapPerFurtherVm(home, first.tenants()));
        }
        System.out.println(figures.toJson());
        return 0;
    }

    private static Figures figures(FleetCost first, FleetCost last) {
        return new Figures()
                .with("ratio", last.heapPerVm() / first.heapPerVm())
                .with("heapKibPerVm", last.heapPerVm())
                .with("heapKibPerTenant", last.heapPerTenant())
                .with("idleMicrosPerTenant", last.cpuPerTenant())
                .with("startMs", last.start().toMillis())
                .with("takeoverMs", last.takeover().all().toMillis())
                .with("takeoverCpuMsPerTenant", last.takeover().cpu().toMillis())
                .with("takeoverClustersCpuMsPerTenant", last.takeover().clustersCpu().toMillis())
                .with("awaitedTakeoverMs", last.takeover().awaited().toMillis());
    }

    private double heapPerFurtherVm(Path home, int tenants) throws IOException {
        int few = moreVms.getFirst();
        int many = moreVms.getLast();
        long more = heap(home, tenants, many) - heap(home, tenants, few);
        return more / 1024.0 / (tenants * groups * (many - few));
    }

    private long heap(Path home, int tenants, int vms) throws IOException {
        try (TenantFleet tenantFleet = tenantFleet(home, original(home, vms), tenants)) {
            ServiceProcess process = tenantFleet.controlPlane("control-plane");
            start(tenantFleet, process, tenants);
            untilAtRest();
            return new JavaProcess(process.pid()).heapBytes();
        }
    }

    private TenantFleet tenantFleet(Path home, SettledDeployment original, int tenants)
            throws IOException {
        return TenantFleet.of(original, BenchFolders.folder("bench-tenants"), home, tenants, pairs);
    }

    private SettledDeployment original(Path home, int vms) throws IOException {
        Path folder = BenchFolders.folder("bench-tenant");
        try (Fleet fleet = Fleet.start(folder, home, 1, groups, vms)) {
            List<Group> all = Fleet.groups(1, groups);
            fleet.protect(all);
            fleet.settled(all, Fleet.PRIMARY);
            fleet.defined(all);
            return SettledDeployment.of(fleet.world(), Fleet.deployment(1));
        }
    }

    private FleetCost measure(TenantFleet tenantFleet, int tenants) {
        ServiceProcess first = tenantFleet.controlPlane("control-plane");
        Duration start = start(tenantFleet, first, tenants);
        JavaProcess process = new JavaProcess(first.pid());
        Duration before = process.cpu();
        long written = tenantFleet.writes();
        untilAtRest();
        Duration cpu = process.cpu().minus(before);
        long writes = tenantFleet.writes() - written;
        long heap = process.heapBytes();
        long threads = threads(first.pid());
        long connections = connections(first.pid());
        int watches = tenantFleet.openWatches();
        try (ServiceProcess second = tenantFleet.controlPlane("second")) {
            return new FleetCost(
                    tenants,
                    tenants * groups * vms,
                    heap,
                    cpu,
                    Duration.ofSeconds(idleSeconds),
                    threads,
                    connections,
                    watches,
                    writes,
                    start,
                    medianTakeover(tenantFleet, List.of(first, second), tenants));
        }
    }

    private Takeover medianTakeover(
            TenantFleet tenantFleet, List<ServiceProcess> both, int tenants) {
        List<Takeover> all = new ArrayList<>();
        for (int round = 0; round < takeovers; round++) {
            ServiceProcess older = both.get(round % 2);
            ServiceProcess younger = both.get((round + 1) % 2);
            if (round > 0) {
                younger.revive();
            }
            untilShared(older, younger, tenants);
            pause(FOR_FIRST_STATUSES.multipliedBy(tenants / 2));
            all.add(takeOver(tenantFleet, older, younger, round, tenants));
            System.out.println("takeover " + all.size() + ": " + all.getLast());
        }
        if (loseSites) {
            untilQuiet(tenantFleet);
            System.out.println(SiteLoss.of(tenantFleet));
        }
        all.sort(Comparator.comparing(Takeover::all));
        return all.get(all.size() / 2);
    }

    private static Takeover takeOver(
            TenantFleet tenantFleet,
            ServiceProcess first,
            ServiceProcess second,
            int round,
            int tenants) {
        // The only deployment may be assigned to the second instance.
        List<String> deployments =
                Stream.of(first, second)
                        .flatMap(each -> runningOn(each).stream())
                        .filter(names -> !names.isEmpty())
                        .findFirst()
                        .orElseThrow();
        String deployment = deployments.get(round % deployments.size());
        int moving = Math.max(1, tenants - Math.max(0, running(second)));
        JavaProcess successor = new JavaProcess(second.pid());
        JavaProcess clusters = new JavaProcess(ProcessHandle.current().pid());
        Duration before = successor.cpu();
        Duration clustersBefore = clusters.cpu();
        long written = tenantFleet.writes();
        long killed = System.nanoTime();
        first.kill();
        orderFailover(tenantFleet, deployment, "awaited-" + round);
        Duration awaited = Duration.ofNanos(System.nanoTime() - killed);
        until(second, tenants);
        return new Takeover(
                Duration.ofNanos(System.nanoTime() - killed),
                awaited,
                successor.cpu().minus(before).dividedBy(moving),
                clusters.cpu().minus(clustersBefore).dividedBy(moving),
                tenantFleet.writes() - written);
    }

    /** Returns when the Failover has a status. */
    private static void orderFailover(TenantFleet tenantFleet, String deployment, String name) {
        String path =
                "/apis/siterecovery.trilio.io/v1alpha1/namespaces/dr-%s/failovers"
                        .formatted(deployment);
        String order =
                """
                {"apiVersion": "siterecovery.trilio.io/v1alpha1", "kind": "Failover",
                 "metadata": {"name": "%s"},
                 "spec": {"protectionGroup": "group-1", "targetCluster": "cluster2",
                  "failoverType": "planned"}}"""
                        .formatted(name);
        try (BareApi quorum = new BareApi(tenantFleet.quorumKubeconfig());
                WatchedCollection orders = new WatchedCollection(quorum, path)) {
            quorum.create(path, order).join();
            orders.until(all -> WatchedCollection.in(all, name).at("/status/phase").isTextual());
        }
    }

    /**
     * Returns when there is no more activity. The result is the duration of a start that has
     * nothing to change.
     */
    private static Duration start(TenantFleet tenantFleet, ServiceProcess process, int tenants) {
        until(process, tenants);
        untilQuiet(tenantFleet);
        process.kill();
        long begun = System.nanoTime();
        process.revive();
        until(process, tenants);
        Duration start = Duration.ofNanos(System.nanoTime() - begun);
        pause(FOR_FIRST_STATUSES.multipliedBy(tenants));
        untilQuiet(tenantFleet);
        return start;
    }

    /** Returns when idle deployments have compressed their state. */
    private void untilAtRest() {
        pause(Duration.ofSeconds(idleSeconds));
    }

    /** Returns when nothing has been written for a while. */
    private static void untilQuiet(TenantFleet tenantFleet) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        long before;
        do {
            before = tenantFleet.writes();
            waitOrGiveUp(end, QUIET);
        } while (tenantFleet.writes() != before);
    }

    private static void untilShared(ServiceProcess first, ServiceProcess second, int tenants) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (running(first) + running(second) != tenants || running(second) < 0) {
            waitOrGiveUp(end, RETRY);
        }
    }

    /** Returns when the process runs all deployments and is ready. */
    static void until(ServiceProcess process, int tenants) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        for (JsonNode answer = readiness(process);
                !runs(answer, tenants);
                answer = readiness(process)) {
            waitOrGiveUp(
                    end,
                    FOR_EACH_MISSING.multipliedBy(Math.max(10, answer.path("missing").size())));
        }
    }

    private static boolean runs(JsonNode readiness, int tenants) {
        return readiness.path("ready").asBoolean() && readiness.path("tenants").size() == tenants;
    }

    private static void waitOrGiveUp(long end, Duration next) {
        if (System.nanoTime() > end) {
            throw new IllegalStateException("not within " + TIMEOUT);
        }
        pause(next);
    }

    /** How many tenants it runs; -1 while it is not ready. */
    private static int running(ServiceProcess process) {
        return runningOn(process).map(List::size).orElse(-1);
    }

    /** Empty while it is not ready. */
    private static Optional<List<String>> runningOn(ServiceProcess process) {
        return Optional.of(readiness(process))
                .filter(answer -> answer.path("ready").asBoolean())
                .map(answer -> answer.path("tenants").valueStream().map(JsonNode::asText).toList());
    }

    /** A missing node while it does not answer. */
    private static JsonNode readiness(ServiceProcess process) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + process.port() + "/readyz"))
                        .timeout(Duration.ofSeconds(5))
                        .build();
        try {
            return BareApi.parse(HTTP.send(request, BodyHandlers.ofString()).body());
        } catch (IOException notYet) {
            return MissingNode.getInstance();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static void pause(Duration time) {
        new CompletableFuture<@Nullable Void>()
                .completeOnTimeout(null, time.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private static long threads(long pid) {
        return count(Path.of("/proc", String.valueOf(pid), "task"), false);
    }

    private static long connections(long pid) {
        return count(Path.of("/proc", String.valueOf(pid), "fd"), true);
    }

    /** The number of files, if this system reports it; 0 otherwise. */
    private static long count(Path folder, boolean sockets) {
        if (!Files.isDirectory(folder)) {
            return 0;
        }
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.filter(entry -> !sockets || isSocket(entry)).count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isSocket(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
        } catch (IOException gone) {
            return false;
        }
    }
}
