package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ProtectionZoneStatus.SiteStatus;
import io.siterecovery.pgctl.ClusterSurvey.ClusterReply;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.output.Terminal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Renders {@code pgctl status} as tables or as JSON, with the same information in both.
 *
 * @param scoped adds the options that select the same clusters and namespace to a command
 */
record StatusReport(Overview overview, List<Advice> findings, UnaryOperator<String> scoped) {

    private static final String NONE = "-";

    boolean hasErrors() {
        return findings.stream().anyMatch(one -> one.severity() == Advice.Severity.ERROR);
    }

    void print(Terminal terminal) {
        clusterTable().lines().forEach(terminal::println);
        if (!overview.groups().isEmpty()) {
            terminal.println("");
            groupTable().lines().forEach(terminal::println);
        }
        terminal.println("");
        findings.forEach(advice -> print(terminal, advice));
    }

    private void print(Terminal terminal, Advice advice) {
        switch (advice.severity()) {
            case OK -> terminal.success(advice.message());
            case ERROR -> terminal.failure(advice.message());
            case WARNING -> terminal.warning(advice.message());
            case INFO -> terminal.sentence("▶ ", "  ", advice.message());
        }
        advice.next()
                .map(next -> "  " + next.label() + ":  " + terminal.bold(command(next)))
                .ifPresent(terminal::println);
    }

    private String command(Advice.NextStep next) {
        return scoped.apply(next.command());
    }

    private Table clusterTable() {
        Table table = new Table("CLUSTER", "ROLE", "API", "STATUS", "SINCE");
        for (ClusterReply reply : overview.replies()) {
            Optional<SiteStatus> status = overview.siteStatus(reply.site());
            table.row(
                    reply.site().name(),
                    reply.site().role().value(),
                    reply.access(),
                    status.map(SiteStatus::verdict).orElse(NONE),
                    status.map(SiteStatus::since).map(StatusCommand::ago).orElse(NONE));
        }
        return table;
    }

    private Table groupTable() {
        Table table =
                new Table(
                        "GROUP",
                        "DEPLOYMENT",
                        "ACTIVE SITE",
                        "VMS",
                        "DATA",
                        "FAILOVER",
                        "EMERGENCY");
        for (Group group : overview.groups()) {
            String activeSite = group.activeSite();
            table.row(
                    group.id(),
                    overview.deployment(group).orElse(NONE),
                    activeSite == null ? NONE : activeSite,
                    (group.isActiveHere() ? group.running() : "?") + "/" + group.size(),
                    group.statusValue("syncState"),
                    group.readiness(),
                    group.reason(Group.EMERGENCY));
        }
        return table;
    }

    /** Unknown values are null. */
    JsonNode json() {
        ObjectNode report = JsonNodeFactory.instance.objectNode().put("healthy", !hasErrors());
        ArrayNode clusters = report.putArray("clusters");
        overview.replies().forEach(reply -> cluster(clusters.addObject(), reply));
        ArrayNode groups = report.putArray("groups");
        overview.groups().forEach(group -> group(groups.addObject(), group));
        overview.unprotectedVms().forEach(report.putArray("unprotectedVirtualMachines")::add);
        ArrayNode all = report.putArray("findings");
        for (Advice advice : findings) {
            all.addObject()
                    .put("severity", advice.severity().name().toLowerCase(Locale.ROOT))
                    .put("reason", advice.reason())
                    .put("message", advice.message())
                    .put(
                            "command",
                            advice.next()
                                    .map(Advice.NextStep::forScripts)
                                    .map(scoped)
                                    .orElse(null));
        }
        return report;
    }

    private void cluster(ObjectNode json, ClusterReply reply) {
        Optional<SiteStatus> status = overview.siteStatus(reply.site());
        json.put("name", reply.site().name())
                .put("role", reply.site().role().value())
                .put("api", reply.access())
                .put("status", status.map(SiteStatus::verdict).orElse(null))
                .put("since", status.map(SiteStatus::since).map(Object::toString).orElse(null));
    }

    private void group(ObjectNode json, Group group) {
        json.put("namespace", group.namespace())
                .put("name", group.name())
                .put("deployment", overview.deployment(group).orElse(null))
                .put("activeCluster", group.activeSite())
                .put("virtualMachines", group.size())
                .put("running", group.isActiveHere() ? Long.valueOf(group.running()) : null)
                .put("syncState", known(group.statusValue("syncState")))
                .put("readyForFailover", known(group.readiness()))
                .put("readyForEmergency", known(group.reason(Group.EMERGENCY)))
                .put("failbackPending", overview.isFailedOver(group));
        group.notRecovered().stream()
                .map(Group.Vm::name)
                .forEach(json.putArray("notRecovered")::add);
    }

    private static @Nullable String known(String value) {
        return value.equals(NONE) ? null : value;
    }
}
