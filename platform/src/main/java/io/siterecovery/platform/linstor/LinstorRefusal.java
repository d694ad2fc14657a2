package io.siterecovery.platform.linstor;

/**
 * LINSTOR refused a request, or it cannot be called as configured. The message is shown to users.
 */
public final class LinstorRefusal extends RuntimeException {

  private static final long serialVersionUID = 1;

  public LinstorRefusal(String message) {
    super(message);
  }
}
