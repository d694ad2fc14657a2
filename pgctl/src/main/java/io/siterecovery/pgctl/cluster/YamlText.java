package io.siterecovery.pgctl.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
 * Reads YAML into maps, lists and texts, so that a user called {@code 007} keeps that name.
 * Snakeyaml's own constructors also convert dates, numbers and classes, and load these converters
 * at each start.
 */
final class YamlText {

    /** An anchor may contain itself. */
    private static final int MAX_DEPTH = 50;

    /** Aliases of aliases multiply. */
    private static final int MAX_VALUES = 1_000_000;

    private final Path file;
    private final IdentityHashMap<Object, Map<String, Integer>> lines = new IdentityHashMap<>();
    private int values;

    YamlText(Path file) {
        this.file = file;
    }

    Path file() {
        return file;
    }

    /**
     * Reads the file's only document.
     *
     * @return null if it has none
     * @throws Failure with the line, if it is not YAML
     */
    @Nullable Object read() {
        // YAML does not accept tabs as indentation, and no value of a kubeconfig has one.
        String text = TextFile.read(file).replace("\t", "  ");
        LoaderOptions options = new LoaderOptions();
        Composer composer =
                new Composer(
                        new ParserImpl(new StreamReader(text), options), new Resolver(), options);
        Object content = null;
        try {
            while (composer.checkNode()) {
                Node node = composer.getNode();
                Object document = value(node, 0);
                if (content != null && document != null) {
                    throw Failure.at(
                            file,
                            line(node.getStartMark()),
                            "a second YAML document begins here. Save each in its own file");
                }
                content = content == null ? document : content;
            }
        } catch (YAMLException e) {
            throw malformed(file, text, e);
        }
        return content;
    }

    /** Snakeyaml's full message is not shown: it quotes the line, which may have a secret. */
    static Failure malformed(Path file, String text, YAMLException e) {
        if (e instanceof MarkedYAMLException marked && marked.getProblemMark() != null) {
            Mark begin = marked.getContextMark();
            int line = line(marked.getProblemMark());
            return Failure.at(
                    file,
                    line,
                    "not YAML: "
                            + marked.getProblem()
                            + (begin == null || line(begin) == line
                                    ? ""
                                    : ", in the part that begins in line " + line(begin))
                            + ". Check the indentation and the quotes");
        }
        if (e instanceof ReaderException unprintable) {
            int at = Math.max(0, text.indexOf(unprintable.getCodePoint()));
            return Failure.at(
                    file,
                    1 + (int) text.chars().limit(at).filter(c -> c == '\n').count(),
                    "not YAML: the control character U+%04X is not allowed. Delete it"
                            .formatted(unprintable.getCodePoint()));
        }
        return Failure.configuration(file + " is not YAML: " + e.getMessage());
    }

    /** The line of a key in a map of this file; that of the map's first key if it is missing. */
    int line(Map<?, ?> map, String key) {
        Map<String, Integer> byKey = lines.getOrDefault(map, Map.of());
        Integer line = byKey.get(key);
        return line != null ? line : byKey.values().stream().min(Integer::compare).orElse(1);
    }

    private static int line(Mark mark) {
        return mark.getLine() + 1;
    }

    private @Nullable Object value(Node node, int depth) {
        if (depth > MAX_DEPTH || ++values > MAX_VALUES) {
            throw Failure.at(
                    file,
                    line(node.getStartMark()),
                    "aliases expand to more than %d levels or %d values. Remove them"
                            .formatted(MAX_DEPTH, MAX_VALUES));
        }
        // A switch over types would be compiled at each start.
        if (node instanceof ScalarNode scalar) {
            return scalar(scalar.getTag(), scalar.getValue());
        }
        if (node instanceof SequenceNode list) {
            List<@Nullable Object> items = new ArrayList<>();
            list.getValue().forEach(one -> items.add(value(one, depth + 1)));
            return items;
        }
        return map((MappingNode) node, depth);
    }

    private static @Nullable Object scalar(Tag tag, String text) {
        return tag.equals(Tag.NULL) ? null : tag.equals(Tag.BOOL) ? (Object) isTrue(text) : text;
    }

    private static boolean isTrue(String word) {
        return word.equalsIgnoreCase("true")
                || word.equalsIgnoreCase("yes")
                || word.equalsIgnoreCase("on");
    }

    private Map<String, @Nullable Object> map(MappingNode node, int depth) {
        Map<String, @Nullable Object> entries = new LinkedHashMap<>();
        Map<String, Integer> keyLines = new HashMap<>();
        for (NodeTuple entry : node.getValue()) {
            if (entry.getKeyNode().getTag().equals(Tag.MERGE)) {
                merge(value(entry.getValueNode(), depth + 1), entries);
            }
        }
        for (NodeTuple entry : node.getValue()) {
            if (!entry.getKeyNode().getTag().equals(Tag.MERGE)
                    && entry.getKeyNode() instanceof ScalarNode key) {
                entries.put(key.getValue(), value(entry.getValueNode(), depth + 1));
                keyLines.put(key.getValue(), line(key.getStartMark()));
            }
        }
        lines.put(entries, keyLines);
        return entries;
    }

    /** The key {@code <<} brings the entries of one map or of several; the first one wins. */
    private static void merge(@Nullable Object more, Map<String, @Nullable Object> into) {
        if (more instanceof Map<?, ?> entries) {
            entries.forEach((key, value) -> into.putIfAbsent(String.valueOf(key), value));
        } else if (more instanceof List<?> maps) {
            maps.forEach(one -> merge(one, into));
        }
    }
}
