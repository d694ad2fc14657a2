package io.siterecovery.pgctl.group;

import io.siterecovery.model.Condition;
import io.siterecovery.pgctl.cli.ExitCodes;
import io.siterecovery.pgctl.cli.GroupKind;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.Groups;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code pgctl validate}: checks that a group is protected and ready for failover. */
@Command(name = "validate", description = "Validate a group on both clusters.")
public final class ValidateCommand implements Callable<Integer> {

    @Parameters(
            index = "0",
            paramLabel = "protectiongroup",
            description = "Resource type: protectiongroup or pg.")
    GroupKind kind = GroupKind.PG;

    @Parameters(index = "1", paramLabel = "GROUP", description = "Name of the ProtectionGroup.")
    private String group = "";

    @Mixin private final Connection clusters = new Connection();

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
                    (site.role() == Site.Role.GIVEN
                                    ? ""
                                    : site.role().title().toUpperCase(Locale.ROOT) + " ")
                            + "CLUSTER ("
                            + site.name()
                            + "):");
            try {
                Group observed = Groups.read(site, name);
                copies.add(observed);
                terminal.success("Protection Group exists");
                valid &=
                        site.role() == Site.Role.DR
                                ? syncedResources(terminal, observed)
                                : members(terminal, observed);
                if (!observed.readiness().equals("Ready")) {
                    ready =
                            observed.condition(Group.READY)
                                    .map(Condition::message)
                                    .orElse("no status yet");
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

    /** Prints the impact of losing either site. OVERALL covers only a planned failover. */
    private static void emergency(Terminal terminal, Group group) {
        group.condition(Group.EMERGENCY)
                .ifPresent(
                        ready -> {
                            terminal.println("EMERGENCY:");
                            String line = ready.reason() + ": " + ready.message();
                            switch (ready.reason()) {
                                case "Unattended" -> terminal.success(line);
                                case "NotRecoverable" -> terminal.failure(line);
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
        boolean healthy = group.isReplicationHealthy();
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

    private static boolean syncedResources(Terminal terminal, Group group) {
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
            terminal.println(
                    "  Next:  pgctl sync protectiongroup "
                            + group.name()
                            + " -n "
                            + group.namespace());
        }
        return synced && faults.isEmpty();
    }

    private static void check(Terminal terminal, boolean passed, String what) {
        if (passed) {
            terminal.success(what);
        } else {
            terminal.failure(what + ": failed");
        }
    }
}
