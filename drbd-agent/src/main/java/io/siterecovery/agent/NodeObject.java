package io.siterecovery.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.agent.core.NodeReadiness.DesiredState;
import io.siterecovery.agent.core.NodeReadiness.Memory;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The agent's Kubernetes Node as it was read, and the patch that changes it. Other taints and
 * annotations stay unchanged. The write fails if the node has changed in between.
 */
record NodeObject(JsonNode json) {

    static final String TAINT = "siterecovery.trilio.io/not-ready";
    static final String PRIMARIES = "siterecovery.trilio.io/drbd-primaries";
    static final String NEARBY = "siterecovery.trilio.io/drbd-primaries-nearby";
    static final String DEMOTED = "siterecovery.trilio.io/drbd-demoted";
    static final String RELEASE = "siterecovery.trilio.io/drbd-release";
    static final String UNRELEASED = "siterecovery.trilio.io/drbd-unreleased";

    /** The boot ID of the node when the agent last removed the taint. */
    static final String UNTAINTED_BOOT = "siterecovery.trilio.io/drbd-opened-boot";

    /** The taint's value while the control plane has to release resources. */
    static final String AWAITS_RELEASE = "unreleased";

    private static final String NO_SCHEDULE = "NoSchedule";

    /** The state that a previous run of the agent stored in annotations. */
    Memory memory() {
        return new Memory(
                names(annotation(PRIMARIES)),
                names(annotation(NEARBY)),
                names(annotation(DEMOTED)),
                names(annotation(UNRELEASED)));
    }

    /** Resources that the control plane or a user released; {@code *} for all. */
    Set<String> released() {
        return names(annotation(RELEASE));
    }

    /**
     * Whether the node has rebooted since the taint was last removed. False if no boot ID is
     * recorded.
     */
    boolean hasRebooted(String bootId) {
        return !bootId.isEmpty()
                && !annotation(UNTAINTED_BOOT).isEmpty()
                && !annotation(UNTAINTED_BOOT).equals(bootId);
    }

    /** Whether the agent has removed the taint during the boot that the kubelet reports. */
    boolean isOpenSinceBoot() {
        return !tainted()
                && !annotation(UNTAINTED_BOOT).isEmpty()
                && annotation(UNTAINTED_BOOT).equals(json.at("/status/nodeInfo/bootID").asText());
    }

    String uid() {
        return json.at("/metadata/uid").asText("");
    }

    boolean tainted() {
        return value().isPresent();
    }

    /** The value of our taint; absent without the taint. */
    private Optional<String> value() {
        for (JsonNode taint : json.at("/spec/taints")) {
            if (isOurs(taint)) {
                return Optional.of(taint.path("value").asText(""));
            }
        }
        return Optional.empty();
    }

    /**
     * The JSON patch for the desired state; empty if nothing has to change.
     *
     * @param held resources for which a release still has an effect
     */
    Optional<ArrayNode> patch(DesiredState wish, Set<String> held, String bootId) {
        Optional<String> value =
                !wish.tainted()
                        ? Optional.empty()
                        : wish.unreleased().orElse(Set.of()).isEmpty()
                                ? Optional.of("")
                                : Optional.of(AWAITS_RELEASE);
        ArrayNode operations = JsonNodeFactory.instance.arrayNode();
        operation(operations, "test", "/metadata/resourceVersion")
                .set("value", json.at("/metadata/resourceVersion"));
        if (!value.equals(value())) {
            operation(operations, "add", "/spec/taints").set("value", taints(value));
        }
        ObjectNode annotations = annotations();
        wish.primaries().ifPresent(names -> annotate(annotations, PRIMARIES, names));
        wish.nearby().ifPresent(names -> annotate(annotations, NEARBY, names));
        wish.demoted().ifPresent(names -> annotate(annotations, DEMOTED, names));
        wish.unreleased().ifPresent(names -> annotate(annotations, UNRELEASED, names));
        if (!wish.tainted() && !bootId.isEmpty()) {
            annotations.put(UNTAINTED_BOOT, bootId);
        }
        Set<String> meaningful = released();
        if (meaningful.removeIf(
                name -> !held.contains(name) && (!name.equals("*") || held.isEmpty()))) {
            annotate(annotations, RELEASE, meaningful);
        }
        if (!annotations.equals(annotations())) {
            operation(operations, "add", "/metadata/annotations").set("value", annotations);
        }
        return operations.size() > 1 ? Optional.of(operations) : Optional.empty();
    }

    private ArrayNode taints(Optional<String> value) {
        ArrayNode taints = JsonNodeFactory.instance.arrayNode();
        for (JsonNode taint : json.at("/spec/taints")) {
            if (!isOurs(taint)) {
                taints.add(taint);
            }
        }
        if (value.isPresent()) {
            ObjectNode taint = taints.addObject().put("key", TAINT);
            if (!value.get().isEmpty()) {
                taint.put("value", value.get());
            }
            taint.put("effect", NO_SCHEDULE);
        }
        return taints;
    }

    private ObjectNode annotations() {
        return json.at("/metadata/annotations") instanceof ObjectNode annotations
                ? annotations.deepCopy()
                : JsonNodeFactory.instance.objectNode();
    }

    private static void annotate(ObjectNode annotations, String key, Set<String> names) {
        if (names.isEmpty()) {
            annotations.remove(key);
        } else {
            annotations.put(key, String.join(",", names));
        }
    }

    private String annotation(String key) {
        return json.path("metadata").path("annotations").path(key).asText("");
    }

    private static ObjectNode operation(ArrayNode operations, String op, String path) {
        return operations.addObject().put("op", op).put("path", path);
    }

    private static boolean isOurs(JsonNode taint) {
        return taint.path("key").asText("").equals(TAINT)
                && taint.path("effect").asText("").equals(NO_SCHEDULE);
    }

    private static Set<String> names(String text) {
        Set<String> names = new TreeSet<>();
        for (String name : text.split(",", -1)) {
            if (!name.isBlank()) {
                names.add(name.strip());
            }
        }
        return names;
    }
}
