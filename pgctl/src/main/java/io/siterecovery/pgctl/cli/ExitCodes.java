package io.siterecovery.pgctl.cli;

/** The exit code that all commands share. Failovers and runs have more specific ones. */
public final class ExitCodes {
  /** The command was refused or failed, and nothing was changed. */
  public static final int FAILED = 1;

  private ExitCodes() {}
}
