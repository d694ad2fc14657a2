package io.siterecovery.platform.linstor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.common.LinstorAddress;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Kubeconfig.Credential;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.ServiceClient;
import io.siterecovery.platform.ServiceRequest;
import io.siterecovery.platform.kubernetes.ClusterClients;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Calls Piraeus's Service on the quorum cluster with the platform's rights. Use it on one context.
 *
 * <p>The API server's proxy cannot present a client certificate, so a Service that has the TLS port
 * is called at its cluster IP. The address and the key both come from the controller's namespace,
 * so the key is never used for an address that a tenant chose.
 *
 * <p>The route is kept between calls, because resuming production's writes must not wait for the
 * API server. After a call that failed or was redirected, it is read again in the background.
 */
public final class QuorumLinstor implements ServiceClient {

  /** Connects within the quorum cluster. */
  public interface Network {

    ServiceClient connect(Endpoint endpoint, String address);

    static Network of(Vertx vertx) {
      return (endpoint, address) -> ClusterClients.service(vertx, endpoint, address);
    }
  }

  /** The API server needs no connection to see that a Service has no endpoints. */
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

  private record Tls(Endpoint endpoint, String address) {}

  private record Direct(Tls tls, ServiceClient client) {}

  private final KubernetesApi quorum;
  private final LinstorAddress where;
  private final Network network;
  private @Nullable Direct direct;
  private @Nullable Future<Void> reading;
  private boolean isKnown;
  private boolean isClosed;

  public QuorumLinstor(KubernetesApi quorum, LinstorAddress where, Network network) {
    this.quorum = quorum;
    this.where = where;
    this.network = network;
  }

  /** Only this proves that LINSTOR's controller is down, and not just unreachable from here. */
  public static boolean hasNoEndpoints(Throwable failure) {
    return failure instanceof KubernetesFailure refused
        && refused.code() == 503
        && refused.message().startsWith("no endpoints available");
  }

  @Override
  public Future<ServiceAnswer> call(
      String method, String path, @Nullable JsonNode body, Duration deadline) {
    return (isKnown ? Future.<Void>succeededFuture() : refresh())
        .compose(_ ->
            send(method, path, body, deadline)
                .andThen(response -> {
                  if (!isClosed && (response.failed() || response.result().code() / 100 == 3)) {
                    refresh();
                  }
                }));
  }

  private Future<ServiceAnswer> send(
      String method, String path, @Nullable JsonNode body, Duration deadline) {
    if (direct == null) {
      return proxied(method, path, body, deadline);
    }
    Future<ServiceAnswer> response = direct.client().call(method, path, body, deadline);
    // A change that got no response may have been made, whatever the controller's state is now.
    return method.equals("GET") ? response.recover(this::diagnosed) : response;
  }

  private Future<ServiceAnswer> diagnosed(Throwable failure) {
    return proxied("GET", "/health", null, PROBE_TIMEOUT)
        .transform(probe ->
            Future.failedFuture(
                probe.failed() && hasNoEndpoints(probe.cause()) ? probe.cause() : failure));
  }

  private Future<ServiceAnswer> proxied(
      String method, String path, @Nullable JsonNode body, Duration deadline) {
    return quorum.callService(
        new ServiceRequest(where.namespace(), where.service(), method, path, body, deadline));
  }

  /** Reads the Service and the certificate again. If that fails, the last route stays. */
  public Future<Void> refresh() {
    if (reading == null || reading.isComplete()) {
      reading =
          read(ResourceKind.SERVICE, LinstorAddress.NAME).compose(this::tls).compose(this::use);
    }
    return reading;
  }

  private Future<Optional<Tls>> tls(JsonNode service) {
    return service
        .at("/spec/ports")
        .valueStream()
        .filter(port -> port.path("name").asText().equals(LinstorAddress.TLS_PORT))
        .findFirst()
        .map(port ->
            read(ResourceKind.SECRET, LinstorAddress.TLS_SECRET)
                .map(secret -> Optional.of(tls(service, port.path("port").asInt(), secret))))
        .orElse(Future.succeededFuture(Optional.empty()));
  }

  private Tls tls(JsonNode service, int port, JsonNode secret) {
    String key = LinstorSecret.value(secret, "tls.key");
    if (key.isEmpty()) {
      throw new LinstorRefusal(where.noCertificate());
    }
    return new Tls(
        new Endpoint(
            URI.create(
                "https://%s.%s.svc:%d".formatted(LinstorAddress.NAME, where.namespace(), port)),
            LinstorSecret.value(secret, "ca.crt"),
            new Credential.ClientCertificate(
                LinstorSecret.value(secret, "tls.crt"), SecretText.of(key), null)),
        service.at("/spec/clusterIP").asText());
  }

  private Future<JsonNode> read(ResourceKind kind, String name) {
    return quorum
        .get(kind, where.namespace(), name)
        .map(found -> found.<JsonNode>map(KubernetesJson::tree).orElse(MissingNode.getInstance()))
        .recover(failure ->
            Future.failedFuture(
                failure instanceof KubernetesFailure refused && refused.reason() == Reason.FORBIDDEN
                    ? new LinstorRefusal(
                        "reading the %s %s/%s is not permitted. Apply the current roles in deploy/; for a dedicated control plane, bind the ClusterRole siterecovery-linstor in that namespace"
                            .formatted(kind.kind(), where.namespace(), name))
                    : failure));
  }

  private Future<Void> use(Optional<Tls> tls) {
    if (!isClosed && !tls.equals(Optional.ofNullable(direct).map(Direct::tls))) {
      Direct next =
          tls.map(one -> new Direct(one, network.connect(one.endpoint(), one.address())))
              .orElse(null);
      disconnect();
      direct = next;
    }
    isKnown = true;
    return Future.succeededFuture();
  }

  private void disconnect() {
    if (direct != null) {
      direct.client().close();
      direct = null;
    }
  }

  @Override
  public void close() {
    isClosed = true;
    disconnect();
  }
}
