package io.siterecovery.pgctl;

/** An invalid command line. The message says how to correct it. */
final class UsageError extends RuntimeException {

    private static final long serialVersionUID = 1;

    UsageError(String sentence) {
        super(sentence);
    }
}
