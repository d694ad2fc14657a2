package io.siterecovery.pgctl.get;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ChangeFeed;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.Parallel;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.Groups;
import io.siterecovery.pgctl.resource.Timestamps;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Lists VMs with their groups. A protected VM exists at both sites, but gets a single row. */
public final class VmLister {

  /**
   * @param group as the VM's cluster reports it; empty for an unprotected VM
   */
  private record Vm(Site site, JsonNode object, Optional<Group> group) {

    GroupName id() {
      return VmLister.id(object);
    }

    boolean isAtStandbySite() {
      return group.filter(one -> one.activeSite() != null && !one.isActiveHere()).isPresent();
    }
  }

  private final Connection clusters;
  private final OutputOptions output;
  private final Terminal terminal;
  private final @Nullable String namespace;
  private final boolean allClusters;

  public VmLister(Connection clusters, OutputOptions output, boolean allClusters) {
    this.clusters = clusters;
    this.output = output;
    this.terminal = clusters.terminal();
    this.namespace = output.namespace(clusters);
    this.allClusters = allClusters;
  }

  public void list(@Nullable String name) {
    List<Vm> found = new ArrayList<>();
    List<Failure> failures = new ArrayList<>();
    for (Site site : clusters.workloads()) {
      try {
        Map<GroupName, Group> groups = groupsByMember(site);
        for (JsonNode vm : site.api().list(ResourceKind.VIRTUAL_MACHINE, namespace)) {
          if (name == null || id(vm).name().equals(name)) {
            found.add(new Vm(site, vm, Optional.ofNullable(groups.get(id(vm)))));
          }
        }
      } catch (Failure e) {
        failures.add(e);
      }
    }
    if (found.isEmpty() && !failures.isEmpty()) {
      throw failures.getFirst();
    }
    failures.forEach(failure -> terminal.error("pgctl: " + failure.sentence()));
    if (found.isEmpty() && (name != null || !output.format.raw())) {
      throw GetCommand.nothing(name == null ? "VMs" : "VM " + Failure.quoted(name), namespace);
    }
    List<Vm> shown = allClusters ? found : withoutStandbyDuplicates(found);
    shown.sort(
        Comparator.comparing((Vm vm) -> vm.id().namespace()).thenComparing(vm -> vm.id().name()));
    if (output.format.raw()) {
      List<JsonNode> objects = shown.stream().map(Vm::object).toList();
      terminal.document(output.format.of(objects, name != null && shown.size() == 1));
    } else {
      table(shown).forEach(terminal::println);
    }
    if (output.watch) {
      Parallel.run(clusters.workloads().stream().map(site -> follow(site, name)).toList());
    }
  }

  private static GroupName id(JsonNode vm) {
    return new GroupName(vm.at("/metadata/namespace").asText(), vm.at("/metadata/name").asText());
  }

  private Map<GroupName, Group> groupsByMember(Site site) {
    Map<GroupName, Group> groups = new HashMap<>();
    for (Group group : Groups.list(site, namespace)) {
      group.names().forEach(vm -> groups.put(new GroupName(group.namespace(), vm), group));
    }
    return groups;
  }

  private static List<Vm> withoutStandbyDuplicates(List<Vm> vms) {
    Map<GroupName, Vm> active = new HashMap<>();
    vms.stream().filter(vm -> !vm.isAtStandbySite()).forEach(vm -> active.put(vm.id(), vm));
    List<Vm> shown = new ArrayList<>(vms);
    shown.removeIf(vm -> vm.isAtStandbySite() && active.containsKey(vm.id()));
    return shown;
  }

  private List<String> table(List<Vm> vms) {
    List<String> headings =
        new ArrayList<>(List.of("NAME", "GROUP", "CLUSTER", "ROLE", "STATUS", "AGE"));
    if (output.format.wide()) {
      headings.add("DISKS");
    }
    if (namespace == null) {
      headings.addFirst("NAMESPACE");
    }
    Table table = new Table(headings.toArray(String[]::new));
    vms.forEach(vm -> table.row(row(vm)));
    return table.lines();
  }

  private String[] row(Vm vm) {
    List<String> cells = new ArrayList<>();
    if (namespace == null) {
      cells.add(vm.id().namespace());
    }
    cells.add(vm.id().name());
    cells.add(vm.group().map(Group::name).orElse("<none>"));
    cells.add(vm.site().name());
    cells.add(
        vm.group()
            .map(Group::activeSite)
            .map(_ -> vm.isAtStandbySite() ? "standby" : "active")
            .orElse("-"));
    cells.add(vm.object().at("/status/printableStatus").asText("Unknown"));
    cells.add(Timestamps.age(vm.object().at("/metadata/creationTimestamp")));
    if (output.format.wide()) {
      cells.add(
          vm.group().stream()
              .flatMap(group -> group.members().stream())
              .filter(member -> member.name().equals(vm.id().name()))
              .map(member -> String.join(",", member.disks().values()))
              .filter(disks -> !disks.isEmpty())
              .findFirst()
              .orElse("-"));
    }
    return cells.toArray(String[]::new);
  }

  private Callable<Site> follow(Site site, @Nullable String name) {
    return () -> {
      new ChangeFeed(terminal, site.api(), ResourceKind.VIRTUAL_MACHINE, namespace, name)
          .forEach(vm -> terminal.document(change(site, vm)));
      return site;
    };
  }

  private String change(Site site, JsonNode vm) {
    if (output.format.raw()) {
      return output.format.of(List.of(vm), true);
    }
    Optional<Group> group = Optional.ofNullable(groupsByMember(site).get(id(vm)));
    return table(List.of(new Vm(site, vm, group))).getLast();
  }
}
