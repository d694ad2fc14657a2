package io.siterecovery.failover.testfailovers;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.testfailover.MachineState;
import io.siterecovery.failover.core.testfailover.ProbeState;
import io.siterecovery.failover.core.testfailover.TestEvaluation;
import io.siterecovery.failover.core.testfailover.TestFailoverPolicy;
import io.siterecovery.failover.core.testfailover.TestVmBuilder;
import io.siterecovery.model.BootOrder;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Disk;
import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.model.TestFailoverStatusMachineBuilder;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts the test VMs in the group's boot order, and verifies them. */
final class TestMachines {

  /** Timeout for a test VM to start, and then for its guest agent to connect. */
  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

  private final TestProbes probes = new TestProbes();

  /**
   * The state of a test VM. It is read from the cluster, because the test namespace may not be
   * watched.
   */
  private record Guest(boolean runs, boolean ready, boolean agentConnected) {

    static final Guest NONE = new Guest(false, false, false);

    static Guest of(JsonNode instance) {
      boolean runs =
          instance.at("/status/phase").asText().equals("Running")
              && !instance.at("/metadata").has("deletionTimestamp");
      return new Guest(
          runs, runs && isTrue(instance, "Ready"), runs && isTrue(instance, "AgentConnected"));
    }

    private static boolean isTrue(JsonNode instance, String condition) {
      return instance
          .at("/status/conditions")
          .valueStream()
          .filter(c -> c.path("type").asText().equals(condition))
          .anyMatch(c -> c.path("status").asText().equals("True"));
    }
  }

  private static Map<String, Guest> guests(TestContext test, KubernetesApi cluster) {
    Map<String, Guest> guests = new HashMap<>();
    for (GenericKubernetesResource instance :
        await(cluster.list(ResourceKind.VIRTUAL_MACHINE_INSTANCE, test.namespace(), null))) {
      guests.put(instance.getMetadata().getName(), Guest.of(KubernetesJson.tree(instance)));
    }
    Map<String, Guest> byOriginal = new HashMap<>();
    machines(test.status())
        .forEach(vm ->
            byOriginal.put(vm.name(), guests.getOrDefault(test.names().of(vm.name()), Guest.NONE)));
    return byOriginal;
  }

  /** Starts the test VMs that are next in the boot order, and records which are running. */
  TestFailoverStatus start(TestContext test, KubernetesApi cluster) {
    BootOrder bootOrder = test.observed().bootOrder();
    Map<String, Guest> guests = guests(test, cluster);
    Map<String, Set<String>> waiting =
        bootOrder.waitingToStart(
            // A test at an earlier time leaves out the VMs that came later.
            vm -> (test.isEarlier() && !guests.containsKey(vm)) || isReady(guests, vm, bootOrder));
    List<Machine> machines = new ArrayList<>();
    for (Machine machine : machines(test.status())) {
      if (MachineState.WAITING.matches(machine) && !waiting.containsKey(machine.name())) {
        machines.add(create(test, cluster, machine));
      } else if (MachineState.STARTING.matches(machine)) {
        Guest guest = guests.getOrDefault(machine.name(), Guest.NONE);
        machines.add(started(test, cluster, machine, guest));
      } else {
        machines.add(machine);
      }
    }
    TestFailoverStatus next = test.status().with(machines);
    if (machines.stream().anyMatch(MachineState.FAILED::matches)) {
      return result(test, next);
    }
    return machines.stream().allMatch(MachineState.RUNNING::matches)
        ? next.in(
            TestFailoverPolicy.VERIFYING, "all test VMs are running; checking their guest agents")
        : next.in(TestFailoverPolicy.MACHINES, progress(test, cluster, machines, waiting));
  }

  /** Names the test VM that blocks the boot order. On timeout, this message becomes the result. */
  private static String progress(
      TestContext test,
      KubernetesApi cluster,
      List<Machine> machines,
      Map<String, Set<String>> waiting) {
    return TestEvaluation.overdue(machines, waiting, test.now().minus(START_TIMEOUT))
        .map(vm ->
            "VM %s is running but not ready, and other VMs are waiting for it%s"
                .formatted(vm, TestProbes.addressHint(test, cluster, vm)))
        .orElse("starting the test VMs");
  }

  private static Machine create(TestContext test, KubernetesApi cluster, Machine machine) {
    Optional<Member> member =
        test.observed().site(new ClusterId(cluster.name())).stream()
            .flatMap(site -> site.members().stream())
            .filter(each -> each.name().equals(machine.name()))
            .findFirst();
    Set<String> copied = test.disks().stream().map(Disk::claim).collect(Collectors.toSet());
    Set<String> unsaved =
        member.filter(_ -> test.isEarlier()).map(vm -> unsaved(vm, copied)).orElse(Set.of());
    Set<String> absent = new HashSet<>(unsaved);
    member.ifPresent(vm -> absent.addAll(vm.localDiscs()));
    test.objects(cluster)
        .createMachine(
            test.group().namespace(), machine.name(), absent, copied, test.shared().isPresent());
    return with(
        machine,
        MachineState.STARTING,
        test.now(),
        null,
        member.flatMap(vm -> omissions(vm, unsaved)).orElse(null));
  }

  private static Set<String> unsaved(Member vm, Set<String> copied) {
    return vm.disks().stream()
        .map(Member.Disk::claim)
        .filter(claim -> !copied.contains(claim))
        .collect(Collectors.toSet());
  }

  private static Optional<String> omissions(Member member, Set<String> unsaved) {
    return TestVmBuilder.omissions(
        member.localDiscs(),
        unsaved,
        member
            .vm()
            .map(VirtualMachineFact::definition)
            .filter(VirtualMachineDefinition::keepsState)
            .isPresent(),
        member.disks().stream().flatMap(disk -> disk.pvc().stream()).toList());
  }

  private static boolean isReady(Map<String, Guest> guests, String vm, BootOrder bootOrder) {
    Guest guest = guests.getOrDefault(vm, Guest.NONE);
    return bootOrder.asksGuestAgent(vm) ? guest.agentConnected() : guest.ready();
  }

  private static Machine started(
      TestContext test, KubernetesApi cluster, Machine machine, Guest guest) {
    Instant since = Objects.requireNonNullElse(machine.since(), test.now());
    if (guest.runs()) {
      long seconds = Duration.between(since, test.now()).toSeconds();
      return with(machine, MachineState.RUNNING, since, seconds, null);
    }
    if (test.now().isBefore(since.plus(START_TIMEOUT))) {
      return machine;
    }
    String status =
        await(
                cluster.get(
                    ResourceKind.VIRTUAL_MACHINE,
                    test.namespace(),
                    test.names().of(machine.name())))
            .map(vm -> KubernetesJson.tree(vm).at("/status/printableStatus").asText())
            .orElse("unknown");
    return with(
        machine,
        MachineState.FAILED,
        since,
        null,
        "did not start within %d minutes (KubeVirt status: %s)"
            .formatted(START_TIMEOUT.toMinutes(), status));
  }

  /** Checks the guest agents of all test VMs, then runs the probes. */
  TestFailoverStatus verify(TestContext test, KubernetesApi cluster) {
    Map<String, Guest> guests = guests(test, cluster);
    List<Machine> machines = new ArrayList<>();
    for (Machine machine : machines(test.status())) {
      Guest guest = guests.getOrDefault(machine.name(), Guest.NONE);
      machines.add(
          MachineState.RUNNING.matches(machine)
              ? checkGuest(test, cluster, machine, guest)
              : machine);
    }
    TestFailoverStatus next = test.status().with(machines);
    if (machines.stream().anyMatch(MachineState.RUNNING::matches)) {
      return next;
    }
    boolean works = machines.stream().noneMatch(MachineState.FAILED::matches);
    Optional<TestFailoverStatus> addressed = TestNetworks.withWarnings(test, next, cluster);
    if (addressed.isEmpty()) {
      return next;
    }
    TestFailoverStatus probed =
        works ? probes.run(test, addressed.get(), cluster) : addressed.get();
    return TestEvaluation.probes(probed).stream().anyMatch(ProbeState.RUNNING::matches)
        ? probed
        : result(test, probed);
  }

  private static TestFailoverStatus result(TestContext test, TestFailoverStatus status) {
    return TestEvaluation.of(status, test.observed().past().median(), test.now());
  }

  private static Machine checkGuest(
      TestContext test, KubernetesApi cluster, Machine machine, Guest guest) {
    if (!guest.runs()) {
      return with(machine, MachineState.FAILED, machine.since(), null, "started, then stopped");
    }
    if (!test.checksGuestAgents() || !Boolean.TRUE.equals(machine.agent())) {
      String why =
          test.checksGuestAgents()
              ? "running; guest check skipped because the production VM has no"
                  + " connected guest agent"
              : "running";
      return with(machine, MachineState.VERIFIED, machine.since(), machine.seconds(), why);
    }
    int mounted = guest.agentConnected() ? fileSystems(test, cluster, machine.name()) : 0;
    if (mounted > 0) {
      String message = "guest agent connected; file systems mounted: " + mounted;
      return with(machine, MachineState.VERIFIED, machine.since(), machine.seconds(), message);
    }
    Instant since = Objects.requireNonNullElse(machine.since(), test.now());
    return test.now().isBefore(since.plus(START_TIMEOUT.multipliedBy(2)))
        ? machine
        : with(
            machine,
            MachineState.FAILED,
            since,
            machine.seconds(),
            guest.agentConnected()
                ? "the guest has no mounted file systems"
                : "running, but its guest agent did not connect as it does in production");
  }

  private static int fileSystems(TestContext test, KubernetesApi cluster, String vm) {
    String guest =
        "/apis/subresources.kubevirt.io/v1/namespaces/"
            + test.namespace()
            + "/virtualmachineinstances/"
            + test.names().of(vm);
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
      MachineState state,
      @Nullable Instant since,
      @Nullable Long seconds,
      @Nullable String message) {
    // Keep the earlier message, which lists what the test VM started without.
    String all =
        Stream.of(message, machine.message())
            .filter(Objects::nonNull)
            .collect(Collectors.joining("; "));
    return TestFailoverStatusMachineBuilder.builder(machine)
        .state(state.value())
        .since(since)
        .seconds(seconds)
        .message(all.isEmpty() ? null : all)
        .build();
  }
}
