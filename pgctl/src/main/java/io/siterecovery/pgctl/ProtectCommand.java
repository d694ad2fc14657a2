package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.Site.Role;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.failover.Outcome;
import io.siterecovery.pgctl.output.Terminal;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** {@code pgctl protect}: has the DRBD Operator replicate the disks of a VM. */
final class ProtectCommand implements CommandSyntax.Command {

    private static final String MODEL = "drbd-operator";

    private String vm = "";
    private boolean noWait;
    private @Nullable Integer timeout;
    private Connection clusters = new Connection();

    @Override
    public void declare(CommandSyntax syntax) {
        syntax.about(
                        "Has the DRBD Operator replicate the disks of a VM, which restarts once.",
                        "VMs with LINSTOR volumes need no such step: pgctl create protectiongroup.")
                .parameter("VM", "Name of the VM.", value -> vm = value)
                .flag(
                        "--no-wait",
                        "Order it, and do not wait for the end.",
                        value -> noWait = value)
                .text(
                        "--deployment",
                        "NAME",
                        "Deployment of the VM, if several have its namespace.",
                        value -> clusters.deployment = value)
                .timeout(
                        "Stop waiting after this time. The protection continues.",
                        value -> timeout = value);
        clusters.declare(syntax, "Namespace of the VM.");
    }

    @Override
    public Integer call() {
        Terminal terminal = clusters.terminal();
        String where = clusters.namespace();
        ApiServer api = clusters.site(Role.QUORUM).orElse(clusters.sites().getFirst()).api();
        Zone zone = zone(api, where);
        terminal.say("Deployment: " + zone.deployment());
        String name = "protect-" + ApiServer.segment("VM name", vm);
        String typed = " protect " + name + " -n " + zone.namespace();
        try {
            api.create(
                    ApiServer.path(ResourceKind.PROTECTION_REQUEST, zone.namespace()),
                    order(name, where, zone));
            terminal.say("Protection of " + where + "/" + vm + " is ordered");
        } catch (Failure e) {
            if (e.kind() != Failure.Kind.ALREADY_EXISTS) {
                throw e;
            }
            terminal.say("Protection of " + where + "/" + vm + " was ordered before");
        }
        if (noWait) {
            terminal.say("  See it:  " + clusters.kubectl(api.name()) + " get" + typed);
            return 0;
        }
        Optional<JsonNode> end =
                new PhaseProgress(terminal, ProtectCommand::isOver)
                        .follow(
                                api,
                                ResourceKind.PROTECTION_REQUEST,
                                zone.namespace(),
                                name,
                                timeout);
        if (end.isEmpty()) {
            terminal.bad("not protected in time; the protection continues");
            terminal.say("  See it:  " + clusters.kubectl(api.name()) + " get" + typed);
            return Outcome.NO_ANSWER.code();
        }
        String message = end.get().path("message").asText();
        if (end.get().path("phase").asText().equals("Failed")) {
            terminal.bad(message);
            terminal.say("  Take it back:  " + clusters.kubectl(api.name()) + " delete" + typed);
            return Pgctl.FAILED;
        }
        terminal.good(message);
        terminal.say("  Next:  pgctl create protectiongroup <group> --vm " + vm + " -n " + where);
        return 0;
    }

    /** The deployment that the VM's namespace belongs to. */
    private Zone zone(ApiServer api, String where) {
        Optional<Zone> zone = DeploymentChoice.ofNamespace(clusters, api, where);
        if (zone.filter(found -> found.storageModel().equals(MODEL)).isPresent()) {
            return zone.get();
        }
        throw new Failure(
                Failure.Kind.REFUSED,
                zone.isEmpty()
                        ? api.name() + " has no deployment with the namespace " + where
                        : "VMs of the namespace "
                                + where
                                + " have LINSTOR volumes, which are replicated already."
                                + " Protect them: pgctl create protectiongroup <group> --vm "
                                + vm
                                + " -n "
                                + where);
    }

    private ObjectNode order(String name, String where, Zone zone) {
        ObjectNode order = JsonNodeFactory.instance.objectNode();
        order.put("apiVersion", ResourceKind.PROTECTION_REQUEST.apiVersion());
        order.put("kind", ResourceKind.PROTECTION_REQUEST.kind());
        order.putObject("metadata").put("name", name);
        order.putObject("spec")
                .put("vmName", vm)
                .put("vmNamespace", where)
                .put("sourceCluster", zone.primary());
        return order;
    }

    private static boolean isOver(JsonNode status) {
        return List.of("Protected", "Failed").contains(status.path("phase").asText());
    }
}
