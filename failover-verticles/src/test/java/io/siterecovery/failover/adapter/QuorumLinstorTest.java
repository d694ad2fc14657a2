package io.siterecovery.failover.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.LinstorAddress;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.ServiceClient;
import io.siterecovery.platform.linstor.QuorumLinstor;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class QuorumLinstorTest {

  private static final String NAMESPACE = "piraeus-datastore";
  private static final String DIRECT =
      "https://linstor-controller.piraeus-datastore.svc:3371 at 10.96.0.7, trusting ";

  private final InMemoryCluster quorum = new InMemoryCluster("quorum");
  private final QuorumLinstor linstor =
      new QuorumLinstor(quorum, LinstorAddress.PLATFORM, this::client);
  private final List<String> sent = new ArrayList<>();

  /** The CA of the controller's certificate; empty while it has none. */
  private String authority = "";

  QuorumLinstorTest() {
    quorum.answer(_ -> {
      sent.add("proxy");
      return new ServiceAnswer(
          authority.isEmpty() ? 200 : 302, JsonNodeFactory.instance.arrayNode());
    });
  }

  @Test
  void follows_a_controller_from_plain_http_to_tls_and_to_a_new_authority() {
    service("api", 3370);
    assertThat(call("GET").result().code()).isEqualTo(200);
    for (String next : List.of("first", "renewed")) {
      requireCertificate(next);
      call("PUT");
      assertThat(call("PUT").result().code()).isEqualTo(200);
    }
    assertThat(sent)
        .containsExactly("proxy", "proxy", DIRECT + "first", DIRECT + "first", DIRECT + "renewed");
  }

  @Test
  void a_call_needs_no_api_server_once_the_route_is_known() {
    requireCertificate("first");
    call("GET");
    quorum.hide(ResourceKind.SERVICE);
    authority = "restarting";
    call("PUT");
    authority = "first";
    assertThat(call("PUT").succeeded()).isTrue();
  }

  @Test
  void only_a_read_is_reported_as_having_found_no_controller() {
    requireCertificate("first");
    authority = "down";
    assertThat(QuorumLinstor.hasNoEndpoints(call("GET").cause())).isFalse();
    quorum.answerLater(_ ->
        Future.failedFuture(new KubernetesFailure(Reason.OTHER, 503, "no endpoints available")));
    assertThat(QuorumLinstor.hasNoEndpoints(call("GET").cause())).isTrue();
    assertThat(QuorumLinstor.hasNoEndpoints(call("POST").cause())).isFalse();
  }

  @Test
  void a_missing_certificate_is_named() {
    service("secure-api", 3371);
    assertThat(call("GET").cause()).hasMessageContaining("piraeus-datastore/linstor-client-tls");
    assertThat(sent).isEmpty();
  }

  private Future<ServiceAnswer> call(String method) {
    return linstor.call(method, "/v1/nodes", null, Duration.ofSeconds(1));
  }

  private ServiceClient client(ServiceClient.Endpoint endpoint, String address) {
    return new ServiceClient() {
      @Override
      public Future<ServiceAnswer> call(
          String method, String path, @Nullable JsonNode body, Duration deadline) {
        sent.add(
            endpoint.url() + " at " + address + ", trusting " + endpoint.certificateAuthority());
        return endpoint.certificateAuthority().equals(authority)
            ? Future.succeededFuture(new ServiceAnswer(200, JsonNodeFactory.instance.arrayNode()))
            : Future.failedFuture(new KubernetesFailure(Reason.UNREACHABLE, 0, "closed"));
      }

      @Override
      public void close() {}
    };
  }

  private void requireCertificate(String ca) {
    authority = ca;
    service("secure-api", 3371);
    ObjectNode secret = JsonNodeFactory.instance.objectNode();
    String encoded = Base64.getEncoder().encodeToString(ca.getBytes(StandardCharsets.UTF_8));
    secret.putObject("data").put("ca.crt", encoded).put("tls.crt", encoded).put("tls.key", encoded);
    store(ResourceKind.SECRET, "linstor-client-tls", secret);
  }

  private void service(String portName, int port) {
    ObjectNode service = JsonNodeFactory.instance.objectNode();
    ObjectNode spec = service.putObject("spec").put("clusterIP", "10.96.0.7");
    spec.putArray("ports").addObject().put("name", portName).put("port", port);
    store(ResourceKind.SERVICE, "linstor-controller", service);
  }

  private void store(ResourceKind kind, String name, ObjectNode object) {
    object.putObject("metadata").put("namespace", NAMESPACE).put("name", name);
    quorum.delete(kind, NAMESPACE, name, null);
    quorum.create(kind, KubernetesJson.object(object));
  }
}
