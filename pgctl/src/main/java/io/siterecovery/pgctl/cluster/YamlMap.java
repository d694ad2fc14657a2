package io.siterecovery.pgctl.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * A map in a user's file, such as a kubeconfig, backed by SnakeYAML's node tree. Nodes keep their
 * line number and original text, so a user named {@code 007} keeps that name. Aliases are followed
 * on lookup and never expanded.
 */
public final class YamlMap {

  private final Path file;
  private final MappingNode node;

  private YamlMap(Path file, MappingNode node) {
    this.file = file;
    this.node = node;
  }

  /**
   * Reads the file's only document; empty if it has none.
   *
   * @param notAMap the error for a document that is not a map
   * @throws Failure with the line, if it is not YAML or not a map
   */
  public static Optional<YamlMap> read(Path file, String notAMap) {
    // YAML does not accept tabs as indentation, and no value of a kubeconfig has one.
    String text = TextFile.read(file).replace("\t", "  ");
    LoaderOptions options = new LoaderOptions();
    Composer composer =
        new Composer(new ParserImpl(new StreamReader(text), options), new Resolver(), options);
    YamlMap root = null;
    try {
      while (composer.checkNode()) {
        Node document = composer.getNode();
        if (document.getTag().equals(Tag.NULL)) {
          continue;
        }
        if (root != null) {
          throw Failure.at(
              file,
              line(document.getStartMark()),
              "a second YAML document starts here. Save each document in its own file");
        }
        if (!(document instanceof MappingNode map)) {
          throw Failure.at(file, 1, notAMap);
        }
        root = new YamlMap(file, map);
      }
    } catch (YAMLException e) {
      throw malformed(file, text, e);
    }
    return Optional.ofNullable(root);
  }

  /** Resolves a path relative to this file's directory. */
  public Path resolve(String path) {
    return file.toAbsolutePath().resolveSibling(path);
  }

  /** The keys that the map itself has, in order and with repetitions. */
  public List<String> keys() {
    return node.getValue().stream()
        .map(NodeTuple::getKeyNode)
        .filter(key -> !key.getTag().equals(Tag.MERGE))
        .map(key -> scalar("a key", key))
        .toList();
  }

  /** The number of entries in a list. */
  public int size(String key) {
    return list(key).size();
  }

  public boolean has(String key) {
    return value(key) != null;
  }

  /** The value as it is written; null if the key is missing. */
  @Nullable String verbatim(String key) {
    Node value = value(key);
    return value == null ? null : scalar(key, value);
  }

  /** The value without surrounding spaces; null if the key is missing or empty. */
  public @Nullable String text(String key) {
    String value = verbatim(key);
    return value == null || value.isBlank() ? null : value.strip();
  }

  public String required(String key, String of) {
    String value = text(key);
    if (value == null) {
      throw refused(key, of + " has no " + key + ". Add it, or check the indentation");
    }
    return value;
  }

  boolean isTrue(String key) {
    return String.valueOf(text(key)).matches("(?i)true|yes|on");
  }

  public Optional<YamlMap> map(String key) {
    return value(key) instanceof MappingNode map
        ? Optional.of(new YamlMap(file, map))
        : Optional.empty();
  }

  public List<YamlMap> maps(String key) {
    return list(key).stream()
        .filter(MappingNode.class::isInstance)
        .map(item -> new YamlMap(file, (MappingNode) item))
        .toList();
  }

  List<String> texts(String key) {
    return list(key).stream().map(item -> scalar(key, item)).toList();
  }

  /** An error at the key's line, or at the map's first line if the key is missing. */
  public Failure refused(String key, String reason) {
    Node at = entry(key).map(NodeTuple::getKeyNode).orElse(node);
    return Failure.at(file, line(at.getStartMark()), reason);
  }

  private List<Node> list(String key) {
    return switch (value(key)) {
      case null -> List.of();
      case SequenceNode list -> list.getValue();
      default -> throw refused(key, key + " must be a list. Start each entry with '-'");
    };
  }

  private String scalar(String key, Node value) {
    if (value instanceof ScalarNode scalar) {
      return scalar.getValue();
    }
    throw refused(key, key + " must be a single value, not a list or a map");
  }

  private @Nullable Node value(String key) {
    return entry(key)
        .map(NodeTuple::getValueNode)
        .filter(value -> !value.getTag().equals(Tag.NULL))
        .orElse(null);
  }

  private Optional<NodeTuple> entry(String key) {
    return entry(key, node, Collections.newSetFromMap(new IdentityHashMap<>()));
  }

  /**
   * Searches a map, then the maps that it merges with {@code <<}. SnakeYAML's own merging loops
   * forever if a map merges itself.
   */
  private static Optional<NodeTuple> entry(String key, Node in, Set<Node> visited) {
    if (!visited.add(in)) {
      return Optional.empty();
    }
    List<Node> merged =
        new ArrayList<>(in instanceof SequenceNode list ? list.getValue() : List.of());
    if (in instanceof MappingNode map) {
      // If a key is repeated, the last one wins.
      for (NodeTuple entry : map.getValue().reversed()) {
        if (entry.getKeyNode().getTag().equals(Tag.MERGE)) {
          merged.addFirst(entry.getValueNode());
        } else if (entry.getKeyNode() instanceof ScalarNode name && name.getValue().equals(key)) {
          return Optional.of(entry);
        }
      }
    }
    return merged.stream().flatMap(other -> entry(key, other, visited).stream()).findFirst();
  }

  /**
   * SnakeYAML's full message is not shown, because it quotes the line, which may contain a secret.
   */
  static Failure malformed(Path file, String text, YAMLException e) {
    if (e instanceof MarkedYAMLException marked && marked.getProblemMark() != null) {
      Mark begin = marked.getContextMark();
      int line = line(marked.getProblemMark());
      return Failure.at(
          file,
          line,
          "invalid YAML: "
              + marked.getProblem()
              + (begin == null || line(begin) == line
                  ? ""
                  : ", in the block that starts on line " + line(begin))
              + ". Check the indentation and the quotes");
    }
    if (e instanceof ReaderException unprintable) {
      int at = Math.max(0, text.indexOf(unprintable.getCodePoint()));
      return Failure.at(
          file,
          1 + (int) text.chars().limit(at).filter(c -> c == '\n').count(),
          "invalid YAML: the control character U+%04X is not allowed. Remove it"
              .formatted(unprintable.getCodePoint()));
    }
    return Failure.configuration(file + " is not valid YAML: " + e.getMessage());
  }

  private static int line(Mark mark) {
    return mark.getLine() + 1;
  }
}
