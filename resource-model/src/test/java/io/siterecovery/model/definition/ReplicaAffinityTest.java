package io.siterecovery.model.definition;

import static io.siterecovery.model.ResourceKind.VIRTUAL_MACHINE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.definition.DefinitionCopy.Adaptation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaAffinityTest {

  private static final Map<String, Integer> NODES = Map.of("n1", 100, "n2", 25);

  /** What users write without expressing a preference. Charts often leave an empty field. */
  static List<String> guests() {
    return List.of(
        "{}",
        "{'affinity': {}}",
        "{'affinity': {'nodeAffinity': {}}}",
        "{'affinity': {'nodeAffinity': {'requiredDuringSchedulingIgnoredDuringExecution': {'nodeSelectorTerms': [{}]}}}}",
        "{'affinity': {'podAntiAffinity': {'requiredDuringSchedulingIgnoredDuringExecution': [{}]}}}",
        "{'topologySpreadConstraints': [{'whenUnsatisfiable': 'DoNotSchedule'}]}");
  }

  @Test
  void a_term_names_one_node_as_kubernetes_demands_of_a_field_selector() {
    assertThat(preferring(vm("{}"), Map.of("n1", 100)))
        .isEqualTo(
            vm(
                """
                {'affinity': {'nodeAffinity': {'preferredDuringSchedulingIgnoredDuringExecution': [
                  {'weight': 100, 'preference': {
                    'matchExpressions': [{'key': 'siterecovery.trilio.io/replica-affinity', 'operator': 'NotIn', 'values': ['affinity']}],
                    'matchFields': [{'key': 'metadata.name', 'operator': 'In', 'values': ['n1']}]}}]}}}
                """));
  }

  @ParameterizedTest
  @MethodSource("guests")
  void the_terms_change_no_digest_reach_no_copy_and_leave_no_trace(String guest) {
    ObjectNode released = vm(guest);
    ObjectNode placed = preferring(preferring(released, Map.of("n3", 100)), NODES);

    assertThat(ReplicaAffinity.weights(placed)).isEqualTo(NODES);
    assertThat(ReplicaAffinity.hasOwnPreferences(placed)).isFalse();
    assertThat(ReplicaAffinity.patch(placed, NODES)).isEmpty();
    assertThat(DefinitionCopy.digest(VIRTUAL_MACHINE, placed))
        .isEqualTo(DefinitionCopy.digest(VIRTUAL_MACHINE, released));
    assertThat(DefinitionCopy.formerDigests(VIRTUAL_MACHINE, placed))
        .isEqualTo(DefinitionCopy.formerDigests(VIRTUAL_MACHINE, released));
    assertThat(DefinitionCopy.of(VIRTUAL_MACHINE, placed, Adaptation.NONE).at("/spec/template"))
        .isEqualTo(released.at("/spec/template"));
    assertThat(preferring(placed, Map.of())).isEqualTo(released);
  }

  @ParameterizedTest
  @MethodSource("guests")
  void a_synced_edit_arrives_and_keeps_the_terms(String before) {
    for (String after : guests()) {
      ObjectNode found = preferring(vm(before), NODES);
      ObjectNode wanted = DefinitionCopy.of(VIRTUAL_MACHINE, vm(after), Adaptation.NONE);
      ObjectNode patch = Difference.patch(wanted, DefinitionCopy.asItIs(VIRTUAL_MACHINE, found));
      ReplicaAffinity.keep(patch, wanted, found);
      ObjectNode synced = merged(found, patch);

      assertThat(ReplicaAffinity.weights(synced)).as(after).isEqualTo(NODES);
      assertThat(DefinitionCopy.asItIs(VIRTUAL_MACHINE, synced)).as(after).isEqualTo(wanted);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'affinity': {'nodeAffinity': {'preferredDuringSchedulingIgnoredDuringExecution': [{'weight': 1}]}}}",
        "{'affinity': {'podAffinity': {'preferredDuringSchedulingIgnoredDuringExecution': [{'weight': 1}]}}}",
        "{'affinity': {'podAntiAffinity': {'preferredDuringSchedulingIgnoredDuringExecution': [{'weight': 1}]}}}",
        "{'topologySpreadConstraints': [{'whenUnsatisfiable': 'ScheduleAnyway'}]}"
      })
  void a_vm_with_preferences_of_its_own_is_left_alone(String guest) {
    assertThat(ReplicaAffinity.hasOwnPreferences(vm(guest))).isTrue();
    assertThat(ReplicaAffinity.patch(vm(guest), NODES)).isEmpty();
  }

  @Test
  void a_term_that_a_user_appends_stays_and_ours_go() {
    String terms =
        "/spec/template/spec/affinity/nodeAffinity/preferredDuringSchedulingIgnoredDuringExecution";
    ObjectNode edited = preferring(vm("{}"), NODES);
    edited.withArray(terms).addObject().put("weight", 7);

    assertThat(preferring(edited, NODES).at(terms)).hasToString("[{\"weight\":7}]");
  }

  private static ObjectNode preferring(ObjectNode vm, Map<String, Integer> weights) {
    return merged(vm, ReplicaAffinity.patch(vm, weights));
  }

  /** RFC 7386. */
  private static ObjectNode merged(JsonNode target, JsonNode patch) {
    ObjectNode result =
        target instanceof ObjectNode object
            ? object.deepCopy()
            : ResourceJson.mapper().createObjectNode();
    for (Map.Entry<String, JsonNode> field : patch.properties()) {
      JsonNode value = field.getValue();
      if (value.isNull()) {
        result.remove(field.getKey());
      } else {
        result.set(
            field.getKey(), value.isObject() ? merged(result.path(field.getKey()), value) : value);
      }
    }
    return result;
  }

  private static ObjectNode vm(String guest) {
    String vm = "{'metadata': {'name': 'vm'}, 'spec': {'running': true, 'template': {'spec': %s}}}";
    try {
      return (ObjectNode)
          ResourceJson.mapper().readTree(vm.replace("%s", guest).replace('\'', '"'));
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e);
    }
  }
}
