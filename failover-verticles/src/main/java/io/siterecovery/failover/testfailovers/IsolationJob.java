package io.siterecovery.failover.testfailovers;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.failover.adapter.TestObjects;
import io.siterecovery.failover.core.testfailover.IsolationCheck;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Isolation;
import io.siterecovery.model.TestIsolation;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import java.util.Optional;

/** Runs the Job of the {@link IsolationCheck}, and reads what the check needs. */
record IsolationJob(TestIsolation settings) {

  /** Starts the Job if it does not exist. Returns the test's next status. */
  TestFailoverStatus run(TestContext test, KubernetesApi cluster) {
    Optional<JsonNode> job =
        await(cluster.get(ResourceKind.JOB, test.namespace(), IsolationCheck.JOB))
            .map(KubernetesJson::tree);
    if (job.isEmpty()) {
      return start(test, cluster);
    }
    JsonNode pod =
        await(cluster.list(ResourceKind.POD, test.namespace(), "job-name=" + IsolationCheck.JOB))
            .stream()
            .<JsonNode>map(KubernetesJson::tree)
            .findFirst()
            .orElse(MissingNode.getInstance());
    Isolation measured = IsolationCheck.measured(job.get(), pod, IsolationCheck.of(test.status()));
    return next(
        test,
        IsolationCheck.isIsolated(measured) ? withPolicies(test, cluster, measured) : measured);
  }

  private TestFailoverStatus start(TestContext test, KubernetesApi cluster) {
    TestObjects objects = test.objects(cluster);
    try {
      objects.createJob(IsolationCheck.JOB, IsolationCheck.job(settings, objects.readNamespace()));
      return test.status();
    } catch (KubernetesFailure failure) {
      if (failure.reason() != KubernetesFailure.Reason.FORBIDDEN
          && failure.reason() != KubernetesFailure.Reason.INVALID) {
        throw failure;
      }
      return next(test, IsolationCheck.refused(failure.message()));
    }
  }

  private static Isolation withPolicies(
      TestContext test, KubernetesApi cluster, Isolation measured) {
    try {
      return IsolationCheck.withPolicies(
          measured,
          await(cluster.list(ResourceKind.NETWORK_POLICY, test.namespace(), null)).stream()
              .<JsonNode>map(KubernetesJson::tree)
              .toList());
    } catch (KubernetesFailure failure) {
      if (failure.reason() != KubernetesFailure.Reason.FORBIDDEN) {
        throw failure;
      }
      return IsolationCheck.withoutPolicies(measured);
    }
  }

  private TestFailoverStatus next(TestContext test, Isolation result) {
    return IsolationCheck.next(test.status(), result, settings, test.now());
  }
}
