package io.siterecovery.platform.kubernetes.kubeconfig;

import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.kubernetes.kubeconfig.StrictYaml.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A map in a kubeconfig. Only the keys that are asked for are read.
 *
 * @param where its name in messages
 */
record Section(String where, Map<String, Node> byKey, Map<String, Integer> lines) {

  private static final int MAX_SHOWN = 64;
  private static final Set<String> NULL = Set.of("", "~", "null");
  private static final Set<String> FALSE = Set.of("false", "no", "off", "n");

  Section(String where, Node.Fields fields) {
    this(where, fields.byKey(), fields.lines());
  }

  /** A refusal with the line of a key, or with the first line of this map if it lacks the key. */
  Kubeconfig.Refused refused(String key, String reason) {
    return new Kubeconfig.Refused(
        Optional.ofNullable(lines.get(key))
                .or(() -> lines.values().stream().min(Integer::compare))
                .map(line -> "line " + line + ": ")
                .orElse("")
            + reason);
  }

  /** A value without the spaces around it; empty if the key is missing or null. */
  Optional<String> text(String key) {
    return byKey.get(key) instanceof Node.Text(String value)
            && !NULL.contains(value.strip().toLowerCase(Locale.ROOT))
        ? Optional.of(value.strip())
        : Optional.empty();
  }

  /** Whether the key has a value of any kind, other than null. */
  boolean has(String key) {
    return byKey.containsKey(key)
        && (!(byKey.get(key) instanceof Node.Text) || text(key).isPresent());
  }

  /** Whether an option is on. A word that is neither yes nor no counts as yes. */
  boolean isOn(String key) {
    return text(key).filter(word -> !FALSE.contains(word.toLowerCase(Locale.ROOT))).isPresent();
  }

  /** The names of the entries in a list such as {@code clusters}. */
  List<String> names(String list) {
    List<String> names = new ArrayList<>();
    for (Node node : items(list)) {
      if (node instanceof Node.Fields entry) {
        new Section(list, entry).text("name").ifPresent(names::add);
      }
    }
    return names;
  }

  /**
   * The entry with a name.
   *
   * @param list such as {@code clusters}
   * @param key such as {@code cluster}
   */
  Section entry(String list, String key, String name) throws Kubeconfig.Refused {
    Section found = null;
    for (Node node : items(list)) {
      if (node instanceof Node.Fields fields) {
        Section entry = new Section(key, fields);
        if (entry.text("name").filter(name::equals).isEmpty()) {
          continue;
        }
        if (found != null) {
          throw entry.refused(
              "name", list + " has two entries named " + shown(name) + "; delete one");
        }
        found = entry;
      }
    }
    if (found == null || !found.byKey.containsKey(key)) {
      throw refused(list, list + " has no entry named " + shown(name) + "; " + Advice.EXPORT);
    }
    if (found.byKey.get(key) instanceof Node.Fields fields) {
      return new Section(key, fields);
    }
    throw found.refused(key, key + " is not a map; " + Advice.EXPORT);
  }

  private List<Node> items(String list) {
    return byKey.get(list) instanceof Node.Items(List<Node> nodes) ? nodes : List.of();
  }

  /** A name or key for display: shortened and without control characters. */
  static String shown(String name) {
    String printable = name.replaceAll("[^\\x20-\\x7e]", "?");
    return printable.length() <= MAX_SHOWN ? printable : printable.substring(0, MAX_SHOWN) + "…";
  }
}
