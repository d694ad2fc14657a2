package io.siterecovery.common;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.definition.DefinitionCopy;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Which disks {@code pgctl restore} restores, and what it leaves for the control plane. */
public final class Restores {

  /**
   * On a VM that is stopped to have its disks switched: the epoch of its fencing token. The group
   * does not start the VM in that epoch. A failover raises the epoch, and so ends the hold.
   */
  public static final String HOLD = ApiGroups.PREFIX + "restoring";

  /** Begins the names of restored LINSTOR resources, and of their PersistentVolumes. */
  public static final String RESOURCE_PREFIX = "restored-";

  /** A property of such a resource: the replicas that it still has to get. */
  public static final String PENDING_REPLICAS = "Aux/siterecovery/pending-replicas";

  /**
   * The PVC whose snapshot was restored. It is a label of the new PVC, for users, and an annotation
   * of its PersistentVolume, which tenants cannot write.
   */
  public static final String RESTORED_FROM = ApiGroups.PREFIX + "restored-from";

  /**
   * A property of a resource that has replaced others: {@code <namespace>/<vm>:<resource>,…}. It
   * names its VM because a clone inherits it.
   */
  public static final String PREDECESSORS = "Aux/siterecovery/predecessors";

  /** The resources whose snapshots a VM's disk can also go back to. */
  public static List<String> predecessors(JsonNode properties, String namespace, String vm) {
    String key = namespace + "/" + vm + ":";
    String recorded = properties.path(PREDECESSORS).asText();
    return recorded.startsWith(key)
        ? List.of(recorded.substring(key.length()).split(",", -1))
        : List.of();
  }

  /** On a restored PersistentVolume, for users: the time and the name of its snapshot. */
  public static final String SNAPSHOT = ApiGroups.PREFIX + "restored-snapshot";

  /** Makes a volume in a VM's spec use another PVC. */
  public static void usePvc(ObjectNode volume, String claim) {
    if (volume.remove("dataVolume") instanceof ObjectNode source) {
      volume.set("persistentVolumeClaim", source.retain("hotpluggable"));
    }
    volume.withObject("/persistentVolumeClaim").put("claimName", claim);
  }

  /** The PVC of each volume that the guest writes to, in the order of the spec. */
  public static Map<String, String> claims(JsonNode vm) {
    JsonNode spec = vm.at("/spec/template/spec");
    Map<String, String> claims = new LinkedHashMap<>();
    for (JsonNode volume : spec.path("volumes")) {
      String name = volume.path("name").asText();
      JsonNode drive = device(vm, name).path("cdrom");
      boolean isReadOnly = drive.isObject() && drive.path("readonly").asBoolean(true);
      if (!DefinitionCopy.claimOf(volume).isEmpty() && !isReadOnly) {
        claims.put(name, DefinitionCopy.claimOf(volume));
      }
    }
    return claims;
  }

  /**
   * How a disk of a VM is shared, to follow "is"; empty if no other VM has it or may have it.
   *
   * @param all the VMs of the namespace
   */
  public static Optional<String> sharing(
      JsonNode vm, String volume, String claim, List<JsonNode> all) {
    return all.stream()
        .filter(one -> claims(one).containsValue(claim))
        .map(one -> one.at("/metadata/name").asText())
        .filter(name -> !name.equals(vm.at("/metadata/name").asText()))
        .findFirst()
        .map("shared with VM "::concat)
        .or(() ->
            Optional.of("shareable").filter(_ -> device(vm, volume).path("shareable").asBoolean()));
  }

  private static JsonNode device(JsonNode vm, String volume) {
    return vm.at("/spec/template/spec/domain/devices/disks")
        .valueStream()
        .filter(disk -> disk.path("name").asText().equals(volume))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  /** Where a replica is stored. */
  public record Placement(String node, String pool) {

    /** Reads the value of {@link #PENDING_REPLICAS}. */
    public static List<Placement> parse(String text) {
      return Stream.of(text.split(",", -1))
          .map(one -> one.split("/", -1))
          .filter(parts -> parts.length == 2)
          .map(parts -> new Placement(parts[0], parts[1]))
          .toList();
    }

    public static String format(Collection<Placement> all) {
      return all.stream().map(Placement::toString).collect(Collectors.joining(","));
    }

    @Override
    public String toString() {
      return node + "/" + pool;
    }
  }

  private Restores() {}
}
