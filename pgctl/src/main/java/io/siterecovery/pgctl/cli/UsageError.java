package io.siterecovery.pgctl.cli;

/** An invalid command line. The message says how to correct it. */
public final class UsageError extends RuntimeException {

  private static final long serialVersionUID = 1;

  public UsageError(String sentence) {
    super(sentence);
  }
}
