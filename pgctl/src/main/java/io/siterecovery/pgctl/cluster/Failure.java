package io.siterecovery.pgctl.cluster;

import io.siterecovery.pgctl.output.Printable;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** A failure that users can act on: one sentence for them, and no stack trace. */
public final class Failure extends RuntimeException {

    /** The kind of failure, for commands that continue without the answer. */
    public enum Kind {
        /** No answer: connection refused, time-out, unknown host, wrong certificate. */
        UNREACHABLE,
        UNAUTHORIZED,
        FORBIDDEN,
        NOT_FOUND,
        ALREADY_EXISTS,
        CONFLICT,
        /** The history that a watch asked for is gone. */
        EXPIRED,
        /** The API server refused the request, or failed. */
        REFUSED,
        /** A configuration file or an option is wrong. */
        CONFIGURATION
    }

    private static final long serialVersionUID = 1;

    private static final int MAX_QUOTED_CHARACTERS = 80;

    private final Kind kind;
    private final String pointer;

    public Failure(Kind kind, String message) {
        this(kind, message, "");
    }

    Failure(Kind kind, String message, String pointer) {
        super(message, null, false, false);
        this.kind = kind;
        this.pointer = pointer;
    }

    /** A fault in a line of a file, counted from 1. */
    public static Failure at(Path file, int line, String message) {
        return configuration(file + ", line " + line + ": " + message);
    }

    /** A user's value for a message: in quotes, shortened, and on one line. */
    public static String quoted(String value) {
        boolean cut = value.length() > MAX_QUOTED_CHARACTERS;
        return "\""
                + Printable.line(cut ? value.substring(0, MAX_QUOTED_CHARACTERS) + "…" : value)
                + "\"";
    }

    /** A JSON pointer as users write a field: {@code clusters.dr.aliases[0]}. */
    static String field(String pointer) {
        return pointer.substring(1).replaceAll("/(\\d+)(?=/|$)", "[$1]").replace('/', '.');
    }

    /** A wrong or missing setting. */
    public static Failure configuration(String message) {
        return new Failure(Kind.CONFIGURATION, message);
    }

    /**
     * A file that could not be read or written.
     *
     * @param what was to be done with it, and its name
     */
    public static Failure file(String what, IOException e) {
        return configuration(
                "cannot "
                        + what
                        + ": "
                        + switch (e) {
                            case NoSuchFileException _ -> "there is no such file";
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

    /** The sentence for users. */
    public String sentence() {
        return String.valueOf(getMessage());
    }
}
