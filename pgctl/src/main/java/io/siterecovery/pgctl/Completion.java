package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.get.TableLayout;
import io.siterecovery.pgctl.output.Terminal;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.status.Runbook;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Computes the candidates that the shell completion scripts offer for the last argument. */
final class Completion {

  /** The hidden command that the completion scripts call. */
  static final String COMMAND = "__complete";

  /** Short, because the shell blocks until completion returns. */
  private static final int TIMEOUT_SECONDS = 3;

  private final Connection clusters = new Connection();

  /** Prints the candidates for the last argument. */
  static void complete(List<String> arguments) {
    Completion command = new Completion();
    command.clusters.options.requestTimeout = TIMEOUT_SECONDS;
    command.clusters.warns = false;
    Terminal terminal = Terminal.ofProcess();
    try {
      command.candidates(arguments).forEach(terminal::println);
    } catch (Failure e) {
      // Messages are suppressed, because a shell cannot show them while it completes.
    }
  }

  private List<String> candidates(List<String> arguments) {
    CommandLine command = Pgctl.parser();
    String last = arguments.isEmpty() ? "" : arguments.getLast();
    OptionSpec awaiting = null;
    int position = 0;
    for (String word : arguments.subList(0, Math.max(0, arguments.size() - 1))) {
      if (awaiting != null) {
        remember(awaiting, word);
        awaiting = null;
      } else if (word.startsWith("-")) {
        OptionSpec option = command.getCommandSpec().findOption(word.replaceFirst("=.*", ""));
        awaiting =
            option != null && option.arity().min() > 0 && !word.contains("=") ? option : null;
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
      case "--kubeconfig" -> clusters.options.kubeconfig = Path.of(value);
      case "--context" -> clusters.options.context = value;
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
      case "WORD" -> Runbook.read().terms();
      case "pg|failovers" ->
          Stream.concat(Stream.of("pg", "vms"), TableLayout.ALL.stream().map(TableLayout::plural))
              .toList();
      default ->
          label.contains("|") || label.equals("protectiongroup")
              ? List.of(label.split("\\|", -1))
              : List.of();
    };
  }

  /** The groups of the namespace. If the default namespace has none, those of all namespaces. */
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

  /** Lists the objects on the first reachable cluster. */
  private List<JsonNode> objects(ResourceKind kind, @Nullable String namespace) {
    for (Site site : clusters.workloads()) {
      try {
        return site.api().list(kind, namespace);
      } catch (Failure e) {
        // Try the next cluster.
      }
    }
    return List.of();
  }
}
