package io.siterecovery.failover.core.testfailover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.sun.net.httpserver.HttpServer;
import io.siterecovery.model.TestFailoverSpec.Probe;
import io.siterecovery.model.TestFailoverSpec.Probe.Exec;
import io.siterecovery.model.TestFailoverSpec.Probe.Http;
import io.siterecovery.model.TestFailoverSpec.Probe.Tcp;
import io.siterecovery.model.TestIsolation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("test-failover")
class ProbeJobTest {

  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private record Ended(int code, String said) {}

  @TempDir private Path folder = Path.of("");

  @Test
  void an_open_port_is_found_and_a_closed_one_is_named() throws Exception {
    int port;
    try (ServerSocket open = new ServerSocket(0, 5, LOOPBACK)) {
      port = open.getLocalPort();
      assertThat(run(tcp(port)).code()).isZero();
    }
    assertThat(run(tcp(port))).isEqualTo(new Ended(1, "port " + port + ": no answer"));
  }

  @Test
  void a_page_has_the_wanted_status() throws Exception {
    HttpServer server = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    List<String> asked = new ArrayList<>();
    server.createContext(
        "/",
        exchange -> {
          asked.add(exchange.getRequestURI().toString());
          exchange.sendResponseHeaders(
              exchange.getRequestURI().getPath().equals("/ok") ? 204 : 503, -1);
          exchange.close();
        });
    server.start();
    try {
      int port = server.getAddress().getPort();
      String strange = "/no?$(touch${IFS}made);`touch${IFS}made`'\"%s\\";
      assertThat(run(http(port, "/ok", null)).code()).isZero();
      assertThat(run(http(port, "/ok", 204)).code()).isZero();
      assertThat(run(http(port, "/ok", 200)).said()).endsWith("HTTP status 204");
      assertThat(run(http(port, "/x", 503)).code()).isZero();
      assertThat(run(http(port, strange, null)).code()).isNotZero();
      assertThat(folder.resolve("made")).doesNotExist();
      assertThat(asked).contains("/ok");
    } finally {
      server.stop(0);
    }
  }

  /** The user's text is only an argument, and the pod has no rights. */
  @Test
  void a_command_is_taken_as_it_is_and_has_no_rights() {
    List<String> command = List.of("check", "; rm -rf /", "$(id)");
    JsonNode job =
        ProbeJob.spec(
            new Probe("a", null, null, null, new Exec(command), "img", 5),
            Map.of("db", "10.0.0.7"),
            MissingNode.getInstance());
    JsonNode pod = job.at("/template/spec");
    assertThat(pod.at("/containers/0/command").valueStream().map(JsonNode::asText))
        .containsExactlyElementsOf(command);
    assertThat(pod.at("/automountServiceAccountToken").asBoolean(true)).isFalse();
    assertThat(pod.at("/securityContext/runAsNonRoot").asBoolean()).isTrue();
    assertThat(pod.at("/securityContext/runAsUser").asLong()).isEqualTo(65534);
    assertThat(pod.at("/hostAliases/0/hostnames/0").asText()).isEqualTo("db");
    assertThat(job.at("/activeDeadlineSeconds").asInt()).isEqualTo(125);
    assertThat(pod.at("/containers/0/resources/requests/cpu").asText()).isEqualTo("100m");
  }

  @Test
  void on_openshift_the_pod_has_a_user_of_its_namespace() throws IOException {
    String namespace =
        "{'metadata': {'annotations': {'openshift.io/sa.scc.uid-range': '1000680000/10000'}}}";
    JsonNode job =
        ProbeJob.spec(
            new Probe("shop", "web", new Tcp(80), null, null, null, null),
            Map.of(),
            new ObjectMapper().readTree(namespace.replace('\'', '"')));
    assertThat(job.at("/template/spec/securityContext/runAsUser").asLong())
        .isEqualTo(1_000_680_000L);
  }

  @Test
  void pod_output_is_reduced_to_one_short_line() throws IOException {
    assertThat(reported("{'terminated': {'exitCode': 2, 'message': ' a\\u001b[1m\\nb '}}"))
        .isEqualTo("a [1m b");
    assertThat(reported("{'terminated': {'exitCode': 2}}")).isEqualTo("exited with code 2");
    assertThat(reported("{'waiting': {'reason': 'ImagePullBackOff'}}"))
        .isEqualTo("ImagePullBackOff");
    assertThat(reported("{'terminated': {'message': '" + "x".repeat(2000) + "'}}")).hasSize(500);
  }

  @Test
  void a_server_that_responded_is_not_suspected_of_a_static_address() {
    assertThat(ProbeJob.mayBeUnreachable(tcp(80), "port 80: no answer")).isTrue();
    assertThat(ProbeJob.mayBeUnreachable(http(80, "/", null), "port 80: HTTP status 503"))
        .isFalse();
  }

  private static String reported(String state) throws IOException {
    String pod = "{'status': {'containerStatuses': [{'state': %s}]}}".formatted(state);
    return ProbeJob.output(new ObjectMapper().readTree(pod.replace('\'', '"')));
  }

  /** Writes of production must not be suspended for a test that cannot succeed. */
  @Test
  void a_probe_of_a_strange_vm_is_named_before_the_test() {
    Probe shop = new Probe("shop", "web", new Tcp(80), null, null, null, null);
    assertThat(ProbeJob.withoutVm(List.of(shop), Set.of("web"))).isEmpty();
    assertThat(ProbeJob.withoutVm(List.of(shop), Set.of("db", "app")))
        .contains("probe shop: VM web is not a member of the group (members: app, db)");
  }

  private static Probe tcp(int port) {
    return new Probe("a", LOOPBACK.getHostAddress(), new Tcp(port), null, null, null, 1);
  }

  private static Probe http(int port, String path, @Nullable Integer status) {
    Http http = new Http(port, path, status);
    return new Probe("a", LOOPBACK.getHostAddress(), null, http, null, null, 1);
  }

  private Ended run(Probe probe) throws IOException, InterruptedException {
    Path output = folder.resolve("said");
    Process process =
        new ProcessBuilder(ProbeJob.command(probe))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
    return new Ended(process.exitValue(), Files.readString(output, StandardCharsets.UTF_8).strip());
  }

  @Test
  void the_dns_server_of_a_test_can_come_from_a_mirror() {
    assertThat(
            TestNetwork.dnsJob(
                    new TestIsolation(null, null, "mirror/coredns"), MissingNode.getInstance())
                .findValuesAsText("image"))
        .containsExactly("mirror/coredns");
  }
}
