package io.siterecovery.pgctl;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of every command that calls an API server. */
final class ClusterOptions {

    @Option(
            names = "--kubeconfig",
            paramLabel = "FILE",
            description = "Use only the cluster in this kubeconfig.")
    @Nullable Path kubeconfig;

    @Option(
            names = "--context",
            paramLabel = "NAME",
            description = "Use only the cluster of this kubeconfig context.")
    @Nullable String context;

    @Option(
            names = "--request-timeout",
            paramLabel = "SECONDS",
            description = "Timeout for a single API request (default: 30; 10 for status).")
    @Nullable Integer requestTimeout;
}
