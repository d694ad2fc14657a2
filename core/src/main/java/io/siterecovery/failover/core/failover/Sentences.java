package io.siterecovery.failover.core.failover;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Joins texts of which the first line says what is so, and further lines what to type. A command
 * ends its line, so that users can copy it.
 */
public final class Sentences {

    public static String joined(String... texts) {
        return joined(List.of(texts));
    }

    /** Puts all first lines into one, and adds each further line once. */
    public static String joined(List<String> texts) {
        List<String> filled = texts.stream().filter(text -> !text.isEmpty()).toList();
        String first =
                filled.stream()
                        .map(text -> text.split("\n", 2)[0])
                        .collect(Collectors.joining("; "));
        return Stream.concat(
                        Stream.of(first),
                        filled.stream().flatMap(text -> text.lines().skip(1)).distinct())
                .collect(Collectors.joining("\n"));
    }

    private Sentences() {}
}
