package io.siterecovery.pgctl.testfailover;

import static io.siterecovery.pgctl.resource.LenientRecords.orEmpty;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.PointInTime;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverSpec;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.pgctl.cli.Seconds;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.Groups;
import io.siterecovery.pgctl.resource.LenientRecords;
import io.siterecovery.pgctl.resource.UserRequests;
import io.siterecovery.pgctl.restore.AtOption;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pgctl test}: runs a test failover at the standby site. */
@Command(
    name = "test",
    description =
        "Run a test failover: start copies of a group's VMs on the other cluster, check them, and remove them. Production is not affected.",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:The test passed.",
      "1:The test failed or was refused. Production was not changed.",
      "2:Invalid command line.",
      "5:Timed out waiting. The test continues."
    })
public final class TestCommand implements Callable<Integer> {

  @Parameters(
      index = "0",
      paramLabel = "GROUP",
      description = "Name of the ProtectionGroup, or <namespace>/<name>.")
  private String group = "";

  @Option(
      names = "--keep",
      description = "Keep the test VMs for 24 hours so that you can inspect them.")
  private boolean keep;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      converter = AtOption.class,
      description =
          "Start the copies from the snapshots of this time, such as 2027-01-09T03:00Z, or latest. This does not count as a test of the group.")
  private @Nullable PointInTime at;

  @Option(
      names = "--keep-networks",
      description =
          "Let the test VMs keep their interfaces, MAC addresses and static IP addresses, on isolated networks without DHCP or a gateway. Requires Multus.")
  private boolean keepNetworks;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description = "How long to wait. The test continues after a timeout.")
  private @Nullable Integer timeout;

  @Mixin private final Connection clusters = new Connection();

  @Override
  public Integer call() {
    GroupName name = GroupName.of(group, clusters.namespace());
    Site site = other(name);
    String test = UserRequests.generateName(name.name(), "test");
    site.api()
        .create(
            // An outdated CRD would drop these fields, and another kind of test would run.
            ApiServer.path(ResourceKind.TEST_FAILOVER, name.namespace())
                + (at == null && !keepNetworks ? "" : "?fieldValidation=Strict"),
            manifest(site, name, test));
    Terminal terminal = clusters.terminal();
    terminal.println("Test failover " + test + " of " + name + " on " + site.name());
    Optional<TestFailoverStatus> end;
    try (ProgressPrinter printer = new ProgressPrinter(terminal)) {
      end =
          new ObjectWatch(site.api(), ResourceKind.TEST_FAILOVER, name.namespace(), test)
              .follow(printer, timeout, observed -> show(printer, status(observed)))
              .map(TestCommand::status);
    }
    String kubectl = clusters.kubectl(site.name());
    String resource = " testfailover " + test + " -n " + name.namespace();
    if (end.isEmpty()) {
      terminal.failure("Timed out waiting, but the test continues");
      terminal.println("  Check progress:  " + kubectl + " get" + resource);
      return Outcome.TIMED_OUT.code();
    }
    TestFailoverStatus status = end.get();
    int code = ended(terminal, status);
    if (status.cluster() == null) {
      return code; // It was refused, so there is nothing to report or to look at.
    }
    terminal.println(
        "  Save the report:  "
            + clusters.scoped("pgctl test-report " + name + (at == null ? "" : " --name " + test))
            + " > report.html");
    if (keep && status.removedAt() == null && !"CleaningUp".equals(status.phase())) {
      terminal.println(
          "  List the test VMs:  " + kubectl + " get vm -n " + TestFailoverSpec.DEFAULT_NAMESPACE);
      nextSteps(terminal, kubectl, status);
      terminal.println("  Remove the test VMs:  " + kubectl + " delete" + resource);
    }
    return code;
  }

  /** How to look into each copy of an earlier time, and how to go back to that time. */
  private void nextSteps(Terminal terminal, String kubectl, TestFailoverStatus status) {
    if (at == null) {
      return;
    }
    String virtctl = kubectl.replaceFirst("kubectl", "virtctl");
    for (var vm : orEmpty(status.virtualMachines())) {
      if (vm.since() != null) {
        terminal.println(
            "  Open the console of %s:  %s console %1$s -n %s"
                .formatted(vm.name(), virtctl, TestFailoverSpec.DEFAULT_NAMESPACE));
      }
    }
    for (var vm : orEmpty(status.virtualMachines())) {
      if (vm.restoreCommand() != null) {
        terminal.println(
            "  Restore %s to this snapshot:  %s".formatted(vm.name(), vm.restoreCommand()));
      }
    }
  }

  /** The cluster on which the group is not active. */
  private Site other(GroupName name) {
    List<Site> free =
        clusters.workloads().stream()
            .filter(site -> !read(site, name).isActiveHere())
            .sorted(Comparator.comparing(site -> site.role() != Site.Role.DR))
            .toList();
    if (free.isEmpty()) {
      throw new Failure(
          Failure.Kind.REFUSED,
          name
              + " is active on this cluster, but a test runs on the standby cluster. Select that one with"
              + " --context or --kubeconfig");
    }
    return free.getFirst();
  }

  private Group read(Site site, GroupName name) {
    try {
      return Groups.read(site, name);
    } catch (Failure e) {
      throw e.kind() == Failure.Kind.NOT_FOUND
          ? new Failure(e.kind(), Groups.notFoundMessage(clusters, name))
          : e;
    }
  }

  private ObjectNode manifest(Site site, GroupName name, String test) {
    ObjectNode manifest = JsonNodeFactory.instance.objectNode();
    manifest.put("apiVersion", ResourceKind.TEST_FAILOVER.apiVersion());
    manifest.put("kind", ResourceKind.TEST_FAILOVER.kind());
    ObjectNode metadata = manifest.putObject("metadata").put("name", test);
    site.api()
        .user()
        .ifPresent(user -> metadata.putObject("annotations").put(ApiGroups.ORDERED_BY, user));
    ObjectNode spec = manifest.putObject("spec");
    spec.putObject("protectionGroupRef").put("name", name.name());
    spec.put("cleanupPolicy", keep ? "Manual" : "Automatic");
    if (at != null) {
      spec.put("at", at.text());
    }
    if (keepNetworks) {
      spec.put("keepNetworks", true);
    }
    return manifest;
  }

  /** A test can end before it has reached a VM or a probe, which has then proven nothing. */
  static void line(Terminal terminal, String subject, String state, @Nullable String message) {
    String line = subject + ": " + Objects.requireNonNullElse(message, state);
    switch (state) {
      case "Verified", "Succeeded" -> terminal.success(line);
      case "Failed" -> terminal.failure(line);
      default ->
          terminal.warning(
              subject
                  + ": not verified; it was still "
                  + state
                  + (message == null ? "" : ": " + message));
    }
  }

  /** If no VM was started, the test's own message says all there is to say. */
  static void machines(Terminal terminal, List<Machine> all) {
    if (all.stream().allMatch(vm -> vm.state().equals("Waiting"))) {
      return;
    }
    for (Machine vm : all) {
      line(terminal, vm.name(), vm.state(), vm.message());
      orEmpty(vm.warnings()).forEach(warning -> terminal.println("    " + warning));
    }
  }

  private int ended(Terminal terminal, TestFailoverStatus status) {
    boolean works = "Succeeded".equals(status.result());
    machines(terminal, orEmpty(status.virtualMachines()));
    if (status.report() != null) {
      for (var probe : orEmpty(status.report().probes())) {
        line(terminal, "probe " + probe.name(), probe.state(), probe.message());
      }
    }
    String message = Objects.requireNonNullElse(status.message(), "");
    if (works) {
      terminal.success(message);
    } else {
      terminal.failure(message);
    }

    return works ? Outcome.SUCCEEDED.code() : Outcome.REFUSED.code();
  }

  /** Returns whether the test has finished. */
  private boolean show(ProgressPrinter printer, TestFailoverStatus status) {
    boolean finished = status.result() != null;
    // A test of an earlier time takes no snapshots. It only waits for its turn in that phase.
    boolean isQueued = at != null && status.cluster() == null;
    printer.phase(finished || isQueued ? null : status.phase(), status.message());
    return finished;
  }

  private static TestFailoverStatus status(JsonNode test) {
    return LenientRecords.status(test, TestFailoverStatus.class);
  }
}
