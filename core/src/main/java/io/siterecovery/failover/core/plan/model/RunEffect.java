package io.siterecovery.failover.core.plan.model;

import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.TestFailoverSpec;
import java.util.List;
import java.util.Map;

/** A write that a run repeats until it observes the result. Each may run twice. */
public sealed interface RunEffect {

  record CreateFailover(String name, FailoverSpec spec, Map<String, String> annotations)
      implements RunEffect {}

  /** Clears {@code spec.hold}, which lets the Failover transfer ownership. */
  record ReleaseFailover(String name, String uid) implements RunEffect {}

  record CancelFailover(String name, String uid) implements RunEffect {}

  record CreateRun(String name, RecoveryRunSpec spec, Map<String, String> annotations)
      implements RunEffect {}

  record CancelRun(String name, String uid) implements RunEffect {}

  record CreateTest(String name, TestFailoverSpec spec) implements RunEffect {}

  /** Lets the copies of a TestFailover start. */
  record ReleaseTest(String name, String uid) implements RunEffect {}

  record DeleteTest(String name, String uid) implements RunEffect {}

  /**
   * Creates the Job of a hook, if the owner of what it runs still consents.
   *
   * @param job {@code <namespace>/<name>}
   */
  record StartHook(ClusterId site, String job, RecoveryPlanSpec.Step hook, int attempt)
      implements RunEffect {}

  /** Ends the pod of a hook. Its Job remains as a record. */
  record StopHook(ClusterId site, String job, String uid) implements RunEffect {}

  /**
   * An effect on several objects. Its outcome is not stored in any of them, so it is reported in
   * {@link RunObservation#done}, and the next instance repeats it.
   */
  sealed interface Batch extends RunEffect {
    ClusterId site();
  }

  /** Reads the target again, and reports what would keep the run's VMs from starting. */
  record CheckTarget(ClusterId site) implements Batch {}

  /**
   * @param vms each {@code <namespace>/<name>}
   */
  record SuspendVms(ClusterId site, List<String> vms) implements Batch {}

  /** Restarts those of the VMs that the plan has suspended. */
  record ResumeVms(ClusterId site, List<String> vms) implements Batch {}

  /** Restarts all VMs of the namespaces that any run of the plan has suspended. */
  record ResumeNamespaces(ClusterId site, List<String> namespaces) implements Batch {}

  /**
   * Copies the Services of the namespaces into the test namespace, and serves their names there.
   */
  record CopyServices(ClusterId site, List<String> namespaces) implements Batch {}
}
