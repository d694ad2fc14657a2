package io.siterecovery.platform.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.siterecovery.events.EventHeaders;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ProtectionZoneSpec.Site;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.EventWriter;
import io.siterecovery.platform.Granted;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.ServiceClient;
import io.siterecovery.platform.ServiceModule;
import io.siterecovery.platform.Tenant;
import io.siterecovery.platform.TenantContext;
import io.siterecovery.platform.kubernetes.ClusterClients;
import io.siterecovery.platform.kubernetes.ScriptedApiServer;
import io.siterecovery.platform.kubernetes.kubeconfig.TestAuthority;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(VertxExtension.class)
@Tag("takeover")
class TenantVerticleTest {

  private static final Duration DEADLINE = Duration.ofSeconds(10);

  @TempDir static Path dir;

  @Test
  void a_site_that_takes_connections_and_says_nothing_keeps_no_tenant_from_starting(Vertx vertx)
      throws Exception {
    TestAuthority authority = new TestAuthority(dir);
    try (ScriptedApiServer quorum = new ScriptedApiServer(authority);
        ScriptedApiServer site = new ScriptedApiServer(authority)) {
      site.held = new CountDownLatch(1);
      String secret = secret(site.kubeconfig());
      quorum.next(200, secret, Map.of());
      quorum.next(200, secret, Map.of());
      TenantVerticle.Deployed deployed =
          TenantVerticle.deploy(vertx, new Around(vertx, quorum.kubeconfig()), tenant())
              .await(20, TimeUnit.SECONDS);
      assertThat(deployed.notReady()).isEmpty();
      deployed.stop().await(20, TimeUnit.SECONDS);
    }
  }

  @Test
  void a_bad_kubeconfig_that_came_meanwhile_does_not_keep_a_tenant_with_a_good_one_from_starting(
      Vertx vertx) throws Exception {
    TestAuthority authority = new TestAuthority(Files.createDirectory(dir.resolve("bad")));
    try (ScriptedApiServer quorum = new ScriptedApiServer(authority);
        ScriptedApiServer site = new ScriptedApiServer(authority)) {
      String good = secret(site.kubeconfig());
      String bad = good.replace("\"kubeconfig\"", "\"last-good\"");
      bad = bad.replace("{\"last-good\"", "{\"kubeconfig\": \"e30=\", \"last-good\"");
      quorum.next(200, bad, Map.of());
      quorum.next(200, good, Map.of());
      TenantVerticle.Deployed deployed =
          TenantVerticle.deploy(vertx, new Around(vertx, quorum.kubeconfig()), tenant())
              .await(20, TimeUnit.SECONDS);
      deployed.stop().await(20, TimeUnit.SECONDS);
    }
  }

  private static Tenant tenant() {
    return new Tenant(
        "web",
        "dr-web",
        new ProtectionZoneSpec(
            new Site("east", null, null),
            new Site("west", null, null),
            null,
            null,
            null,
            null,
            null,
            null,
            null,
            null),
        Granted.read(Map.of(ApiGroups.ALLOWED_CIDRS, "127.0.0.0/8")));
  }

  private static String secret(Kubeconfig site) {
    String token = ((Kubeconfig.Credential.Token) site.credential()).value().text();
    String kubeconfig =
        """
        apiVersion: v1
        kind: Config
        current-context: c
        contexts: [{name: c, context: {cluster: c, user: u}}]
        clusters:
        - name: c
          cluster: {server: "%s", certificate-authority-data: %s}
        users: [{name: u, user: {token: %s}}]
        """
            .formatted(site.server(), base64(site.certificateAuthority()), token);
    return """
    {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "s", "namespace": "n"},
     "data": {"kubeconfig": "%s"}}\
    """
        .formatted(base64(kubeconfig));
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  /** A process with one tenant and no modules. */
  private record Around(Vertx vertx, Kubeconfig quorum) implements TenantVerticle.Environment {

    @Override
    public List<ServiceModule> modules() {
      return List.of();
    }

    @Override
    public KubernetesCluster newQuorumClient(Tenant tenant) {
      return KubernetesCluster.of(vertx, "quorum", quorum, DEADLINE, null);
    }

    @Override
    public ClusterClients clients() {
      return new ClusterClients();
    }

    @Override
    @SuppressWarnings("NullAway") // this test uses no Kafka client and no configuration
    public TenantContext context(
        Tenant tenant, KubernetesCluster ours, KubernetesCluster primary, KubernetesCluster dr) {
      return new TenantContext(
          vertx,
          tenant,
          "i",
          ours,
          primary,
          dr,
          null,
          new Silent(),
          new SimpleMeterRegistry(),
          null,
          Clock.systemUTC(),
          ServiceClient.Factory.NONE);
    }

    @Override
    public Duration kubernetesDeadline() {
      return DEADLINE;
    }

    @Override
    public AddressRules addresses() {
      return new AddressRules(List.of(), List.of());
    }

    @Override
    public Optional<String> quorumSite() {
      return Optional.empty();
    }
  }

  private static final class Silent implements EventWriter {

    @Override
    public Future<Long> publish(
        String topic, String key, @Nullable Record data, EventHeaders headers) {
      return Future.succeededFuture(0L);
    }

    @Override
    public Future<Long> endOffset(String topic) {
      return Future.succeededFuture(0L);
    }
  }
}
