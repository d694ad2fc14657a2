package io.siterecovery.common;

/** How a client verifies the onboarding API of an installation. The charts have the same names. */
public final class OnboardingTls {

  /** The Secret in the platform's namespace that has the CA certificate, and nothing secret. */
  public static final String CA_SECRET = "siterecovery-ca";

  public static final String CA_ENTRY = "ca.crt";

  /**
   * A client that asks for this name gets a certificate from that CA, even if an administrator has
   * given the API another certificate. It is not in DNS.
   */
  public static final String SERVER_NAME = "tenant-manager.site-recovery.internal";

  private OnboardingTls() {}
}
