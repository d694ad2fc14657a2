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
 * Writes pgctl's output and reads confirmations. Colours, the status line and prompts are used only
 * on an interactive terminal.
 */
public final class Terminal {

    private static final int NARROW = 80;
    private static final String CLEAR = "\r\u001b[K";

    private final PrintStream out;
    private final PrintStream errors;
    private final @Nullable Console console;
    private final boolean colours;
    private final boolean redraws;
    private final int width;
    private boolean drawn;

    Terminal(
            PrintStream out,
            PrintStream errors,
            @Nullable Console console,
            boolean colours,
            boolean redraws,
            int width) {
        this.out = out;
        this.errors = errors;
        this.console = console;
        this.colours = colours;
        this.redraws = redraws;
        this.width = width;
    }

    /** The standard streams of this process, which may be a terminal, files or pipes. */
    @SuppressWarnings("SystemConsoleNull") // With the provider java.base it still is null.
    public static Terminal ofProcess() {
        // The JDK's default console loads a line editor, which would dominate the startup time.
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

    /** Output for a program or a test: no colours and no prompts. */
    public static Terminal plain(PrintStream out, PrintStream errors) {
        return new Terminal(out, errors, null, false, false, Integer.MAX_VALUE);
    }

    /** Plain output that goes to standard error. */
    public Terminal onStandardError() {
        return plain(errors, errors);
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

    /** True if the user can answer a prompt. */
    public boolean interactive() {
        return console != null;
    }

    public int width() {
        return width;
    }

    /** Prints one line without wrapping it. Control characters and line breaks are escaped. */
    public void println(String line) {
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

    /** True if standard output was closed by its reader, as with {@code | head}. */
    public synchronized boolean isClosed() {
        return out.checkError();
    }

    /** Prints a message, wrapped to the terminal width. */
    public void sentence(String first, String further, String text) {
        for (String line : LineWrapping.lines(first, further, Printable.text(text), width)) {
            print(out, line);
        }
    }

    public void success(String text) {
        sentence(green("✓") + " ", "  ", text);
    }

    public void failure(String text) {
        sentence(red("✗") + " ", "  ", text);
    }

    public void warning(String text) {
        sentence(yellow("⚠") + " ", "  ", text);
    }

    /** Prints the heading of a step. */
    public void step(String text) {
        println(bold("▶ " + text));
    }

    /** Prints to standard error. */
    public void error(String text) {
        print(errors, Printable.message(text));
    }

    /**
     * Reports that a command stopped because it could not prompt.
     *
     * @param flags the flags that replace the prompt
     */
    public void confirmationRequired(String flags) {
        error(
                "pgctl: nothing was changed: cannot ask for confirmation without a terminal. Add "
                        + flags);
    }

    /** Shows a status line, which the next output replaces. */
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

    /** Asks a yes-or-no question. Without a terminal, the answer is no. */
    public boolean confirm(String question) {
        if (console == null) {
            return false;
        }
        out.print(Printable.withColours(Printable.line(question)) + " [y/N]: ");
        out.flush();
        String answer = console.readLine();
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
