package io.siterecovery.pgctl.group;

import io.siterecovery.model.Condition;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.GroupKind;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.operation.StatusTrust;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.Groups;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code pgctl validate}: checks that a group is protected and ready for failover. */
@Command(name = "validate", description = "Validate a group on both clusters.")
public final class ValidateCommand implements Callable<Integer> {

  private static final Duration EDIT_CHECKED_WITHIN = Duration.ofSeconds(5);

  @Parameters(
      index = "0",
      paramLabel = "protectiongroup",
      description = "Resource type: protectiongroup or pg.")
  GroupKind kind = GroupKind.PG;

  @Parameters(index = "1", paramLabel = "GROUP", description = "Name of the ProtectionGroup.")
  private String group = "";

  @Mixin private final Connection clusters;

  public ValidateCommand() {
    this(new Connection());
  }

  ValidateCommand(Connection clusters) {
    this.clusters = clusters;
  }

  @Override
  public Integer call() {
    Terminal terminal = clusters.terminal();
    GroupName name = GroupName.of(group, clusters.namespace());
    terminal.step("Validating Protection Group: " + name.name());
    boolean valid = true;
    String ready = "";
    List<Group> copies = new ArrayList<>();
    for (Site site : clusters.workloads()) {
      terminal.println(
          (site.role() == Site.Role.GIVEN ? "" : site.role().title().toUpperCase(Locale.ROOT) + " ")
              + "CLUSTER ("
              + site.name()
              + "):");
      try {
        Group observed = current(site, name);
        copies.add(observed);
        terminal.success("Protection Group exists");
        valid &=
            site.role() == Site.Role.DR
                ? syncedResources(terminal, observed)
                : members(terminal, observed);
        if (!observed.readiness().equals("Ready")) {
          ready = observed.condition(Group.READY).map(Condition::message).orElse("no status yet");
        }
      } catch (Failure e) {
        valid = false;
        terminal.failure(
            e.kind() == Failure.Kind.NOT_FOUND
                ? "Protection Group not found on this cluster"
                : e.sentence());
      }
    }
    if (copies.isEmpty()) {
      throw new Failure(Failure.Kind.NOT_FOUND, Groups.notFoundMessage(clusters, name));
    }
    emergency(
        terminal,
        copies.stream().filter(Group::isActiveHere).findFirst().orElse(copies.getFirst()));
    Optional<String> doubt =
        copies.stream().anyMatch(StatusTrust::isBehind)
            ? Optional.of("the control plane has not checked the latest edit yet")
            : StatusTrust.doubt(clusters, copies.getFirst());
    if (doubt.isPresent()) {
      terminal.sentence(
          "OVERALL: " + terminal.red("✗") + " ",
          "  ",
          "Unknown: " + doubt.get() + ". Run: pgctl status");
      return ExitCodes.FAILED;
    }
    if (valid && ready.isEmpty()) {
      terminal.println(
          "OVERALL: " + terminal.green("✓") + " Configuration valid, ready for failover");
      return 0;
    }
    terminal.sentence(
        "OVERALL: " + terminal.red("✗") + " ",
        "  ",
        valid
            ? "Configuration valid, but not ready for failover: " + ready
            : "Not ready for failover");
    return ExitCodes.FAILED;
  }

  private static Group current(Site site, GroupName name) {
    Group first = Groups.read(site, name);
    return !StatusTrust.isBehind(first)
        ? first
        : new ObjectWatch(site.api(), ResourceKind.PROTECTION_GROUP, name.namespace(), name.name())
            .until(
                now -> !StatusTrust.isBehind(new Group(site.name(), now)),
                _ -> {},
                EDIT_CHECKED_WITHIN)
            .map(now -> new Group(site.name(), now))
            .orElse(first);
  }

  /** Prints the impact of losing either site. OVERALL covers only a planned failover. */
  private static void emergency(Terminal terminal, Group group) {
    group
        .condition(Group.EMERGENCY)
        .ifPresent(ready -> {
          terminal.println("EMERGENCY:");
          String line = ready.reason() + ": " + ready.message();
          switch (ready.reason()) {
            case "Unattended" -> terminal.success(line);
            case "NotRecoverable" -> terminal.failure(line);
            default -> terminal.warning(line);
          }
        });
    if (group.isFalse(Group.STANDBY_LOSS)) {
      group
          .condition(Group.STANDBY_LOSS)
          .ifPresent(why -> terminal.warning(why.reason() + ": " + why.message()));
    }
  }

  private static boolean members(Terminal terminal, Group group) {
    boolean valid =
        validation(
            terminal,
            group,
            "VMs exist and are valid",
            "PVCs are bound",
            "Geo-replication enabled (placementCount >= 2)");
    boolean healthy = group.isReplicationHealthy();
    check(terminal, healthy, "DRBD resources healthy");
    if (!healthy) {
      group
          .condition("ReplicationHealthy")
          .ifPresent(why -> terminal.sentence("  ", "  ", why.message()));
    }
    return valid && healthy;
  }

  private static boolean syncedResources(Terminal terminal, Group group) {
    boolean synced = group.is(Group.SYNCED);
    for (String what : List.of("VM", "PVC", "PV")) {
      check(terminal, synced, what + " definitions exist");
    }
    boolean valid = validation(terminal, group, "Storage class supports geo-replication");
    if (!synced) {
      group.condition(Group.SYNCED).ifPresent(why -> terminal.sentence("  ", "  ", why.message()));
      terminal.println(
          "  Next:  pgctl sync protectiongroup " + group.name() + " -n " + group.namespace());
    }
    return synced && valid;
  }

  /** One condition covers all these checks, so none is shown as passed if it reports a fault. */
  private static boolean validation(Terminal terminal, Group group, String... checks) {
    if (group.is(Group.INVALID)) {
      terminal.failure("Validation failed");
      group.condition(Group.INVALID).stream()
          .flatMap(faults -> faults.message().lines())
          .forEach(fault -> terminal.sentence("  ", "  ", fault));
      return false;
    }
    if (!group.isFalse(Group.INVALID)) {
      terminal.failure("Not validated yet");
      return false;
    }
    List.of(checks).forEach(terminal::success);
    return true;
  }

  private static void check(Terminal terminal, boolean passed, String what) {
    if (passed) {
      terminal.success(what);
    } else {
      terminal.failure(what + ": failed");
    }
  }
}
