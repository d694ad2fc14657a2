package io.siterecovery.platform;

import com.fasterxml.jackson.databind.JsonNode;
import io.vertx.core.Future;
import java.net.URI;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Calls an HTTP service at a URL that a tenant has chosen. The tenant's {@link AddressRules} apply
 * to each call, and redirects are not followed.
 */
public interface ServiceClient extends AutoCloseable {

  /**
   * Address and credentials of a service.
   *
   * @param url http or https, without a path
   * @param certificateAuthority PEM; empty: the authorities that the JDK trusts
   * @param credential a token or a client certificate; null: none
   */
  record Endpoint(
      URI url, String certificateAuthority, Kubeconfig.@Nullable Credential credential) {}

  /** Creates the clients of one tenant. */
  interface Factory {

    /** For code that runs without a network. */
    Factory NONE =
        endpoint -> {
          throw new KubernetesFailure(
              KubernetesFailure.Reason.OTHER, 0, "cannot call " + endpoint.url());
        };

    /**
     * Creates a client; nothing is sent yet.
     *
     * @throws KubernetesFailure if a certificate or key is not readable
     */
    ServiceClient connect(Endpoint endpoint);
  }

  /**
   * Sends one request. The future completes on the caller's context, and fails with a {@link
   * KubernetesFailure} only if there is no response.
   *
   * @param path including the query
   * @param deadline for the whole response. The service may keep working after it expires
   */
  Future<ServiceAnswer> call(
      String method, String path, @Nullable JsonNode body, Duration deadline);

  /** Closes the connections once the open calls have ended. */
  @Override
  void close();
}
