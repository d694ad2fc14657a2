package io.siterecovery.pgctl.group;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.Seconds;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.output.ProgressPrinter;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupAtSite;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.GroupResources;
import io.siterecovery.pgctl.resource.Groups;
import io.siterecovery.pgctl.resource.StoredGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code pgctl add vm}: adds VMs to a group, and reports whether they are protected. */
@Command(
    name = "add",
    description = {
      "Add VMs to a group and wait until they are protected.",
      "Asks for confirmation only if the group would start or stop a VM."
    })
public final class AddCommand implements Callable<Integer> {

  @Mixin private final MemberArguments members = new MemberArguments();
  @Mixin private final GroupEditOptions options;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Seconds.class,
      description = "How long to wait for validation and sync (default: 60).")
  private int timeout = 60;

  public AddCommand() {
    this(new Connection());
  }

  AddCommand(Connection clusters) {
    this.options = new GroupEditOptions(clusters);
  }

  @Override
  public Integer call() {
    List<String> vms = members.vms();
    Terminal terminal = options.clusters.terminal();
    GroupResources group = options.find(members.group);
    List<StoredGroup> targets = group.editable();
    List<String> present = targets.getFirst().group().names();
    List<String> added = vms.stream().filter(vm -> !present.contains(vm)).toList();
    FormerGroup former = new FormerGroup(options.clusters, group.name());
    List<String> powerChanges = check(group, added, former);
    terminal.step(
        added.isEmpty()
            ? "Already in group %s: %s".formatted(group.name(), String.join(", ", vms))
            : "Adding to group %s: %s".formatted(group.name(), String.join(", ", added)));
    powerChanges.forEach(terminal::warning);
    if ((options.dryRun || !powerChanges.isEmpty()) && !options.confirmed()) {
      return options.unconfirmed();
    }
    former.awaitRelease(added);
    boolean confirmedStop = !powerChanges.isEmpty() && !group.current().group().shouldRun();
    targets.forEach(target -> target.edit(spec -> add(spec, vms, confirmedStop)));
    return awaitProtection(group.name(), vms);
  }

  /**
   * Refuses VMs that would make the whole group fail validation.
   *
   * @return a warning for each VM that the group will start or stop
   */
  private static List<String> check(GroupResources group, List<String> vms, FormerGroup former) {
    if (group.active().isEmpty() && !group.failures().isEmpty()) {
      throw new Failure(
          Failure.Kind.REFUSED,
          "cannot add VMs to group %s while its active site cannot be read. Next: pgctl status"
              .formatted(group.name()));
    }
    StoredGroup at = group.current();
    if (!at.isWithItsVms() || (group.active().isEmpty() && at.group().activeSite() != null)) {
      throw new Failure(
          Failure.Kind.REFUSED,
          "cannot check the VMs, because %s is not the active site of group %s. Register both sites with pgctl config add-cluster"
              .formatted(at.site().name(), group.name()));
    }
    String namespace = group.name().namespace();
    List<Group> others = Groups.list(at.site(), namespace);
    List<String> warnings = new ArrayList<>();
    for (String name : vms) {
      Optional<Group> other = former.stillListing(others, name);
      if (other.isPresent()) {
        throw new Failure(
            Failure.Kind.REFUSED,
            "VM %s already belongs to group %s. Remove it first: pgctl remove vm %1$s --group %s"
                .formatted(name, other.get().id(), other.get().argument()));
      }
      Optional<JsonNode> namesake = stoppedAtStandby(group, name);
      Optional<JsonNode> vm =
          at.site().api().find(ApiServer.path(ResourceKind.VIRTUAL_MACHINE, namespace, name));
      if (vm.isEmpty()) {
        throw new Failure(
            Failure.Kind.NOT_FOUND,
            "VM %s not found in namespace %s on %s. List the VMs: pgctl get vms -n %2$s"
                .formatted(name, namespace, at.site().name()));
      }
      powerChange(at.group(), name, GroupAtSite.isHalted(vm.get()), namesake)
          .ifPresent(warnings::add);
    }
    return warnings;
  }

  /**
   * The VM of this name at the standby site, if that site can be read.
   *
   * @throws Failure if it runs there, because it could not join the group
   */
  private static Optional<JsonNode> stoppedAtStandby(GroupResources group, String name) {
    StoredGroup active = group.current();
    for (StoredGroup other : group.atSites()) {
      if (group.active().isEmpty() || other.group().isActiveHere()) {
        continue;
      }
      Optional<JsonNode> vm =
          other
              .site()
              .api()
              .find(ApiServer.path(ResourceKind.VIRTUAL_MACHINE, group.name().namespace(), name));
      if (vm.filter(GroupAtSite::hasGuest).isPresent()) {
        throw new Failure(
            Failure.Kind.REFUSED,
            ("VM %s runs on %s, but the active site of group %s is %s. Nothing was changed."
                    + " Fail the group over to %2$s, or stop the VM there, and then add it")
                .formatted(name, other.site().name(), group.name(), active.site().name()));
      }
      return vm;
    }
    return Optional.empty();
  }

  private static Optional<String> powerChange(
      Group group, String vm, boolean halted, Optional<JsonNode> namesake) {
    boolean ownerDecides = group.ownersControlPower();
    if (halted != group.shouldRun() || (halted && ownerDecides)) {
      return Optional.empty();
    }
    // The group starts a new member only in place of a user's VM at the standby site.
    if (halted
        && namesake
            .filter(other -> !other.at("/metadata/annotations").has(ApiGroups.COPY_OF))
            .isEmpty()) {
      return Optional.of(
          vm
              + " is stopped. The group fails validation until you start it, or set vmPower: Owner.");
    }
    return Optional.of(
        (halted
                ? "%s will be started, because the group's desiredState is running."
                : "%s will be shut down, because the group's desiredState is stopped.")
            .formatted(vm));
  }

  private static void add(ObjectNode spec, List<String> vms, boolean confirmedStop) {
    ArrayNode list = spec.withArray("/virtualMachines");
    JsonNode namespace = list.path(0).path("namespace");
    for (String vm : vms) {
      if (list.valueStream().noneMatch(member -> member.path("name").asText().equals(vm))) {
        ObjectNode member = list.addObject().put("name", vm);
        if (namespace.isTextual()) {
          member.set("namespace", namespace);
        }
        if (confirmedStop) {
          member.put("stopOnJoin", true);
        }
      }
    }
  }

  private int awaitProtection(GroupName name, List<String> vms) {
    Terminal terminal = options.clusters.terminal();
    GroupResources last;
    try (var _ = new ProgressPrinter(terminal, "validating and syncing the VMs")) {
      last =
          GroupResources.await(
              options.clusters,
              name,
              timeout,
              now -> isProtected(now, vms) || obstacle(now, vms).isPresent());
    }
    if (isProtected(last, vms)) {
      terminal.success(UserText.count(vms.size(), "VM") + " protected in group " + name);
      return 0;
    }
    terminal.failure(
        "The group was updated, but the VMs are not protected yet: "
            + obstacle(last, vms)
                .or(() -> last.current().group().whyUnprotected(vms))
                .or(() -> last.current().group().whyNotSynced())
                .orElse("not synced after " + timeout + " s"));
    terminal.println(
        "  Next: "
            + options.clusters.scoped(
                "pgctl describe pg " + name.name() + " -n " + name.namespace()));
    return ExitCodes.FAILED;
  }

  /** {@code Synced} may still refer to the old members, so both sites must report the VMs. */
  private static boolean isProtected(GroupResources now, List<String> vms) {
    return now.failures().isEmpty()
        && !now.atSites().isEmpty()
        && now.atSites().stream()
            .map(StoredGroup::group)
            .allMatch(group ->
                group.is(Group.SYNCED)
                    && !group.is(Group.INVALID)
                    && group.members().stream()
                        .filter(vm -> !vm.state().equals("Missing"))
                        .map(Group.Vm::name)
                        .toList()
                        .containsAll(vms));
  }

  /** A reason why waiting longer will not help. */
  private static Optional<String> obstacle(GroupResources now, List<String> vms) {
    if (!now.failures().isEmpty()) {
      return Optional.of(now.failures().getFirst().sentence());
    }
    if (now.objects().isEmpty()) {
      return Optional.of("the group was deleted");
    }
    Group group = now.current().group();
    JsonNode object = group.resource();
    if (!group.names().containsAll(vms)
        || Objects.requireNonNullElse(group.status().observedGeneration(), 0L)
            < object.at("/metadata/generation").asLong()) {
      return Optional.empty();
    }
    if (group.is(Group.INVALID)) {
      return Optional.of(group.whyInvalid());
    }
    return Optional.of(group.message(Group.SYNCED))
        .filter(_ -> group.reason(Group.SYNCED).equals("Paused"));
  }
}
