package io.siterecovery.tenants.api;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Renders the current state of one resource as a server-sent event. For VirtualMachines only the
 * name is sent, because a VM spec may contain guest passwords.
 */
final class ResourceEvent {

    private static final String VIRTUAL_MACHINE =
            ResourceKind.VIRTUAL_MACHINE.kind() + "." + ResourceKind.VIRTUAL_MACHINE.group();

    /** The event; empty if clients do not get this record. */
    static String of(ConsumerRecord<String, byte[]> record) {
        FactKey key;
        try {
            key = FactKey.parse(String.valueOf(record.key()));
        } catch (IllegalArgumentException unknownShape) {
            return "";
        }
        boolean machine = key.kind().equals(VIRTUAL_MACHINE);
        if (!machine && !key.isReachability() && !key.kind().endsWith("." + ApiGroups.CANONICAL)) {
            return "";
        }
        JsonObject event =
                new JsonObject()
                        .put("key", key.toString())
                        .put("cluster", key.cluster())
                        .put("kind", key.isReachability() ? "Cluster" : kind(key))
                        .put("namespace", key.namespace())
                        .put("name", key.isReachability() ? key.cluster() : key.name())
                        .put("object", object(record.value(), machine));
        return "id: " + record.offset() + "\nevent: resource\ndata: " + event.encode() + "\n\n";
    }

    private static String kind(FactKey key) {
        return key.kind().substring(0, key.kind().indexOf('.'));
    }

    /** Null if the object was removed. */
    private static @Nullable Object object(byte @Nullable [] value, boolean namesOnly) {
        if (value == null) {
            return null;
        }
        try {
            return namesOnly
                    ? new JsonObject()
                    : Json.decodeValue(new String(value, StandardCharsets.UTF_8));
        } catch (DecodeException e) {
            return new JsonObject().put("unreadable", true);
        }
    }

    private ResourceEvent() {}
}
