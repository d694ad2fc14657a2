package io.siterecovery.pgctl.group;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UserText;
import io.siterecovery.model.VmSelector;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.GroupResources;
import io.siterecovery.pgctl.resource.StoredGroup;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code pgctl remove vm}: removes VMs from a group, which ends their protection. */
@Command(
    name = "remove",
    description = {
      "Remove VMs from a group, which ends their protection.",
      "The VMs and their data stay at the active site."
    })
public final class RemoveCommand implements Callable<Integer> {

  @Mixin private final MemberArguments members = new MemberArguments();
  @Mixin private final GroupEditOptions options;

  public RemoveCommand() {
    this(new Connection());
  }

  RemoveCommand(Connection clusters) {
    this.options = new GroupEditOptions(clusters);
  }

  @Override
  public Integer call() {
    List<String> vms = members.vms();
    Terminal terminal = options.clusters.terminal();
    GroupResources group = options.find(members.group);
    List<StoredGroup> targets = group.editable();
    Group defined = targets.getFirst().group();
    for (String vm : vms) {
      if (!defined.names().contains(vm)) {
        throw new Failure(
            Failure.Kind.NOT_FOUND,
            "VM %s is not in group %s. Its members are %s"
                .formatted(vm, group.name(), UserText.names(defined.names(), one -> one)));
      }
    }
    refuseSelected(group.current(), vms);
    ObjectNode preview = defined.resource().path("spec").deepCopy();
    boolean dependedOn = remove(preview, vms, group.name());
    terminal.step("Removing from group %s: %s".formatted(group.name(), String.join(", ", vms)));
    explain(terminal, group.current().group(), vms);
    if (dependedOn) {
      terminal.println("  The VMs are also removed from the dependsOn lists of other members.");
    }
    if (!options.confirmed()) {
      return options.unconfirmed();
    }
    targets.forEach(target -> target.edit(spec -> remove(spec, vms, group.name())));
    terminal.success(UserText.count(vms.size(), "VM") + " removed from group " + group.name());
    if (!group.failures().isEmpty()) {
      terminal.println("  The cleanup starts when all clusters are reachable again.");
    }
    return 0;
  }

  /** The group's selector would add such a VM again at once. */
  private static void refuseSelected(StoredGroup at, List<String> vms) {
    VmSelector selector = at.group().spec().selector();
    if (selector == null || !at.isWithItsVms()) {
      return;
    }
    for (String name : vms) {
      boolean isSelected =
          at.site()
              .api()
              .find(ApiServer.path(ResourceKind.VIRTUAL_MACHINE, at.group().namespace(), name))
              .filter(vm -> selector.matches(vm.at("/metadata/labels")))
              .filter(vm -> !vm.at("/metadata/annotations").has(ApiGroups.UNPROTECTED_BECAUSE))
              .isPresent();
      if (isSelected) {
        throw new Failure(
            Failure.Kind.REFUSED,
            "VM %s matches the selector of group %s, which would add it again. Remove its label first"
                .formatted(name, at.group().name()));
      }
    }
  }

  /** Prints what the control plane does with VMs that leave a group. */
  static void explain(Terminal terminal, Group group, List<String> vms) {
    String site = Objects.requireNonNullElse(group.activeSite(), "their cluster");
    List<String> notRecovered =
        group.notRecovered().stream().map(Group.Vm::name).filter(vms::contains).toList();
    if (group.isBetweenSites()) {
      terminal.warning(
          "The group has no active site. The VMs stay stopped and fenced until it has one.");
    } else if (notRecovered.size() < vms.size()) {
      terminal.sentence(
          "  ",
          "  ",
          ("The VMs and their data stay on %s, in their current power state, and no longer"
                  + " fail over. The copies that Site Recovery created at the other"
                  + " site are deleted; any other VM of the same name there stays"
                  + " stopped and fenced.")
              .formatted(site));
    }
    if (!notRecovered.isEmpty()) {
      terminal.warning(
          "Not recovered on %s: %s. These VMs can be started again only at the site where they last ran."
              .formatted(site, String.join(", ", notRecovered)));
    }
  }

  /** Returns whether a remaining member depended on a removed one. */
  private static boolean remove(ObjectNode spec, List<String> vms, GroupName group) {
    ArrayNode list = spec.withArray("/virtualMachines");
    list.removeIf(member -> vms.contains(member.path("name").asText()));
    if (list.isEmpty()) {
      throw new Failure(
          Failure.Kind.REFUSED,
          "a group needs at least one VM. To end the protection of all its VMs, run: pgctl delete pg %s -n %s"
              .formatted(group.name(), group.namespace()));
    }
    boolean dependedOn = false;
    for (JsonNode member : list) {
      if (member.path("dependsOn") instanceof ArrayNode names) {
        int before = names.size();
        names.removeIf(name -> vms.contains(name.asText()));
        dependedOn |= names.size() < before;
      }
    }
    return dependedOn;
  }
}
