package io.siterecovery.failover.core.testfailover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.TestFailoverSpec.Probe;
import io.siterecovery.model.TestFailoverSpecProbeBuilder;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Isolation;
import io.siterecovery.model.TestFailoverStatusReportBuilder;
import io.siterecovery.model.TestIsolation;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether test VMs may start in the test namespace. They carry production credentials, and
 * a NetworkPolicy alone guarantees nothing: some network plugins ignore it, and other policies can
 * widen it. A Job must therefore fail to reach the API service, and no other policy may allow
 * egress.
 */
public final class IsolationCheck {

  public static final String JOB = "isolation-check";

  private static final String CHECKING = "Checking";
  private static final String ISOLATED = "Isolated";
  private static final String NOT_ISOLATED = "NotIsolated";
  private static final String UNKNOWN = "Unknown";

  /** Some network plugins apply policies to a pod only after it has started. */
  private static final int GRACE_SECONDS = 15;

  /** The script's exit code if the API service is reachable. */
  private static final int REACHED = 3;

  /** OpenShift's DNS pods listen on 5353. */
  private static final Set<String> DNS_PORTS = Set.of("53", "5353", "dns", "dns-tcp");

  static final String SCRIPT = ProbeJob.script("/isolation.sh");

  /** The result in a status; null before the check has begun. */
  public static @Nullable Isolation of(TestFailoverStatus status) {
    return status.report() == null ? null : status.report().isolation();
  }

  /** The status of a test whose volumes exist, and whose check is due. */
  public static TestFailoverStatus begin(TestFailoverStatus status) {
    return status
        .with(
            TestFailoverStatusReportBuilder.builder()
                .isolation(new Isolation(CHECKING, null))
                .build())
        .in(TestFailoverPolicy.VOLUMES, "checking that the test namespace is isolated");
  }

  /** The spec of the Job, which has the same restrictions as a probe. */
  public static ObjectNode job(TestIsolation settings, JsonNode namespace) {
    List<String> command =
        List.of(
            "bash",
            "-c",
            SCRIPT,
            JOB,
            Integer.toString(GRACE_SECONDS),
            "/dev/termination-log",
            "/etc/resolv.conf",
            "10250");
    Probe probe =
        TestFailoverSpecProbeBuilder.builder()
            .name(JOB)
            .exec(new Probe.Exec(command))
            .image(settings.image())
            .build();
    ObjectNode spec = ProbeJob.spec(probe, Map.of(), namespace);
    ObjectNode node =
        ((ObjectNode) spec.at("/template/spec/containers/0")).putArray("env").addObject();
    node.put("name", "NODE_IP").withObject("/valueFrom/fieldRef").put("fieldPath", "status.hostIP");
    return spec;
  }

  /**
   * What the Job shows.
   *
   * @param pod a missing node if there is none
   * @param before keeps the reason why a pod did not start, since it is deleted at the deadline
   */
  public static Isolation measured(JsonNode job, JsonNode pod, @Nullable Isolation before) {
    JsonNode ended = pod.at("/status/containerStatuses/0/state/terminated");
    String output = ProbeJob.output(pod);
    String last = output.isEmpty() && before != null ? before.message() : output;
    String reason = last == null || last.isEmpty() ? null : last;
    return switch (ProbeJob.state(job)) {
      case SUCCEEDED ->
          new Isolation(ISOLATED, ended.path("message").asText().isBlank() ? null : output);
      case FAILED ->
          ended.path("exitCode").asInt() == REACHED
              ? new Isolation(
                  NOT_ISOLATED,
                  output
                      + ", so the network plugin does not enforce NetworkPolicies or a cluster-wide rule overrides them")
              : new Isolation(
                  UNKNOWN,
                  "the Job %s did not complete (%s)"
                      .formatted(JOB, Objects.requireNonNullElse(reason, "no pod started")));
      case RUNNING -> new Isolation(CHECKING, reason);
    };
  }

  /** The result if the cluster does not admit the Job. */
  public static Isolation refused(String why) {
    return new Isolation(UNKNOWN, "the Job %s was rejected (%.500s)".formatted(JOB, why));
  }

  /** Whether the Job found the namespace isolated, so that the policies decide. */
  public static boolean isIsolated(Isolation result) {
    return result.state().equals(ISOLATED);
  }

  /**
   * Corrects a measurement by the namespace's NetworkPolicies. One Job cannot try every address,
   * and a policy may select the copies only.
   */
  public static Isolation withPolicies(Isolation measured, List<JsonNode> policies) {
    return policies.stream()
        .filter(IsolationCheck::allowsEgress)
        .map(policy -> policy.at("/metadata/name").asText())
        .findFirst()
        .map(name ->
            new Isolation(
                NOT_ISOLATED, "the NetworkPolicy " + name + " allows traffic out of the namespace"))
        .orElse(measured);
  }

  /** The measurement alone, for a role of an earlier release. */
  public static Isolation withoutPolicies(Isolation measured) {
    String caveat =
        "other NetworkPolicies were not checked, because the control plane is not allowed to list them (apply the current rbac-workload.yaml)";
    return new Isolation(
        measured.state(), measured.message() == null ? caveat : measured.message() + "; " + caveat);
  }

  private static boolean allowsEgress(JsonNode policy) {
    JsonNode types = policy.at("/spec/policyTypes");
    return (types.isEmpty() || types.valueStream().anyMatch(t -> t.asText().equals("Egress")))
        && policy
            .at("/spec/egress")
            .valueStream()
            .anyMatch(rule -> leavesNamespace(rule) && !isDns(rule));
  }

  private static boolean leavesNamespace(JsonNode rule) {
    return rule.path("to").isEmpty()
        || rule.path("to")
            .valueStream()
            .anyMatch(peer -> peer.has("ipBlock") || peer.has("namespaceSelector"));
  }

  private static boolean isDns(JsonNode rule) {
    return !rule.path("ports").isEmpty()
        && rule.path("ports")
            .valueStream()
            .allMatch(
                port -> !port.has("endPort") && DNS_PORTS.contains(port.path("port").asText()));
  }

  /** The next status. A test that ends here is inconclusive. */
  public static TestFailoverStatus next(
      TestFailoverStatus status, Isolation result, TestIsolation settings, Instant now) {
    TestFailoverStatus recorded =
        status.with(TestFailoverStatusReportBuilder.builder().isolation(result).build());
    if (result.state().equals(CHECKING)) {
      return recorded;
    }
    if (isIsolated(result) || !settings.enforces()) {
      return recorded.in(TestFailoverPolicy.MACHINES, "starting the test VMs");
    }
    String remedy =
        result.state().equals(UNKNOWN)
            ? "Allow this Job to run. If its image cannot be pulled, set spec.testIsolation.image in the ProtectionZone to another image that includes bash"
            : "Fix this, or accept the risk by setting spec.testIsolation.policy: Warn in the ProtectionZone";
    return TestFailoverPolicy.notBegun(
        recorded, "no VM was started: %s. %s".formatted(finding(result), remedy), now);
  }

  /** The isolation caveat for a test's result; empty if isolation is complete. */
  static Optional<String> warning(TestFailoverStatus status) {
    return Optional.ofNullable(of(status))
        .map(result -> isIsolated(result) ? result.message() : "warning: " + finding(result));
  }

  private static String finding(Isolation result) {
    return (result.state().equals(NOT_ISOLATED)
            ? "the test namespace is not isolated: "
            : "could not verify that the test namespace is isolated: ")
        + result.message();
  }

  private IsolationCheck() {}
}
