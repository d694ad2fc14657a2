package io.siterecovery.failover.core.plan.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.core.testfailover.ProbeJob;
import io.siterecovery.failover.core.testfailover.ProbeState;
import io.siterecovery.model.ApiGroups;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What a site says about the Job of a hook. The hook's output is never read. */
public sealed interface HookState {

  record Missing() implements HookState {}

  /**
   * @param runUid of the run that created it
   * @param state Running until no pod of a failed Job runs any more
   * @param hadPod false if admission has rejected every pod, or none has been created yet
   */
  record Found(
      String uid,
      String runUid,
      ProbeState state,
      boolean timedOut,
      boolean stopping,
      Optional<Integer> exitCode,
      boolean hadPod)
      implements HookState {}

  static Found of(JsonNode job, List<JsonNode> pods) {
    ProbeState state = ProbeJob.state(job);
    boolean podRuns =
        pods.stream()
            .anyMatch(
                pod -> !Set.of("Succeeded", "Failed").contains(pod.at("/status/phase").asText()));
    return new Found(
        job.at("/metadata/uid").asText(),
        job.at("/metadata/labels").path(ApiGroups.RUN_UID).asText(),
        state == ProbeState.FAILED && podRuns ? ProbeState.RUNNING : state,
        job.at("/status/conditions").findValuesAsText("reason").contains("DeadlineExceeded"),
        job.at("/spec/activeDeadlineSeconds").asInt() == Hook.STOP_DEADLINE_SECONDS,
        pods.stream()
            .flatMap(pod -> pod.path("status").findValues("exitCode").stream())
            .map(JsonNode::asInt)
            .max(Integer::compare),
        // A pod that is deleted at the deadline counts as failed.
        !pods.isEmpty() || job.path("status").findValue("failed") != null);
  }
}
