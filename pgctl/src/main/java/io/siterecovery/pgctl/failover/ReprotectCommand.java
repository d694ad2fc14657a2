package io.siterecovery.pgctl.failover;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverSpecBuilder;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.ProtectionGroupStatus.DivergedData;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.cli.Seconds;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.operation.FailoverLocation;
import io.siterecovery.pgctl.operation.Outcome;
import io.siterecovery.pgctl.operation.StatusTrust;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.Groups;
import io.siterecovery.pgctl.resource.UserRequests;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code pgctl reprotect}: shows the diverged data, asks for confirmation, and starts the repair.
 */
@Command(
    name = "reprotect",
    description =
        "Reconnect StandAlone DRBD replicas, for example after a split brain, or resync replicas that differ. Keeps the data of the site where each VM last ran.",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:The replicas are connected and DRBD is resyncing them.",
      "1:The repair was refused, or the replicas did not connect.",
      "2:Invalid command line.",
      "5:Timed out waiting. The repair continues."
    })
public final class ReprotectCommand implements Callable<Integer> {

  /** Longer than the control plane waits for the replicas. */
  private static final int DEFAULT_TIMEOUT_SECONDS = 150;

  @Parameters(
      index = "0",
      paramLabel = "GROUP",
      description = "Name of the ProtectionGroup, or <namespace>/<name>.")
  private String name = "";

  @Option(names = "--discard", description = "Discard the diverged data.")
  private boolean discard;

  @Option(
      names = {"-y", "--yes"},
      description = "Skip the confirmation prompt.")
  private boolean yes;

  @Option(names = "--accept-loss", description = "Same as --yes.")
  private boolean acceptLoss;

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "Reason to record in the audit trail.")
  private @Nullable String reason;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description = "How long to wait (default: 150). The repair continues after a timeout.")
  private int timeout = DEFAULT_TIMEOUT_SECONDS;

  @Mixin private final Connection clusters;

  public ReprotectCommand() {
    this(new Connection());
  }

  ReprotectCommand(Connection clusters) {
    this.clusters = clusters;
  }

  @Override
  public Integer call() {
    Terminal terminal = clusters.terminal();
    GroupName id = GroupName.of(name, clusters.namespace());
    Site site = site(id);
    Group group = Groups.read(site, id);
    String active = group.activeSite();
    if (active == null) {
      throw new Failure(
          Failure.Kind.REFUSED,
          id
              + " has no active site, so pgctl cannot tell which data to keep. For details, run: pgctl status");
    }
    if (!group.reason("Reprotecting").equals("StandAlone") && !group.replicasDiffer()) {
      return withoutRepair(terminal, group);
    }
    Map<String, DivergedData> diverged = diverged(group);
    if (!diverged.isEmpty() && !isApproved(terminal, group, diverged)) {
      return Outcome.REFUSED.code();
    }
    List<String> ids =
        diverged.values().stream().flatMap(data -> data.ids().stream()).distinct().toList();
    FailoverLocation location = FailoverLocation.of(site, group);
    String failover =
        location.create(
            UserRequests.generateName(id.name(), "reprotect"),
            FailoverSpecBuilder.builder()
                .protectionGroup(id.name())
                .targetCluster(active)
                .reason(reason)
                .reprotect(new FailoverSpec.Reprotect(ids))
                .build(),
            clusters.settings());
    return follow(terminal, location, failover);
  }

  /** DRBD notices a split brain only when replicas meet, so only connected ones rule it out. */
  private int withoutRepair(Terminal terminal, Group group) {
    Optional<String> doubt = StatusTrust.doubt(clusters, group).or(() -> unseenReplicas(group));
    if (doubt.isPresent()) {
      throw new Failure(
          Failure.Kind.REFUSED,
          "nothing was changed: cannot tell whether %s needs a repair: %s\nNext: run pgctl status, fix what it reports, and run this command again"
              .formatted(group.id(), doubt.get()));
    }
    terminal.success(
        "Nothing to repair: the replicas of %s are %s"
            .formatted(
                group.id(),
                group.isResyncing() ? "already being resynced" : "connected and in sync"));
    return 0;
  }

  private static Optional<String> unseenReplicas(Group group) {
    if (group.reason("Reprotecting").equals("WasStandAlone")) {
      return Optional.of(group.message("Reprotecting"));
    }
    return group.isReplicationHealthy() || group.isResyncing()
        ? Optional.empty()
        : Optional.of(group.message("ReplicationHealthy"));
  }

  /** Picks the newest epoch, because a site that has just returned may report a stale status. */
  private Site site(GroupName id) {
    return clusters.workloads().stream()
        .flatMap(site -> Groups.find(site, id).map(group -> Map.entry(site, group)).stream())
        .max(Comparator.comparingLong(observed -> observed.getValue().epoch()))
        .map(Map.Entry::getKey)
        .orElseThrow(
            () -> new Failure(Failure.Kind.NOT_FOUND, Groups.notFoundMessage(clusters, id)));
  }

  private static Map<String, DivergedData> diverged(Group group) {
    Map<String, DivergedData> byVm = new LinkedHashMap<>();
    for (JsonNode vm : group.resource().at("/status/virtualMachines")) {
      if (vm.hasNonNull("divergence")) {
        byVm.put(
            vm.path("name").asText(),
            ResourceJson.read("divergence", vm.get("divergence"), DivergedData.class));
      }
    }
    return byVm;
  }

  private boolean isApproved(Terminal terminal, Group group, Map<String, DivergedData> diverged) {
    GroupName id = group.groupName();
    boolean differ = group.replicasDiffer();
    terminal.warning(
        differ
            ? "Replicas of %s differ from the disks that the VMs use. If those are corrupt, these are the only good copies"
                .formatted(id)
            : "Split brain in %s: the replicas of these VMs have diverged. Each VM keeps the data of the site where it last ran"
                .formatted(id));
    diverged.forEach((vm, data) ->
        terminal.println("  " + vm + ": " + (differ ? amount(data) : described(data))));
    terminal.println(
        "To keep a copy, first snapshot the backing volumes on these nodes (pgctl explain %s)."
            .formatted(differ ? "ReplicasDiffer" : "Diverged"));
    if (!discard) {
      terminal.error(
          "pgctl: nothing was changed. To discard this data, run: pgctl reprotect %s -n %s --discard"
              .formatted(id.name(), id.namespace()));
      return false;
    }
    boolean approved = yes || acceptLoss;
    if (!approved && !terminal.interactive()) {
      terminal.confirmationRequired("--yes");
      return false;
    }
    return approved || terminal.confirm("Discard this data permanently?");
  }

  private static String amount(DivergedData data) {
    Long bytes = data.bytes();
    return (bytes == null ? "an unknown amount" : DataLossText.bytes(bytes))
        + " on "
        + String.join(", ", data.nodes());
  }

  static String described(DivergedData data) {
    return "%s, written after %s%s"
        .formatted(
            amount(data),
            data.since() == null ? "the replicas were last connected" : data.since(),
            data.until() == null
                ? "; the VM is still running there"
                : " and before " + data.until());
  }

  private int follow(Terminal terminal, FailoverLocation location, String failover) {
    Optional<FailoverStatus> end;
    try (ProgressPrinter printer = new ProgressPrinter(terminal, "repairing the replicas")) {
      end =
          location.watch(failover).untilEnd(_ -> {}, printer::update, Duration.ofSeconds(timeout));
    }
    if (end.isEmpty()) {
      terminal.failure(
          "Timed out after %d s, but the repair continues. To check on it, run: pgctl status"
              .formatted(timeout));
      return Outcome.TIMED_OUT.code();
    }
    String message = Objects.requireNonNullElse(end.get().message(), "");
    if (!Outcome.isCompleted(end.get())) {
      terminal.failure(message);
      return Outcome.REFUSED.code();
    }
    terminal.success(message);
    return 0;
  }
}
