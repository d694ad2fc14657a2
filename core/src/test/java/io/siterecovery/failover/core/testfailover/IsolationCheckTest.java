package io.siterecovery.failover.core.testfailover;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Isolation;
import io.siterecovery.model.TestIsolation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IsolationCheckTest {

  private static final YAMLMapper YAML = new YAMLMapper();
  private static final Instant NOW = Instant.parse("2026-05-01T03:00:00Z");
  private static final TestFailoverStatus BEGUN = IsolationCheck.begin(TestFailoverStatus.NONE);

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          None     | {waiting: {reason: ErrImagePull}} | Enforce | Checking    | CreatingVolumes
          Complete | {terminated: {exitCode: 0}}       | Enforce | Isolated    | CreatingVMs
          Failed   | {terminated: {exitCode: 3}}       | Enforce | NotIsolated | CleaningUp
          Failed   | {terminated: {exitCode: 128}}     | Enforce | Unknown     | CleaningUp
          Failed   | {}                                | Enforce | Unknown     | CleaningUp
          None     | {}                                | Warn    | Checking    | CreatingVolumes
          Failed   | {terminated: {exitCode: 3}}       | Warn    | NotIsolated | CreatingVMs
          """)
  void copies_start_only_after_isolation_was_measured(
      String end, String container, String policy, String state, String phase) throws IOException {
    Isolation result = IsolationCheck.measured(job(end), pod(container), null);
    TestFailoverStatus next =
        IsolationCheck.next(BEGUN, result, new TestIsolation(policy, null, null, null), NOW);

    assertThat(result.state()).isEqualTo(state);
    assertThat(next.phase()).isEqualTo(phase);
    assertThat(IsolationCheck.of(next)).isEqualTo(result);
  }

  @Test
  void an_image_that_was_never_pulled_is_named_after_its_pod_is_gone() throws IOException {
    Isolation waiting =
        IsolationCheck.measured(job("None"), pod("{waiting: {reason: ImagePullBackOff}}"), null);
    Isolation ended = IsolationCheck.measured(job("Failed"), MissingNode.getInstance(), waiting);
    TestFailoverStatus next = IsolationCheck.next(BEGUN, ended, TestIsolation.DEFAULT, NOW);

    assertThat(next.message()).contains("ImagePullBackOff", "spec.testIsolation.image");
    assertThat(Objects.requireNonNull(next.report()).inconclusive()).isTrue();
  }

  @Test
  void an_accepted_risk_is_in_the_result() {
    Isolation open = new Isolation("NotIsolated", "why");
    TestFailoverStatus started =
        IsolationCheck.next(BEGUN, open, new TestIsolation("Warn", null, null, null), NOW);

    assertThat(TestEvaluation.of(started, Optional.empty(), NOW).message())
        .endsWith("warning: the test namespace is not isolated: why");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {policyTypes: [Egress], egress: [{to: [{podSelector: {}}]}]}                   | Isolated
          {policyTypes: [Ingress], ingress: [{}], egress: [{}]}                          | Isolated
          {policyTypes: [Egress], egress: [{ports: [{port: 53}]}]}                       | Isolated
          {policyTypes: [Egress], egress: [{ports: [{port: 53, endPort: 6000}]}]}        | NotIsolated
          {policyTypes: [Egress], egress: [{ports: [{port: 53}, {port: 5432}]}]}         | NotIsolated
          {policyTypes: [Egress], egress: [{to: [{namespaceSelector: {}}]}]}             | NotIsolated
          {policyTypes: [Egress], egress: [{to: [{ipBlock: {cidr: 192.0.2.0/24}}]}]}     | NotIsolated
          {podSelector: {matchLabels: {app: shop}}, egress: [{}]}                        | NotIsolated
          """)
  void another_policy_can_open_the_namespace(String spec, String state) throws IOException {
    JsonNode policy = YAML.readTree("{metadata: {name: added}, spec: %s}".formatted(spec));

    assertThat(
            IsolationCheck.withPolicies(new Isolation("Isolated", null), List.of(policy)).state())
        .isEqualTo(state);
  }

  @Test
  void the_script_distinguishes_an_open_port_from_a_closed_one() throws Exception {
    InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
    int closed;
    try (ServerSocket gone = new ServerSocket(0, 8, loopback)) {
      closed = gone.getLocalPort();
    }
    try (ServerSocket open = new ServerSocket(0, 8, loopback)) {
      int port = open.getLocalPort();

      assertThat(run(port, closed, Map.of()))
          .isEqualTo("3 a pod reached the Kubernetes API service");
      assertThat(run(closed, closed, Map.of())).isEqualTo("0 ");
      assertThat(run(closed, port, Map.of())).isEqualTo("0 the copies can reach their own node");
      assertThat(run(port, closed, Map.of("PATH", folder.toString())))
          .as("without timeout")
          .startsWith("2 cannot try");
      assertThat(run(port, closed, Map.of("KUBERNETES_SERVICE_HOST", ""))).startsWith("2 ");
    }
  }

  /** The exit code and the result. */
  private String run(int api, int kubelet, Map<String, String> changed) throws Exception {
    Path result = folder.resolve("result");
    Path resolvers = Files.writeString(folder.resolve("resolv.conf"), "search local\n");
    ProcessBuilder script =
        new ProcessBuilder(
            "bash",
            "-c",
            IsolationCheck.SCRIPT,
            "check",
            "0",
            result.toString(),
            resolvers.toString(),
            Integer.toString(kubelet));
    script.environment().put("KUBERNETES_SERVICE_HOST", "127.0.0.1");
    script.environment().put("KUBERNETES_SERVICE_PORT", Integer.toString(api));
    script.environment().put("NODE_IP", "127.0.0.1");
    script.environment().putAll(changed);
    Process process = script.start();
    assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
    return process.exitValue() + " " + Files.readString(result);
  }

  private static JsonNode job(String end) throws IOException {
    return YAML.readTree("status: {conditions: [{type: %s, status: 'True'}]}".formatted(end));
  }

  private static JsonNode pod(String state) throws IOException {
    return YAML.readTree("status: {containerStatuses: [{state: %s}]}".formatted(state));
  }
}
