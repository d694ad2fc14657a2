package io.siterecovery.tests.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.sandbox.quickstart.ServiceProcess;
import io.siterecovery.sandbox.quickstart.SettledDeployment;
import io.siterecovery.sandbox.quickstart.TenantFleet;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench tenants}. */
@Command(
    name = "tenants",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measure one instance with many deployments: heap size, takeover time after an instance is killed, and time until all deployments report the loss of their primary site.",
      "The deployments are copies of an onboarded one. The instances have SITE_RECOVERY_MANY_DEPLOYMENTS=true.",
      "Floor: the same measurement with one deployment.",
      "Ratio: time until the last site loss is reported, divided by its floor. Targets for 100 deployments: 1.5 GiB of heap, 30 s for the takeover, 15 s for the site loss."
    })
final class TenantsBench implements Callable<Integer> {

  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration QUIET = Duration.ofSeconds(2);
  private static final int MAX_QUIET_CHECKS = 15;
  private static final int MAX_COUNT = 1000;
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @Option(
      names = "--tenants",
      split = ",",
      paramLabel = "N",
      defaultValue = "100",
      description = "deployments (default: ${DEFAULT-VALUE})")
  private List<Integer> sizes = List.of();

  @Option(
      names = "--pairs",
      paramLabel = "P",
      defaultValue = "10",
      description = "pairs of clusters that they share (default: ${DEFAULT-VALUE})")
  private int pairs;

  @Option(
      names = "--groups",
      paramLabel = "M",
      defaultValue = "20",
      description = "groups per deployment (default: ${DEFAULT-VALUE})")
  private int groups;

  @Option(
      names = "--vms",
      paramLabel = "K",
      defaultValue = "5",
      description = "VMs in a group (default: ${DEFAULT-VALUE})")
  private int vms;

  @Option(
      names = "--idle",
      paramLabel = "SECONDS",
      defaultValue = "10",
      description = "idle time before the heap is measured (default: ${DEFAULT-VALUE})")
  private int idleSeconds;

  @Option(
      names = "--takeovers",
      paramLabel = "T",
      defaultValue = "1",
      description = "number of takeovers; the median is reported (default: ${DEFAULT-VALUE})")
  private int takeovers;

  private record Costs(
      long heapMib, long idleCpuMsPerSecond, long startMs, long takeoverMs, long siteLossMs) {

    Map<String, Long> figures() {
      return Map.of(
          "heapMib",
          heapMib,
          "idleCpuMsPerSecond",
          idleCpuMsPerSecond,
          "startMs",
          startMs,
          "takeoverMs",
          takeoverMs,
          "siteLossMs",
          siteLossMs);
    }
  }

  @Override
  public Integer call() throws IOException {
    sizes.forEach(size -> Bench.requireRange("--tenants", size, 1, MAX_COUNT));
    Bench.requireRange("--pairs", pairs, 1, MAX_COUNT);
    Bench.requireRange("--idle", idleSeconds, 1, MAX_COUNT);
    Bench.requireRange("--takeovers", takeovers, 1, MAX_COUNT);
    SettledDeployment original;
    try (Fleet fleet = Fleet.start(groups, vms)) {
      original = SettledDeployment.of(fleet.world(), fleet.groups().getFirst().deployment());
    }
    List<Integer> counts = Stream.concat(Stream.of(1), sizes.stream()).distinct().toList();
    List<Costs> costs = new ArrayList<>();
    for (int count : counts) {
      Path folder = BenchFolders.folder("bench-tenants");
      try (TenantFleet fleet =
          TenantFleet.of(original, folder, Bench.home(), count, Math.min(pairs, count))) {
        costs.add(measure(fleet, count));
      }
    }
    print(counts, costs);
    return 0;
  }

  private Costs measure(TenantFleet fleet, int count) {
    ServiceProcess first = fleet.controlPlane("first");
    Duration start = Bench.timed(() -> await("the start", () -> running(first) == count));
    System.out.printf("all deployments running after %d ms%n", start.toMillis());
    awaitQuiet(fleet);
    JavaProcess process = new JavaProcess(first.pid());
    Duration before = process.cpu();
    Bench.pause(Duration.ofSeconds(idleSeconds));
    long idleCpu = process.cpu().minus(before).toMillis() / idleSeconds;
    long heap = process.heapBytes() >> 20;
    System.out.printf("heap: %d MiB%n", heap);

    ServiceProcess second = fleet.controlPlane("second");
    List<Duration> times = new ArrayList<>();
    for (int round = 0; round < takeovers; round++) {
      first.revive();
      second.revive();
      times.add(takeOver(fleet, first, second, count));
    }
    return new Costs(
        heap, idleCpu, start.toMillis(), Bench.medianMillis(times), loseSites(fleet).toMillis());
  }

  /** Kills the instance with more deployments. Returns the time until the other one runs all. */
  private static Duration takeOver(
      TenantFleet fleet, ServiceProcess one, ServiceProcess other, int count) {
    BooleanSupplier shared =
        () -> {
          int here = running(one);
          int there = running(other);
          return here >= 0 && there >= 0 && here + there == count;
        };
    await("a second instance", shared);
    // A new instance may be ready before the other one has begun to hand deployments over.
    awaitQuiet(fleet);
    await("the handover", shared);
    ServiceProcess killed = running(one) >= running(other) ? one : other;
    ServiceProcess survivor = killed.equals(one) ? other : one;
    int orphans = running(killed);
    killed.kill();
    Duration took = Bench.timed(() -> await("the takeover", () -> running(survivor) == count));
    System.out.printf("%d deployments taken over after %d ms%n", orphans, took.toMillis());
    return took;
  }

  private static Duration loseSites(TenantFleet fleet) {
    awaitQuiet(fleet);
    try (BareApi quorum = new BareApi(fleet.quorumKubeconfig());
        WatchedCollection zones = new WatchedCollection(quorum, Fleet.API + "protectionzones")) {
      Fleet.awaitPrimaries(zones, "Healthy");
      return Bench.timed(() -> {
        fleet.losePrimarySites();
        Fleet.awaitPrimaries(zones, "SiteDown");
      });
    }
  }

  private void print(List<Integer> counts, List<Costs> costs) {
    String row = "%11s %6s %9s %14s %9s %12s %13s%n";
    System.out.printf(
        row,
        "deployments",
        "VMs",
        "heap MiB",
        "idle CPU ms/s",
        "start ms",
        "takeover ms",
        "site loss ms");
    Map<String, Object> byCount = new LinkedHashMap<>();
    for (int i = 0; i < counts.size(); i++) {
      int count = counts.get(i);
      Costs its = costs.get(i);
      System.out.printf(
          row,
          count,
          count * groups * vms,
          its.heapMib(),
          its.idleCpuMsPerSecond(),
          its.startMs(),
          its.takeoverMs(),
          its.siteLossMs());
      byCount.put(String.valueOf(count), its.figures());
    }
    double ratio = (double) costs.getLast().siteLossMs() / costs.getFirst().siteLossMs();
    System.out.println(new Figures().with("ratio", ratio).with("tenants", byCount).toJson());
  }

  /** Waits for a pause in the writes. Usage figures are written periodically, so none may come. */
  private static void awaitQuiet(TenantFleet fleet) {
    long before = -1;
    for (int check = 0; check < MAX_QUIET_CHECKS && fleet.writes() != before; check++) {
      before = fleet.writes();
      Bench.pause(QUIET);
    }
  }

  private static void await(String what, BooleanSupplier done) {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (!done.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException("timed out while waiting for " + what);
      }
      Bench.pause(POLL);
    }
  }

  /** How many deployments an instance runs; -1 while it is not ready. */
  private static int running(ServiceProcess process) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + process.port() + "/readyz"))
            .timeout(Duration.ofSeconds(5))
            .build();
    try {
      JsonNode response = BareApi.parse(HTTP.send(request, BodyHandlers.ofString()).body());
      return response.path("ready").asBoolean() ? response.path("tenants").size() : -1;
    } catch (IOException notYet) {
      return -1;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
