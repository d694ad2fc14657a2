package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.ServiceClient;
import io.siterecovery.platform.ServiceClient.Endpoint;
import io.siterecovery.platform.linstor.LinstorRefusal;
import io.siterecovery.platform.linstor.LinstorSecret;
import io.vertx.core.Future;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Calls LINSTOR's controller at {@code spec.linstor.url}. The credentials are kept between calls,
 * because resuming production's writes must not wait for the quorum cluster. After a call that
 * failed or was rejected, they are read again in the background.
 */
final class LinstorUrlClient implements LinstorRoute {

  private record Connection(Endpoint endpoint, ServiceClient client) {}

  private final String url;
  private final KubernetesApi quorum;
  private final String namespace;
  private final ServiceClient.Factory clients;
  private @Nullable Connection current;
  private @Nullable Future<ServiceClient> reading;

  /**
   * @param namespace of the deployment on the quorum cluster
   */
  LinstorUrlClient(
      String url, KubernetesApi quorum, String namespace, ServiceClient.Factory clients) {
    this.url = url;
    this.quorum = quorum;
    this.namespace = namespace;
    this.clients = clients;
  }

  @Override
  public Future<ServiceAnswer> call(
      String method, String path, @Nullable JsonNode body, Duration deadline) {
    return (current == null ? read(false) : Future.succeededFuture(current.client()))
        .compose(client ->
            client
                .call(method, path, body, deadline)
                .andThen(response -> {
                  if (response.failed() || LinstorResponses.isRejected(response.result())) {
                    read(true);
                  }
                }));
  }

  @Override
  public Future<Void> refresh() {
    return read(false).mapEmpty();
  }

  /**
   * @param midTest keeps the current credentials if the Secret was deleted, since writes may be
   *     paused
   */
  private Future<ServiceClient> read(boolean midTest) {
    if (reading == null || reading.isComplete()) {
      reading =
          quorum
              .get(ResourceKind.SECRET, namespace, LinstorSecret.NAME)
              .recover(LinstorUrlClient::unreadable)
              .map(found ->
                  found.<JsonNode>map(KubernetesJson::tree).orElse(MissingNode.getInstance()))
              .map(secret ->
                  midTest && secret.isMissingNode() && current != null
                      ? current.client()
                      : use(LinstorSecret.endpoint(url, secret)));
    }
    return reading;
  }

  private static <T> Future<T> unreadable(Throwable failure) {
    return Future.failedFuture(
        failure instanceof KubernetesFailure refused
                && refused.reason() == KubernetesFailure.Reason.FORBIDDEN
            ? new LinstorRefusal(
                "the control plane is not permitted to read the Secret %s. Apply the current rbac-quorum.yaml and rbac-dedicated.yaml"
                    .formatted(LinstorSecret.NAME))
            : failure);
  }

  private ServiceClient use(Endpoint endpoint) {
    if (current == null || !current.endpoint().equals(endpoint)) {
      Connection next = new Connection(endpoint, clients.connect(endpoint));
      close();
      current = next;
    }
    return current.client();
  }

  @Override
  public void close() {
    if (current != null) {
      current.client().close();
      current = null;
    }
  }
}
