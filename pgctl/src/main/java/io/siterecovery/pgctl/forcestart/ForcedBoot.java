package io.siterecovery.pgctl.forcestart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.BootOrder;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.Tolerations;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.ObjectEdits;
import io.siterecovery.pgctl.cluster.ObjectWatch;
import io.siterecovery.pgctl.cluster.Parallel;
import io.siterecovery.pgctl.resource.Group;
import io.siterecovery.pgctl.resource.GroupAtSite;
import io.siterecovery.pgctl.resource.GroupTokens;
import io.siterecovery.pgctl.resource.PowerEdits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Starts the VMs of one group in boot order, as the control plane would in an emergency. */
final class ForcedBoot {
  /** A VM whose guest never started has nothing to shut down. */
  private static final Duration HALT_TIMEOUT = Duration.ofSeconds(30);

  /**
   * @param failed for each VM that was started, why it is not running or not ready
   * @param halted the node of each failed VM that was halted again
   * @param waiting VMs that come after these in the boot order
   */
  record Result(
      ForceStartDecision decision,
      List<String> running,
      Map<String, String> failed,
      Map<String, String> halted,
      List<String> waiting) {}

  private final ApiServer api;
  private final ForceStartDecision decision;
  private final Group group;
  private final List<ProtectionGroupSpec.Member> members;
  private final BootOrder bootOrder;
  private final Duration timeout;

  /**
   * @param timeout for each VM that has no {@code startTimeoutSeconds}
   */
  ForcedBoot(ApiServer api, ForceStartDecision decision, Duration timeout) {
    this.api = api;
    this.decision = decision;
    this.group = decision.at().group();
    this.members = ResourceJson.spec(group.resource(), ProtectionGroupSpec.class).virtualMachines();
    this.bootOrder = BootOrder.of(members);
    this.timeout = timeout;
  }

  /** Freezes the group first, so that the control plane does not stop these VMs when it returns. */
  void writeTokens() {
    String token = GroupTokens.forcing(decision.at().newestToken().orElseThrow(), group).toString();
    List<String> starting = decision.vms(ForceStartDecision.Action.START);
    for (String vm : decision.takenOver()) {
      ObjectEdits.edit(
          api,
          path(vm),
          object -> {
            ObjectNode annotations =
                object.withObject("/metadata/annotations").put(ApiGroups.CLAIM, token);
            // Lets a rerun know that this VM still has to be started.
            if (starting.contains(vm) && GroupAtSite.isHalted(object)) {
              annotations.put(ApiGroups.POWER, "on");
            }
          },
          _ -> false);
    }
  }

  Result run() {
    List<String> left = new ArrayList<>(decision.vms(ForceStartDecision.Action.START));
    List<String> running = new ArrayList<>();
    Map<String, String> failed = new TreeMap<>();
    while (true) {
      Set<String> waiting =
          bootOrder.waitingToStart(vm -> !left.contains(vm) && !failed.containsKey(vm)).keySet();
      List<String> turn = left.stream().filter(vm -> !waiting.contains(vm)).toList();
      if (turn.isEmpty()) {
        return new Result(decision, running, failed, haltAgain(failed.keySet()), left);
      }
      left.removeAll(turn);
      List<Optional<String>> problems =
          Parallel.run(
              turn.stream()
                  .<Callable<Optional<String>>>map(vm -> () -> boot(vm, !left.isEmpty()))
                  .toList());
      for (int i = 0; i < turn.size(); i++) {
        String vm = turn.get(i);
        problems.get(i).ifPresentOrElse(why -> failed.put(vm, why), () -> running.add(vm));
      }
    }
  }

  /** Returns why the VM failed to start; empty on success. */
  private Optional<String> boot(String vm, boolean awaited) {
    try {
      ObjectEdits.edit(
          api,
          path(vm),
          ForcedBoot::start,
          refused -> refused.sentence().contains("fenced by Site Recovery"));
      return await(vm, awaited);
    } catch (Failure e) {
      return Optional.of(e.sentence());
    }
  }

  static void start(ObjectNode vm) {
    if (!GroupAtSite.isHalted(vm)) {
      return;
    }
    PowerEdits.start(vm);
    vm.withObject("/spec/template/spec")
        .set("tolerations", Tolerations.with(vm, Tolerations.DRBD_TAINTS));
  }

  /**
   * @param awaited whether other VMs wait for this one to become ready
   */
  private Optional<String> await(String vm, boolean awaited) {
    boolean byAgent = awaited && bootOrder.asksGuestAgent(vm);
    Predicate<JsonNode> up =
        object ->
            (awaited && !byAgent) ? object.at("/status/ready").asBoolean() : isRunning(object);
    ObjectWatch watch = new ObjectWatch(api, ResourceKind.VIRTUAL_MACHINE, group.namespace(), vm);
    Optional<JsonNode> observed =
        watch.until(
            up.or(object -> PowerEdits.problem(object).contains("quorum")), _ -> {}, timeout(vm));
    if (observed.filter(up).isEmpty()) {
      return Optional.of(PowerEdits.problem(api.get(path(vm))));
    }
    return !byAgent || agentConnects(vm)
        ? Optional.empty()
        : Optional.of("its guest agent has not connected");
  }

  private static boolean isRunning(JsonNode vm) {
    return vm.at("/status/printableStatus").asText().equals("Running");
  }

  /**
   * Halts VMs that were scheduled but failed to start. Such a VM could open its disk in the middle
   * of a forced promotion, which would leave the node Primary.
   *
   * @return their nodes
   */
  private Map<String, String> haltAgain(Set<String> failed) {
    Map<String, String> nodes = failed.isEmpty() ? new TreeMap<>() : nodes();
    nodes.keySet().retainAll(failed);
    nodes.keySet().forEach(vm -> halt(api, path(vm)));
    nodes
        .keySet()
        .removeIf(vm ->
            new ObjectWatch(api, ResourceKind.VIRTUAL_MACHINE, group.namespace(), vm)
                .until(
                    object ->
                        !GroupAtSite.isHalted(object)
                            || object.at("/status/printableStatus").asText().equals("Stopped"),
                    _ -> {},
                    HALT_TIMEOUT)
                .filter(object -> !GroupAtSite.isHalted(object))
                .isPresent());
    return nodes;
  }

  /** Cancels a pending start request first, because KubeVirt would undo the halt for it. */
  static void halt(ApiServer api, String path) {
    if (api.get(path).path("status").has("stateChangeRequests")) {
      ObjectEdits.edit(api, path + "/status", ForcedBoot::cancelStart, _ -> false);
    }
    ObjectEdits.edit(api, path, ForcedBoot::haltUnlessRunning, _ -> false);
  }

  private static void cancelStart(ObjectNode vm) {
    if (!isRunning(vm)) {
      vm.withObject("/status").remove("stateChangeRequests");
    }
  }

  static void haltUnlessRunning(ObjectNode vm) {
    if (!isRunning(vm) && !GroupAtSite.isHalted(vm)) {
      PowerEdits.halt(vm);
    }
  }

  /** The node of each VM's launcher pod. A VMI has none until its guest starts. */
  private Map<String, String> nodes() {
    Map<String, String> nodes = new TreeMap<>();
    String launchers =
        ApiServer.path(ResourceKind.POD, group.namespace())
            + "?labelSelector=kubevirt.io%3Dvirt-launcher";
    for (JsonNode pod : api.get(launchers).path("items")) {
      if (pod.at("/spec/nodeName").isTextual()) {
        nodes.put(
            pod.at("/metadata/ownerReferences/0/name").asText(), pod.at("/spec/nodeName").asText());
      }
    }
    return nodes;
  }

  private boolean agentConnects(String vm) {
    return new ObjectWatch(api, ResourceKind.VIRTUAL_MACHINE_INSTANCE, group.namespace(), vm)
        .until(
            instance ->
                instance
                    .at("/status/conditions")
                    .valueStream()
                    .anyMatch(c ->
                        c.path("type").asText().equals("AgentConnected")
                            && c.path("status").asText().equals("True")),
            _ -> {},
            timeout(vm))
        .isPresent();
  }

  private Duration timeout(String vm) {
    return members.stream()
        .filter(member -> member.name().equals(vm))
        .flatMap(member -> Stream.ofNullable(member.startTimeoutSeconds()))
        .map(Duration::ofSeconds)
        .findFirst()
        .orElse(timeout);
  }

  private String path(String vm) {
    return ApiServer.path(ResourceKind.VIRTUAL_MACHINE, group.namespace(), vm);
  }
}
