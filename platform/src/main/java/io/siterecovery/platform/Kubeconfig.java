package io.siterecovery.platform;

import io.siterecovery.model.SecretText;
import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Address, certificate authority and credential of one cluster. Nothing else is taken from a
 * kubeconfig.
 *
 * @param server an https address
 * @param certificateAuthority PEM; empty: the authorities that the JDK trusts
 * @param serverName the name in the server's certificate, if it differs from the host of the
 *     address
 */
public record Kubeconfig(
    URI server, String certificateAuthority, Credential credential, @Nullable String serverName) {

  public Kubeconfig(URI server, String certificateAuthority, Credential credential) {
    this(server, certificateAuthority, credential, null);
  }

  /** The name that the server's certificate must have. */
  public String verifiedName() {
    return serverName == null ? server.getHost() : serverName;
  }

  /** The credential for the API server. */
  public sealed interface Credential {

    record Token(SecretText value) implements Credential {}

    /**
     * A token file that is rotated periodically, as in a Pod. Only the platform's own credential
     * can be a file; a deployment's kubeconfig may not reference files.
     */
    record TokenFile(Path path) implements Credential {}

    /**
     * Certificate and key, both as PEM.
     *
     * @param token sent as well, as kubectl does; API servers use it if they reject the certificate
     */
    record ClientCertificate(String certificate, SecretText key, @Nullable SecretText token)
        implements Credential {}

    /** The embedded token that is sent with each request, if there is one. */
    default @Nullable SecretText bearer() {
      return switch (this) {
        case Token(SecretText value) -> value;
        case TokenFile _ -> null;
        case ClientCertificate certificate -> certificate.token();
      };
    }
  }

  /** A kubeconfig that is not accepted. The message names keys and limits, never values. */
  public static final class Refused extends Exception {

    private static final long serialVersionUID = 1L;

    public Refused(String reason) {
      super(reason);
    }

    public Refused(String reason, @Nullable Throwable cause) {
      super(reason, cause);
    }
  }
}
