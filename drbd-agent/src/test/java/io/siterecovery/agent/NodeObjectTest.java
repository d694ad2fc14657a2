package io.siterecovery.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.siterecovery.agent.core.NodeReadiness.DesiredState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class NodeObjectTest {

  private static final JsonMapper JSON = new JsonMapper();

  /** The state of an agent that has just started. */
  private static final DesiredState UNKNOWN =
      new DesiredState(true, Optional.empty(), Optional.empty(), Optional.empty());

  @Test
  void a_node_without_taints_is_closed_with_one_of_ours() throws JsonProcessingException {
    NodeObject node = node("{}", "{}");
    assertPatch(
        node.patch(UNKNOWN, ""),
        """
        [{"op": "test", "path": "/metadata/resourceVersion", "value": "7"},
         {"op": "add", "path": "/spec/taints", "value":
            [{"key": "siterecovery.trilio.io/not-ready", "effect": "NoSchedule"}]}]
        """);
  }

  @Test
  void taints_of_others_stay_as_they_are() throws JsonProcessingException {
    NodeObject node =
        node(
            "{}",
            """
            {"taints": [
              {"key": "drbd.linbit.com/lost-quorum", "effect": "NoSchedule",
               "timeAdded": "2026-11-20T22:50:00Z"},
              {"key": "siterecovery.trilio.io/not-ready", "effect": "NoSchedule"},
              {"key": "siterecovery.trilio.io/not-ready", "effect": "NoExecute",
               "value": "by hand"}]}
            """);
    assertThat(node.tainted()).isTrue();
    assertPatch(
        node.patch(open(), ""),
        """
        [{"op": "test", "path": "/metadata/resourceVersion", "value": "7"},
         {"op": "add", "path": "/spec/taints", "value": [
            {"key": "drbd.linbit.com/lost-quorum", "effect": "NoSchedule",
             "timeAdded": "2026-11-20T22:50:00Z"},
            {"key": "siterecovery.trilio.io/not-ready", "effect": "NoExecute",
             "value": "by hand"}]}]
        """);
  }

  @Test
  void an_unchanged_node_is_not_patched() throws JsonProcessingException {
    NodeObject node =
        node("{\"annotations\": {\"siterecovery.trilio.io/drbd-primaries\": \"r0\"}}", "{}");
    assertThat(node.patch(open("r0"), "")).isEmpty();
  }

  @Test
  void a_tainted_node_is_not_patched_while_its_state_is_unknown() throws JsonProcessingException {
    NodeObject node =
        node(
            """
            {"annotations": {"siterecovery.trilio.io/drbd-primaries": "r0, r1,"}}
            """,
            """
            {"taints": [{"key": "siterecovery.trilio.io/not-ready", "effect": "NoSchedule"}]}
            """);
    assertThat(node.primaries()).containsExactly("r0", "r1");
    assertThat(node.patch(UNKNOWN, "boot-2")).isEmpty();
  }

  @Test
  void the_memory_is_an_annotation_beside_those_of_others() throws JsonProcessingException {
    NodeObject node = node("{\"annotations\": {\"a\": \"b\"}}", "{}");
    assertPatch(
        node.patch(open("r0"), ""),
        """
        [{"op": "test", "path": "/metadata/resourceVersion", "value": "7"},
         {"op": "add", "path": "/metadata/annotations", "value":
            {"a": "b", "siterecovery.trilio.io/drbd-primaries": "r0"}}]
        """);
  }

  @Test
  void a_release_of_this_boot_stays() throws JsonProcessingException {
    String expected =
        """
        [{"op": "test", "path": "/metadata/resourceVersion", "value": "7"},
         {"op": "add", "path": "/metadata/annotations", "value":
            {"siterecovery.trilio.io/drbd-release": "boot-2"}}]
        """;
    assertThat(released("boot-7 boot-2").released("boot-2", true)).containsExactly("*");
    assertPatch(released("boot-7 boot-2").patch(UNKNOWN, "boot-2"), expected);
  }

  @Test
  void a_release_that_may_be_older_than_the_boot_is_removed() throws JsonProcessingException {
    assertThat(released("r0,r7").released("boot-2", false)).containsExactly("r0", "r7");
    for (String stale : List.of("*", "r0,r7", "boot-1")) {
      assertThat(released(stale).released("boot-2", true)).isEmpty();
      assertPatch(
          released(stale).patch(UNKNOWN, "boot-2"),
          """
          [{"op": "test", "path": "/metadata/resourceVersion", "value": "7"},
           {"op": "add", "path": "/metadata/annotations", "value": {}}]
          """);
    }
  }

  private static NodeObject released(String value) throws JsonProcessingException {
    return node(
        "{\"annotations\": {\"siterecovery.trilio.io/drbd-release\": \"" + value + "\"}}",
        "{\"taints\": [{\"key\": \"siterecovery.trilio.io/not-ready\", \"effect\": \"NoSchedule\"}]}");
  }

  private static DesiredState open(String... primaries) {
    return new DesiredState(false, names(primaries), names(), Optional.empty());
  }

  private static Optional<Set<String>> names(String... names) {
    return Optional.of(new TreeSet<>(Set.of(names)));
  }

  private static NodeObject node(String metadata, String spec) throws JsonProcessingException {
    var json = JSON.createObjectNode();
    json.set("metadata", JSON.readTree(metadata));
    json.withObject("metadata").put("resourceVersion", "7");
    json.set("spec", JSON.readTree(spec));
    return new NodeObject(json);
  }

  private static void assertPatch(Optional<?> patch, String expected)
      throws JsonProcessingException {
    assertThat(patch.isPresent()).isTrue();
    assertThat((Object) patch.get()).isEqualTo(JSON.readTree(expected));
  }
}
