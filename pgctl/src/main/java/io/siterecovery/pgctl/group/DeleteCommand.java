package io.siterecovery.pgctl.group;

import static io.siterecovery.pgctl.resource.LenientRecords.orEmpty;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.GroupKind;
import io.siterecovery.pgctl.cli.Seconds;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.plan.PlanOptions;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.GroupResources;
import io.siterecovery.pgctl.resource.LenientRecords;
import io.siterecovery.pgctl.resource.StoredGroup;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code pgctl delete protectiongroup}: deletes a group on all clusters.
 *
 * <p>Only originals are deleted, because the control plane would restore a copy. If the original
 * was at the standby site, the control plane promotes the copy at the active site, which is deleted
 * next.
 */
@Command(
    name = "delete",
    description = {
      "Delete a group on all clusters, which ends the protection of its VMs.",
      "The VMs and their data stay at the active site."
    })
public final class DeleteCommand implements Callable<Integer> {

  @Parameters(index = "0", paramLabel = "protectiongroup", description = "protectiongroup or pg.")
  GroupKind kind = GroupKind.PG;

  @Parameters(
      index = "1",
      paramLabel = "GROUP",
      description = "Name of the ProtectionGroup, or <namespace>/<name>.")
  private String name = "";

  @Mixin private final GroupEditOptions options;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description = "How long to wait until the group is gone (default: 60).")
  private int timeout = 60;

  public DeleteCommand() {
    this(new Connection());
  }

  DeleteCommand(Connection clusters) {
    this.options = new GroupEditOptions(clusters);
  }

  @Override
  public Integer call() {
    Terminal terminal = options.clusters.terminal();
    GroupResources group = options.find(name);
    group.objects().forEach(StoredGroup::requireIdle);
    Optional<String> refusal = refusal(group);
    if (refusal.isPresent()) {
      throw new Failure(
          Failure.Kind.REFUSED, "cannot delete group " + group.name() + ": " + refusal.get());
    }
    List<String> vms = group.current().group().names();
    terminal.step(
        "Deleting group %s with %s: %s"
            .formatted(
                group.name(), UserText.count(vms.size(), "VM"), UserText.names(vms, vm -> vm)));
    RemoveCommand.explain(terminal, group.current().group(), vms);
    warnOfPlans(group.name());
    if (!options.confirmed()) {
      return options.unconfirmed();
    }
    List<String> confirmed = group.objects().stream().map(StoredGroup::uid).toList();
    GroupResources left;
    try (var _ = new ProgressPrinter(terminal, "deleting")) {
      left =
          GroupResources.await(
              options.clusters, group.name(), timeout, now -> deleteNext(now, confirmed));
    }
    if (!left.objects().isEmpty() || !left.failures().isEmpty()) {
      terminal.failure(
          "The deletion has not finished after %d s: %s"
              .formatted(
                  timeout,
                  left.failures().isEmpty()
                      ? "the group still exists on " + left.current().site().name()
                      : left.failures().getFirst().sentence()));
      terminal.println("  Check the clusters with pgctl status, then run this command again.");
      return ExitCodes.FAILED;
    }
    terminal.success("Group " + group.name() + " deleted");
    terminal.println("  Its VMs are released in one minute, unless the group is created again.");
    return 0;
  }

  private void warnOfPlans(GroupName group) {
    List<JsonNode> plans;
    try {
      plans = new PlanOptions(options.clusters).list(ResourceKind.RECOVERY_PLAN, "");
    } catch (Failure e) {
      // The owner of a group need not have access to plans. The plan gets an Event.
      return;
    }
    for (JsonNode plan : plans) {
      boolean named =
          LenientRecords.spec(plan, RecoveryPlanSpec.class).stages().stream()
              .flatMap(stage -> orEmpty(stage.groups()).stream())
              .map(one -> new GroupName(one.namespace(), one.name()))
              .anyMatch(group::equals);
      List<String> selected =
          orEmpty(LenientRecords.status(plan, RecoveryPlanStatus.class).groups());
      if (named || selected.contains(group.toString())) {
        options
            .clusters
            .terminal()
            .warning(
                "RecoveryPlan %s %s"
                    .formatted(
                        plan.at("/metadata/name").asText(),
                        named
                            ? "names this group, and will be invalid. Remove the group from the plan"
                            : "selects this group. It will be invalid if the selector matches no other group"));
      }
    }
  }

  /** Why a deletion now would not end the group, or would leave its VMs fenced at both sites. */
  private Optional<String> refusal(GroupResources group) {
    Group current = group.current().group();
    if (!group.failures().isEmpty()) {
      return Optional.of("a cluster that may have it cannot be read. Next: pgctl status");
    }
    if (current.isBetweenSites()) {
      return Optional.of(
          "it has no active site, so its VMs would stay fenced. Fail it over first; pgctl status prints the command");
    }
    boolean hasOriginal = !group.originals().isEmpty();
    if (group.isDefinedOnQuorum()) {
      return hasOriginal || options.clusters.site(Site.Role.QUORUM).isPresent()
          ? Optional.empty()
          : Optional.of(
              "it is defined on the quorum cluster. Register that with pgctl config add-cluster --role quorum");
    }
    boolean endsHere = hasOriginal && (current.activeSite() == null || current.isActiveHere());
    return endsHere || options.clusters.workloads().size() > 1
        ? Optional.empty()
        : Optional.of(
            "it must be deleted at the other site too. Register both sites with pgctl config add-cluster");
  }

  /** Deletes one original, if there is one. Returns true when nothing is left of the group. */
  private static boolean deleteNext(GroupResources now, List<String> confirmed) {
    if (!now.failures().isEmpty()) {
      return false;
    }
    now.objects().forEach(StoredGroup::requireIdle);
    Optional<StoredGroup> next =
        now.originals().stream()
            .filter(one -> !one.metadata().has("deletionTimestamp"))
            .findFirst();
    if (next.isPresent()) {
      StoredGroup original = next.get();
      if (!confirmed.contains(original.uid())
          && original.annotation(ApiGroups.COPIED_SPEC).isEmpty()) {
        throw new Failure(
            Failure.Kind.CONFLICT,
            "group %s was re-created on %s. If a GitOps tool manages it, delete it from the tool's source"
                .formatted(now.name(), original.site().name()));
      }
      delete(original.alias().orElse(original));
    }
    return now.objects().isEmpty();
  }

  private static void delete(StoredGroup object) {
    try {
      object.site().api().deleteUnchanged(object.path(), object.metadata());
    } catch (Failure e) {
      // The next round reads the group again.
      if (e.kind() != Failure.Kind.CONFLICT && e.kind() != Failure.Kind.NOT_FOUND) {
        throw e;
      }
    }
  }
}
