package io.siterecovery.tests.bench;

import io.siterecovery.tenants.core.Limits;
import io.siterecovery.tests.bench.Fleet.Group;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench storm}. */
@Command(
    name = "storm",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measure recovery from a site loss, from the emergency failovers of all groups until all VMs are running.",
      "Floor: a client starts the same VMs at the same site without a control plane.",
      "It also counts the control plane's work for each VM, while idle and in the recovery.",
      "Ratio: recovery time divided by the floor. Target: 1.5."
    })
final class StormBench implements Callable<Integer> {

  /** The burst of KubeVirt's client, in seconds' worth of requests. */
  private static final int BURST_SECONDS = 2;

  private static final int MAX_DEPLOYMENTS = 100;

  /** Statuses and findings are still written for a moment after the last group is healthy. */
  private static final Duration SETTLE = Duration.ofSeconds(10);

  @Option(
      names = "--groups",
      split = ",",
      paramLabel = "N",
      defaultValue = "200",
      description = "total groups across all deployments (default: ${DEFAULT-VALUE})")
  private List<Integer> sizes = List.of();

  @Option(
      names = "--vms",
      paramLabel = "K",
      defaultValue = "5",
      description = "VMs in a group (default: ${DEFAULT-VALUE})")
  private int vms;

  @Option(
      names = "--deployments",
      paramLabel = "D",
      defaultValue = "4",
      description = "deployments that share the sites (default: ${DEFAULT-VALUE})")
  private int deployments;

  @Option(
      names = "--boot",
      paramLabel = "SECONDS",
      defaultValue = "30",
      description = "how long a guest takes to boot (default: ${DEFAULT-VALUE})")
  private int bootSeconds;

  @Option(
      names = "--kubevirt-pace",
      paramLabel = "N",
      defaultValue = "200",
      description = "KubeVirt's API requests per second (default: ${DEFAULT-VALUE})")
  private int pace;

  @Option(
      names = "--idle",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description =
          "how long to count the idle work before the site is lost (default: ${DEFAULT-VALUE})")
  private int idleSeconds;

  @Override
  public Integer call() throws IOException {
    Bench.requireRange("--deployments", deployments, 1, MAX_DEPLOYMENTS);
    Bench.requireRange("--idle", idleSeconds, 1, 3_600);
    Bench.requireRange("--boot", bootSeconds, 0, 90);
    Bench.requireRange("--kubevirt-pace", pace, 1, 1_000_000);
    sizes.forEach(size -> Bench.requireRange("--groups", size, 1, deployments * Limits.GROUPS));
    for (int size : sizes) {
      List<Integer> each = Collections.nCopies(Math.ceilDiv(size, deployments), vms);
      try (Fleet fleet =
          Fleet.start(Optional.empty(), deployments, each, Duration.ofSeconds(bootSeconds))) {
        measure(fleet, fleet.groups().subList(0, size));
      }
    }
    return 0;
  }

  private void measure(Fleet fleet, List<Group> groups) {
    int vmCount = groups.size() * vms;
    Map<String, Double> idle =
        idleWork(fleet).print("idle, for each VM and minute:", vmCount * idleSeconds / 60.0);
    fleet.world().paceKubeVirt(pace, BURST_SECONDS * pace);
    try (WatchedCollection zones =
        new WatchedCollection(fleet.api(Fleet.QUORUM), Fleet.API + "protectionzones")) {
      fleet.world().powerOff(Fleet.PRIMARY);
      Fleet.awaitPrimaries(zones, "SiteDown");
    }
    fleet.awaitRecoverable(groups);
    Work before = Work.read(fleet.world());
    long recovery = fleet.failOver(groups, Fleet.DR, "emergency").took().toMillis();
    Work work = Work.read(fleet.world()).since(before);
    long cpu = work.cpu().toMillis();
    System.out.printf(
        "%d VMs in %d groups running after %d ms, with %d ms of CPU time%n",
        vmCount, groups.size(), recovery, cpu);
    Map<String, Double> recovering = work.print("in the recovery, for each VM:", vmCount);

    fleet.world().controlPlane().kill();
    BareVms bare = new BareVms(fleet.api(Fleet.DR), groups);
    bare.stop();
    // The floor starts with a full burst of KubeVirt's calls, as the recovery did.
    Bench.pause(Duration.ofSeconds(BURST_SECONDS + 1));
    long floor = bare.start().toMillis();
    System.out.printf("floor: all running after %d ms%n", floor);
    System.out.println(
        new Figures()
            .with("ratio", (double) recovery / floor)
            .with("recoveryMs", recovery)
            .with("floorMs", floor)
            .with("cpuMs", cpu)
            .with("recoveryPerVm", recovering)
            .with("idlePerVmMinute", idle)
            .toJson());
  }

  private Work idleWork(Fleet fleet) {
    Bench.pause(SETTLE);
    Work before = Work.read(fleet.world());
    Bench.pause(Duration.ofSeconds(idleSeconds));
    return Work.read(fleet.world()).since(before);
  }
}
