package io.siterecovery.failover.core.testfailover;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.model.TestFailoverStatusMachineBuilder;
import io.siterecovery.model.UserText;
import io.siterecovery.model.definition.DefinitionCopy;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Saves why the copies of a failed test did not work, because the cleanup deletes the evidence with
 * their namespace. KubeVirt's own status says no more than CrashLoopBackOff.
 *
 * @param events those of the test's namespace, like the VMs and their pods
 */
public record CopyWarnings(List<JsonNode> events, List<JsonNode> vms, List<JsonNode> pods) {

  /** Keeps the status well within what etcd stores. Copies tend to fail for the same reason. */
  private static final int MAX_VMS = 20;

  /** Kubernetes cuts the prefix of a generated name here, and appends five characters. */
  private static final int MAX_POD_PREFIX = 58;

  /** The conditions of a VM that explain why it does not run, each with its bad status. */
  private static final Map<String, String> PROBLEMS =
      Map.of("Failure", "True", "PodScheduled", "False", "Synchronized", "False");

  private record Warning(String kind, String reason, String message) {

    String text() {
      return UserText.line(
          "%s %s: %s".formatted(kind, reason, message.strip()), Machine.MAX_WARNING_LENGTH);
    }
  }

  /** Whether a result has copies that were created, and did not pass. */
  public static boolean areWanted(TestFailoverStatus status) {
    return TestFailoverPolicy.FAILED.equals(status.result())
        && (status.report() == null || status.report().inconclusive() == null)
        && machines(status).anyMatch(CopyWarnings::isSuspect);
  }

  private static boolean isSuspect(Machine machine) {
    return machine.since() != null && !MachineState.VERIFIED.matches(machine);
  }

  public TestFailoverStatus addTo(TestFailoverStatus status, CloneNames names) {
    List<Machine> suspects =
        machines(status)
            .filter(CopyWarnings::isSuspect)
            .sorted(Comparator.comparing(machine -> !MachineState.FAILED.matches(machine)))
            .limit(MAX_VMS)
            .toList();
    return status.with(
        machines(status)
            .map(one -> suspects.contains(one) ? with(one, of(names.of(one.name()))) : one)
            .toList());
  }

  private static Machine with(Machine machine, List<String> warnings) {
    return TestFailoverStatusMachineBuilder.builder(machine)
        .warnings(warnings.isEmpty() ? null : warnings)
        .build();
  }

  /** Oldest first. A crash loop repeats its warnings for each new pod, so each counts once. */
  List<String> of(String copy) {
    List<Warning> all = new ArrayList<>();
    events.stream()
        .filter(event -> event.path("type").asText().equals("Warning"))
        .filter(event -> isAbout(event.path("involvedObject"), copy))
        .sorted(Comparator.comparing(CopyWarnings::time))
        .forEach(event -> all.add(warning(event.at("/involvedObject/kind").asText(), event)));
    Stream.concat(exits(copy), conditions(copy))
        .filter(state -> all.stream().noneMatch(one -> one.message().equals(state.message())))
        .forEachOrdered(all::add);
    return List.copyOf(
        all.reversed().stream()
            .map(Warning::text)
            .distinct()
            .limit(Machine.MAX_WARNINGS)
            .toList()
            .reversed());
  }

  private boolean isAbout(JsonNode object, String copy) {
    String name = object.path("name").asText();
    return switch (object.path("kind").asText()) {
      case "VirtualMachine", "VirtualMachineInstance" -> name.equals(copy);
      case "Pod" -> isLauncher(name, copy);
      case "PersistentVolumeClaim" ->
          vm(copy)
              .flatMap(vm -> vm.at("/spec/template/spec/volumes").valueStream())
              .anyMatch(volume -> DefinitionCopy.claimOf(volume).equals(name));
      default -> false;
    };
  }

  /** The pod of an event may be gone, so only its name is left. */
  private static boolean isLauncher(String pod, String copy) {
    String whole = "virt-launcher-" + copy + "-";
    String prefix = whole.substring(0, Math.min(whole.length(), MAX_POD_PREFIX));
    return pod.startsWith(prefix) && pod.substring(prefix.length()).matches("[a-z0-9]{5}");
  }

  /** A container that is killed for its memory leaves no event. */
  private Stream<Warning> exits(String copy) {
    return pods.stream()
        .filter(pod -> isLauncher(pod.at("/metadata/name").asText(), copy))
        .flatMap(pod -> pod.at("/status/containerStatuses").valueStream())
        .filter(container -> container.at("/state/terminated/exitCode").asInt() != 0)
        .map(container ->
            new Warning(
                "Pod",
                container.at("/state/terminated/reason").asText("Error"),
                "container %s exited with code %d"
                    .formatted(
                        container.path("name").asText(),
                        container.at("/state/terminated/exitCode").asInt())));
  }

  private Stream<Warning> conditions(String copy) {
    return vm(copy)
        .flatMap(vm -> vm.at("/status/conditions").valueStream())
        .filter(one -> one.path("status").asText().equals(PROBLEMS.get(one.path("type").asText())))
        .map(one -> warning("VirtualMachine", one));
  }

  private Stream<JsonNode> vm(String copy) {
    return vms.stream().filter(vm -> vm.at("/metadata/name").asText().equals(copy));
  }

  private static Warning warning(String kind, JsonNode source) {
    return new Warning(kind, source.path("reason").asText(), source.path("message").asText());
  }

  /** The scheduler writes its events through the newer API, which has other fields for times. */
  private static Instant time(JsonNode event) {
    return Stream.of("/series/lastObservedTime", "/lastTimestamp", "/eventTime")
        .flatMap(field -> parse(event.at(field).asText()).stream())
        .findFirst()
        .orElse(Instant.EPOCH);
  }

  private static Optional<Instant> parse(String text) {
    try {
      return Optional.of(Instant.parse(text));
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }

  private static Stream<Machine> machines(TestFailoverStatus status) {
    return Objects.requireNonNullElse(status.virtualMachines(), List.<Machine>of()).stream();
  }
}
