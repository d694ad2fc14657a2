package io.siterecovery.sandbox.quickstart;

import io.siterecovery.sandbox.players.DrbdBehavior;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code ./quickstart}. */
@Command(
    name = "quickstart",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Start two Kubernetes sites with replicated VMs, a quorum cluster, Kafka and the control"
          + " plane on this machine, and fail over a group of VMs from one site to the other.",
      "Everything keeps running until you press Ctrl-C."
    })
public final class QuickstartCommand implements Callable<Integer> {

  private static final double NANOS = 1e9;
  private static final int MAX_MACHINES = 20_000;
  private static final String OPERATOR = "drbd-operator";

  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = "--clusters",
      paramLabel = "DIR",
      description =
          "use existing API servers instead of embedded ones. DIR must contain primary.kubeconfig,"
              + " dr.kubeconfig and, unless --two-clusters is set, quorum.kubeconfig")
  private @Nullable Path clusters;

  @Option(
      names = "--groups",
      paramLabel = "M",
      description =
          "create M more groups in namespace production, and fail over group-1 instead of"
              + " production-app (default: ${DEFAULT-VALUE})")
  private int groups;

  @Option(
      names = "--vms",
      paramLabel = "K",
      description =
          "VMs in each of those groups; without --groups, implies --groups 1 (default: 3)")
  private @Nullable Integer vms;

  @Option(
      names = "--vm-stop-seconds",
      paramLabel = "S",
      defaultValue = "2",
      description = "how long a guest takes to shut down (default: ${DEFAULT-VALUE})")
  private double vmStopSeconds;

  @Option(
      names = "--vm-boot-seconds",
      paramLabel = "S",
      defaultValue = "3",
      description = "how long a guest takes to boot (default: ${DEFAULT-VALUE})")
  private double vmBootSeconds;

  @Option(
      names = "--layout",
      paramLabel = "[NS/VM=]LAYOUT",
      description =
          "DRBD replica layout for one VM or for all VMs; can be repeated. One of auto,"
              + " no-quorum, two-at-dr, tiebreaker-dr, tiebreaker-primary,"
              + " tiebreaker-third, tiebreaker-unreachable, diskless-vm,"
              + " diskless-vm-no-vote, remote-access, optionally followed by +protocol-a and"
              + " +suspend-io (default: tiebreaker-third; auto mixes tie-breakers at both sites)")
  private List<String> layouts = new ArrayList<>();

  @Option(
      names = "--drbd-timeout-seconds",
      paramLabel = "S",
      defaultValue = "10",
      description =
          "how long DRBD takes to detect a broken link or a dead peer (default:"
              + " ${DEFAULT-VALUE})")
  private double drbdTimeoutSeconds;

  @Option(
      names = "--state",
      paramLabel = "DIR",
      description =
          "directory for kubeconfigs, manifests and logs; use a different one for each"
              + " concurrent quickstart (default: target/quickstart)")
  private @Nullable Path state;

  @Option(
      names = "--storage",
      paramLabel = "MODEL",
      defaultValue = "linstor",
      description =
          "linstor or drbd-operator. With drbd-operator, VMs start on ordinary disks, which are"
              + " replicated through a ProtectionRequest (default: ${DEFAULT-VALUE})")
  private String storage = "linstor";

  @Option(
      names = "--two-clusters",
      description =
          "run the control plane on the DR cluster instead of a quorum cluster; requires"
              + " --storage drbd-operator")
  private boolean twoClusters;

  @Option(
      names = "--exit",
      description = "exit after the failover, with code 0 only if it completed")
  private boolean exit;

  @Override
  public Integer call() {
    QuickstartOptions options = options();
    TenantLayout tenants = tenants(options);
    DrbdBehavior drbd =
        DrbdBehavior.RECORDED.withPeerTimeout(
            seconds("--drbd-timeout-seconds", drbdTimeoutSeconds));
    return new Session("quickstart", options, tenants)
        .run((world, state, cleanup, progress) -> {
          world.drbd().behave(drbd);
          WebPage page = world.startWebPage();
          return storage.equals(OPERATOR)
              ? new ProtectionDemonstration(world, page, options, state, cleanup, progress).run()
              : new Demonstration(world, page, options, state, cleanup, progress).run();
        });
  }

  private TenantLayout tenants(QuickstartOptions options) {
    if (storage.equals(OPERATOR)) {
      require(layouts.isEmpty(), "--layout requires --storage linstor");
      return TenantLayout.ofDrbdOperator("deployment", "production", "web-server", "database");
    }
    TenantLayout tenants = TenantLayout.onboarded(options).withLayout("tiebreaker-third");
    for (String layout : layouts) {
      try {
        tenants = tenants.withLayout(layout);
      } catch (IllegalArgumentException e) {
        require(false, "--layout: " + e.getMessage());
      }
    }
    return tenants;
  }

  private QuickstartOptions options() {
    int wantedGroups = groups == 0 && vms != null ? 1 : groups;
    int wantedMachines = vms == null ? 3 : vms;
    require(
        storage.equals("linstor") || storage.equals(OPERATOR),
        "--storage must be linstor or " + OPERATOR);
    require(
        storage.equals("linstor") || wantedGroups == 0,
        "--groups and --vms require --storage linstor");
    require(
        storage.equals(OPERATOR) || !twoClusters,
        "LINSTOR needs a quorum cluster, so --two-clusters requires --storage " + OPERATOR);
    require(wantedGroups >= 0, "--groups must not be negative");
    require(wantedMachines >= 1 && wantedMachines <= 256, "--vms must be between 1 and 256");
    require(
        (long) wantedGroups * wantedMachines <= MAX_MACHINES,
        "--groups times --vms must be at most " + MAX_MACHINES);
    return new QuickstartOptions(
        Optional.ofNullable(clusters),
        wantedGroups,
        wantedMachines,
        seconds("--vm-stop-seconds", vmStopSeconds),
        seconds("--vm-boot-seconds", vmBootSeconds),
        StateFolder.of(state),
        exit,
        twoClusters);
  }

  private Duration seconds(String option, double value) {
    require(value >= 0 && value <= 600, option + " must be between 0 and 600");
    return Duration.ofNanos((long) (value * NANOS));
  }

  private void require(boolean holds, String message) {
    if (!holds && spec != null) {
      throw new CommandLine.ParameterException(spec.commandLine(), message);
    }
  }
}
