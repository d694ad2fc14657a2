package io.siterecovery.sandbox.lab;

/** The lab cannot go on. The message is for its user. */
public final class LabFailure extends RuntimeException {

  private static final long serialVersionUID = 1;

  public LabFailure(String message) {
    super(message);
  }

  LabFailure(String message, Throwable cause) {
    super(message, cause);
  }
}
