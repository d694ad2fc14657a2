package io.siterecovery.pgctl.cluster;

import io.fabric8.kubernetes.api.model.ContextBuilder;
import io.fabric8.kubernetes.api.model.NamedContext;
import io.fabric8.kubernetes.client.Config;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One or more kubeconfig files, merged as kubectl merges them: the first file that sets a value
 * wins, and paths are relative to the file that names them.
 *
 * <p>The result is a fabric8 configuration. fabric8's own reader reports no line numbers, and
 * silently uses the current context if the requested one does not exist.
 */
public final class UserKubeconfig {

  public static final String TOKEN_RULE =
      "the token must be one line of ASCII characters without spaces. Copy it again";

  private static final String CURRENT = "current-context";
  private static final List<String> IDENTITY =
      List.of(
          "server",
          "proxy-url",
          "certificate-authority",
          "certificate-authority-data",
          "client-certificate",
          "client-certificate-data",
          "token",
          "tokenFile",
          "password");

  private final String origin;
  private final Map<String, YamlMap> clusters = new LinkedHashMap<>();
  private final Map<String, YamlMap> users = new LinkedHashMap<>();
  private final Map<String, YamlMap> contexts = new LinkedHashMap<>();

  /** The first file that sets current-context. */
  private @Nullable YamlMap current;

  private UserKubeconfig(String origin) {
    this.origin = origin;
  }

  /**
   * Reads the files that exist.
   *
   * @throws Failure if there is none, or one cannot be read
   */
  public static UserKubeconfig read(List<Path> files) {
    UserKubeconfig merged =
        new UserKubeconfig(String.join(", ", files.stream().map(Path::toString).toList()));
    boolean found = false;
    for (Path file : files) {
      found |= merged.add(file);
    }
    if (!found) {
      throw Failure.configuration(
          "kubeconfig "
              + merged.origin
              + " not found. Set KUBECONFIG or --kubeconfig, or register your clusters, starting with: pgctl init");
    }
    return merged;
  }

  private boolean add(Path file) {
    if (Files.notExists(file)) {
      return false;
    }
    YamlMap root =
        YamlMap.read(file, "not a kubeconfig: expected the fields clusters, users and contexts")
            .orElse(null);
    if (root != null) {
      collect(root, "clusters", "cluster", clusters);
      collect(root, "users", "user", users);
      collect(root, "contexts", "context", contexts);
      if (current == null && root.text(CURRENT) != null) {
        current = root;
      }
    }
    return true;
  }

  private static void collect(YamlMap root, String list, String what, Map<String, YamlMap> into) {
    for (YamlMap named : root.maps(list)) {
      String name = named.text("name");
      if (name != null) {
        // Keep an empty entry, so that errors can report its line.
        into.putIfAbsent(name, named.map(what).orElse(named));
      }
    }
  }

  public static boolean isToken(String text) {
    return text.matches("[!-~]+");
  }

  /**
   * Whether this file now has another server or credential for the current context of an earlier
   * copy. Switching to another context is no such change. No credential plugin runs.
   */
  public boolean hasChangedSince(UserKubeconfig copy) {
    String used = copy.currentContext();
    return !identity(contexts.containsKey(used) ? used : currentContext())
        .equals(copy.identity(used));
  }

  private @Nullable String currentContext() {
    return current == null ? null : current.text(CURRENT);
  }

  private List<String> identity(@Nullable String name) {
    return Stream.ofNullable(contexts.get(name))
        .flatMap(context ->
            Stream.concat(
                Stream.ofNullable(clusters.get(context.text("cluster"))),
                Stream.ofNullable(users.get(context.text("user")))))
        .flatMap(entry -> IDENTITY.stream().map(key -> String.valueOf(entry.text(key))))
        .toList();
  }

  /** Names of all contexts, for completion. */
  public List<String> contexts() {
    return List.copyOf(contexts.keySet());
  }

  /**
   * Resolves a context to a server and a credential.
   *
   * @param chosen null for the current context
   * @throws Failure if an entry is missing or a credential plugin fails
   */
  public Config access(@Nullable String chosen) {
    String name = chosen != null ? chosen : currentContext();
    if (name == null || name.isEmpty()) {
      throw Failure.configuration(
          "the kubeconfig " + origin + " has no current context. Select one with --context");
    }
    YamlMap context = entry(contexts, "context", name, chosen == null ? current : null, CURRENT);
    String clusterName = context.required("cluster", "context " + name);
    YamlMap cluster = entry(clusters, "cluster", clusterName, context, "cluster");
    Config config = Config.empty();
    config.setCurrentContext(
        new NamedContext(new ContextBuilder().withCluster(clusterName).build(), name));
    config.setNamespace(context.text("namespace"));
    config.setMasterUrl(server(cluster, clusterName).toString());
    config.setCaCertData(data(cluster, "certificate-authority"));
    config.setTrustCerts(cluster.isTrue("insecure-skip-tls-verify"));
    config.setTlsServerName(serverName(cluster));
    config.setHttpsProxy(proxy(cluster));
    String userName = context.text("user");
    if (userName != null) {
      YamlMap user = entry(users, "user", userName, context, "user");
      impersonate(user, config);
      user.map("exec")
          .ifPresentOrElse(
              exec -> ExecPlugin.run(exec, cluster, config), () -> authenticate(user, config));
    }
    return config;
  }

  /**
   * Strips the brackets of an IPv6 address and the trailing dot of a DNS name, to match
   * certificates.
   */
  private static @Nullable String serverName(YamlMap cluster) {
    String name = cluster.text("tls-server-name");
    return name == null ? null : name.replaceAll("^\\[|[].]$", "");
  }

  private static URI server(YamlMap cluster, String name) {
    String server = cluster.required("server", "cluster " + name);
    return Addresses.server(server)
        .orElseThrow(() ->
            cluster.refused(
                "server", "server is " + Addresses.quoted(server) + "; it " + Addresses.RULE));
  }

  private static @Nullable String proxy(YamlMap cluster) {
    String proxy = cluster.text("proxy-url");
    if (proxy != null && Addresses.proxy(proxy).isEmpty()) {
      throw cluster.refused(
          "proxy-url", "proxy-url is " + Addresses.quoted(proxy) + "; it " + Addresses.RULE);
    }
    return proxy;
  }

  private static void authenticate(YamlMap user, Config config) {
    if (user.has("auth-provider")) {
      throw user.refused(
          "auth-provider",
          "auth-provider is not supported. Use an exec plugin, as kubectl requires");
    }
    config.setClientKeyData(data(user, "client-key"));
    config.setClientCertData(data(user, "client-certificate"));
    config.setOauthToken(token(user));
    if (config.getOauthToken() == null) {
      config.setUsername(user.text("username"));
      config.setPassword(user.verbatim("password"));
    }
  }

  private static @Nullable String token(YamlMap user) {
    String inFile = content(user, "tokenFile");
    String token = inFile != null ? inFile.strip() : secret(user, "token");
    if (token == null || token.isEmpty()) {
      return null;
    }
    if (!isToken(token)) {
      throw user.refused(inFile != null ? "tokenFile" : "token", TOKEN_RULE);
    }
    return token;
  }

  private static void impersonate(YamlMap user, Config config) {
    config.setImpersonateUsername(user.text("as"));
    config.setImpersonateGroups(user.texts("as-groups").toArray(String[]::new));
    String uid = user.text("as-uid");
    if (uid != null) {
      config.setCustomHeaders(Map.of("Impersonate-Uid", uid));
    }
  }

  /** Rejects the placeholders that kubectl prints instead of secrets. */
  private static @Nullable String secret(YamlMap entry, String key) {
    String value = entry.text(key);
    if ("REDACTED".equals(value) || "DATA+OMITTED".equals(value)) {
      throw entry.refused(
          key, key + " is " + value + ". Export the file with kubectl config view --raw");
    }
    return value;
  }

  /**
   * @param referrer the map that refers to the entry; null if the name is from the command line
   */
  private YamlMap entry(
      Map<String, YamlMap> all, String what, String name, @Nullable YamlMap referrer, String key) {
    YamlMap entry = all.get(name);
    if (entry != null) {
      return entry;
    }
    String missing =
        " has no "
            + what
            + " "
            + name
            + (all.isEmpty() ? "" : ". Available: " + String.join(", ", all.keySet()));
    throw referrer == null
        ? Failure.configuration("the kubeconfig " + origin + missing)
        : referrer.refused(key, "the kubeconfig" + missing);
  }

  /** The embedded data, or the content of the file. */
  private static @Nullable String data(YamlMap entry, String key) {
    String field = key + "-data";
    String embedded = secret(entry, field);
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
  private static @Nullable String content(YamlMap entry, String key) {
    String file = entry.text(key);
    try {
      return file == null ? null : TextFile.read(entry.resolve(file));
    } catch (Failure | InvalidPathException e) {
      throw entry.refused(key, key + ": " + e.getMessage());
    }
  }
}
