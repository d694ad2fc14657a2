package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.output.Terminal;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Answers the completion scripts: the words that may stand at the position of the last one. */
final class Completion {

    /** The first argument of a call by a completion script. */
    static final String ASKED = "__complete";

    /** Limit for the answer, because the shell waits for it. */
    private static final int TIMEOUT_SECONDS = 3;

    private final Connection clusters = new Connection();

    /** Prints the candidates for the last of these words. */
    static void complete(List<String> typed) {
        Completion command = new Completion();
        command.clusters.requestTimeout = TIMEOUT_SECONDS;
        command.clusters.warns = false;
        Terminal terminal = Terminal.ofProcess();
        try {
            command.candidates(typed).forEach(terminal::say);
        } catch (Failure e) {
            // Messages are suppressed, because a shell cannot show them while it completes.
        }
    }

    private List<String> candidates(List<String> typed) {
        CommandLine command = Pgctl.parser();
        String last = typed.isEmpty() ? "" : typed.getLast();
        OptionSpec awaiting = null;
        int position = 0;
        for (String word : typed.subList(0, Math.max(0, typed.size() - 1))) {
            if (awaiting != null) {
                remember(awaiting, word);
                awaiting = null;
            } else if (word.startsWith("-")) {
                OptionSpec option =
                        command.getCommandSpec().findOption(word.replaceFirst("=.*", ""));
                awaiting =
                        option != null && option.arity().min() > 0 && !word.contains("=")
                                ? option
                                : null;
            } else if (position == 0 && command.getSubcommands().containsKey(word)) {
                command = command.getSubcommands().get(word);
            } else {
                position++;
            }
        }
        if (awaiting != null) {
            return values(awaiting.paramLabel());
        }
        if (last.startsWith("-")) {
            return command.getCommandSpec().options().stream()
                    .filter(option -> !option.hidden())
                    .map(OptionSpec::longestName)
                    .toList();
        }
        if (position == 0 && !command.getSubcommands().isEmpty()) {
            return command.getSubcommands().entrySet().stream()
                    .filter(next -> !next.getValue().getCommandSpec().usageMessage().hidden())
                    .map(Map.Entry::getKey)
                    .toList();
        }
        int at = position;
        return command.getCommandSpec().positionalParameters().stream()
                .filter(parameter -> parameter.index().contains(at))
                .findFirst()
                .map(PositionalParamSpec::paramLabel)
                .map(this::values)
                .orElse(List.of());
    }

    private void remember(OptionSpec option, String value) {
        switch (option.longestName()) {
            case "--namespace" -> clusters.namespace = value;
            case "--kubeconfig" -> clusters.kubeconfig = Path.of(value);
            case "--context" -> clusters.context = value;
            default -> {}
        }
    }

    private List<String> values(String label) {
        return switch (label) {
            case "GROUP", "NAME" -> groups();
            case "FAILOVER" -> names(ResourceKind.FAILOVER);
            case "CLUSTER" -> clusters.workloads().stream().map(Site::name).toList();
            case "NAMESPACE" ->
                    objects(ResourceKind.PROTECTION_GROUP, null).stream()
                            .map(group -> group.path("metadata").path("namespace").asText())
                            .distinct()
                            .toList();
            case "WORD" -> Runbook.read().words();
            default ->
                    label.contains("|") || label.equals("protectiongroup")
                            ? List.of(label.split("\\|", -1))
                            : List.of();
        };
    }

    /** Where the default namespace has none, all groups with their namespaces. */
    private List<String> groups() {
        List<String> names = names(ResourceKind.PROTECTION_GROUP);
        return !names.isEmpty() || clusters.namespace != null
                ? names
                : objects(ResourceKind.PROTECTION_GROUP, null).stream()
                        .map(group -> new Group("", group).id())
                        .toList();
    }

    private List<String> names(ResourceKind kind) {
        return objects(kind, clusters.namespace()).stream()
                .map(object -> object.path("metadata").path("name").asText())
                .distinct()
                .toList();
    }

    /** Objects of the first cluster that answers. */
    private List<JsonNode> objects(ResourceKind kind, @Nullable String where) {
        for (Site site : clusters.workloads()) {
            try {
                return site.api().list(kind, where);
            } catch (Failure e) {
                // The next cluster may have them, too.
            }
        }
        return List.of();
    }
}
