package io.siterecovery.tenants.api;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Renders the current state of one resource as a server-sent event. Of kinds that are not Site
 * Recovery's, only listed fields are sent, because they may refer to credentials.
 */
final class ResourceEvent {

  private static final Map<String, List<String>> FIELDS =
      Map.of(
          ResourceKind.VIRTUAL_MACHINE.qualified(),
          List.of("printableStatus", "claims", "unprotectable"),
          ResourceKind.PERSISTENT_VOLUME_CLAIM.qualified(),
          List.of("storageClass", "phase"),
          ResourceKind.STORAGE_CLASS.qualified(),
          List.of("provisioner", "parameters"),
          ResourceKind.NODE.qualified(),
          List.of("ready", "unschedulable", "taints"));

  /** The only parameters of a storage class that are sent. Others may be passwords. */
  private static final String PLACEMENT = "(?i)(.*/)?(placementCount|autoPlace)";

  /** The event for a record of the clusters topic; empty if clients do not get this record. */
  static String of(ConsumerRecord<String, byte[]> record) {
    FactKey key;
    try {
      key = FactKey.parse(String.valueOf(record.key()));
    } catch (IllegalArgumentException unknownShape) {
      return "";
    }
    if (key.isReachability()) {
      return event(record, key.cluster(), "Cluster", "", key.cluster(), read(record));
    }
    List<String> fields = FIELDS.get(key.kind());
    if (fields == null && !key.kind().endsWith("." + ApiGroups.CANONICAL)) {
      return "";
    }
    JsonObject object = read(record);
    if (object != null && fields != null) {
      object.fieldNames().retainAll(fields);
      if (object.getValue("parameters") instanceof JsonObject parameters) {
        parameters.fieldNames().removeIf(name -> !name.matches(PLACEMENT));
      }
    }
    String kind = key.kind().split("\\.", 2)[0];
    return event(record, key.cluster(), kind, key.namespace(), key.name(), object);
  }

  /** The event for a record of the DRBD topic; empty if its key has an unknown shape. */
  static String ofDrbd(ConsumerRecord<String, byte[]> record) {
    String[] key = String.valueOf(record.key()).split("/", -1);
    return switch (key.length) {
      case 1 -> event(record, key[0], "Agents", "", key[0], read(record));
      case 3 -> event(record, key[0], "Replica", key[1], key[2], read(record));
      default -> "";
    };
  }

  private static String event(
      ConsumerRecord<String, byte[]> record,
      String cluster,
      String kind,
      String namespace,
      String name,
      @Nullable JsonObject object) {
    JsonObject event =
        new JsonObject()
            .put("key", record.key())
            .put("cluster", cluster)
            .put("kind", kind)
            .put("namespace", namespace)
            .put("name", name)
            .put("object", object);
    return "id: " + record.offset() + "\nevent: resource\ndata: " + event.encode() + "\n\n";
  }

  /** Null if the object was removed. */
  private static @Nullable JsonObject read(ConsumerRecord<String, byte[]> record) {
    if (record.value() == null) {
      return null;
    }
    try {
      return new JsonObject(new String(record.value(), StandardCharsets.UTF_8));
    } catch (DecodeException | ClassCastException e) {
      return new JsonObject().put("unreadable", true);
    }
  }

  private ResourceEvent() {}
}
