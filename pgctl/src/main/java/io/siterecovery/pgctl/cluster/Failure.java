package io.siterecovery.pgctl.cluster;

import io.siterecovery.pgctl.output.Printable;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** An error that the user can act on. It is printed as a message, without a stack trace. */
public final class Failure extends RuntimeException {

  /** The kind of failure, for commands that can continue after some of them. */
  public enum Kind {
    /** Connection refused, timeout, unknown host or untrusted certificate. */
    UNREACHABLE,
    UNAUTHORIZED,
    FORBIDDEN,
    NOT_FOUND,
    ALREADY_EXISTS,
    CONFLICT,
    /** The resourceVersion of a watch is too old. */
    EXPIRED,
    /** The API server refused the request, or failed. */
    REFUSED,
    /** A configuration file or an option is invalid. */
    CONFIGURATION
  }

  private static final long serialVersionUID = 1;

  private static final int MAX_QUOTED_CHARACTERS = 80;

  private final Kind kind;
  private final String pointer;
  private final boolean inconclusive;

  public Failure(Kind kind, String message) {
    this(kind, message, "");
  }

  Failure(Kind kind, String message, String pointer) {
    this(kind, message, pointer, kind == Kind.UNREACHABLE);
  }

  Failure(Kind kind, String message, String pointer, boolean inconclusive) {
    super(message, null, false, false);
    this.kind = kind;
    this.pointer = pointer;
    this.inconclusive = inconclusive;
  }

  /** An error at a 1-based line of a file. */
  public static Failure at(Path file, int line, String message) {
    return configuration(file + ", line " + line + ": " + message);
  }

  /** Quotes user input for a message, truncated and on one line. */
  public static String quoted(String value) {
    boolean cut = value.length() > MAX_QUOTED_CHARACTERS;
    return "\""
        + Printable.line(cut ? value.substring(0, MAX_QUOTED_CHARACTERS) + "…" : value)
        + "\"";
  }

  /** Formats a JSON pointer as a field path, such as {@code clusters.dr.aliases[0]}. */
  static String field(String pointer) {
    return pointer.substring(1).replaceAll("/(\\d+)(?=/|$)", "[$1]").replace('/', '.');
  }

  /** An invalid or missing setting. */
  public static Failure configuration(String message) {
    return new Failure(Kind.CONFIGURATION, message);
  }

  /**
   * A file that could not be read or written.
   *
   * @param what the operation and the file name, such as {@code read config}
   */
  public static Failure file(String what, IOException e) {
    return configuration(
        "cannot "
            + what
            + ": "
            + switch (e) {
              case NoSuchFileException _ -> "no such file";
              case AccessDeniedException _ -> "permission denied";
              default -> e.getMessage();
            });
  }

  public Kind kind() {
    return kind;
  }

  /** JSON pointer of the field that the onboarding API refused; empty if it named none. */
  public String pointer() {
    return pointer;
  }

  /** Whether the server rejected the credential, or the credential lacks a permission. */
  public boolean isRejection() {
    return kind == Kind.UNAUTHORIZED || kind == Kind.FORBIDDEN;
  }

  /** Whether a write may take effect all the same: the server did not respond, or it failed. */
  public boolean isInconclusive() {
    return inconclusive;
  }

  /** The message to show to the user. */
  public String sentence() {
    return String.valueOf(getMessage());
  }
}
