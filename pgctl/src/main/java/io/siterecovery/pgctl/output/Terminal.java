package io.siterecovery.pgctl.output;

import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Standard output and the person in front of it. Colours, a line that is drawn again, and questions
 * exist on a terminal only.
 */
public final class Terminal {

    private static final int NARROW = 80;
    private static final String CLEAR = "\r\u001b[K";

    private final PrintStream out;
    private final PrintStream errors;
    private final @Nullable Console person;
    private final boolean colours;
    private final boolean redraws;
    private final int width;
    private boolean drawn;

    Terminal(
            PrintStream out,
            PrintStream errors,
            @Nullable Console person,
            boolean colours,
            boolean redraws,
            int width) {
        this.out = out;
        this.errors = errors;
        this.person = person;
        this.colours = colours;
        this.redraws = redraws;
        this.width = width;
    }

    /** The terminal of this process, or the files and pipes in its place. */
    @SuppressWarnings("SystemConsoleNull") // With the provider java.base it still is null.
    public static Terminal ofProcess() {
        // The other console of the JDK loads an editor for lines, which takes longer than all else.
        System.setProperty("jdk.console", "java.base");
        Console console = System.console();
        boolean interactive = console != null && console.isTerminal();
        boolean dumb = "dumb".equals(System.getenv("TERM"));
        return new Terminal(
                stream(FileDescriptor.out),
                stream(FileDescriptor.err),
                interactive ? console : null,
                interactive && !dumb && System.getenv("NO_COLOR") == null,
                interactive && !dumb,
                interactive ? columns() : Integer.MAX_VALUE);
    }

    /** Output to be read by a program or a test: no colours, no questions. */
    public static Terminal plain(PrintStream out, PrintStream errors) {
        return new Terminal(out, errors, null, false, false, Integer.MAX_VALUE);
    }

    private static PrintStream stream(FileDescriptor descriptor) {
        return new PrintStream(new FileOutputStream(descriptor), true, StandardCharsets.UTF_8);
    }

    private static int columns() {
        try {
            Process stty =
                    new ProcessBuilder("stty", "size")
                            .redirectInput(ProcessBuilder.Redirect.INHERIT)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
            String[] size =
                    new String(stty.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                            .strip()
                            .split(" ", -1);
            int columns = size.length == 2 ? Integer.parseInt(size[1]) : 0;
            return columns > 0 ? columns : NARROW;
        } catch (IOException | NumberFormatException e) {
            return NARROW;
        }
    }

    /** True if a person can answer a question. */
    public boolean interactive() {
        return person != null;
    }

    public int width() {
        return width;
    }

    /** Prints one line without wrapping it. Control characters and line breaks are escaped. */
    public void say(String line) {
        print(out, Printable.line(line));
    }

    /**
     * Prints JSON, YAML or a script. Line breaks and tabs stay, other control characters are
     * escaped.
     */
    public void document(String text) {
        print(out, Printable.text(text));
    }

    private synchronized void print(PrintStream to, String escaped) {
        erase();
        to.println(Printable.withColours(escaped));
    }

    /** True if standard output has no reader any longer, as behind {@code | head}. */
    public synchronized boolean isClosed() {
        return out.checkError();
    }

    /** Prints a sentence, broken between words where the terminal ends. */
    public void sentence(String first, String further, String text) {
        for (String line : LineWrapping.lines(first, further, Printable.text(text), width)) {
            print(out, line);
        }
    }

    /** Prints what is good news. */
    public void good(String text) {
        sentence(green("✓") + " ", "  ", text);
    }

    /** Prints what went wrong. */
    public void bad(String text) {
        sentence(red("✗") + " ", "  ", text);
    }

    /** Prints what people should know before they go on. */
    public void warning(String text) {
        sentence(yellow("⚠") + " ", "  ", text);
    }

    /** Prints the title of what begins now. */
    public void step(String text) {
        say(bold("▶ " + text));
    }

    /** Prints to standard error: it does not belong to the result. */
    public void error(String text) {
        print(errors, Printable.message(text));
    }

    /** Shows what is waited for, in one line that the next output replaces. */
    public synchronized void wait(String text) {
        if (redraws) {
            String line = Printable.text(text.lines().findFirst().orElse(""));
            String cut = line.length() < width ? line : line.substring(0, width - 2) + "…";
            out.print(CLEAR + Printable.withColours(dim(cut)));
            out.flush();
            drawn = true;
        }
    }

    private void erase() {
        if (drawn) {
            out.print(CLEAR);
            drawn = false;
        }
    }

    /** Asks a question that can be answered with yes; without a terminal the answer is no. */
    public boolean confirm(String question) {
        if (person == null) {
            return false;
        }
        out.print(Printable.withColours(Printable.line(question)) + " [y/N]: ");
        out.flush();
        String answer = person.readLine();
        return answer != null
                && (answer.strip().toLowerCase(Locale.ROOT).equals("y")
                        || answer.strip().toLowerCase(Locale.ROOT).equals("yes"));
    }

    public String green(String text) {
        return coloured("32", text);
    }

    public String red(String text) {
        return coloured("31", text);
    }

    public String yellow(String text) {
        return coloured("33", text);
    }

    public String bold(String text) {
        return coloured("1", text);
    }

    public String dim(String text) {
        return coloured("2", text);
    }

    private String coloured(String code, String text) {
        return colours ? Printable.coloured(code, text) : text;
    }
}
