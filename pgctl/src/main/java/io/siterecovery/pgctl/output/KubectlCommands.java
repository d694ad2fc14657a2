package io.siterecovery.pgctl.output;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceJson;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rewrites the kubectl commands in control plane messages as the shorter pgctl equivalents. */
public final class KubectlCommands {

    /** Introduces a command. Control planes of earlier releases write "type on". */
    private static final String RUN_ON =
            "(?:[Rr]un|type)(?: this(?: command)?)? on (?:the quorum cluster|\\S+): ";

    private static final Pattern CREATE =
            Pattern.compile(RUN_ON + "echo '(\\{.*?\\})' \\| kubectl create -f -");

    /** A manifest that was truncated because the message was too long. */
    private static final Pattern CUT =
            Pattern.compile(" (?:To do so, )?" + RUN_ON + "echo '\\{[^|]*…");

    private static final Pattern WHERE = Pattern.compile(RUN_ON + "(?=pgctl )");

    private static final Pattern CANCEL =
            Pattern.compile(
                    "kubectl patch failover (\\S+) -n (\\S+) --type merge -p"
                            + " '\\{\"spec\":\\{\"cancel\":true\\}\\}'");

    public static String toPgctl(String message) {
        String shorter =
                CREATE.matcher(message)
                        .replaceAll(
                                found ->
                                        Matcher.quoteReplacement(
                                                run(found) + failoverCommand(found.group(1))));
        shorter = CANCEL.matcher(shorter).replaceAll("pgctl cancel $1 -n $2");
        shorter = WHERE.matcher(shorter).replaceAll(KubectlCommands::run);
        return CUT.matcher(shorter).replaceAll("");
    }

    /** pgctl selects the cluster itself, so the message no longer needs to name one. */
    private static String run(MatchResult found) {
        return found.group().startsWith("R") ? "Run: " : "run: ";
    }

    private static String failoverCommand(String manifest) {
        JsonNode failover;
        try {
            failover = ResourceJson.mapper().readTree(manifest);
        } catch (JsonProcessingException e) {
            return "kubectl describe failover";
        }
        JsonNode spec = failover.path("spec");
        // A Failover in the deployment's namespace names the group's namespace in its spec.
        return "pgctl failover "
                + spec.path("protectionGroup").asText()
                + " -n "
                + spec.path("protectionGroupNamespace")
                        .asText(failover.path("metadata").path("namespace").asText())
                + " --to "
                + spec.path("targetCluster").asText()
                + (spec.path("failoverType").asText().equals("emergency") ? " --emergency" : "")
                + (spec.path("force").asBoolean() ? " --force" : "");
    }

    private KubectlCommands() {}
}
