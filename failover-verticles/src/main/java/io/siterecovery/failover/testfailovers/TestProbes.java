package io.siterecovery.failover.testfailovers;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.failover.core.testfailover.IsolationCheck;
import io.siterecovery.failover.core.testfailover.MachineCopy;
import io.siterecovery.failover.core.testfailover.ProbeJob;
import io.siterecovery.failover.core.testfailover.TestVerdict;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverSpec.Probe;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.model.TestFailoverStatus.ProbeResult;
import io.siterecovery.model.TestFailoverStatus.Report;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Runs all probes of a test at the same time, each as a Job beside the copies. */
final class TestProbes {

    static final String RUNNING = "Running";
    private static final String SUCCEEDED = "Succeeded";
    private static final String FAILED = "Failed";

    /** Time limit for a copy to get an address. */
    private static final Duration LONGEST_START = Duration.ofMinutes(10);

    /** Starts probes that have not started, and notes the results of the others. */
    TestFailoverStatus run(TestContext test, TestFailoverStatus status, KubernetesApi cluster) {
        if (test.probes().isEmpty()) {
            return status;
        }
        TestObjects objects = new TestObjects(cluster, test.namespace(), test.uid());
        List<ProbeResult> before = TestVerdict.probes(status);
        List<ProbeResult> results = new ArrayList<>();
        for (Probe probe : test.probes()) {
            Optional<ProbeResult> known =
                    before.stream().filter(r -> r.name().equals(probe.name())).findFirst();
            results.add(
                    known.filter(r -> !r.state().equals(RUNNING)).isPresent()
                            ? known.get()
                            : look(test, probe, known, cluster, objects));
        }
        return status.with(new Report(null, null, null, results, IsolationCheck.of(status)));
    }

    private static ProbeResult look(
            TestContext test,
            Probe probe,
            Optional<ProbeResult> before,
            KubernetesApi cluster,
            TestObjects objects) {
        String name = "probe-" + probe.name();
        Optional<GenericKubernetesResource> job =
                await(cluster.get(ResourceKind.JOB, test.namespace(), name));
        if (job.isEmpty()) {
            return begin(test, probe, cluster, objects, name);
        }
        String said =
                await(cluster.list(ResourceKind.POD, test.namespace(), "job-name=" + name)).stream()
                        .map(pod -> ProbeJob.said(KubernetesJson.tree(pod)))
                        .filter(words -> !words.isEmpty())
                        .reduce((_, last) -> last)
                        .or(() -> before.map(ProbeResult::message))
                        .orElse("");
        return switch (ProbeJob.end(KubernetesJson.tree(job.get()))) {
            case "Complete" -> new ProbeResult(probe.name(), SUCCEEDED, null);
            case FAILED ->
                    new ProbeResult(
                            probe.name(),
                            FAILED,
                            failure(probe, said) + hint(test, probe, said, cluster));
            default -> new ProbeResult(probe.name(), RUNNING, said.isEmpty() ? null : said);
        };
    }

    /**
     * The message of a failed probe. If a Job exceeds its time limit, its pod is deleted, and no
     * output is left.
     */
    private static String failure(Probe probe, String said) {
        return said.isEmpty()
                ? "did not end within %d s".formatted(ProbeJob.limit(probe).toSeconds())
                : said;
    }

    /** The likely cause if the copy did not answer at all. */
    private static String hint(TestContext test, Probe probe, String said, KubernetesApi cluster) {
        return probe.vm() != null && ProbeJob.mayBeUnreachable(probe, said)
                ? addressHint(test, cluster, probe.vm())
                : "";
    }

    /** A further sentence if the copy lacks a network of this VM; otherwise empty. */
    static String addressHint(TestContext test, KubernetesApi cluster, String name) {
        return await(cluster.get(ResourceKind.VIRTUAL_MACHINE, test.group().namespace(), name))
                .flatMap(vm -> MachineCopy.addressHint(KubernetesJson.tree(vm)))
                .map(hint -> ". " + hint)
                .orElse("");
    }

    private static ProbeResult begin(
            TestContext test,
            Probe probe,
            KubernetesApi cluster,
            TestObjects objects,
            String name) {
        Optional<Machine> vm =
                TestMachines.machines(test.status()).stream()
                        .filter(machine -> machine.name().equals(probe.vm()))
                        .findFirst();
        if (probe.vm() != null && vm.isEmpty()) {
            return new ProbeResult(
                    probe.name(), FAILED, "the group has no VM " + probe.vm() + " to probe");
        }
        Map<String, String> addresses = addresses(test, cluster);
        if (probe.vm() != null && !addresses.containsKey(probe.vm())) {
            boolean tooLong =
                    vm.map(Machine::since)
                            .filter(since -> test.now().isAfter(since.plus(LONGEST_START)))
                            .isPresent();
            return new ProbeResult(
                    probe.name(), tooLong ? FAILED : RUNNING, probe.vm() + " has no address");
        }
        objects.createJob(name, ProbeJob.spec(probe, addresses, objects.readNamespace()));
        return new ProbeResult(probe.name(), RUNNING, null);
    }

    private static Map<String, String> addresses(TestContext test, KubernetesApi cluster) {
        Map<String, String> addresses = new TreeMap<>();
        for (GenericKubernetesResource guest :
                await(
                        cluster.list(
                                ResourceKind.VIRTUAL_MACHINE_INSTANCE, test.namespace(), null))) {
            JsonNode address = KubernetesJson.tree(guest).at("/status/interfaces/0/ipAddress");
            if (!address.asText().isEmpty()) {
                addresses.put(guest.getMetadata().getName(), address.asText());
            }
        }
        return addresses;
    }
}
