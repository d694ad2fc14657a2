package io.siterecovery.pgctl.plan;

import static io.siterecovery.pgctl.resource.LenientRecords.orEmpty;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.UserText;
import io.siterecovery.model.definition.AddressRange;
import io.siterecovery.pgctl.cli.UsageError;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.resource.LenientRecords;
import io.siterecovery.pgctl.resource.StoredRun;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code pgctl plan test}: a test of a whole plan. */
@Command(
    name = "test",
    description =
        "Start copies of all groups of a plan in one isolated network, check them, and remove them. For exit codes, see pgctl plan --help.")
final class PlanTestCommand implements Callable<Integer> {

  @Option(
      names = "--keep",
      description = "Keep the copies for 24 hours, so that you can inspect them.")
  private boolean keep;

  @Option(
      names = "--keep-networks",
      description =
          "Let the copies keep their interfaces, MAC addresses and static IP addresses, on isolated networks without DHCP or a gateway. Requires Multus.")
  private boolean keepNetworks;

  @Option(
      names = "--probe-address",
      paramLabel = "ADDRESS/PREFIX",
      description =
          "With --keep-networks, a free address from which probes reach the copies in its subnet, such as 10.1.0.250/24. Repeat it for each subnet.")
  private List<String> probeAddresses = new ArrayList<>();

  @Mixin private final NewRun run = new NewRun();

  @Override
  public Integer call() {
    checkProbeAddresses();
    JsonNode plan = run.plan();
    List<String> skipped =
        LenientRecords.spec(plan, RecoveryPlanSpec.class)
            .steps()
            .filter(step ->
                step.approval() != null
                    && (step.when() == null
                        || !orEmpty(step.when().types()).contains(RecoveryRunSpec.TEST)))
            .map(RecoveryPlanSpec.Step::name)
            .toList();
    if (!skipped.isEmpty()) {
      run.options
          .clusters
          .terminal()
          .warning(
              "A test skips these approvals, because their when.types does not name test: "
                  + UserText.names(skipped, step -> step));
    }
    ObjectNode spec = ResourceJson.mapper().createObjectNode().put("type", RecoveryRunSpec.TEST);
    if (keepNetworks) {
      spec.put("keepNetworks", true);
    }
    probeAddresses.forEach(address -> spec.withArrayProperty("probeAddresses").add(address));
    return run.start(plan, run.target(plan, false), "test", keep ? spec.put("keep", true) : spec);
  }

  private void checkProbeAddresses() {
    if (!keepNetworks && !probeAddresses.isEmpty()) {
      throw new UsageError("--probe-address requires --keep-networks");
    }
    for (String address : probeAddresses) {
      if (!address.contains("/") || AddressRange.parse(address).isEmpty()) {
        throw new UsageError(
            "--probe-address needs an address with its prefix length, such as 10.1.0.250/24, not "
                + Failure.quoted(address));
      }
    }
  }

  static boolean isTest(StoredRun run) {
    return RecoveryRunSpec.TEST.equals(run.spec().type());
  }
}
