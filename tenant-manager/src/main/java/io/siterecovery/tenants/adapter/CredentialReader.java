package io.siterecovery.tenants.adapter;

import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.Kubeconfig.Credential;
import io.siterecovery.platform.kubernetes.kubeconfig.CredentialValidity;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import io.siterecovery.tenants.core.CredentialLifetime;

/** Extracts the validity period from a credential, without verifying the credential. */
public final class CredentialReader {

  /** The lifetime of the credential in a kubeconfig; unknown if it cannot be parsed. */
  public static CredentialLifetime lifetime(SecretText kubeconfig) {
    try {
      return lifetime(KubeconfigReader.read(kubeconfig.bytes()).credential());
    } catch (Kubeconfig.Refused e) {
      return CredentialLifetime.UNKNOWN;
    }
  }

  static CredentialLifetime lifetime(Credential credential) {
    CredentialValidity validity = CredentialValidity.of(credential);
    return new CredentialLifetime(validity.issued(), validity.expires());
  }

  private CredentialReader() {}
}
