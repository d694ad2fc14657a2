package io.siterecovery.failover.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Kubeconfig.Credential;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.ServiceAnswer;
import io.siterecovery.platform.ServiceClient;
import io.siterecovery.platform.linstor.LinstorRefusal;
import io.siterecovery.platform.linstor.LinstorSecret;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinstorUrlClientTest {

  private static final String URL = "https://linstor.example.com:3371";

  private final InMemoryCluster quorum = new InMemoryCluster("quorum");

  /** The token of each call. */
  private final List<String> sent = new ArrayList<>();

  private int code = 200;

  @Test
  void a_rotated_token_is_used_after_the_old_one_was_rejected() {
    store(Map.of("url", URL + "/\n", "token", "old\n"));
    LinstorApi linstor = at(URL);
    linstor.onlineNodesAsync();
    store(Map.of("url", URL, "token", "new"));
    code = 401;

    assertThat(linstor.onlineNodesAsync().cause())
        .hasMessageContaining("Secret linstor-credentials");
    linstor.onlineNodesAsync();
    assertThat(sent).containsExactly("old", "old", "new");
  }

  @Test
  void writes_can_be_resumed_after_the_secret_has_gone() {
    store(Map.of("url", URL, "token", "t"));
    LinstorApi linstor = at(URL);
    linstor.onlineNodesAsync();
    quorum.delete(ResourceKind.SECRET, "dr-prod", LinstorSecret.NAME, null);
    code = 401;
    linstor.onlineNodesAsync();
    quorum.hide(ResourceKind.SECRET);
    code = 200;

    assertThat(linstor.resumeWrites("disk", "1", Duration.ofSeconds(1)).succeeded()).isTrue();
    assertThat(sent).containsExactly("t", "t", "t");
  }

  @Test
  void a_controller_without_a_login_needs_no_secret() {
    assertThat(at("http://linstor.example.com:3370").onlineNodesAsync().succeeded()).isTrue();
    assertThat(sent).containsExactly("none");
  }

  @Test
  void a_redirect_names_the_https_address() {
    code = 302;
    assertThat(at(URL).onlineNodesAsync().cause())
        .hasMessageContainingAll("redirect", "spec.linstor.url");
  }

  @ParameterizedTest
  @CsvSource({
    "https://mine.example.com, https://linstor.example.com, token, s3cret, is not for https://mine",
    "https://a.example.com:1, https://a.example.com:2, token, s3cret, is not for",
    "https://a.example.com, '', token, s3cret, set its url key",
    "http://a.example.com, http://a.example.com, token, s3cret, only sent over TLS",
    "https://a.example.com, https://a.example.com, token, Bearer s3cret, token with spaces",
    "https://a.example.com, https://a.example.com, tls.key, s3cret, only one of tls.crt and tls.key",
    "https://a.example.com:99999, https://a.example.com:99999, token, s3cret, invalid host or port",
    "https://a..example.com, https://a..example.com, token, s3cret, invalid host or port"
  })
  void nothing_is_sent_with_a_secret_that_does_not_fit(
      String zone, String url, String key, String value, String message) {
    store(Map.of("url", url, key, value));

    assertThat(at(zone).onlineNodesAsync().cause())
        .isInstanceOf(LinstorRefusal.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("s3cret");
    assertThat(sent).isEmpty();
  }

  private LinstorApi at(String url) {
    return new LinstorApi(new LinstorUrlClient(url, quorum, "dr-prod", this::client));
  }

  private ServiceClient client(ServiceClient.Endpoint endpoint) {
    return new ServiceClient() {
      @Override
      public Future<ServiceAnswer> call(
          String method, String path, @Nullable JsonNode body, Duration deadline) {
        sent.add(
            endpoint.credential() instanceof Credential.Token(SecretText token)
                ? token.text()
                : "none");
        return Future.succeededFuture(
            new ServiceAnswer(code, JsonNodeFactory.instance.arrayNode()));
      }

      @Override
      public void close() {}
    };
  }

  private void store(Map<String, String> data) {
    ObjectNode secret = JsonNodeFactory.instance.objectNode();
    secret.putObject("metadata").put("namespace", "dr-prod").put("name", LinstorSecret.NAME);
    data.forEach((key, value) ->
        secret
            .withObject("/data")
            .put(key, Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8))));
    quorum.delete(ResourceKind.SECRET, "dr-prod", LinstorSecret.NAME, null);
    quorum.create(ResourceKind.SECRET, KubernetesJson.object(secret));
  }
}
