package io.siterecovery.failover.core.plan.hook;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.core.network.NetworkPolicy;
import io.siterecovery.failover.core.network.PodSelection;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.plan.model.Hook;
import io.siterecovery.failover.core.plan.model.Steps;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.VmSelector;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the NetworkPolicies that block an http or probe hook. It reports only what is certain from
 * them: the addresses of pods and URLs are not known in advance.
 *
 * <p>Site Recovery never opens a policy itself, because a plan's author may have no right to do so.
 */
public record HookTraffic(Hook hook, List<NetworkPolicy> policies) {
  /** OpenShift's DNS pods listen on 5353. */
  private static final Set<String> DNS_PORTS = Set.of("53", "5353", "dns", "dns-tcp");

  /**
   * @param vm that a probe checks, if the site has it
   */
  public Optional<String> warning(ClusterId site, Optional<JsonNode> vm) {
    String type = Hook.type(hook.step());
    JsonNode pod = PodSelection.labelsOfHook(type);
    return blocking(pod, NetworkPolicy.EGRESS, this::mayOpenPort)
        .or(() ->
            vm.map(PodSelection::labelsOf)
                .flatMap(labels ->
                    blocking(
                        labels,
                        NetworkPolicy.INGRESS,
                        rule -> mayOpenPort(rule) && mayAdmit(rule, pod))))
        .map(policy ->
            "NetworkPolicy %s/%s on %s blocks step %s. Allow the pods with the label %s=%s, as deploy/hooks/network-policy.yaml does"
                .formatted(
                    Hook.object(hook.step()).namespace(),
                    policy.name(),
                    site,
                    hook.step().name(),
                    ApiGroups.HOOK_LABEL,
                    type))
        .map(Steps::shortened);
  }

  private Optional<NetworkPolicy> blocking(
      JsonNode labels, String direction, Predicate<JsonNode> mayAllow) {
    List<NetworkPolicy> isolating =
        policies.stream().filter(policy -> policy.isolates(labels, direction)).toList();
    return isolating.stream()
            .flatMap(policy -> policy.rules(direction).valueStream())
            .anyMatch(mayAllow)
        ? Optional.empty()
        : isolating.stream().findFirst();
  }

  private boolean mayOpenPort(JsonNode rule) {
    return rule.path("ports").isEmpty()
        || rule.path("ports")
            .valueStream()
            .filter(range -> range.path("protocol").asText("TCP").equals("TCP"))
            .anyMatch(this::mayCover);
  }

  private boolean mayCover(JsonNode range) {
    JsonNode first = range.path("port");
    var probe = hook.step().probe();
    if (probe == null || !first.isNumber()) {
      return range.has("endPort") || !DNS_PORTS.contains(first.asText());
    }
    int port =
        probe.tcp() != null ? probe.tcp().port() : Objects.requireNonNull(probe.http()).port();
    return first.asInt() <= port && port <= range.path("endPort").asInt(first.asInt());
  }

  private static boolean mayAdmit(JsonNode rule, JsonNode pod) {
    return rule.path("from").isEmpty()
        || rule.path("from")
            .valueStream()
            .anyMatch(peer -> VmSelector.matches(peer.path("podSelector"), pod));
  }
}
