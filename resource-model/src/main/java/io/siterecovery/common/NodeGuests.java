package io.siterecovery.common;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.Availability;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.UserText;
import io.siterecovery.model.definition.RunStrategy;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which groups could lose writes if a dead node released its VMs. Pure.
 *
 * <p>A status that reports no risk proves nothing: it stays as it is when the control plane or
 * Kafka stops, and a group may have none. So the API server's own objects say which VMs could
 * start. For each of those, a status that the control plane has confirmed within the last minute
 * must say that the VM is down, and that it can restart at its site.
 *
 * @param vms the site's VirtualMachines, by {@code <namespace>/<name>}
 * @param instances its VirtualMachineInstances, likewise
 */
public record NodeGuests(
    String node, Map<String, JsonNode> vms, Map<String, JsonNode> instances, Instant now) {

  /** A group with one of these findings reports nothing about its nodes, and may start any VM. */
  private static final Set<String> NOT_EVALUATED = Set.of("InOperation", DirectRelease.FROZEN);

  /**
   * A group whose VMs must not restart without consent.
   *
   * @param group as {@code <namespace>/<name>}
   * @param why a sentence that names the group
   */
  public record Risk(String group, String why) {}

  static NodeGuests of(String node, JsonNode vms, JsonNode instances, Instant now) {
    return new NodeGuests(node, byId(vms), byId(instances), now);
  }

  private static Map<String, JsonNode> byId(JsonNode objects) {
    return objects.valueStream().collect(Collectors.toMap(NodeGuests::id, object -> object));
  }

  /** Empty only if none of the group's VMs would start, or they would start with all writes. */
  Optional<Risk> risk(JsonNode group) {
    return group
        .at("/status/findings")
        .valueStream()
        .flatMap(finding -> reported(id(group), finding).stream())
        .findFirst()
        .or(() -> unconfirmed(group))
        .map(why -> new Risk(id(group), UserText.line(why)));
  }

  private Optional<String> reported(String group, JsonNode finding) {
    String reason = finding.path("reason").asText();
    if (NOT_EVALUATED.contains(reason)) {
      return Optional.of(
          "%s is %s, so it is not known whether it has VMs on %s that could lose writes"
              .formatted(
                  group,
                  reason.equals(DirectRelease.FROZEN) ? "frozen" : "in a failover or a repair",
                  node));
    }
    if (!isAboutNode(finding) || advisesRestart(finding)) {
      return Optional.empty();
    }
    return Optional.of(
        finding
            .path("details")
            .valueStream()
            .map(JsonNode::asText)
            .filter(line -> line.startsWith(group + " "))
            .findFirst()
            .orElse(group + " cannot restart at its site"));
  }

  private Optional<String> unconfirmed(JsonNode group) {
    String namespace = group.at("/metadata/namespace").asText() + "/";
    boolean isAdvised = group.at("/status/findings").valueStream().anyMatch(this::isAboutNode);
    boolean isCurrent = isCurrent(group);
    List<String> doubted =
        Stream.of("/spec/virtualMachines", "/status/virtualMachines")
            .flatMap(list -> group.at(list).valueStream())
            .map(member -> member.path("name").asText())
            .distinct()
            .filter(vm -> mayStart(namespace + vm))
            .filter(
                vm -> !(isCurrent && isDown(group, vm) && (isAdvised || !isOnNode(namespace + vm))))
            .toList();
    return doubted.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s has no current status that says whether %s would restart with all writes"
                .formatted(id(group), UserText.names(doubted, vm -> vm)));
  }

  /** A VM that does not run yet may be waiting for a disk that is attached to the dead node. */
  private boolean mayStart(String id) {
    JsonNode vm = vms.get(id);
    if (vm == null || (SiteVms.isHalted(vm) && vm.at("/status/stateChangeRequests").isEmpty())) {
      return false;
    }
    JsonNode instance = instances.get(id);
    if (instance == null || SiteVms.isFinal(instance)) {
      String strategy = vm.at("/spec/runStrategy").asText(RunStrategy.ALWAYS);
      return strategy.equals(RunStrategy.ALWAYS)
          || (strategy.equals(RunStrategy.RERUN_ON_FAILURE)
              && instance != null
              && isIn(instance, "Failed"));
    }
    return isOnNode(id) || !isIn(instance, "Running");
  }

  private boolean isOnNode(String id) {
    JsonNode instance = instances.get(id);
    return instance != null
        && !SiteVms.isFinal(instance)
        && instance.at("/status/nodeName").asText().equals(node);
  }

  /** A time in the future comes from a wrong clock, and would stay current for too long. */
  private boolean isCurrent(JsonNode group) {
    try {
      Instant reportedAt = Instant.parse(group.at("/status/reportedAt").asText());
      return Duration.between(reportedAt, now).abs().compareTo(ProtectionZoneStatus.STALE_AFTER)
              <= 0
          && group.at("/status/observedGeneration").asLong(-1)
              == group.at("/metadata/generation").asLong();
    } catch (DateTimeParseException absent) {
      return false;
    }
  }

  private static boolean isDown(JsonNode group, String vm) {
    return group
        .at("/status/virtualMachines")
        .valueStream()
        .filter(member -> member.path("name").asText().equals(vm))
        .anyMatch(
            member -> member.path("availability").asText().equals(Availability.DOWN.toString()));
  }

  private boolean isAboutNode(JsonNode finding) {
    return finding.path("reason").asText().equals("HostLost")
        && finding.at("/about/name").asText().equals(node);
  }

  /**
   * The action names the node's site, and the one where the VMs should start. If there is none that
   * can take them, there is no action.
   */
  private static boolean advisesRestart(JsonNode finding) {
    JsonNode action = finding.path("action");
    return action.has("target") && action.get("target").equals(action.get("name"));
  }

  private static boolean isIn(JsonNode instance, String phase) {
    return instance.at("/status/phase").asText().equals(phase);
  }

  private static String id(JsonNode object) {
    return object.at("/metadata/namespace").asText() + "/" + object.at("/metadata/name").asText();
  }
}
