package io.siterecovery.sitemanager;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reduces an object to the fields that the console displays, so that a page with 1,000 groups loads
 * quickly.
 */
final class ConsoleObject {

    /** A Failover on a workload cluster is a request. Its operation is on the quorum cluster. */
    private static final String QUORUM = "quorum";

    private static final Set<String> KINDS =
            Set.of(
                    "Cluster",
                    "Failover",
                    "ProtectionGroup",
                    "ProtectionRequest",
                    "ProtectionZone",
                    "TestFailover",
                    "VirtualMachine");

    private static final List<String> ANNOTATIONS = List.of("siterecovery.trilio.io/cordoned");

    private static final List<String> GROUP =
            List.of("activeCluster", "replication", "replicationHealth", "dataAtRisk");

    /** An object's JSON; empty if the console does not display it, or if it was removed. */
    static Optional<String> of(String cluster, String kind, JsonObject resource) {
        JsonObject object = resource.getJsonObject("object");
        if (object == null
                || !KINDS.contains(kind)
                || (kind.equals("Failover") && !cluster.equals(QUORUM))) {
            return Optional.empty();
        }
        JsonObject shown =
                kind.equals("ProtectionGroup")
                        ? group(String.valueOf(resource.getString("namespace")), object)
                        : other(object);
        return Optional.of(shown.encode());
    }

    private static JsonObject other(JsonObject object) {
        JsonObject shown = object.copy();
        JsonObject meta = shown.getJsonObject("meta");
        if (meta != null) {
            JsonObject annotations = part(meta, "annotations");
            JsonObject rest = some(meta, List.of("uid", "createdAt"));
            for (String name : ANNOTATIONS) {
                if (annotations.containsKey(name)) {
                    rest.put(name.substring(name.indexOf('/') + 1), annotations.getValue(name));
                }
            }
            shown.put("meta", rest);
        }
        shown.remove("finalizers");
        return shown;
    }

    /** The console may display 1,000 groups, so each is flattened to a few short fields. */
    private static JsonObject group(String namespace, JsonObject object) {
        JsonObject spec = part(object, "spec");
        JsonObject status = part(object, "status");
        JsonObject shown = some(status, GROUP);
        Object priority = spec.getValue("priority");
        if (priority != null) {
            shown.put("priority", priority);
        }
        JsonArray machines = new JsonArray();
        for (JsonObject vm : list(spec, "virtualMachines")) {
            String of = vm.getString("namespace", namespace);
            String name = vm.getString("name");
            machines.add(of.equals(namespace) ? name : of + "/" + name);
        }
        long running = machines(status, "Running");
        long leftBehind = machines(status, "LeftBehind");
        if (leftBehind > 0) {
            shown.put("leftBehind", leftBehind);
        }
        JsonArray past = new JsonArray();
        for (JsonObject change : list(status, "pastDataAtRisk")) {
            past.add(JsonArray.of(change.getValue("at"), RiskHistory.plotted(change)));
        }
        if (!past.isEmpty()) {
            shown.put("pastRisk", past);
        }
        String testedAt = part(status, "lastTest").getString("provenAt");
        if (testedAt != null) {
            shown.put("provenAt", testedAt);
        }
        for (JsonObject condition : list(status, "conditions")) {
            String type = condition.getString("type", "");
            if (type.equals("ReadyForFailover")) {
                shown.put("ready", "True".equals(condition.getString("status")));
                shown.put("why", condition.getString("message", ""));
            } else if (type.equals("Owned")) {
                shown.put("owned", condition.getString("message", ""));
            }
        }
        return shown.put("vms", machines).put("running", running);
    }

    private static long machines(JsonObject status, String state) {
        return list(status, "virtualMachines").stream()
                .filter(vm -> state.equals(vm.getString("state")))
                .count();
    }

    private static JsonObject some(JsonObject object, List<String> fields) {
        JsonObject some = new JsonObject();
        for (String field : fields) {
            Object value = object.getValue(field);
            if (value != null) {
                some.put(field, value);
            }
        }
        return some;
    }

    private static JsonObject part(JsonObject object, String name) {
        return object.getValue(name) instanceof JsonObject part ? part : new JsonObject();
    }

    private static List<JsonObject> list(JsonObject object, String name) {
        return object.getValue(name) instanceof JsonArray list
                ? list.stream()
                        .filter(JsonObject.class::isInstance)
                        .map(JsonObject.class::cast)
                        .toList()
                : List.of();
    }

    private ConsoleObject() {}
}
