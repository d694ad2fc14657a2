package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ApiGroups;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that copies of a test failover have no parts of production, from the objects themselves.
 */
public final class CopyRules {

  /** Whether a test failover has made this object. */
  public static boolean isOfTest(JsonNode object) {
    return object.path("metadata").path("labels").has(ApiGroups.TEST_LABEL);
  }

  /** The fault of a copy's volume, if it is a disk of production. */
  public static Optional<String> disk(JsonNode volume, Set<String> production) {
    String handle = volume.at("/spec/csi/volumeHandle").asText();
    return production.contains(handle.split("/", 2)[0])
        ? Optional.of("is production's " + handle)
        : Optional.empty();
  }

  /**
   * A way from the copy of a VM out of its namespace, if there is one.
   *
   * @param policies all NetworkPolicies of the namespace
   */
  public static Optional<String> wayOut(JsonNode vm, Collection<JsonNode> policies) {
    JsonNode guest = vm.at("/spec/template/spec");
    for (JsonNode network : guest.path("networks")) {
      if (!network.has("pod")) {
        return Optional.of("is in the network " + network);
      }
    }
    for (JsonNode nic : guest.at("/domain/devices/interfaces")) {
      if (!nic.has("masquerade") || nic.has("macAddress")) {
        return Optional.of("is not hidden: " + nic);
      }
    }
    return policies.stream().anyMatch(CopyRules::isClosed)
        ? Optional.empty()
        : Optional.of("is in a namespace that is open");
  }

  static boolean isClosed(JsonNode policy) {
    JsonNode spec = policy.path("spec");
    return spec.path("podSelector").isEmpty()
        && spec.path("policyTypes").toString().equals("[\"Ingress\",\"Egress\"]")
        && spec.path("ingress").toString().equals("[{\"from\":[{\"podSelector\":{}}]}]")
        && spec.path("egress").toString().equals("[{\"to\":[{\"podSelector\":{}}]}]");
  }

  private CopyRules() {}
}
