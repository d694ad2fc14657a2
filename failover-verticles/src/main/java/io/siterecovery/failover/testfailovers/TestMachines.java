package io.siterecovery.failover.testfailovers;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.group.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.testfailover.MachineCopy;
import io.siterecovery.failover.core.testfailover.TestFailoverPolicy;
import io.siterecovery.failover.core.testfailover.TestVerdict;
import io.siterecovery.model.BootOrder;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Disk;
import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts the copies of the VMs in the group's boot order, and checks them. */
final class TestMachines {

    /** Time limit for a copy to run, and then for its guest agent to answer. */
    private static final Duration LONGEST_START = Duration.ofMinutes(5);

    private final TestProbes probes = new TestProbes();

    /**
     * The state of a copy. It is read from its cluster, because the namespace of a test may not be
     * watched.
     */
    private record Guest(boolean runs, boolean ready, boolean agentAnswers) {

        static final Guest NONE = new Guest(false, false, false);

        static Guest of(JsonNode instance) {
            boolean runs =
                    instance.at("/status/phase").asText().equals("Running")
                            && !instance.at("/metadata").has("deletionTimestamp");
            return new Guest(
                    runs,
                    runs && holds(instance, "Ready"),
                    runs && holds(instance, "AgentConnected"));
        }

        private static boolean holds(JsonNode instance, String condition) {
            return instance.at("/status/conditions")
                    .valueStream()
                    .filter(c -> c.path("type").asText().equals(condition))
                    .anyMatch(c -> c.path("status").asText().equals("True"));
        }
    }

    private static Map<String, Guest> guests(TestContext test, KubernetesApi cluster) {
        Map<String, Guest> guests = new HashMap<>();
        for (GenericKubernetesResource instance :
                await(
                        cluster.list(
                                ResourceKind.VIRTUAL_MACHINE_INSTANCE, test.namespace(), null))) {
            guests.put(instance.getMetadata().getName(), Guest.of(KubernetesJson.tree(instance)));
        }
        return guests;
    }

    /** Starts the copies whose turn it is, and notes which ones run. */
    TestFailoverStatus start(TestContext test, KubernetesApi cluster) {
        BootOrder order =
                BootOrder.of(test.seen().definition().orElseThrow().spec().virtualMachines());
        Map<String, Guest> guests = guests(test, cluster);
        Map<String, Set<String>> waiting = order.waitingToStart(vm -> isReady(guests, vm, order));
        List<Machine> machines = new ArrayList<>();
        for (Machine machine : machines(test.status())) {
            if (machine.state().equals("Waiting") && !waiting.containsKey(machine.name())) {
                machines.add(create(test, cluster, machine));
            } else if (machine.state().equals("Starting")) {
                Guest guest = guests.getOrDefault(machine.name(), Guest.NONE);
                machines.add(started(test, cluster, machine, guest));
            } else {
                machines.add(machine);
            }
        }
        TestFailoverStatus next = test.status().with(machines);
        if (machines.stream().anyMatch(m -> m.state().equals("Failed"))) {
            return verdict(test, next);
        }
        return machines.stream().allMatch(m -> m.state().equals("Running"))
                ? next.in(TestFailoverPolicy.VERIFYING, "all copies run; asking their guest agents")
                : next.in(TestFailoverPolicy.MACHINES, progress(test, cluster, machines, waiting));
    }

    /** Names a copy that holds up the boot order. The message is the result if time runs out. */
    private static String progress(
            TestContext test,
            KubernetesApi cluster,
            List<Machine> machines,
            Map<String, Set<String>> waiting) {
        return TestVerdict.overdue(machines, waiting, test.now().minus(LONGEST_START))
                .map(
                        vm ->
                                "VM %s runs but is not ready, and other VMs wait for it%s"
                                        .formatted(vm, TestProbes.addressHint(test, cluster, vm)))
                .orElse("starting the copies of the VMs");
    }

    private static Machine create(TestContext test, KubernetesApi cluster, Machine machine) {
        Optional<Member> member =
                test.seen().site(new ClusterId(cluster.name())).stream()
                        .flatMap(site -> site.members().stream())
                        .filter(each -> each.name().equals(machine.name()))
                        .findFirst();
        new TestObjects(cluster, test.namespace(), test.uid())
                .createMachine(
                        test.group().namespace(),
                        machine.name(),
                        member.map(Member::localDiscs).orElse(Set.of()),
                        test.disks().stream().map(Disk::claim).collect(Collectors.toSet()));
        return with(
                machine,
                "Starting",
                test.now(),
                null,
                member.flatMap(TestMachines::omissions).orElse(null));
    }

    private static Optional<String> omissions(Member member) {
        return MachineCopy.omissions(
                member.localDiscs(),
                member.vm()
                        .map(VirtualMachineFact::definition)
                        .filter(VirtualMachineDefinition::keepsState)
                        .isPresent(),
                member.disks().stream().flatMap(disk -> disk.pvc().stream()).toList());
    }

    private static boolean isReady(Map<String, Guest> guests, String vm, BootOrder order) {
        Guest guest = guests.getOrDefault(vm, Guest.NONE);
        return order.asksGuestAgent(vm) ? guest.agentAnswers() : guest.ready();
    }

    private static Machine started(
            TestContext test, KubernetesApi cluster, Machine machine, Guest guest) {
        Instant since = Objects.requireNonNullElse(machine.since(), test.now());
        if (guest.runs()) {
            long seconds = Duration.between(since, test.now()).toSeconds();
            return with(machine, "Running", since, seconds, null);
        }
        if (test.now().isBefore(since.plus(LONGEST_START))) {
            return machine;
        }
        String says =
                await(cluster.get(ResourceKind.VIRTUAL_MACHINE, test.namespace(), machine.name()))
                        .map(vm -> KubernetesJson.tree(vm).at("/status/printableStatus").asText())
                        .orElse("nothing");
        return with(
                machine,
                "Failed",
                since,
                null,
                "did not run within %d minutes; KubeVirt says %s"
                        .formatted(LONGEST_START.toMinutes(), says));
    }

    /** Checks the guest agents of all copies, then runs the probes. */
    TestFailoverStatus verify(TestContext test, KubernetesApi cluster) {
        Map<String, Guest> guests = guests(test, cluster);
        List<Machine> machines = new ArrayList<>();
        for (Machine machine : machines(test.status())) {
            Guest guest = guests.getOrDefault(machine.name(), Guest.NONE);
            machines.add(
                    machine.state().equals("Running")
                            ? asked(test, cluster, machine, guest)
                            : machine);
        }
        TestFailoverStatus next = test.status().with(machines);
        if (machines.stream().anyMatch(m -> m.state().equals("Running"))) {
            return next;
        }
        boolean works = machines.stream().noneMatch(m -> m.state().equals("Failed"));
        TestFailoverStatus probed = works ? probes.run(test, next, cluster) : next;
        return TestVerdict.probes(probed).stream()
                        .anyMatch(probe -> probe.state().equals(TestProbes.RUNNING))
                ? probed
                : verdict(test, probed);
    }

    private static TestFailoverStatus verdict(TestContext test, TestFailoverStatus status) {
        return TestVerdict.of(status, test.seen().past().median(), test.now());
    }

    private static Machine asked(
            TestContext test, KubernetesApi cluster, Machine machine, Guest guest) {
        if (!guest.runs()) {
            return with(machine, "Failed", machine.since(), null, "ran, and then stopped");
        }
        if (!test.asksAgents() || !Boolean.TRUE.equals(machine.agent())) {
            String why =
                    test.asksAgents()
                            ? "runs; its guest was not asked, because no guest agent answers in"
                                    + " production"
                            : "runs";
            return with(machine, "Verified", machine.since(), machine.seconds(), why);
        }
        int mounted = guest.agentAnswers() ? fileSystems(test, cluster, machine.name()) : 0;
        if (mounted > 0) {
            String says = "the guest agent answers; file systems mounted: " + mounted;
            return with(machine, "Verified", machine.since(), machine.seconds(), says);
        }
        Instant since = Objects.requireNonNullElse(machine.since(), test.now());
        return test.now().isBefore(since.plus(LONGEST_START.multipliedBy(2)))
                ? machine
                : with(
                        machine,
                        "Failed",
                        since,
                        machine.seconds(),
                        guest.agentAnswers()
                                ? "the guest has mounted no file system"
                                : "runs, but its guest agent does not answer as in production");
    }

    private static int fileSystems(TestContext test, KubernetesApi cluster, String vm) {
        String guest =
                "/apis/subresources.kubevirt.io/v1/namespaces/"
                        + test.namespace()
                        + "/virtualmachineinstances/"
                        + vm;
        try {
            return await(cluster.read(guest + "/filesystemlist")).path("items").size();
        } catch (KubernetesFailure notYet) {
            if (notYet.reason() == KubernetesFailure.Reason.FORBIDDEN) {
                throw notYet;
            }
            return 0;
        }
    }

    static List<Machine> machines(TestFailoverStatus status) {
        return Objects.requireNonNullElse(status.virtualMachines(), List.of());
    }

    private static Machine with(
            Machine machine,
            String state,
            @Nullable Instant since,
            @Nullable Long seconds,
            @Nullable String message) {
        // An earlier message says what the copy started without.
        String all =
                Stream.of(message, machine.message())
                        .filter(Objects::nonNull)
                        .collect(Collectors.joining("; "));
        return new Machine(
                machine.name(), state, since, seconds, machine.agent(), all.isEmpty() ? null : all);
    }
}
