package io.siterecovery.model.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The values by which software in a guest recognises its machine: MAC addresses, and the UUID and
 * serial number of the firmware. Licences depend on them, so they are the same at both sites.
 */
public final class GuestIdentity {

  private static final String INTERFACES = "/spec/template/spec/domain/devices/interfaces";
  private static final String FIRMWARE = "/spec/template/spec/domain/firmware";

  /** Namespace of the UUIDs that KubeVirt derives from names (CalculateLegacyUUID). */
  private static final UUID OF_NAMES = UUID.fromString("6a1a24a1-4061-4607-8bf4-a3963d0c5895");

  private static final int VERSION = 0x50;
  private static final int VARIANT = 0x80;

  /**
   * Gives a new copy the UUID that its guest has at the source. KubeVirt used to derive a missing
   * UUID from the VM's name, but since version 1.6 it assigns a random one to each new VM.
   */
  public static void complete(ObjectNode copy) {
    giveFirmware(copy, "uuid", uuidOf(copy.at("/metadata/name").asText()).toString());
  }

  /**
   * The merge patch that removes the random serial number that KubeVirt 1.9 and later assign to
   * each new VM. The guest has none at the source.
   *
   * @param copy as it was sent
   * @param made as the cluster stored it
   */
  public static Optional<ObjectNode> withoutRandomSerial(JsonNode copy, JsonNode made) {
    if (copy.at(FIRMWARE).has("serial") || !made.at(FIRMWARE).has("serial")) {
      return Optional.empty();
    }
    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    patch.withObject(FIRMWARE).putNull("serial");
    return Optional.of(patch);
  }

  static void keep(ObjectNode wanted, JsonNode found) {
    Map<String, String> macs = new HashMap<>();
    for (JsonNode nic : found.at(INTERFACES)) {
      if (nic.hasNonNull("macAddress")) {
        macs.put(nic.path("name").asText(), nic.path("macAddress").asText());
      }
    }
    giveMacs(wanted, macs);
    for (String field : List.of("uuid", "serial")) {
      giveFirmware(wanted, field, found.at(FIRMWARE).path(field).asText());
    }
  }

  static void giveFirmware(ObjectNode vm, String field, String value) {
    if (!value.isEmpty() && vm.at(FIRMWARE).path(field).asText().isEmpty()) {
      vm.withObject(FIRMWARE).put(field, value);
    }
  }

  static void giveMacs(ObjectNode vm, Map<String, String> macs) {
    for (JsonNode each : vm.at(INTERFACES)) {
      String mac = macs.get(each.path("name").asText());
      if (mac != null && each instanceof ObjectNode nic && !nic.has("macAddress")) {
        nic.put("macAddress", mac);
      }
    }
  }

  /** A UUID of version 5 (RFC 9562). */
  private static UUID uuidOf(String name) {
    try {
      MessageDigest sha = MessageDigest.getInstance("SHA-1");
      sha.update(
          ByteBuffer.allocate(2 * Long.BYTES)
              .putLong(OF_NAMES.getMostSignificantBits())
              .putLong(OF_NAMES.getLeastSignificantBits())
              .array());
      byte[] hash = sha.digest(name.getBytes(StandardCharsets.UTF_8));
      hash[6] = (byte) ((hash[6] & 0x0f) | VERSION);
      hash[8] = (byte) ((hash[8] & 0x3f) | VARIANT);
      ByteBuffer bits = ByteBuffer.wrap(hash);
      return new UUID(bits.getLong(), bits.getLong());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private GuestIdentity() {}
}
