package io.siterecovery.pgctl.get;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ChangeFeed;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.Groups;
import io.siterecovery.pgctl.resource.Timestamps;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Lists groups, preferring the status from each group's active site. */
final class GroupLister {

  private final Connection clusters;
  private final OutputOptions output;
  private final Terminal terminal;
  private final @Nullable String namespace;

  /** Unreachable clusters. The other cluster reports stale states for their VMs. */
  private final Set<String> unreachable = new HashSet<>();

  GroupLister(Connection clusters, OutputOptions output) {
    this.clusters = clusters;
    this.output = output;
    this.terminal = clusters.terminal();
    this.namespace = output.namespace(clusters);
  }

  void list(boolean allClusters) {
    if (allClusters) {
      for (Site site : clusters.workloads()) {
        terminal.println(heading(site));
        printAll(Groups.list(site, namespace));
      }
      return;
    }
    TreeMap<String, Group> found = new TreeMap<>();
    Site queried = null;
    Failure failure = null;
    for (Site site : clusters.workloads()) {
      // Query the next cluster only if some group is not active on this one.
      if (queried != null && found.values().stream().allMatch(Group::isActiveHere)) {
        break;
      }
      try {
        for (Group group : Groups.list(site, namespace)) {
          found.merge(group.id(), group, (one, other) -> other.isActiveHere() ? other : one);
        }
        queried = site;
      } catch (Failure e) {
        unreachable.add(site.name());
        failure = e;
      }
    }
    if (failure != null) {
      if (queried == null) {
        throw failure;
      }
      terminal.error("pgctl: " + failure.sentence());
    }
    if (found.isEmpty() && !output.format.raw()) {
      throw GetCommand.nothing("protectiongroups", namespace);
    }
    printAll(List.copyOf(found.values()));
    if (output.watch && queried != null) {
      follow(queried, namespace, null);
    }
  }

  void one(String name) {
    GroupName group = named(name);
    Group found = readFromActiveSite(group);
    if (output.format.raw()) {
      terminal.document(output.format.of(List.of(found.resource()), true));
    } else {
      table(List.of(found), false).lines().forEach(terminal::println);
    }
    if (output.watch) {
      clusters.workloads().stream()
          .filter(site -> site.name().equals(found.cluster()))
          .findFirst()
          .ifPresent(site -> follow(site, group.namespace(), group.name()));
    }
  }

  private GroupName named(String name) {
    return GroupName.of(name, namespace == null ? clusters.defaultNamespace() : namespace);
  }

  /** Reads the group from its active site, or from any other cluster if that is unreachable. */
  private Group readFromActiveSite(GroupName name) {
    List<Group> observed = new ArrayList<>();
    Failure failure = null;
    for (Site site : clusters.workloads()) {
      try {
        Group group = Groups.read(site, name);
        if (group.isActiveHere()) {
          return group;
        }
        observed.add(group);
      } catch (Failure e) {
        failure = failure == null || e.kind() != Failure.Kind.NOT_FOUND ? e : failure;
        if (e.kind() != Failure.Kind.NOT_FOUND) {
          unreachable.add(site.name());
        }
      }
    }
    if (!observed.isEmpty()) {
      if (failure != null && failure.kind() != Failure.Kind.NOT_FOUND) {
        terminal.error("pgctl: " + failure.sentence());
      }
      return observed.getFirst();
    }
    if (failure != null && failure.kind() != Failure.Kind.NOT_FOUND) {
      throw failure;
    }
    throw new Failure(Failure.Kind.NOT_FOUND, Groups.notFoundMessage(clusters, name));
  }

  /** Prints the state of the group and its VMs on each cluster. */
  void everywhere(String argument) {
    GroupName name = named(argument);
    readFromActiveSite(name);
    terminal.println("Protection Group: " + name.name());
    Table vms = new Table("VM", "CLUSTER", "STATUS");
    TreeMap<String, List<String[]>> rows = new TreeMap<>();
    for (Site site : clusters.workloads()) {
      terminal.println(heading(site));
      Optional<Group> group;
      try {
        group = Optional.of(Groups.read(site, name));
      } catch (Failure e) {
        terminal.failure(e.sentence());
        continue;
      }
      group.ifPresent(observed -> {
        new Table("NAME", "STATE", "VMS", "HEALTH", "CURRENT", "SYNC")
            .row(
                observed.name(),
                observed.statusValue(ProtectionGroupStatus::state),
                "" + observed.size(),
                observed.statusValue(ProtectionGroupStatus::replicationHealth),
                observed.statusValue(ProtectionGroupStatus::currentState),
                observed.statusValue(ProtectionGroupStatus::syncState))
            .lines()
            .forEach(terminal::println);
        for (Group.Vm vm : observed.members()) {
          rows.computeIfAbsent(vm.name(), _ -> new ArrayList<>())
              .add(new String[] {vm.name(), site.name(), vm.state()});
        }
      });
    }
    rows.values().forEach(sites -> sites.forEach(vms::row));
    terminal.println("VM STATUS:");
    vms.lines().forEach(terminal::println);
  }

  private static String heading(Site site) {
    return site.role() == Site.Role.GIVEN
        ? "CLUSTER (" + site.name() + "):"
        : site.role().title().toUpperCase(Locale.ROOT) + " CLUSTER (" + site.name() + "):";
  }

  private void printAll(List<Group> groups) {
    if (output.format.raw()) {
      terminal.document(output.format.of(groups.stream().map(Group::resource).toList(), false));
    } else {
      table(groups, namespace == null).lines().forEach(terminal::println);
    }
  }

  private Table table(List<Group> groups, boolean namespaces) {
    List<String> headings = new ArrayList<>(List.of("NAME", "STATE", "VMS", "REPLICATION", "SYNC"));
    headings.addAll(List.of("HEALTH", "ACTIVE SITE", "FAILOVER", "AGE"));
    if (output.format.wide()) {
      headings.addAll(List.of("DESIRED", "PRIORITY", "AT RISK"));
    }
    if (namespaces) {
      headings.addFirst("NAMESPACE");
    }
    Table table = new Table(headings.toArray(String[]::new));
    groups.forEach(group -> table.row(row(group, namespaces)));
    return table;
  }

  private String[] row(Group group, boolean namespaces) {
    String activeSite = group.activeSite();
    List<String> cells =
        new ArrayList<>(
            List.of(
                group.name(),
                activeSite != null && unreachable.contains(activeSite)
                    ? "unknown"
                    : group.statusValue(ProtectionGroupStatus::currentState),
                "" + group.size(),
                group.statusValue(ProtectionGroupStatus::replication),
                group.statusValue(ProtectionGroupStatus::syncState),
                group.statusValue(ProtectionGroupStatus::replicationHealth),
                activeSite == null ? "-" : activeSite,
                group.readiness(),
                Timestamps.ago(group.created())));
    if (output.format.wide()) {
      cells.add(group.shouldRun() ? "running" : "stopped");
      cells.add("" + group.priority());
      cells.add(group.dataAtRisk());
    }
    if (namespaces) {
      cells.addFirst(group.namespace());
    }
    return cells.toArray(String[]::new);
  }

  private void follow(Site site, @Nullable String where, @Nullable String name) {
    new ChangeFeed(terminal, site.api(), ResourceKind.PROTECTION_GROUP, where, name)
        .forEach(resource -> print(site, resource));
  }

  private void print(Site site, JsonNode resource) {
    if (output.format.raw()) {
      terminal.document(output.format.of(List.of(resource), true));
    } else {
      List<String> lines =
          table(List.of(new Group(site.name(), resource)), namespace == null).lines();
      terminal.println(lines.getLast());
    }
  }
}
