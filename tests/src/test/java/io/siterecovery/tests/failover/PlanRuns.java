package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Locale;

/** Starts, answers and follows the RecoveryRuns of {@code dr-prod} with kubectl. */
record PlanRuns(Kubectl quorum) {

  private static final String HOME = "dr-prod";

  void bind(String role, String user) {
    quorum.ok(
        "create",
        "rolebinding",
        user,
        "-n",
        HOME,
        "--clusterrole=siterecovery-" + role,
        "--user=" + user);
  }

  void start(String name, String spec) {
    create("alice", runManifest(name, spec));
  }

  private static String runManifest(String name, String spec) {
    return """
    apiVersion: siterecovery.trilio.io/v1alpha1
    kind: RecoveryRun
    metadata: {name: %s, namespace: dr-prod, annotations: {siterecovery.trilio.io/ordered-by: alice}}
    spec: {%s}
    """
        .formatted(name, spec);
  }

  /** Returns the state and message of the decision. */
  String decide(String user, String run, String step, int attempt, String action) {
    String name = "%s-%s-%s-%d".formatted(run, user, action.toLowerCase(Locale.ROOT), attempt);
    create(
        user,
        """
        apiVersion: siterecovery.trilio.io/v1alpha1
        kind: RecoveryDecision
        metadata:
          name: %s
          namespace: dr-prod
          annotations: {siterecovery.trilio.io/ordered-by: %s}
        spec: {run: %s, runUid: "%s", step: %s, attempt: %d, action: %s, reason: checked}
        """
            .formatted(name, user, run, field(run, "{.metadata.uid}"), step, attempt, action));
    return await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(250))
        .until(
            () -> quorum.field("recoverydecision", name, HOME, "{.status.state} {.status.message}"),
            text -> !text.isBlank());
  }

  private void create(String user, String manifest) {
    Kubectl.Answer result = quorum.feed(manifest, "create", "--as=" + user, "-f", "-");
    assertThat(result.code()).as(result.text()).isZero();
  }

  String end(String run) {
    waitFor("recoveryrun/" + run, "{.status.state}", "");
    return field(run, "{.status.state} {.status.result} {.status.message}");
  }

  void waitForSteps(String run, String states) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(250))
        .failFast(() ->
            assertThat(field(run, "{.status.state}")).as(() -> field(run, "{.status}")).isEmpty())
        .until(() -> field(run, "{.status.steps[*].state}"), states::equals);
  }

  /**
   * @param value empty for any
   */
  void waitFor(String object, String path, String value) {
    Kubectl.Answer result =
        quorum.run(
            "wait",
            object,
            "-n",
            HOME,
            "--timeout=240s",
            "--for=jsonpath=" + path + (value.isEmpty() ? "" : "=" + value));
    assertThat(result.code())
        .as(() -> result.text() + quorum.ok("get", object, "-n", HOME, "-o", "yaml"))
        .isZero();
  }

  String field(String run, String path) {
    return quorum.field("recoveryrun", run, HOME, path);
  }

  Kubectl.Answer tryToStart(String name, String spec) {
    return quorum.feed(runManifest(name, spec), "create", "--as=alice", "-f", "-");
  }

  Kubectl.Answer patch(String run, String field) {
    return quorum.run(
        "patch",
        "recoveryrun",
        run,
        "-n",
        HOME,
        "--type=merge",
        "-p",
        "{\"spec\":{" + field + "}}");
  }
}
