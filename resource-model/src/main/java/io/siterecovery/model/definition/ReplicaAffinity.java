package io.siterecovery.model.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The terms of a VM's preferred node affinity that name the nodes with its replicas. They belong to
 * one site and are no part of the VM's definition: without them, the VM is exactly as its user
 * wrote it.
 */
public final class ReplicaAffinity {

  /**
   * Marks a term as ours, in an expression that every node satisfies. The expression's value is the
   * outermost field that was added for the term, so that a user's {@code affinity: {}} is still
   * there when the term is gone.
   */
  private static final String MARK = ApiGroups.PREFIX + "replica-affinity";

  private static final String GUEST = "/spec/template/spec";
  private static final String AFFINITY = "affinity";
  private static final String OF_NODES = "nodeAffinity";
  private static final String PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";

  /** The weight of each node that our terms name. */
  public static Map<String, Integer> weights(JsonNode vm) {
    Map<String, Integer> weights = new TreeMap<>();
    for (JsonNode term : preferred(vm, OF_NODES)) {
      if (isOurs(term)) {
        weights.put(
            term.at("/preference/matchFields/0/values/0").asText(), term.path("weight").asInt());
      }
    }
    return weights;
  }

  /**
   * Whether the user has given the VM scheduling preferences. The scheduler scales each kind of
   * preference to the same range, so ours could outvote them whatever its weight.
   */
  public static boolean hasOwnPreferences(JsonNode vm) {
    return preferred(vm, OF_NODES).valueStream().anyMatch(term -> !isOurs(term))
        || !preferred(vm, "podAffinity").isEmpty()
        || !preferred(vm, "podAntiAffinity").isEmpty()
        || vm.at(GUEST + "/topologySpreadConstraints")
            .valueStream()
            .anyMatch(c -> c.path("whenUnsatisfiable").asText().equals("ScheduleAnyway"));
  }

  /**
   * The merge patch after which the VM prefers exactly these nodes; empty if it does already.
   *
   * @param weights from 1 to 100, by node
   */
  public static ObjectNode patch(JsonNode vm, Map<String, Integer> weights) {
    ObjectNode wanted = vm.deepCopy();
    removeFrom(wanted);
    addTo(wanted, weights);
    return Difference.patch(wanted, vm);
  }

  /**
   * Makes a patch that was computed between two definitions leave the terms of the patched VM in
   * place.
   *
   * @param wanted the definition that the VM gets
   * @param found the VM with its terms
   */
  public static void keep(ObjectNode patch, ObjectNode wanted, JsonNode found) {
    if (patch.at(GUEST) instanceof ObjectNode guest && guest.has(AFFINITY)) {
      ObjectNode whole = wanted.deepCopy();
      addTo(whole, weights(found));
      JsonNode change = Difference.patch(whole.at(GUEST), found.at(GUEST)).get(AFFINITY);
      if (change == null) {
        guest.remove(AFFINITY);
      } else {
        guest.set(AFFINITY, change);
      }
    }
  }

  static void removeFrom(ObjectNode vm) {
    if (!(preferred(vm, OF_NODES) instanceof ArrayNode terms)) {
      return;
    }
    List<JsonNode> ours = terms.valueStream().filter(ReplicaAffinity::isOurs).toList();
    if (ours.isEmpty()) {
      return;
    }
    terms.removeIf(ReplicaAffinity::isOurs);
    String added = ours.getFirst().at("/preference/matchExpressions/0/values/0").asText();
    ObjectNode guest = vm.withObject(GUEST);
    ObjectNode affinity = guest.withObjectProperty(AFFINITY);
    ObjectNode ofNodes = affinity.withObjectProperty(OF_NODES);
    if (terms.isEmpty()) {
      ofNodes.remove(PREFERRED);
    }
    if (ofNodes.isEmpty() && !added.equals(PREFERRED)) {
      affinity.remove(OF_NODES);
    }
    if (affinity.isEmpty() && added.equals(AFFINITY)) {
      guest.remove(AFFINITY);
    }
  }

  private static void addTo(ObjectNode vm, Map<String, Integer> weights) {
    if (weights.isEmpty() || hasOwnPreferences(vm)) {
      return;
    }
    ObjectNode guest = vm.withObject(GUEST);
    String added =
        !guest.hasNonNull(AFFINITY)
            ? AFFINITY
            : guest.get(AFFINITY).hasNonNull(OF_NODES) ? PREFERRED : OF_NODES;
    ArrayNode terms =
        guest.withObjectProperty(AFFINITY).withObjectProperty(OF_NODES).putArray(PREFERRED);
    new TreeMap<>(weights)
        .forEach((node, weight) -> {
          ObjectNode preference = terms.addObject().put("weight", weight).putObject("preference");
          preference.putArray("matchExpressions").add(rule(MARK, "NotIn", added));
          // The label kubernetes.io/hostname can differ from the node's name.
          preference.putArray("matchFields").add(rule("metadata.name", "In", node));
        });
  }

  private static ObjectNode rule(String key, String operator, String value) {
    ObjectNode rule = JsonNodeFactory.instance.objectNode();
    rule.put("key", key).put("operator", operator).putArray("values").add(value);
    return rule;
  }

  private static JsonNode preferred(JsonNode vm, String kind) {
    return vm.at(GUEST).path(AFFINITY).path(kind).path(PREFERRED);
  }

  private static boolean isOurs(JsonNode term) {
    return term.at("/preference/matchExpressions/0/key").asText().equals(MARK);
  }

  private ReplicaAffinity() {}
}
