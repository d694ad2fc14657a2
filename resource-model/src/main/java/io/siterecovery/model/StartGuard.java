package io.siterecovery.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a deployment has confirmed about a namespace of a site, stored on that Namespace. {@link
 * StartGuardPolicy} lets a protected VM start only while every node runs a released boot.
 *
 * @param vms the protected VMs and their PVCs, as {@link FenceEntries}
 * @param boots the boot IDs after which the owner of each VM was checked
 * @param held those for which that check has not passed yet
 */
public record StartGuard(Set<String> vms, Set<String> boots, Set<String> held) {

  /** Stands for all VMs and PVCs of the namespace, in place of a list that is too long. */
  public static final String ALL = "*";

  /** An object has room for 256 KiB of annotations. */
  private static final int MAX_LIST_LENGTH = 90_000;

  private static final String DOMAIN = "." + ApiGroups.PREFIX;

  public StartGuard {
    vms = shortened(vms);
    boots = Set.copyOf(boots);
    held = shortened(held);
  }

  private static Set<String> shortened(Set<String> names) {
    int length = names.stream().mapToInt(name -> name.length() + 1).sum();
    return length > MAX_LIST_LENGTH ? Set.of(ALL) : Set.copyOf(names);
  }

  /** The label of a guarded Namespace. Only its presence counts. */
  public static String label(String deployment) {
    return "start-guard" + DOMAIN + deployment;
  }

  public static String vmsKey(String deployment) {
    return "protected-vms" + DOMAIN + deployment;
  }

  public static String bootsKey(String deployment) {
    return "released-boots" + DOMAIN + deployment;
  }

  public static String heldKey(String deployment) {
    return "held-vms" + DOMAIN + deployment;
  }

  /** The deployment's guard on a Namespace; empty if there is none. */
  public static Optional<StartGuard> of(String deployment, JsonNode namespace) {
    JsonNode label = namespace.at("/metadata/labels").path(label(deployment));
    JsonNode annotations = namespace.at("/metadata/annotations");
    return label.isTextual()
        ? Optional.of(
            new StartGuard(
                names(annotations.path(vmsKey(deployment))),
                names(annotations.path(bootsKey(deployment))),
                names(annotations.path(heldKey(deployment)))))
        : Optional.empty();
  }

  /** The merge patch that stores this guard on a Namespace. */
  public ObjectNode patch(String deployment) {
    ObjectNode patch = removal(deployment);
    patch.withObject("/metadata/labels").put(label(deployment), "policy");
    ObjectNode annotations = patch.withObject("/metadata/annotations");
    put(annotations, vmsKey(deployment), vms);
    put(annotations, bootsKey(deployment), boots);
    put(annotations, heldKey(deployment), held);
    return patch;
  }

  /** The merge patch that removes a deployment's guard from a Namespace. */
  public static ObjectNode removal(String deployment) {
    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    patch.withObject("/metadata/labels").putNull(label(deployment));
    List.of(vmsKey(deployment), bootsKey(deployment), heldKey(deployment))
        .forEach(patch.withObject("/metadata/annotations")::putNull);
    return patch;
  }

  public boolean covers(Set<String> names) {
    return vms.contains(ALL) || vms.containsAll(names);
  }

  public boolean holds(String vm) {
    return held.contains(ALL) || held.contains(vm);
  }

  private static void put(ObjectNode annotations, String key, Set<String> names) {
    if (!names.isEmpty()) {
      annotations.put(key, String.join(",", new TreeSet<>(names)));
    }
  }

  private static Set<String> names(JsonNode list) {
    return Stream.of(list.asText("").split(",", -1))
        .filter(name -> !name.isEmpty())
        .collect(Collectors.toSet());
  }
}
