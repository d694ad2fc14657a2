package io.siterecovery.pgctl;

import io.siterecovery.model.Condition;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.output.Terminal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** {@code pgctl validate}: whether a group is protected and could be moved. */
final class ValidateCommand implements CommandSyntax.Command {

    private String group = "";

    private Connection clusters = new Connection();

    @Override
    public void declare(CommandSyntax syntax) {
        syntax.about("Checks a group on both clusters.")
                .parameter(
                        "protectiongroup", "protectiongroup or pg.", "1", GroupKind.class, _ -> {})
                .parameter("GROUP", "Name of the ProtectionGroup.", value -> group = value);
        clusters.declare(syntax, "Namespace of the group.");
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
            terminal.say(
                    (site.role() == Site.Role.GIVEN
                                    ? ""
                                    : site.role().title().toUpperCase(Locale.ROOT) + " ")
                            + "CLUSTER ("
                            + site.name()
                            + "):");
            try {
                Group seen = Groups.read(site, name);
                copies.add(seen);
                terminal.good("Protection Group exists");
                valid &=
                        site.role() == Site.Role.DR
                                ? definitions(terminal, seen)
                                : members(terminal, seen);
                if (!seen.readiness().equals("Ready")) {
                    ready =
                            seen.condition(Group.READY)
                                    .map(Condition::message)
                                    .orElse("not looked at yet");
                }
            } catch (Failure e) {
                valid = false;
                terminal.bad(
                        e.kind() == Failure.Kind.NOT_FOUND
                                ? "Protection Group does not exist here"
                                : e.sentence());
            }
        }
        if (copies.isEmpty()) {
            throw new Failure(Failure.Kind.NOT_FOUND, OrderLocation.unknown(clusters, name));
        }
        emergency(
                terminal,
                copies.stream().filter(Group::isHeldHere).findFirst().orElse(copies.getFirst()));
        if (valid && ready.isEmpty()) {
            terminal.say(
                    "OVERALL: " + terminal.green("✓") + " Configuration valid, ready for failover");
            return 0;
        }
        terminal.sentence(
                "OVERALL: " + terminal.red("✗") + " ",
                "  ",
                valid
                        ? "Configuration valid, but not ready for failover: " + ready
                        : "Not ready for failover");
        return Pgctl.FAILED;
    }

    /** Prints what the loss of either site would mean. OVERALL is about a planned failover. */
    private static void emergency(Terminal terminal, Group group) {
        group.condition(Group.EMERGENCY)
                .ifPresent(
                        ready -> {
                            terminal.say("EMERGENCY:");
                            String line = ready.reason() + ": " + ready.message();
                            switch (ready.reason()) {
                                case "Unattended" -> terminal.good(line);
                                case "NotRecoverable" -> terminal.bad(line);
                                default -> terminal.warning(line);
                            }
                        });
        if (group.isFalse(Group.STANDBY_LOSS)) {
            group.condition(Group.STANDBY_LOSS)
                    .ifPresent(why -> terminal.warning(why.reason() + ": " + why.message()));
        }
    }

    private static boolean members(Terminal terminal, Group group) {
        String faults =
                group.is(Group.INVALID)
                        ? group.condition(Group.INVALID).map(Condition::message).orElse("")
                        : "";
        boolean bound = !faults.matches("(?s).*(not Bound|Pending|Lost).*");
        boolean replicated =
                !faults.matches("(?s).*([Ss]torage class|placementCount|provisioner).*");
        boolean healthy = "Healthy".equals(group.word("replicationHealth"));
        check(terminal, faults.isEmpty() || !bound || !replicated, "VMs exist and are valid");
        check(terminal, bound, "PVCs are bound");
        check(terminal, replicated, "Geo-replication enabled (placementCount >= 2)");
        check(terminal, healthy, "DRBD resources healthy");
        faults.lines().forEach(fault -> terminal.sentence("  ", "  ", fault));
        if (!healthy) {
            group.condition("ReplicationHealthy")
                    .ifPresent(why -> terminal.sentence("  ", "  ", why.message()));
        }
        return faults.isEmpty() && healthy;
    }

    private static boolean definitions(Terminal terminal, Group group) {
        boolean synced = group.is(Group.SYNCED);
        for (String what : List.of("VM", "PVC", "PV")) {
            check(terminal, synced, what + " definitions exist");
        }
        String faults =
                group.is(Group.INVALID)
                        ? group.condition(Group.INVALID).map(Condition::message).orElse("")
                        : "";
        check(
                terminal,
                !faults.matches("(?s).*([Ss]torage class|placementCount|provisioner).*"),
                "Storage class supports geo-replication");
        faults.lines().forEach(fault -> terminal.sentence("  ", "  ", fault));
        if (!synced) {
            group.condition(Group.SYNCED)
                    .ifPresent(why -> terminal.sentence("  ", "  ", why.message()));
            terminal.say(
                    "  Next:  pgctl sync protectiongroup "
                            + group.name()
                            + " -n "
                            + group.namespace());
        }
        return synced && faults.isEmpty();
    }

    private static void check(Terminal terminal, boolean passed, String what) {
        if (passed) {
            terminal.good(what);
        } else {
            terminal.bad(what + ": no");
        }
    }
}
