package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Shows groups, each as the cluster that holds it sees it. */
final class GroupLister {

    private final Connection clusters;
    private final OutputOptions output;
    private final Terminal terminal;
    private final @Nullable String namespace;

    /** Clusters that did not answer. Other clusters show outdated states of their VMs. */
    private final Set<String> silent = new HashSet<>();

    GroupLister(Connection clusters, OutputOptions output) {
        this.clusters = clusters;
        this.output = output;
        this.terminal = clusters.terminal();
        this.namespace = output.namespace(clusters);
    }

    void list(boolean allClusters) {
        if (allClusters) {
            for (Site site : clusters.workloads()) {
                terminal.say(heading(site));
                tell(Groups.list(site, namespace));
            }
            return;
        }
        TreeMap<String, Group> found = new TreeMap<>();
        Site asked = null;
        Failure failure = null;
        for (Site site : clusters.workloads()) {
            // The next cluster is asked only for groups that this one does not run.
            if (asked != null && found.values().stream().allMatch(Group::isHeldHere)) {
                break;
            }
            try {
                for (Group group : Groups.list(site, namespace)) {
                    found.merge(
                            group.id(), group, (one, other) -> other.isHeldHere() ? other : one);
                }
                asked = site;
            } catch (Failure e) {
                silent.add(site.name());
                failure = e;
            }
        }
        if (failure != null) {
            if (asked == null) {
                throw failure;
            }
            terminal.error("pgctl: " + failure.sentence());
        }
        if (found.isEmpty() && !output.form.raw()) {
            throw GetCommand.nothing("protectiongroups", namespace);
        }
        tell(List.copyOf(found.values()));
        if (output.watch && asked != null) {
            follow(asked, namespace, null);
        }
    }

    void one(String name) {
        GroupName group = named(name);
        Group found = holders(group);
        if (output.form.raw()) {
            terminal.document(output.form.of(List.of(found.resource()), true));
        } else {
            table(List.of(found), false).lines().forEach(terminal::say);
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

    /** The group as its holder shows it. If the holder is silent, any other cluster is used. */
    private Group holders(GroupName name) {
        List<Group> seen = new ArrayList<>();
        Failure failure = null;
        for (Site site : clusters.workloads()) {
            try {
                Group group = Groups.read(site, name);
                if (group.isHeldHere()) {
                    return group;
                }
                seen.add(group);
            } catch (Failure e) {
                failure = failure == null || e.kind() != Failure.Kind.NOT_FOUND ? e : failure;
                if (e.kind() != Failure.Kind.NOT_FOUND) {
                    silent.add(site.name());
                }
            }
        }
        if (!seen.isEmpty()) {
            if (failure != null && failure.kind() != Failure.Kind.NOT_FOUND) {
                terminal.error("pgctl: " + failure.sentence());
            }
            return seen.getFirst();
        }
        if (failure != null && failure.kind() != Failure.Kind.NOT_FOUND) {
            throw failure;
        }
        throw new Failure(Failure.Kind.NOT_FOUND, OrderLocation.unknown(clusters, name));
    }

    /** Prints the state of the group and its VMs on each cluster. */
    void everywhere(String typed) {
        GroupName name = named(typed);
        holders(name);
        terminal.say("Protection Group: " + name.name());
        Table vms = new Table("VM", "CLUSTER", "STATUS");
        TreeMap<String, List<String[]>> rows = new TreeMap<>();
        for (Site site : clusters.workloads()) {
            terminal.say(heading(site));
            Optional<Group> group;
            try {
                group = Optional.of(Groups.read(site, name));
            } catch (Failure e) {
                terminal.bad(e.sentence());
                continue;
            }
            group.ifPresent(
                    seen -> {
                        new Table("NAME", "STATE", "VMS", "HEALTH", "CURRENT", "SYNC")
                                .row(
                                        seen.name(),
                                        seen.word("state"),
                                        "" + seen.size(),
                                        seen.word("replicationHealth"),
                                        seen.word("currentState"),
                                        seen.word("syncState"))
                                .lines()
                                .forEach(terminal::say);
                        for (Group.Vm vm : seen.members()) {
                            rows.computeIfAbsent(vm.name(), _ -> new ArrayList<>())
                                    .add(new String[] {vm.name(), site.name(), vm.state()});
                        }
                    });
        }
        rows.values().forEach(sites -> sites.forEach(vms::row));
        terminal.say("VM STATUS:");
        vms.lines().forEach(terminal::say);
    }

    private static String heading(Site site) {
        return site.role() == Site.Role.GIVEN
                ? "CLUSTER (" + site.name() + "):"
                : site.role().title().toUpperCase(Locale.ROOT) + " CLUSTER (" + site.name() + "):";
    }

    private void tell(List<Group> groups) {
        if (output.form.raw()) {
            terminal.document(output.form.of(groups.stream().map(Group::resource).toList(), false));
        } else {
            table(groups, namespace == null).lines().forEach(terminal::say);
        }
    }

    private Table table(List<Group> groups, boolean namespaces) {
        List<String> headings =
                new ArrayList<>(List.of("NAME", "STATE", "VMS", "REPLICATION", "SYNC"));
        headings.addAll(List.of("HEALTH", "RUNS ON", "FAILOVER", "AGE"));
        if (output.form.wide()) {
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
        String holder = group.holder();
        List<String> cells =
                new ArrayList<>(
                        List.of(
                                group.name(),
                                holder != null && silent.contains(holder)
                                        ? "unknown"
                                        : group.word("currentState"),
                                "" + group.size(),
                                group.word("replication"),
                                group.word("syncState"),
                                group.word("replicationHealth"),
                                holder == null ? "-" : holder,
                                group.readiness(),
                                StatusCommand.ago(group.created())));
        if (output.form.wide()) {
            cells.add(group.shallRun() ? "running" : "stopped");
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
        if (output.form.raw()) {
            terminal.document(output.form.of(List.of(resource), true));
        } else {
            List<String> lines =
                    table(List.of(new Group(site.name(), resource)), namespace == null).lines();
            terminal.say(lines.getLast());
        }
    }
}
