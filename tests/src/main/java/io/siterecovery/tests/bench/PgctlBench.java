package io.siterecovery.tests.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bin/bench pgctl}. */
@Command(
    name = "pgctl",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measure how long bin/pgctl status takes for a deployment with 10 groups of 5 VMs on three clusters.",
      "Floor: kubectl lists the groups, Failovers and zones of one cluster.",
      "Ratio: pgctl's time divided by the floor. Target for pgctl: 1 s."
    })
final class PgctlBench implements Callable<Integer> {

  private static final int GROUPS = 10;
  private static final int VMS = 5;
  private static final int MAX_ROUNDS = 1000;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "10",
      description = "runs per command; the median is reported (default: ${DEFAULT-VALUE})")
  private int rounds;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Bench.requireRange("--rounds", rounds, 1, MAX_ROUNDS);
    Path settings = BenchFolders.folder("bench-pgctl");
    String pgctl = Bench.home().resolve("bin/pgctl").toString();
    List<Duration> status = new ArrayList<>();
    List<Duration> floor = new ArrayList<>();
    try (Fleet fleet = Fleet.start(GROUPS, VMS)) {
      run(settings, pgctl, "init");
      for (var role :
          Map.of(Fleet.PRIMARY, "primary", Fleet.DR, "dr", Fleet.QUORUM, "quorum").entrySet()) {
        run(
            settings,
            pgctl,
            "config",
            "add-cluster",
            "--name=" + role.getKey(),
            "--role=" + role.getValue(),
            "--kubeconfig=" + fleet.world().kubeconfig(role.getKey()));
      }
      // The first round fills the caches of both commands.
      for (int round = 0; round <= rounds; round++) {
        status.add(run(settings, pgctl, "status", "--exit-code"));
        floor.add(
            run(
                settings,
                "kubectl",
                "get",
                "protectiongroups.siterecovery.trilio.io,failovers.siterecovery.trilio.io,protectionzones",
                "--all-namespaces",
                "--cache-dir=" + settings.resolve("cache"),
                "--kubeconfig=" + fleet.world().kubeconfig(Fleet.PRIMARY)));
      }
    }
    long statusMs = Bench.medianMillis(status.subList(1, status.size()));
    long floorMs = Bench.medianMillis(floor.subList(1, floor.size()));
    System.out.printf("pgctl status: %d ms%nkubectl get: %d ms%n", statusMs, floorMs);
    System.out.println(
        new Figures()
            .with("ratio", (double) statusMs / floorMs)
            .with("statusMs", statusMs)
            .with("floorMs", floorMs)
            .toJson());
    return 0;
  }

  private static Duration run(Path settings, String... command)
      throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("PGCTL_HOME", settings.toString());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    // bin/bench has already built pgctl. Keep the check for changed sources out of the timing.
    builder.environment().put("SITE_RECOVERY_SKIP_BUILD", "1");
    long begun = System.nanoTime();
    Process process = builder.start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IllegalStateException(String.join(" ", command) + " failed: " + output);
    }
    return Duration.ofNanos(System.nanoTime() - begun);
  }
}
