package io.siterecovery.pgctl.cluster;

import io.siterecovery.model.SecretText;
import io.siterecovery.pgctl.cluster.ClusterAccess.Credential;
import io.siterecovery.pgctl.cluster.ClusterAccess.Trust;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One or more kubeconfig files, merged as kubectl merges them: the first file that sets a value
 * wins, and paths are relative to the file that names them.
 */
public final class Kubeconfig {

    /** A map of a kubeconfig, and the file that it is in. */
    private record Entry(Map<?, ?> content, YamlText source) {

        Path folder() {
            return source.file().toAbsolutePath().resolveSibling("");
        }

        /** Null if the key is missing or empty. */
        @Nullable String text(String key) {
            Object value = content.get(key);
            if (value instanceof Map || value instanceof List) {
                throw refused(key, key + " must be a single value, not a list or a map");
            }
            return value == null || value.toString().isBlank() ? null : value.toString().strip();
        }

        String required(String key, String of) {
            String value = text(key);
            if (value == null) {
                throw refused(key, of + " has no " + key + ". Add it, or check the indentation");
            }
            return value;
        }

        /** Refuses the placeholders that kubectl prints instead of secrets. */
        @Nullable String secret(String key) {
            String value = text(key);
            if ("REDACTED".equals(value) || "DATA+OMITTED".equals(value)) {
                throw refused(
                        key,
                        key + " is " + value + ". Export the file with kubectl config view --raw");
            }
            return value;
        }

        Failure refused(String key, String reason) {
            return Failure.at(source.file(), source.line(content, key), reason);
        }
    }

    private static final String CURRENT = "current-context";

    private final String origin;
    private final Map<String, Entry> clusters = new LinkedHashMap<>();
    private final Map<String, Entry> users = new LinkedHashMap<>();
    private final Map<String, Entry> contexts = new LinkedHashMap<>();

    /** The first file that sets current-context. */
    private @Nullable Entry current;

    private Kubeconfig(String origin) {
        this.origin = origin;
    }

    /**
     * Reads the files that exist.
     *
     * @throws Failure if there is none, or one cannot be read
     */
    public static Kubeconfig read(List<Path> files) {
        Kubeconfig merged =
                new Kubeconfig(String.join(", ", files.stream().map(Path::toString).toList()));
        boolean found = false;
        for (Path file : files) {
            found |= merged.add(file);
        }
        if (!found) {
            throw Failure.configuration(
                    "there is no kubeconfig "
                            + merged.origin
                            + ": set KUBECONFIG or --kubeconfig, or register clusters: pgctl init");
        }
        return merged;
    }

    private boolean add(Path file) {
        if (Files.notExists(file)) {
            return false;
        }
        YamlText source = new YamlText(file);
        Object content = source.read();
        if (content instanceof Map<?, ?> config) {
            Entry root = new Entry(config, source);
            collect(root, "clusters", "cluster", clusters);
            collect(root, "users", "user", users);
            collect(root, "contexts", "context", contexts);
            if (current == null && root.text(CURRENT) != null) {
                current = root;
            }
        } else if (content != null) {
            throw Failure.at(
                    file, 1, "not a kubeconfig: expected the fields clusters, users and contexts");
        }
        return true;
    }

    private static void collect(Entry root, String list, String what, Map<String, Entry> into) {
        Object entries = root.content().get(list);
        if (entries == null) {
            return;
        }
        if (!(entries instanceof List<?> items)) {
            throw root.refused(list, list + " must be a list. Begin each entry with -");
        }
        for (Object item : items) {
            if (item instanceof Map<?, ?> named) {
                String name = new Entry(named, root.source()).text("name");
                if (name != null) {
                    // Without content, messages still need the line of the entry.
                    Map<?, ?> content = named.get(what) instanceof Map<?, ?> map ? map : named;
                    into.putIfAbsent(name, new Entry(content, root.source()));
                }
            }
        }
    }

    /** Names of all contexts, for completion. */
    public List<String> contexts() {
        return List.copyOf(contexts.keySet());
    }

    /**
     * Where a context leads.
     *
     * @param chosen null for the current context
     * @throws Failure if a part is missing or a plugin gives no credential
     */
    public ClusterAccess access(@Nullable String chosen) {
        String name = chosen != null ? chosen : current == null ? null : current.text(CURRENT);
        if (name == null || name.isEmpty()) {
            throw Failure.configuration(
                    "the kubeconfig "
                            + origin
                            + " has no current context: name one with --context");
        }
        Entry context = entry(contexts, "context", name, chosen == null ? current : null, CURRENT);
        String clusterName = context.required("cluster", "context " + name);
        Entry cluster = entry(clusters, "cluster", clusterName, context, "cluster");
        URI server = server(cluster, clusterName);
        Trust trust =
                new Trust(
                        data(cluster, "certificate-authority"),
                        "true".equals(cluster.text("insecure-skip-tls-verify")),
                        cluster.text("tls-server-name"));
        String user = context.text("user");
        return new ClusterAccess(
                clusterName,
                server,
                trust,
                user == null
                        ? Credential.NONE
                        : credential(entry(users, "user", user, context, "user"), cluster),
                proxy(cluster),
                context.text("namespace"));
    }

    private static URI server(Entry cluster, String name) {
        String server = cluster.required("server", "cluster " + name);
        return Addresses.server(server)
                .orElseThrow(
                        () ->
                                cluster.refused(
                                        "server",
                                        "server is "
                                                + Addresses.quoted(server)
                                                + "; it "
                                                + Addresses.RULE));
    }

    private static @Nullable String proxy(Entry cluster) {
        String proxy = cluster.text("proxy-url");
        if (proxy != null && Addresses.proxy(proxy).isEmpty()) {
            throw cluster.refused(
                    "proxy-url",
                    "proxy-url is " + Addresses.quoted(proxy) + "; it " + Addresses.RULE);
        }
        return proxy;
    }

    private static Credential credential(Entry user, Entry cluster) {
        Map<?, ?> content = user.content();
        Map<String, List<String>> impersonation = impersonation(user);
        if (content.get("exec") instanceof Map<?, ?> exec) {
            new Entry(exec, user.source()).required("command", "exec");
            return ExecPlugin.run(exec, user.folder(), cluster.content(), impersonation);
        }
        if (content.get("auth-provider") != null) {
            throw user.refused(
                    "auth-provider",
                    "auth-provider is not supported, as in kubectl. Use an exec plugin");
        }
        String key = data(user, "client-key");
        String name = user.text("username");
        return new Credential(
                token(user),
                data(user, "client-certificate"),
                key == null ? null : SecretText.of(key),
                name == null
                        ? null
                        : Base64.getEncoder()
                                .encodeToString(
                                        (name + ":" + content.get("password"))
                                                .getBytes(StandardCharsets.UTF_8)),
                impersonation);
    }

    private static @Nullable SecretText token(Entry user) {
        String inFile = content(user, "tokenFile");
        String token = inFile != null ? inFile.strip() : user.secret("token");
        if (token == null || token.isEmpty()) {
            return null;
        }
        if (!Credential.isToken(token)) {
            throw user.refused(inFile != null ? "tokenFile" : "token", Credential.TOKEN_RULE);
        }
        return SecretText.of(token);
    }

    private static Map<String, List<String>> impersonation(Entry user) {
        Map<String, List<String>> headers = new LinkedHashMap<>();
        String name = user.text("as");
        if (name != null) {
            headers.put("Impersonate-User", List.of(name));
        }
        String uid = user.text("as-uid");
        if (uid != null) {
            headers.put("Impersonate-Uid", List.of(uid));
        }
        if (user.content().get("as-groups") instanceof List<?> groups) {
            headers.put("Impersonate-Group", groups.stream().map(String::valueOf).toList());
        }
        return headers;
    }

    /**
     * @param referrer the map whose key has the name; null if it is from the command line
     */
    private Entry entry(
            Map<String, Entry> all,
            String what,
            String name,
            @Nullable Entry referrer,
            String key) {
        Entry entry = all.get(name);
        if (entry != null) {
            return entry;
        }
        String missing =
                " has no "
                        + what
                        + " "
                        + name
                        + (all.isEmpty() ? "" : "; it has " + String.join(", ", all.keySet()));
        throw referrer == null
                ? Failure.configuration("the kubeconfig " + origin + missing)
                : referrer.refused(key, "the kubeconfig" + missing);
    }

    /** The embedded data, or the content of the file. */
    private static @Nullable String data(Entry entry, String key) {
        String field = key + "-data";
        String embedded = entry.secret(field);
        if (embedded == null) {
            return content(entry, key);
        }
        String pem;
        try {
            pem = new String(Base64.getMimeDecoder().decode(embedded), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException notBase64) {
            pem = "";
        }
        if (!pem.contains("-----BEGIN") || !pem.contains("-----END")) {
            throw entry.refused(field, field + " must be a complete PEM file, encoded in Base64");
        }
        return pem;
    }

    /** The content of the file that a key names; null if it names none. */
    private static @Nullable String content(Entry entry, String key) {
        String file = entry.text(key);
        try {
            return file == null ? null : TextFile.read(entry.folder().resolve(file));
        } catch (Failure | InvalidPathException e) {
            throw entry.refused(key, key + ": " + e.getMessage());
        }
    }
}
