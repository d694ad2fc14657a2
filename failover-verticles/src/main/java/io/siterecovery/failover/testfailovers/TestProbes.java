package io.siterecovery.failover.testfailovers;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.adapter.TestObjects;
import io.siterecovery.failover.core.testfailover.IsolationCheck;
import io.siterecovery.failover.core.testfailover.ProbeJob;
import io.siterecovery.failover.core.testfailover.ProbeState;
import io.siterecovery.failover.core.testfailover.TestEvaluation;
import io.siterecovery.failover.core.testfailover.TestVmBuilder;
import io.siterecovery.failover.core.testfailover.network.ProbeRoute;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverSpec.Probe;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.model.TestFailoverStatus.ProbeResult;
import io.siterecovery.model.TestFailoverStatusReportBuilder;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs the probes of a test, each as a Job in the test namespace. They run concurrently, unless
 * they have to share the addresses in {@code probeAddresses}.
 */
final class TestProbes {

  /** Timeout for a test VM to get an IP address. */
  private static final Duration ADDRESS_TIMEOUT = Duration.ofMinutes(10);

  /** Starts new probes, and collects the results of the others. */
  TestFailoverStatus run(TestContext test, TestFailoverStatus status, KubernetesApi cluster) {
    if (test.probes().isEmpty()) {
      return status;
    }
    TestObjects objects = test.objects(cluster);
    List<ProbeResult> before = TestEvaluation.probes(status);
    List<ProbeResult> results = new ArrayList<>();
    for (Probe probe : test.probes()) {
      Optional<ProbeResult> known =
          before.stream().filter(r -> r.name().equals(probe.name())).findFirst();
      if (test.spec().probeAddresses() != null
          && results.stream().anyMatch(ProbeState.RUNNING::matches)) {
        results.add(known.orElse(result(probe, ProbeState.RUNNING, null)));
        continue;
      }
      results.add(
          known.filter(r -> !ProbeState.RUNNING.matches(r)).isPresent()
              ? known.get()
              : observe(test, probe, known, cluster, objects));
    }
    return status.with(
        TestFailoverStatusReportBuilder.builder()
            .probes(results)
            .isolation(IsolationCheck.of(status))
            .build());
  }

  private static ProbeResult observe(
      TestContext test,
      Probe probe,
      Optional<ProbeResult> before,
      KubernetesApi cluster,
      TestObjects objects) {
    String name = "probe-" + probe.name();
    Optional<GenericKubernetesResource> job =
        await(cluster.get(ResourceKind.JOB, test.namespace(), name));
    if (job.isEmpty()) {
      return start(test, probe, cluster, objects, name);
    }
    String output =
        await(cluster.list(ResourceKind.POD, test.namespace(), "job-name=" + name)).stream()
            .map(pod -> ProbeJob.output(KubernetesJson.tree(pod)))
            .filter(text -> !text.isEmpty())
            .reduce((_, last) -> last)
            .or(() -> before.map(ProbeResult::message))
            .orElse("");
    return switch (ProbeJob.state(KubernetesJson.tree(job.get()))) {
      case SUCCEEDED -> result(probe, ProbeState.SUCCEEDED, null);
      case FAILED ->
          result(
              probe,
              ProbeState.FAILED,
              failure(probe, output) + hint(test, probe, output, cluster));
      case RUNNING -> result(probe, ProbeState.RUNNING, output.isEmpty() ? null : output);
    };
  }

  /**
   * The message of a failed probe. If a Job exceeds its time limit, its pod is deleted, and no
   * output is left.
   */
  private static String failure(Probe probe, String output) {
    return output.isEmpty()
        ? "timed out after %d s".formatted(ProbeJob.limit(probe).toSeconds())
        : output;
  }

  /** The likely cause if the test VM did not respond at all. */
  private static String hint(TestContext test, Probe probe, String output, KubernetesApi cluster) {
    return probe.vm() != null && ProbeJob.mayBeUnreachable(probe, output)
        ? addressHint(test, cluster, probe.vm())
        : "";
  }

  /** An extra sentence if the test VM lacks one of this VM's networks; otherwise empty. */
  static String addressHint(TestContext test, KubernetesApi cluster, String name) {
    if (test.status().networks() != null) {
      return "";
    }
    return await(cluster.get(ResourceKind.VIRTUAL_MACHINE, test.group().namespace(), name))
        .flatMap(vm -> TestVmBuilder.addressHint(KubernetesJson.tree(vm)))
        .map(hint -> ". " + hint)
        .orElse("");
  }

  private static ProbeResult start(
      TestContext test, Probe probe, KubernetesApi cluster, TestObjects objects, String name) {
    Optional<Machine> vm =
        TestMachines.machines(test.status()).stream()
            .filter(machine -> machine.name().equals(probe.vm()))
            .findFirst();
    if (probe.vm() != null && vm.isEmpty()) {
      return result(probe, ProbeState.FAILED, "the group has no VM " + probe.vm() + " to probe");
    }
    ProbeRoute route =
        new ProbeRoute(instances(test, cluster), probe.vm(), test.spec().probeAddresses());
    if (route.fault().isPresent()) {
      return result(probe, ProbeState.FAILED, route.fault().get());
    }
    Map<String, String> addresses = route.hosts();
    if (probe.vm() != null && !addresses.containsKey(probe.vm())) {
      boolean tooLong =
          vm.map(Machine::since)
              .filter(since -> test.now().isAfter(since.plus(ADDRESS_TIMEOUT)))
              .isPresent();
      return result(
          probe,
          tooLong ? ProbeState.FAILED : ProbeState.RUNNING,
          probe.vm() + " has no IP address");
    }
    objects.createJob(name, route.attach(ProbeJob.spec(probe, addresses, objects.readNamespace())));
    return result(probe, ProbeState.RUNNING, null);
  }

  private static ProbeResult result(Probe probe, ProbeState state, @Nullable String message) {
    return new ProbeResult(probe.name(), state.value(), message);
  }

  private static List<JsonNode> instances(TestContext test, KubernetesApi cluster) {
    return await(cluster.list(ResourceKind.VIRTUAL_MACHINE_INSTANCE, test.namespace(), null))
        .stream()
        .<JsonNode>map(KubernetesJson::tree)
        .toList();
  }
}
