package io.siterecovery.pgctl.get;

import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.output.OutputFormat;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The kubectl-style options of the commands that list resources. */
public final class OutputOptions {

  @Option(
      names = {"-A", "--all-namespaces"},
      description = "List across all namespaces.")
  boolean all;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "json|yaml|wide|name|jsonpath=…",
      description =
          "Output format. json and yaml print the full resources; jsonpath={…} prints selected fields.")
  OutputFormat format = OutputFormat.TABLE;

  @Option(
      names = {"-w", "--watch"},
      description = "After listing, watch for changes until Ctrl-C.")
  boolean watch;

  /** Null for all namespaces. */
  @Nullable String namespace(Connection clusters) {
    return all ? null : clusters.namespace();
  }
}
