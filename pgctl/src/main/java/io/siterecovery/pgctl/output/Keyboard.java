package io.siterecovery.pgctl.output;

import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The terminal on standard input. A user who pipes the output to {@code tee} can still answer,
 * whereas the JDK has a console only if the output is a terminal, too.
 */
final class Keyboard {

  private static final int NARROW = 80;

  private final BufferedReader input =
      new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
  private final int columns;

  private Keyboard(int columns) {
    this.columns = columns;
  }

  /** Empty if standard input is not a terminal. */
  static Optional<Keyboard> find() {
    OptionalInt columns = size();
    return columns.stream().mapToObj(n -> new Keyboard(n > 0 ? n : NARROW)).findFirst();
  }

  private static OptionalInt size() {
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
      return size.length == 2 ? OptionalInt.of(Integer.parseInt(size[1])) : OptionalInt.empty();
    } catch (IOException | NumberFormatException e) {
      return OptionalInt.empty();
    }
  }

  /** For a terminal that the JDK has found, on a machine without {@code stty}. */
  static Keyboard ofUnknownSize() {
    return new Keyboard(NARROW);
  }

  int columns() {
    return columns;
  }

  /** Shows the prompt on the terminal itself, because a pipe or a file could hide it. */
  static void show(String prompt) {
    try (OutputStream terminal = new FileOutputStream("/dev/tty")) {
      terminal.write(prompt.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      System.err.print(prompt);
      System.err.flush();
    }
  }

  /** Empty at the end of the input. */
  String readLine() {
    try {
      return Optional.ofNullable(input.readLine()).orElse("");
    } catch (IOException e) {
      return "";
    }
  }
}
