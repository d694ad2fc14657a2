package io.siterecovery.platform.kubernetes.kubeconfig;

import io.siterecovery.platform.Kubeconfig;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.DocumentStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.MappingEndEvent;
import org.yaml.snakeyaml.events.MappingStartEvent;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.events.SequenceEndEvent;
import org.yaml.snakeyaml.events.SequenceStartEvent;

/**
 * Parses YAML from an untrusted source into maps, lists and texts. The cost grows only with the
 * size of the document: an alias leads to the same node again and copies nothing. Tags that could
 * create other objects are refused.
 */
final class StrictYaml {

  static final int MAX_DEPTH = 20;

  /** An alias costs nothing to parse, but a reader of the document visits its value each time. */
  static final int MAX_ALIASES = 256;

  /** The tags that say what a plain document says without them. */
  private static final Set<String> PLAIN =
      Set.of("str", "map", "seq", "bool", "int", "float", "null", "timestamp");

  private static final String STANDARD = "tag:yaml.org,2002:";

  /** A part of a document. Every scalar is a text. */
  sealed interface Node {
    record Text(String value) implements Node {
      @Override
      public String toString() {
        return "Text[redacted]";
      }
    }

    record Items(List<Node> nodes) implements Node {}

    /**
     * @param lines the line of each key, counted from 1
     */
    record Fields(Map<String, Node> byKey, Map<String, Integer> lines) implements Node {}
  }

  private final Iterator<Event> events;
  private final Map<String, Node> anchors = new HashMap<>();
  private int aliases;

  /** Reads the documents of a text. */
  static List<Node> read(String document) throws Kubeconfig.Refused {
    try {
      LoaderOptions options = new LoaderOptions();
      options.setCodePointLimit(Integer.MAX_VALUE);
      options.setProcessComments(false);
      Iterable<Event> events = new Yaml(options).parse(new StringReader(document));
      return new StrictYaml(events.iterator()).documents();
    } catch (YAMLException e) {
      // The message quotes the document, which contains secrets.
      throw new Kubeconfig.Refused(
          "the kubeconfig is not valid YAML" + line(e) + "; " + Advice.EXPORT);
    }
  }

  private StrictYaml(Iterator<Event> events) {
    this.events = events;
  }

  private static String line(YAMLException e) {
    return e instanceof MarkedYAMLException marked && marked.getProblemMark() != null
        ? " (line " + (marked.getProblemMark().getLine() + 1) + ")"
        : "";
  }

  private List<Node> documents() throws Kubeconfig.Refused {
    List<Node> documents = new ArrayList<>();
    while (events.hasNext()) {
      if (events.next() instanceof DocumentStartEvent) {
        anchors.clear();
        documents.add(node(events.next(), 1));
      }
    }
    return documents;
  }

  private Node node(Event event, int depth) throws Kubeconfig.Refused {
    if (depth > MAX_DEPTH) {
      throw refused(event, "the kubeconfig is nested deeper than " + MAX_DEPTH + " levels");
    }
    if (event instanceof AliasEvent alias) {
      if (++aliases > MAX_ALIASES) {
        throw refused(
            event, "the kubeconfig has more than " + MAX_ALIASES + " aliases; " + Advice.EXPORT);
      }
      Node target = anchors.get(alias.getAnchor());
      if (target == null) {
        throw refused(event, "an alias is recursive or undefined; " + Advice.EXPORT);
      }
      return target;
    }
    Node node = content(event, depth);
    if (event instanceof NodeEvent named && named.getAnchor() != null) {
      anchors.put(named.getAnchor(), node);
    }
    return node;
  }

  private Node content(Event event, int depth) throws Kubeconfig.Refused {
    return switch (event) {
      case ScalarEvent scalar -> {
        refuseTag(event, scalar.getTag());
        yield new Node.Text(scalar.getValue());
      }
      case SequenceStartEvent start -> {
        refuseTag(event, start.getTag());
        yield items(depth);
      }
      case MappingStartEvent start -> {
        refuseTag(event, start.getTag());
        yield fields(depth);
      }
      default -> throw new Kubeconfig.Refused("the kubeconfig is incomplete");
    };
  }

  private Node items(int depth) throws Kubeconfig.Refused {
    List<Node> nodes = new ArrayList<>();
    for (Event next = events.next(); !(next instanceof SequenceEndEvent); next = events.next()) {
      nodes.add(node(next, depth + 1));
    }
    return new Node.Items(List.copyOf(nodes));
  }

  private Node fields(int depth) throws Kubeconfig.Refused {
    Map<String, Node> byKey = new LinkedHashMap<>();
    Map<String, Integer> lines = new HashMap<>();
    for (Event next = events.next(); !(next instanceof MappingEndEvent); next = events.next()) {
      if (!(node(next, depth + 1) instanceof Node.Text(String key))) {
        throw refused(next, "a key is not a string");
      }
      lines.put(key, line(next));
      if (byKey.put(key, node(events.next(), depth + 1)) != null) {
        throw refused(next, "duplicate key " + Section.shown(key) + "; " + Advice.EXPORT);
      }
    }
    return new Node.Fields(byKey, lines);
  }

  private static int line(Event event) {
    return event.getStartMark().getLine() + 1;
  }

  private static Kubeconfig.Refused refused(Event at, String reason) {
    return new Kubeconfig.Refused("line " + line(at) + ": " + reason);
  }

  private static void refuseTag(Event event, @Nullable String tag) throws Kubeconfig.Refused {
    boolean plain =
        tag == null
            || tag.equals("!")
            || (tag.startsWith(STANDARD) && PLAIN.contains(tag.substring(STANDARD.length())));
    if (!plain) {
      throw refused(event, "the kubeconfig has an unsupported YAML tag; " + Advice.EXPORT);
    }
  }
}
