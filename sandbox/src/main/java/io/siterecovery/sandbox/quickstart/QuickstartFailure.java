package io.siterecovery.sandbox.quickstart;

/** The quickstart cannot continue. The message tells the user the reason and the remedy. */
final class QuickstartFailure extends RuntimeException {

  private static final long serialVersionUID = 1L;

  QuickstartFailure(String message) {
    super(message);
  }

  QuickstartFailure(String message, Throwable cause) {
    super(message, cause);
  }
}
