package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.cluster.TextFile;
import io.siterecovery.pgctl.output.Terminal;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code pgctl deployment replace-site}: gives the role of a lost site to a new cluster. */
final class ReplaceSiteCommand implements CommandSyntax.Command {

    private static final int SITE_ID_LENGTH = 12;

    private final Onboarding onboarding = new Onboarding();
    private String name = "";
    private @Nullable String site;
    private @Nullable Path kubeconfig;
    private List<String> abandoned = List.of();
    private boolean dryRun;
    private boolean yes;

    @Override
    public void declare(CommandSyntax syntax) {
        syntax.about(
                        "Replaces a site that is lost for good with a new cluster.",
                        "VMs keep running at the other site. The old cluster can never rejoin.")
                .parameter("NAME", "The deployment.", value -> name = value)
                .text(
                        "--site",
                        "CLUSTER",
                        "The lost site. The new cluster takes its name.",
                        value -> site = value)
                .option(
                        "--kubeconfig",
                        "FILE",
                        "Kubeconfig of the new cluster; pgctl kubeconfig creates one.",
                        Path.class,
                        value -> kubeconfig = value)
                .list(
                        "--abandon",
                        "NAMESPACE/GROUP",
                        "Groups with VMs that cannot be recovered. These VMs stay stopped; nothing is deleted.",
                        value -> abandoned = value)
                .flag(
                        "--dry-run",
                        "Only check whether the site can be replaced.",
                        value -> dryRun = value)
                .flag("-y, --yes", "Do not ask for confirmation.", value -> yes = value);
        onboarding.declareApi(syntax);
    }

    @Override
    public Integer call() {
        if (site == null || kubeconfig == null) {
            throw new UsageError("--site and --kubeconfig are required");
        }
        Terminal terminal = onboarding.clusters.terminal();
        ObjectNode request = request(site, kubeconfig);
        if (dryRun || !yes) {
            send(request.deepCopy().put("dryRun", true));
            terminal.good(site + " can be replaced with the new cluster");
            if (dryRun) {
                return 0;
            }
            if (!terminal.confirm(
                    "Replace "
                            + site
                            + "? The old cluster can never rejoin deployment "
                            + name
                            + ".")) {
                if (!terminal.interactive()) {
                    terminal.error(
                            "pgctl: nothing was changed: confirmation needs a terminal. Add --yes");
                }
                return Pgctl.FAILED;
            }
        }
        report(terminal, site, send(request));
        return 0;
    }

    private ObjectNode request(String lost, Path file) {
        ObjectNode request = ResourceJson.mapper().createObjectNode().put("site", lost);
        for (String group : abandoned) {
            if (!group.matches("[^/]+/[^/]+")) {
                throw new UsageError("--abandon expects NAMESPACE/GROUP, not " + group);
            }
            request.withArray("/abandon").add(group);
        }
        return request.put("kubeconfig", TextFile.read(file));
    }

    private JsonNode send(JsonNode request) {
        return onboarding.api().create(Onboarding.of(name) + "/sites:replace", request);
    }

    private void report(Terminal terminal, String replaced, JsonNode deployment) {
        String siteId =
                deployment
                        .path("clusters")
                        .valueStream()
                        .filter(cluster -> cluster.path("name").asText().equals(replaced))
                        .map(cluster -> cluster.path("clusterId").asText())
                        .map(id -> id.substring(0, Math.min(id.length(), SITE_ID_LENGTH)))
                        .findFirst()
                        .orElse("<id>");
        terminal.good(
                "The new cluster is now %s in deployment %s. The old cluster is retired"
                        .formatted(replaced, name));
        terminal.say(
                "  1. Point your own kubeconfig for %s at the new cluster.".formatted(replaced));
        terminal.say(
                "  2. Install its node agents with the Secret site-%s-agents of the quorum cluster."
                        .formatted(siteId));
        terminal.say(
                "  3. Add the replicas that the status lists:  " + terminal.bold("pgctl status"));
    }
}
