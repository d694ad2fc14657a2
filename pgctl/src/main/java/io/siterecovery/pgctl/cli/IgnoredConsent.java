package io.siterecovery.pgctl.cli;

import picocli.CommandLine.Option;

/**
 * Lets a command without a prompt accept {@code --yes --accept-loss}, which scripts append to every
 * command that {@code pgctl status} suggests.
 */
public final class IgnoredConsent {

  @Option(
      names = {"-y", "--yes"},
      hidden = true)
  boolean yes;

  @Option(names = "--accept-loss", hidden = true)
  boolean acceptLoss;
}
