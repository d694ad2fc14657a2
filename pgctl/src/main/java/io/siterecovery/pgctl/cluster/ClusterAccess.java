package io.siterecovery.pgctl.cluster;

import io.siterecovery.model.SecretText;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** How to reach one API server, from a context of a kubeconfig. */
public record ClusterAccess(
        String cluster,
        URI server,
        Trust trust,
        Credential credential,
        @Nullable String proxy,
        @Nullable String namespace) {

    /**
     * The expected certificate of the server.
     *
     * @param authorities certificates as PEM; null for the authorities of this machine
     * @param serverName expected in the certificate instead of the server's host
     */
    public record Trust(
            @Nullable String authorities, boolean insecure, @Nullable String serverName) {}

    /** The user's credential. Each part may be missing. */
    public record Credential(
            @Nullable SecretText token,
            @Nullable String certificate,
            @Nullable SecretText key,
            @Nullable String basic,
            Map<String, List<String>> impersonation) {

        public static final String TOKEN_RULE =
                "the token must be one line of ASCII characters without spaces. Copy it again";

        static final Credential NONE = new Credential(null, null, null, null, Map.of());

        /** For an invalid header, the JDK would throw an exception that quotes the token. */
        public static boolean isToken(String text) {
            return text.matches("[!-~]+");
        }
    }
}
