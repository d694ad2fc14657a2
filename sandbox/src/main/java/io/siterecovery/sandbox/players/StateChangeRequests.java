package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.node.NullNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The queue of start and stop requests in the status of a VM. KubeVirt acts on the first entry
 * only, and keeps it until it has been carried out.
 */
record StateChangeRequests(List<Map<String, String>> entries) {

  static final Map<String, String> START = Map.of("action", "Start");

  static Map<String, String> stop(GenericKubernetesResource vmi) {
    return Map.of("action", "Stop", "uid", vmi.getMetadata().getUid());
  }

  static StateChangeRequests of(GenericKubernetesResource vm) {
    List<Map<String, String>> entries = vm.get("status", "stateChangeRequests");
    return new StateChangeRequests(entries == null ? List.of() : entries);
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  boolean startsNext() {
    return !isEmpty() && "Start".equals(entries.getFirst().get("action"));
  }

  boolean stopsNext(GenericKubernetesResource vmi) {
    return !isEmpty() && entries.getFirst().equals(stop(vmi));
  }

  /** Whether the first request has been carried out. A start needs a VMI, not a running guest. */
  boolean isFirstDone(Optional<GenericKubernetesResource> vmi) {
    return startsNext()
        ? vmi.filter(v -> !KubeVirt.isFinal(v) && !KubeVirt.isDeleting(v)).isPresent()
        : !isEmpty() && vmi.filter(this::stopsNext).isEmpty();
  }

  /** The part of a merge patch of the status that replaces the queue. */
  static Map<String, Object> field(List<Map<String, String>> entries) {
    Map<String, Object> status = new HashMap<>();
    status.put("stateChangeRequests", entries.isEmpty() ? NullNode.getInstance() : entries);
    return status;
  }
}
