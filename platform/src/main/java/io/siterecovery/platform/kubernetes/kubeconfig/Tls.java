package io.siterecovery.platform.kubernetes.kubeconfig;

import io.siterecovery.common.Pem;
import io.siterecovery.platform.Kubeconfig;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Key and trust managers of one cluster's connection. They contain only what its kubeconfig has.
 */
public record Tls(List<KeyManager> keyManagers, List<TrustManager> trustManagers) {

  /**
   * Creates the managers.
   *
   * @throws GeneralSecurityException if a certificate or a key is not readable
   */
  public static Tls of(Kubeconfig kubeconfig) throws GeneralSecurityException {
    return of(kubeconfig.certificateAuthority(), kubeconfig.credential());
  }

  /**
   * Creates the managers for a server that has no kubeconfig.
   *
   * @param authority PEM; empty: the authorities that the JDK trusts
   */
  public static Tls of(String authority, Kubeconfig.@Nullable Credential credential)
      throws GeneralSecurityException {

    return new Tls(
        credential == null ? List.of() : keyManagers(credential),
        List.of(Pem.trustManagers(authority.isEmpty() ? null : authority)));
  }

  private static List<KeyManager> keyManagers(Kubeconfig.Credential credential)
      throws GeneralSecurityException {
    return switch (credential) {
      case Kubeconfig.Credential.Token _, Kubeconfig.Credential.TokenFile _ -> List.of();
      case Kubeconfig.Credential.ClientCertificate(String certificate, var key, var _) ->
          List.of(Pem.keyManagers(certificate, key.text()));
    };
  }
}
