package io.siterecovery.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.siterecovery.agent.core.NodeReadiness.DesiredState;
import io.siterecovery.agent.core.NodeReadiness.Memory;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class NodeObjectTest {

    private static final JsonMapper JSON = new JsonMapper();

    /** The state of an agent that has just started. */
    private static final DesiredState UNKNOWN =
            new DesiredState(
                    true,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());

    @Test
    void a_node_without_taints_is_closed_with_one_of_ours() throws JsonProcessingException {
        NodeObject node = node("{}", "{}");
        assertPatch(
                node.patch(UNKNOWN, Set.of(), ""),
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
                node.patch(open(), Set.of(), ""),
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
                node(
                        "{\"annotations\": {\"siterecovery.trilio.io/drbd-primaries\": \"r0\"}}",
                        "{}");
        assertThat(node.patch(open("r0"), Set.of(), "")).isEmpty();
    }

    @Test
    void the_taint_and_an_annotation_tell_the_control_plane_what_it_has_to_release()
            throws JsonProcessingException {
        NodeObject node =
                node(
                        "{}",
                        """
                        {"taints": [
                          {"key": "siterecovery.trilio.io/not-ready", "effect": "NoSchedule"}]}
                        """);
        DesiredState held =
                new DesiredState(
                        true,
                        names("r0", "r1"),
                        names("r2"),
                        names("r3"),
                        names("r0"),
                        Optional.empty());
        String expected =
                """
                [{"op": "test", "path": "/metadata/resourceVersion", "value": "7"},
                 {"op": "add", "path": "/spec/taints", "value":
                    [{"key": "siterecovery.trilio.io/not-ready", "value": "unreleased",
                      "effect": "NoSchedule"}]},
                 {"op": "add", "path": "/metadata/annotations", "value":
                    {"siterecovery.trilio.io/drbd-primaries": "r0,r1",
                     "siterecovery.trilio.io/drbd-primaries-nearby": "r2",
                     "siterecovery.trilio.io/drbd-demoted": "r3",
                     "siterecovery.trilio.io/drbd-unreleased": "r0"}}]
                """;
        assertPatch(node.patch(held, Set.of(), ""), expected);
        NodeObject written =
                node(
                        """
                        {"annotations": {"siterecovery.trilio.io/drbd-primaries": "r0,r1",
                                         "siterecovery.trilio.io/drbd-primaries-nearby": "r2",
                                         "siterecovery.trilio.io/drbd-demoted": "r3",
                                         "siterecovery.trilio.io/drbd-unreleased": "r0"}}
                        """,
                        """
                        {"taints": [{"key": "siterecovery.trilio.io/not-ready",
                                     "value": "unreleased", "effect": "NoSchedule"}]}
                        """);
        assertThat(written.memory())
                .isEqualTo(
                        new Memory(Set.of("r0", "r1"), Set.of("r2"), Set.of("r3"), Set.of("r0")));
        assertThat(written.patch(held, Set.of(), "")).isEmpty();
        assertPatch(
                written.patch(UNKNOWN, Set.of(), ""),
                """
                [{"op": "test", "path": "/metadata/resourceVersion", "value": "7"},
                 {"op": "add", "path": "/spec/taints", "value":
                    [{"key": "siterecovery.trilio.io/not-ready", "effect": "NoSchedule"}]}]
                """);
    }

    @Test
    void the_memory_is_an_annotation_beside_those_of_others() throws JsonProcessingException {
        NodeObject node = node("{\"annotations\": {\"a\": \"b\"}}", "{}");
        assertPatch(
                node.patch(open("r0"), Set.of(), ""),
                """
                [{"op": "test", "path": "/metadata/resourceVersion", "value": "7"},
                 {"op": "add", "path": "/metadata/annotations", "value":
                    {"a": "b", "siterecovery.trilio.io/drbd-primaries": "r0"}}]
                """);
    }

    @Test
    void a_release_is_read_and_cleared_once_it_means_nothing_any_more()
            throws JsonProcessingException {
        NodeObject node =
                node(
                        """
                        {"annotations": {
                          "siterecovery.trilio.io/drbd-primaries": "r0, r1,",
                          "siterecovery.trilio.io/drbd-release": "r0,r7"}}
                        """,
                        "{}");
        assertThat(node.memory().own()).containsExactlyInAnyOrder("r0", "r1");
        assertThat(node.released()).containsExactly("r0", "r7");
        assertPatch(
                node.patch(open(), Set.of("r0"), ""),
                """
                [{"op": "test", "path": "/metadata/resourceVersion", "value": "7"},
                 {"op": "add", "path": "/metadata/annotations", "value":
                    {"siterecovery.trilio.io/drbd-release": "r0"}}]
                """);
    }

    private static DesiredState open(String... primaries) {
        return new DesiredState(
                false, names(primaries), names(), names(), names(), Optional.empty());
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
