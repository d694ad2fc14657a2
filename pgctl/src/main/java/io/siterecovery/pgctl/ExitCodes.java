package io.siterecovery.pgctl;

/** The exit code that all commands share. Failovers and runs have more specific ones. */
final class ExitCodes {
    /** The command was refused or failed, and nothing was changed. */
    static final int FAILED = 1;

    private ExitCodes() {}
}
