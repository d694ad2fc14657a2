package io.siterecovery.pgctl.operation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.siterecovery.pgctl.connection.Connection;
import io.siterecovery.pgctl.connection.Site;
import io.siterecovery.pgctl.resource.DeploymentChoice;
import io.siterecovery.pgctl.resource.GroupName;
import io.siterecovery.pgctl.resource.Zone;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An administrator's quorum credential shows the deployments of all tenants. */
class DeploymentChoiceTest {

  private static final GroupName WEB = new GroupName("shop", "web");

  @TempDir private Path folder;
  private final List<String> deployments = new CopyOnWriteArrayList<>(List.of("mine", "other"));
  private final List<String> owners = new CopyOnWriteArrayList<>(List.of("other"));
  private volatile int primaryStatus = 503;
  private HttpServer server;
  private Connection clusters;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/one", exchange -> respond(exchange, primaryStatus, "{}"));
    server.createContext("/two", exchange -> respond(exchange, 404, "{}"));
    server.createContext("/three", this::list);
    server.start();
    for (String name : List.of("one", "two", "three")) {
      Files.writeString(
          folder.resolve(name + ".kubeconfig"),
          """
          current-context: c
          contexts: [{name: c, context: {cluster: c}}]
          clusters: [{name: c, cluster: {server: "http://127.0.0.1:%d/%s"}}]
          """
              .formatted(server.getAddress().getPort(), name));
    }
    Files.writeString(
        folder.resolve("config"), "PRIMARY_CLUSTER=one\nDR_CLUSTER=two\nQUORUM_CLUSTER=three");
    clusters = new Connection(folder);
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void a_group_that_both_sites_lack_is_not_taken_from_another_deployment() {
    primaryStatus = 404;

    assertThatThrownBy(this::find).hasMessageStartingWith("ProtectionGroup \"web\" not found");
  }

  @Test
  void while_a_site_is_down_the_user_must_name_one_of_several_deployments() {
    assertThatThrownBy(this::find).hasMessageEndingWith("If it is yours, add --deployment other");

    clusters.deployment = "other";
    assertThat(find().deployment()).hasValue("other");
  }

  @Test
  void the_only_deployment_need_not_be_named() {
    deployments.remove("mine");

    assertThat(find().namespace()).isEqualTo("dr-other");
  }

  @Test
  void a_group_of_two_deployments_is_ambiguous() {
    owners.add("mine");
    clusters.options.kubeconfig = folder.resolve("three.kubeconfig");

    assertThatThrownBy(this::find)
        .hasMessageContaining("ambiguous: it exists in deployments mine, other");
  }

  @Test
  void a_namespace_of_two_deployments_is_ambiguous() {
    Site quorum = clusters.site(Site.Role.QUORUM).orElseThrow();

    assertThatThrownBy(() -> DeploymentChoice.ofNamespace(clusters, quorum.api(), "shop"))
        .hasMessageStartingWith("namespace shop is ambiguous");
    clusters.deployment = "mine";
    assertThat(DeploymentChoice.ofNamespace(clusters, quorum.api(), "shop").map(Zone::deployment))
        .hasValue("mine");
  }

  private FailoverLocation find() {
    return FailoverLocation.find(clusters, WEB, "dr");
  }

  private void list(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    boolean zones = path.endsWith("/protectionzones");
    String item =
        "{\"metadata\":{\"namespace\":\"dr-%s\"},\"spec\":{\"namespace\":\"shop\",\"group\":\"web\"}}";
    String items =
        (zones ? deployments : owners)
            .stream()
                .filter(one -> !path.contains("/namespaces/") || path.contains("/dr-" + one))
                .map(item::formatted)
                .collect(Collectors.joining(",", "{\"items\":[", "]}"));
    respond(exchange, zones || path.endsWith("/groupownerships") ? 200 : 404, items);
  }

  private static void respond(HttpExchange exchange, int code, String text) throws IOException {
    byte[] body = text.getBytes(UTF_8);
    try (exchange) {
      exchange.sendResponseHeaders(code, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
