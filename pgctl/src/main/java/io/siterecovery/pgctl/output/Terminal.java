package io.siterecovery.pgctl.output;

import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Writes pgctl's output and reads confirmations. Colours and the status line need a terminal for
 * the output, and prompts need one for the input.
 */
public final class Terminal {

  private static final String CLEAR = "\r\u001b[K";

  private final PrintStream out;
  private final PrintStream errors;
  private final Supplier<Optional<Keyboard>> keyboard;
  private final boolean colours;
  private final boolean redraws;
  private final int width;
  private boolean drawn;

  Terminal(
      PrintStream out,
      PrintStream errors,
      Supplier<Optional<Keyboard>> keyboard,
      boolean colours,
      boolean redraws,
      int width) {
    this.out = out;
    this.errors = errors;
    this.keyboard = keyboard;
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
    Optional<Keyboard> attached =
        interactive
            ? Keyboard.find().or(() -> Optional.of(Keyboard.ofUnknownSize()))
            : Optional.empty();
    boolean dumb = "dumb".equals(System.getenv("TERM"));
    return new Terminal(
        stream(FileDescriptor.out),
        stream(FileDescriptor.err),
        // Looking for it starts a process, which commands that ask nothing should not wait
        // for.
        interactive ? () -> attached : Keyboard::find,
        interactive && !dumb && System.getenv("NO_COLOR") == null,
        interactive && !dumb,
        attached.map(Keyboard::columns).orElse(Integer.MAX_VALUE));
  }

  /** Output for a program or a test: no colours and no prompts. */
  public static Terminal plain(PrintStream out, PrintStream errors) {
    return new Terminal(out, errors, Optional::empty, false, false, Integer.MAX_VALUE);
  }

  /** Plain output that goes to standard error. */
  public Terminal onStandardError() {
    return plain(errors, errors);
  }

  private static PrintStream stream(FileDescriptor descriptor) {
    return new PrintStream(new FileOutputStream(descriptor), true, StandardCharsets.UTF_8);
  }

  /** True if the user can answer a prompt. */
  public boolean interactive() {
    return keyboard.get().isPresent();
  }

  /** True if the output can show a status line. */
  public boolean redraws() {
    return redraws;
  }

  /** Prints one line without wrapping it. Control characters and line breaks are escaped. */
  public void println(String line) {
    print(out, Printable.line(line));
  }

  /**
   * Prints JSON, YAML or a script. Line breaks and tabs stay, other control characters are escaped.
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
        "pgctl: nothing was changed: cannot ask for confirmation without a terminal. Add " + flags);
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

  /** Asks a yes-or-no question. */
  public boolean confirm(String question) {
    return ask(Question.yesOrNo(question));
  }

  /** Without a terminal, the answer is no. */
  public boolean ask(Question question) {
    Optional<Keyboard> input = keyboard.get();
    if (input.isEmpty()) {
      return false;
    }
    String expected = question.answer();
    Keyboard.show(
        Printable.withColours(Printable.line(question.text()))
            + (expected == null ? " [y/N]: " : ": "));
    String reply = input.get().readLine().strip();
    if (expected == null) {
      return reply.equalsIgnoreCase("y") || reply.equalsIgnoreCase("yes");
    }
    if (!reply.equals(expected) && !reply.isEmpty()) {
      error("pgctl: that is not " + expected);
    }
    return reply.equals(expected);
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
