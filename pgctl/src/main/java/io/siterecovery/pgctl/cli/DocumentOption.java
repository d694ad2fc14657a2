package io.siterecovery.pgctl.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.pgctl.output.OutputFormat;
import io.siterecovery.pgctl.output.Terminal;
import java.util.List;
import picocli.CommandLine.Option;

/** {@code -o} for commands whose result is not a Kubernetes resource. */
public final class DocumentOption {

  @Option(
      names = {"-o", "--output"},
      paramLabel = "json|yaml",
      description = "Output format (default: text).")
  private OutputFormat format = OutputFormat.TABLE;

  /** Prints the document if {@code -o} asks for it, and otherwise the lines. */
  public void print(Terminal terminal, JsonNode document, List<String> lines) {
    validate();
    if (format.raw()) {
      terminal.document(format.of(List.of(document), true));
    } else {
      lines.forEach(terminal::println);
    }
  }

  /** Where to print progress, so that standard output has only the document. */
  public Terminal progress(Terminal terminal) {
    validate();
    return format.raw() ? terminal.onStandardError() : terminal;
  }

  private void validate() {
    if (format.kind() == OutputFormat.Kind.NAME) {
      throw new UsageError("-o name is not supported here. Use -o json or -o yaml");
    }
  }
}
