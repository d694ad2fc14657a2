package io.siterecovery.pgctl.output;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Escapes control characters, with which text from a resource could move the cursor, hide a warning
 * or reorder a command. The escapes are those of JSON, so JSON output keeps its meaning.
 */
public final class Printable {

    private static final String CONTROL = "[\\p{Cc}\\u2028-\\u202e\\u2066-\\u2069]";
    private static final Pattern ANY = Pattern.compile(CONTROL);
    private static final Pattern IN_TEXT = Pattern.compile("(?![\n\t])" + CONTROL);

    /** Spares the codes of {@link Terminal}'s own colours, none of which hides or moves text. */
    private static final Pattern IN_COLOURED_TEXT =
            Pattern.compile("(?![\n\t]|\\e\\[(?:[012]|3[123])m)" + CONTROL);

    /** Keeps line breaks and tabs. */
    public static String text(String text) {
        return escaped(IN_TEXT, text);
    }

    static String colouredText(String text) {
        return escaped(IN_COLOURED_TEXT, text);
    }

    /** For a table's cell, where a line break would forge a row. */
    static String cell(String text) {
        return escaped(ANY, text);
    }

    private static String escaped(Pattern control, String text) {
        return control.matcher(text)
                .replaceAll(
                        found ->
                                Matcher.quoteReplacement(
                                        "\\u%04x".formatted((int) found.group().charAt(0))));
    }

    private Printable() {}
}
