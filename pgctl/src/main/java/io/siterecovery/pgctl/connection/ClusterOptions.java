package io.siterecovery.pgctl.connection;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of every command that calls an API server. */
public final class ClusterOptions {

  @Option(
      names = "--kubeconfig",
      paramLabel = "FILE",
      description = "Use only the cluster in this kubeconfig.")
  public @Nullable Path kubeconfig;

  @Option(
      names = "--context",
      paramLabel = "NAME",
      description = "Use only the cluster of this kubeconfig context.")
  public @Nullable String context;

  @Option(
      names = "--request-timeout",
      paramLabel = "SECONDS",
      description = "Timeout for a single API request (default: 30; 10 for status).")
  public @Nullable Integer requestTimeout;
}
