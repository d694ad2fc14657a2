package io.siterecovery.model.definition;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The required affinity and anti-affinity of a VM to other pods. Selectors have the form of {@code
 * kubectl get pods -l}.
 */
public final class PodAffinity {

  private static final JsonPointer AFFINITY = JsonPointer.compile("/spec/template/spec/affinity");

  private final JsonNode vm;
  private final String namespace;

  public PodAffinity(JsonNode vm) {
    this.vm = vm;
    this.namespace = vm.at("/metadata/namespace").asText();
  }

  /**
   * The rules by which VMs of one kind keep apart: anti-affinity terms that match the VM itself.
   * VMs with the same rule need a node, a zone or a rack each.
   *
   * @return for each rule the label that groups nodes, and the selector, as {@code
   *     kubernetes.io/hostname app=db}
   */
  public List<String> apart() {
    List<String> rules = new ArrayList<>();
    for (JsonNode term : terms("podAntiAffinity")) {
      selector(term)
          .filter(all -> namespaces(term).contains(namespace) && isOwn(all))
          .ifPresent(all -> rules.add((term.path("topologyKey").asText() + " " + all).strip()));
    }
    return rules;
  }

  /**
   * The pods beside which the VM has to run: affinity terms for pods of one namespace that the VM
   * does not match itself. If it does, the scheduler starts it without any such pod, too.
   *
   * @return for each rule a namespace and a selector, as {@code shop app=cache}
   */
  public List<String> beside() {
    List<String> rules = new ArrayList<>();
    for (JsonNode term : terms("podAffinity")) {
      List<String> namespaces = namespaces(term);
      boolean isOne = namespaces.size() == 1 && !term.path("namespaceSelector").isObject();
      selector(term)
          .filter(all -> isOne && !all.isEmpty())
          .filter(all -> !namespaces.contains(namespace) || !isOwn(all))
          .ifPresent(all -> rules.add(namespaces.getFirst() + " " + all));
    }
    return rules;
  }

  /** The labels that group nodes, for each rule that keeps this VM away from another one. */
  public List<String> apartFrom(PodAffinity other) {
    return topologies("podAntiAffinity", other);
  }

  /** The same for each rule that requires this VM to be near another one. */
  public List<String> near(PodAffinity other) {
    return topologies("podAffinity", other);
  }

  private List<String> topologies(String kind, PodAffinity other) {
    return terms(kind)
        .valueStream()
        .filter(term -> namespaces(term).contains(other.namespace))
        .filter(term -> selector(term).filter(other::isOwn).isPresent())
        .map(term -> term.path("topologyKey").asText())
        .toList();
  }

  private JsonNode terms(String kind) {
    return vm.at(AFFINITY).path(kind).path("requiredDuringSchedulingIgnoredDuringExecution");
  }

  private boolean isOwn(String selector) {
    return selector.isEmpty() || NodeSelectors.matches(selector, labelsOfPod());
  }

  /** The term's selector. It is empty if the term matches no pod, or depends on pods' labels. */
  private Optional<String> selector(JsonNode term) {
    JsonNode selector = term.path("labelSelector");
    if (!selector.isObject() || !term.path("mismatchLabelKeys").isEmpty()) {
      return Optional.empty();
    }
    Map<String, String> equal = new TreeMap<>();
    selector
        .path("matchLabels")
        .properties()
        .forEach(label -> equal.put(label.getKey(), label.getValue().asText()));
    for (JsonNode key : term.path("matchLabelKeys")) {
      String value = labelsOfPod().get(key.asText());
      if (value != null) {
        equal.put(key.asText(), value);
      }
    }
    List<String> all = new ArrayList<>();
    equal.forEach((key, value) -> all.add(key + "=" + value));
    selector.path("matchExpressions").forEach(e -> all.add(NodeSelectors.requirement(e)));
    return Optional.of(String.join(",", all));
  }

  /** The term's namespaces; none if it chooses them by their labels. */
  private List<String> namespaces(JsonNode term) {
    JsonNode selected = term.path("namespaceSelector");
    List<String> named = new ArrayList<>();
    term.path("namespaces").forEach(each -> named.add(each.asText()));
    boolean all = selected.isObject() && selected.isEmpty();
    if (all || (named.isEmpty() && !selected.isObject())) {
      named.add(namespace);
    }
    return named;
  }

  /** KubeVirt adds two labels to those of the VM's template. */
  private Map<String, String> labelsOfPod() {
    Map<String, String> labels = new HashMap<>();
    vm.at("/spec/template/metadata/labels")
        .properties()
        .forEach(label -> labels.put(label.getKey(), label.getValue().asText()));
    labels.put("kubevirt.io", "virt-launcher");
    labels.put("vm.kubevirt.io/name", vm.at("/metadata/name").asText());
    return labels;
  }
}
