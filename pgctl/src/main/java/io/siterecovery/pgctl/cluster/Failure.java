package io.siterecovery.pgctl.cluster;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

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

    private final Kind kind;

    public Failure(Kind kind, String message) {
        super(message, null, false, false);
        this.kind = kind;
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
                            case CharacterCodingException _ ->
                                    "it is no UTF-8 text, which kubectl needs, too; save it as UTF-8"
                                            + " (PowerShell's > writes UTF-16)";
                            default -> e.getMessage();
                        });
    }

    public Kind kind() {
        return kind;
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
