package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.ProtectionGroupStatus.DivergedData;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.failover.Outcome;
import io.siterecovery.pgctl.output.Terminal;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** {@code pgctl reprotect}: shows what has diverged, asks once, and has node agents repair it. */
final class ReprotectCommand implements CommandSyntax.Command {

    /** Longer than the control plane waits for the replicas. */
    private static final int DEFAULT_TIMEOUT_SECONDS = 150;

    private String name = "";
    private boolean discard;
    private boolean approved;
    private @Nullable String reason;
    private int timeout = DEFAULT_TIMEOUT_SECONDS;
    private final Connection clusters = new Connection();

    @Override
    public void declare(CommandSyntax syntax) {
        syntax.about(
                        "Reconnects DRBD replicas that are StandAlone, for example after a split brain. The data of the active site is kept.")
                .exitCodes(
                        "0:the replicas are connected; DRBD resyncs them",
                        "1:refused, or the replicas did not connect",
                        "2:invalid command line",
                        "5:no result in time; the repair continues")
                .parameter(
                        "GROUP",
                        "Name of the ProtectionGroup, or <namespace>/<name>.",
                        value -> name = value)
                .flag(
                        "--discard",
                        "Discard the data that has diverged at the standby site.",
                        value -> discard = value)
                .flag("-y, --yes", "Do not ask for confirmation.", value -> approved |= value)
                .flag("--accept-loss", "The same as --yes.", value -> approved |= value)
                .text(
                        "--reason",
                        "TEXT",
                        "The reason, for the audit trail.",
                        value -> reason = value)
                .timeout(
                        "Stop waiting after this time. The repair continues.",
                        value -> timeout = value);
        clusters.declare(syntax, "Namespace of the group.");
    }

    @Override
    public Integer call() {
        Terminal terminal = clusters.terminal();
        GroupName id = GroupName.of(name, clusters.namespace());
        Site site = site(id);
        Group group = Groups.read(site, id);
        String active = group.holder();
        if (active == null) {
            throw new Failure(
                    Failure.Kind.REFUSED,
                    id
                            + " has no active site, so it is unknown which data to keep. Run pgctl status");
        }
        if (group.condition("Reprotecting")
                .filter(c -> c.reason().equals("StandAlone"))
                .isEmpty()) {
            terminal.good("Nothing to repair: no replica of " + id + " is StandAlone");
            return 0;
        }
        Map<String, DivergedData> diverged = diverged(group);
        if (!diverged.isEmpty() && !isApproved(terminal, id, active, diverged)) {
            return Outcome.REFUSED.code();
        }
        List<String> ids =
                diverged.values().stream().flatMap(data -> data.ids().stream()).distinct().toList();
        OrderLocation location = OrderLocation.of(site, group);
        String failover =
                location.create(
                        OrderLocation.orderName(id.name(), "reprotect"),
                        new FailoverSpec(
                                id.name(),
                                null,
                                active,
                                null,
                                null,
                                reason,
                                null,
                                null,
                                null,
                                new FailoverSpec.Reprotect(ids)),
                        clusters.settings());
        return follow(terminal, location, failover);
    }

    /** A site that has just returned may still show the status from before its loss. */
    private Site site(GroupName id) {
        return clusters.workloads().stream()
                .flatMap(
                        site -> Groups.find(site, id).map(group -> Map.entry(site, group)).stream())
                .max(
                        Comparator.comparingLong(
                                seen ->
                                        seen.getValue()
                                                .resource()
                                                .at("/status/ownershipEpoch")
                                                .asLong()))
                .map(Map.Entry::getKey)
                .orElseThrow(
                        () ->
                                new Failure(
                                        Failure.Kind.NOT_FOUND,
                                        OrderLocation.unknown(clusters, id)));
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

    private boolean isApproved(
            Terminal terminal, GroupName id, String active, Map<String, DivergedData> diverged) {
        terminal.warning(
                "Split brain in %s: these VMs have data that %s, the active site, does not have"
                        .formatted(id, active));
        diverged.forEach((vm, data) -> terminal.say("  " + vm + ": " + described(data)));
        terminal.say(
                "To keep a copy, first snapshot the backing volumes on these nodes (pgctl explain Diverged).");
        if (!discard) {
            terminal.error(
                    "pgctl: nothing was changed. To discard this data, run: pgctl reprotect %s -n %s --discard"
                            .formatted(id.name(), id.namespace()));
            return false;
        }
        if (!approved && !terminal.interactive()) {
            terminal.error("pgctl: nothing was changed: there is no terminal to ask on. Add --yes");
            return false;
        }
        return approved || terminal.confirm("Discard this data permanently?");
    }

    static String described(DivergedData data) {
        Long bytes = data.bytes();
        return "%s on %s, written after %s%s"
                .formatted(
                        bytes == null ? "an unknown amount" : DataLossText.bytes(bytes),
                        String.join(", ", data.nodes()),
                        data.since() == null ? "the replicas were last connected" : data.since(),
                        data.until() == null
                                ? "; the VM is still running there"
                                : " and before " + data.until());
    }

    private int follow(Terminal terminal, OrderLocation location, String failover) {
        Optional<FailoverStatus> end;
        try (WaitingLine line = new WaitingLine(terminal, "reconnecting the replicas")) {
            end =
                    location.watch(failover)
                            .untilEnd(_ -> {}, line::now, Duration.ofSeconds(timeout));
        }
        if (end.isEmpty()) {
            terminal.bad(
                    "No result after %d s; the repair continues. Run pgctl status"
                            .formatted(timeout));
            return Outcome.NO_ANSWER.code();
        }
        String message = Objects.requireNonNullElse(end.get().message(), "");
        if (!Outcome.isCompleted(end.get())) {
            terminal.bad(message);
            return Outcome.REFUSED.code();
        }
        terminal.good(message);
        return 0;
    }
}
