package io.siterecovery.model.definition;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The nodes that a VM accepts, by its {@code nodeSelector}, its required affinity and spread, and
 * the CPU features it needs, in the form of {@code kubectl get nodes -l}.
 */
public final class NodeSelectors {

  /** Labels in which KubeVirt lists CPU features; a node has hundreds of them. */
  private static final String PROCESSOR = ".node.kubevirt.io/";

  /** The only field by which an affinity can choose a node. */
  private static final String NAME = "metadata.name";

  private static final String AFFINITY =
      "/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution/nodeSelectorTerms";

  private static final String POD_AFFINITY =
      "/affinity/podAffinity/requiredDuringSchedulingIgnoredDuringExecution";

  public static boolean isKept(String label) {
    return !label.contains(PROCESSOR);
  }

  /**
   * @param instance {@code spec.template.spec} of a VM
   * @return a node has to match one of them; empty: any node will do
   */
  public static List<String> of(JsonNode instance) {
    List<String> always = new ArrayList<>();
    instance
        .path("nodeSelector")
        .properties()
        .forEach(label -> always.add(label.getKey() + "=" + label.getValue().asText()));
    String architecture = instance.path("architecture").asText();
    if (!architecture.isEmpty()) {
      always.add("kubernetes.io/arch=" + architecture);
    }
    abilities(instance.path("domain"), always);
    topologies(instance, always);
    List<String> selectors = new ArrayList<>();
    for (JsonNode term : instance.at(AFFINITY)) {
      if (term.isEmpty()) {
        continue; // It matches no node.
      }
      List<String> all = new ArrayList<>(always);
      term.path("matchExpressions").forEach(e -> all.add(requirement(e)));
      term.path("matchFields").forEach(e -> all.add(requirement(e)));
      selectors.add(joined(all));
    }
    if (selectors.isEmpty()) {
      selectors.add(joined(always));
    }
    return selectors.contains("") ? List.of() : List.copyOf(selectors);
  }

  /**
   * Adds the labels that KubeVirt sets on nodes with a feature and requires in the launcher pod.
   */
  private static void abilities(JsonNode domain, List<String> labels) {
    if (domain.at("/cpu/dedicatedCpuPlacement").asBoolean()) {
      labels.add("cpumanager=true");
    }
    if (domain.at("/cpu/realtime").isObject()) {
      labels.add("kubevirt.io/realtime");
    }
    JsonNode security = domain.path("launchSecurity");
    if (security.isObject() && security.isEmpty()) {
      labels.add("kubevirt.io/s390-pv");
    } else if (security.has("tdx")) {
      labels.add("kubevirt.io/tdx");
    } else if (security.has("snp")) {
      labels.add("kubevirt.io/sev-snp");
    } else if (security.has("sev")) {
      boolean encrypted = security.at("/sev/policy/encryptedState").asBoolean();
      labels.add("kubevirt.io/sev" + (encrypted ? "-es" : ""));
    }
  }

  /**
   * Adds the topology labels, because the scheduler skips nodes that lack one. Only a required
   * anti-affinity accepts such nodes.
   */
  private static void topologies(JsonNode instance, List<String> labels) {
    Set<String> keys = new TreeSet<>();
    instance.at(POD_AFFINITY).forEach(term -> keys.add(term.path("topologyKey").asText()));
    for (JsonNode spread : instance.path("topologySpreadConstraints")) {
      if (spread.path("whenUnsatisfiable").asText().equals("DoNotSchedule")) {
        keys.add(spread.path("topologyKey").asText());
      }
    }
    labels.addAll(keys);
  }

  private static String joined(List<String> requirements) {
    return String.join(",", requirements.stream().filter(r -> isKept(r) && !r.isEmpty()).toList());
  }

  static String requirement(JsonNode expression) {
    String key = expression.path("key").asText();
    List<String> values = new ArrayList<>();
    expression.path("values").forEach(value -> values.add(value.asText()));
    String all = " (" + String.join(",", values) + ")";
    return switch (expression.path("operator").asText()) {
      case "In" -> key + " in" + all;
      case "NotIn" -> key + " notin" + all;
      case "DoesNotExist" -> "!" + key;
      case "Gt" -> key + ">" + String.join("", values);
      case "Lt" -> key + "<" + String.join("", values);
      default -> key;
    };
  }

  /** Whether a node of this name and labels matches a selector that {@link #of} wrote. */
  public static boolean matches(String selector, String name, Map<String, String> labels) {
    Map<String, String> all = new HashMap<>(labels);
    all.put(NAME, name);
    return matches(selector, all);
  }

  /** The same for a node whose name does not matter. */
  public static boolean matches(String selector, Map<String, String> labels) {
    return Stream.of(selector.split(",(?![^(]*\\))", -1)).allMatch(r -> meets(r, labels));
  }

  private static boolean meets(String requirement, Map<String, String> labels) {
    if (requirement.startsWith("!")) {
      return !labels.containsKey(requirement.substring(1));
    }
    int equal = requirement.indexOf('=');
    if (equal > 0) {
      return requirement.substring(equal + 1).equals(labels.get(requirement.substring(0, equal)));
    }
    if (requirement.matches("[^ ]+[<>].+")) {
      return compares(requirement, labels);
    }
    String[] parts = requirement.split(" ", 3);
    if (parts.length < 3) {
      return labels.containsKey(requirement);
    }
    List<String> values =
        Arrays.asList(parts[2].substring(1, parts[2].length() - 1).split(",", -1));
    String value = labels.get(parts[0]);
    boolean listed = value != null && values.contains(value);
    return parts[1].equals("in") == listed;
  }

  /** Only whole numbers can be compared: any other label does not match. */
  private static boolean compares(String requirement, Map<String, String> labels) {
    String[] parts = requirement.split("[<>]", 2);
    try {
      int comparison =
          Long.compare(
              Long.parseLong(labels.getOrDefault(parts[0], "")), Long.parseLong(parts[1].strip()));
      return requirement.contains(">") ? comparison > 0 : comparison < 0;
    } catch (NumberFormatException notANumber) {
      return false;
    }
  }

  private NodeSelectors() {}
}
