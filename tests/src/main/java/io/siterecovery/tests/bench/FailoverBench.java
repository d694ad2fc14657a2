package io.siterecovery.tests.bench;

import io.siterecovery.tests.bench.Fleet.Group;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench failover}. */
@Command(
    name = "failover",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measure the time that Site Recovery adds to a planned failover, and the control plane's CPU time. Guests stop and boot instantly.",
      "Floor: a client stops and starts the same VMs without a control plane.",
      "Ratio: the largest group's failover time divided by its floor. Targets for the added time: 0.5 s for 1 VM, 1.5 s for 20, 15 s for 250."
    })
final class FailoverBench implements Callable<Integer> {

  private static final int MAX_ROUNDS = 1000;

  @Option(
      names = "--vms",
      split = ",",
      paramLabel = "K",
      defaultValue = "1,20,250",
      description = "VMs in a group (default: ${DEFAULT-VALUE})")
  private List<Integer> sizes = List.of();

  @Option(
      names = "--repeat",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "measured failovers per size; the median is reported (default: ${DEFAULT-VALUE})")
  private int repeat;

  @Option(
      names = "--warm-up",
      paramLabel = "N",
      defaultValue = "1",
      description = "warm-up failovers per size (default: ${DEFAULT-VALUE})")
  private int warmUp;

  @Option(
      names = "--clusters",
      paramLabel = "DIR",
      description = "use the kubeconfigs in DIR instead of embedded API servers")
  private @Nullable Path clusters;

  @Option(names = "--timeline", description = "print the duration of each step")
  private boolean timeline;

  private record Samples(
      Group group, List<Duration> failover, List<Duration> cpu, List<Duration> floor) {}

  @Override
  public Integer call() throws IOException {
    Bench.requireRange("--repeat", repeat, 1, MAX_ROUNDS);
    Bench.requireRange("--warm-up", warmUp, 0, MAX_ROUNDS);
    List<Integer> ascending = sizes.stream().distinct().sorted().toList();
    try (Fleet fleet = Fleet.start(Optional.ofNullable(clusters), 1, ascending, Duration.ZERO)) {
      List<Samples> all =
          fleet.groups().stream()
              .map(g -> new Samples(g, new ArrayList<>(), new ArrayList<>(), new ArrayList<>()))
              .toList();
      String site = Fleet.PRIMARY;
      for (int round = 0; round < warmUp + repeat; round++) {
        site = site.equals(Fleet.PRIMARY) ? Fleet.DR : Fleet.PRIMARY;
        for (Samples samples : all) {
          failOver(fleet, samples, site, round >= warmUp);
        }
      }
      fleet.world().controlPlane().kill();
      for (Samples samples : all) {
        BareVms bare = new BareVms(fleet.api(site), List.of(samples.group()));
        for (int round = 0; round < repeat; round++) {
          samples.floor().add(bare.stop().plus(bare.start()));
        }
      }
      print(all);
    }
    return 0;
  }

  private void failOver(Fleet fleet, Samples samples, String target, boolean counts) {
    List<Group> group = List.of(samples.group());
    JavaProcess controlPlane = new JavaProcess(fleet.world().controlPlanePid());
    Duration before = controlPlane.cpu();
    Fleet.Result result = fleet.failOver(group, target, "planned");
    fleet.awaitSettled(group, target);
    if (counts) {
      samples.failover().add(result.took());
      samples.cpu().add(controlPlane.cpu().minus(before));
    }
    System.out.printf(
        "%d VMs to %s: %d ms%s %s%n",
        samples.group().size(),
        target,
        result.took().toMillis(),
        counts ? "" : " (warm-up)",
        timeline ? result.statuses().getFirst().path("durations") : "");
  }

  private static void print(List<Samples> all) {
    String row = "%5s %12s %9s %9s %7s %14s%n";
    System.out.printf(row, "VMs", "failover ms", "floor ms", "added ms", "CPU ms", "CPU ms per VM");
    Map<String, Object> bySize = new LinkedHashMap<>();
    double ratio = 0;
    for (Samples samples : all) {
      int vms = samples.group().size();
      long failover = Bench.medianMillis(samples.failover());
      long floor = Bench.medianMillis(samples.floor());
      long cpu = Bench.medianMillis(samples.cpu());
      System.out.printf(row, vms, failover, floor, failover - floor, cpu, cpu / vms);
      bySize.put(
          String.valueOf(vms),
          Map.of("p50ms", failover, "floorMs", floor, "addedMs", failover - floor, "cpuMs", cpu));
      ratio = (double) failover / floor;
    }
    System.out.println(new Figures().with("ratio", ratio).with("vms", bySize).toJson());
  }
}
