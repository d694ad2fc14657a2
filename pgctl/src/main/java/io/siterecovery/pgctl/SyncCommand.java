package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.output.Terminal;
import java.time.Duration;
import java.util.Optional;

/**
 * {@code pgctl sync}: waits until the other site has all definitions of a group. The control plane
 * copies them, so there is nothing to start.
 */
final class SyncCommand implements CommandSyntax.Command {

    private String kind = "";

    private String name = "";

    private int timeout = 60;

    private Connection clusters = new Connection();

    @Override
    public void declare(CommandSyntax syntax) {
        syntax.about(
                        "Waits until everything that the VMs need has been copied to the other cluster.",
                        "Site Recovery copies all changes by itself. If something is missing, this says why.")
                .parameter(
                        "vm|protectiongroup", "vm, protectiongroup or pg.", value -> kind = value)
                .parameter("NAME", "Name of the VM or group.", value -> name = value)
                .timeout("Longest wait; default: 60.", value -> timeout = value);
        clusters.declare(syntax, "Its namespace.");
    }

    @Override
    public Integer call() {
        String where = clusters.namespace();
        Terminal terminal = clusters.terminal();
        GroupName group =
                switch (kind) {
                    case "vm", "virtualmachine" -> groupOf(where);
                    case "protectiongroup", "protection-group", "pg" -> GroupName.of(name, where);
                    default -> throw new UsageError("expected vm or protectiongroup, not " + kind);
                };
        terminal.step("Syncing Protection Group: " + group.name());
        OrderLocation location = OrderLocation.atSite(clusters, group);
        Optional<JsonNode> synced;
        try (WaitingLine waitingLine = new WaitingLine(terminal, "copying")) {
            synced =
                    new ObjectWatch(
                                    location.api(),
                                    ResourceKind.PROTECTION_GROUP,
                                    group.namespace(),
                                    group.name())
                            .until(
                                    resource -> {
                                        Group seen = new Group(location.api().name(), resource);
                                        waitingLine.now(message(seen));
                                        return seen.is(Group.SYNCED);
                                    },
                                    waitingLine::now,
                                    Duration.ofSeconds(timeout));
        }
        if (synced.isPresent()) {
            terminal.good(message(new Group(location.api().name(), synced.get())));
            return 0;
        }
        Group seen =
                new Group(
                        location.api().name(),
                        location.api()
                                .get(
                                        io.siterecovery.pgctl.cluster.ApiServer.path(
                                                ResourceKind.PROTECTION_GROUP,
                                                group.namespace(),
                                                group.name())));
        terminal.bad("Not everything is there after " + timeout + " s: " + message(seen));
        terminal.say("  More:  pgctl explain Synced");
        return Pgctl.FAILED;
    }

    private static String message(Group group) {
        return group.condition(Group.SYNCED).map(Condition::message).orElse("not looked at yet");
    }

    /** The group that the VM belongs to. */
    private GroupName groupOf(String where) {
        Failure silent = null;
        for (Site site : clusters.workloads()) {
            try {
                for (Group group : Groups.list(site, where)) {
                    if (group.names().contains(name)) {
                        return new GroupName(group.namespace(), group.name());
                    }
                }
            } catch (Failure e) {
                silent = e;
            }
        }
        if (silent != null) {
            throw silent;
        }
        throw new Failure(
                Failure.Kind.NOT_FOUND,
                "VM "
                        + name
                        + " is in no ProtectionGroup of namespace "
                        + where
                        + ", so it is not protected. Add it: kubectl edit pg <group> -n "
                        + where);
    }
}
