package io.siterecovery.platform.kubernetes.kubeconfig;

import io.siterecovery.common.Pem;
import io.siterecovery.common.SavedText;
import io.siterecovery.model.PemKey;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.kubernetes.kubeconfig.StrictYaml.Node;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a kubeconfig from an untrusted source. It takes the server address, certificate authority
 * and embedded credential of the current context, and ignores everything else. It rejects a context
 * that uses a credential plugin, references a local file or skips TLS verification.
 */
public final class KubeconfigReader {

  /** As in the contract of the onboarding API. */
  static final int MAX_BYTES = 256 << 10;

  /** Hosts that some programs take for an IPv4 address, including octal and hexadecimal forms. */
  private static final Pattern NUMBER = Pattern.compile("(?i)(.*\\.)?(\\d+|0x[0-9a-f]*)\\.?");

  /** The form that all programs read in the same way. */
  private static final Pattern ADDRESS =
      Pattern.compile("(0|[1-9]\\d{0,2})(\\.(0|[1-9]\\d{0,2})){3}");

  private static final Pattern BARE = Pattern.compile("([^:/\\[]+|\\[[^/]+])(:\\d+)?(/.*)?");
  private static final Pattern HOST = Pattern.compile("[A-Za-z0-9.-]{1,253}");
  private static final Pattern TOKEN = Pattern.compile("[\\x21-\\x7e]+");
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/\\s]{40,}+={0,2}+\\s*+");

  /** The placeholders that {@code kubectl config view} prints instead of secrets. */
  private static final List<String> REDACTED = List.of("REDACTED", "DATA+OMITTED", "DATA OMITTED");

  /**
   * Reads a kubeconfig.
   *
   * @param document at most 256 KiB
   * @throws Kubeconfig.Refused with the problem and the command that fixes it; the message never
   *     quotes a value from the document
   */
  public static Kubeconfig read(byte[] document) throws Kubeconfig.Refused {
    if (document.length > MAX_BYTES) {
      throw new Kubeconfig.Refused(
          "the kubeconfig is larger than "
              + MAX_BYTES
              + " bytes; reduce it to one context: kubectl config view --raw --flatten"
              + " --minify > new.kubeconfig");
    }
    String text = SavedText.decode(document);
    if (BASE64.matcher(text).matches()) {
      text = fromBase64(text);
    }
    // YAML does not accept tabs as indentation, and no value of a kubeconfig has one.
    Section root = kubeconfig(StrictYaml.read(text.replace("\t", "  ")));
    Section context = root.entry("contexts", "context", currentContext(root));
    Section cluster = root.entry("clusters", "cluster", named(context, "cluster"));
    Section user = root.entry("users", "user", named(context, "user"));
    URI server = server(cluster);
    refuseUnverified(cluster);
    return new Kubeconfig(server, authority(cluster), credential(user), verifiedName(cluster));
  }

  private static String fromBase64(String text) throws Kubeconfig.Refused {
    try {
      return SavedText.decode(Base64.getMimeDecoder().decode(text));
    } catch (IllegalArgumentException _) {
      throw new Kubeconfig.Refused(
          "this is neither a kubeconfig nor complete Base64 of one, so it may have been cut off; export it again: kubectl config view --raw --flatten --minify > new.kubeconfig");
    }
  }

  private static Section kubeconfig(List<Node> documents) throws Kubeconfig.Refused {
    List<Section> kubeconfigs = new ArrayList<>();
    String other = "this is not a kubeconfig";
    for (Node document : documents) {
      if (document instanceof Node.Fields fields) {
        Section root = new Section("kubeconfig", fields);
        Optional<String> kind = root.text("kind");
        if (kind.filter(word -> !word.equals("Config")).isPresent()) {
          other = "this is a " + Section.shown(kind.get()) + ", not a kubeconfig";
        } else if (root.has("clusters") || root.has("contexts")) {
          kubeconfigs.add(root);
        }
      }
    }
    if (kubeconfigs.size() > 1) {
      throw new Kubeconfig.Refused(
          "the file has "
              + kubeconfigs.size()
              + " kubeconfigs, separated by ---; send one of them");
    }
    if (kubeconfigs.isEmpty()) {
      throw new Kubeconfig.Refused(other + "; " + Advice.EXPORT);
    }
    return kubeconfigs.getFirst();
  }

  private static String currentContext(Section root) throws Kubeconfig.Refused {
    List<String> names = root.names("contexts");
    Optional<String> current = root.text("current-context");
    if (current.filter(names::contains).isPresent()) {
      return current.get();
    }
    if (current.isEmpty() && names.size() == 1) {
      return names.getFirst();
    }
    throw root.refused(
        "current-context",
        "current-context does not match any of the "
            + names.size()
            + " contexts; choose one: kubectl config use-context NAME");
  }

  private static String named(Section context, String key) throws Kubeconfig.Refused {
    return context
        .text(key)
        .orElseThrow(
            () -> context.refused(key, "the current context has no " + key + "; " + Advice.MAKE));
  }

  private static void refuseUnverified(Section cluster) throws Kubeconfig.Refused {
    if (cluster.isOn("insecure-skip-tls-verify")) {
      throw cluster.refused(
          "insecure-skip-tls-verify",
          "insecure-skip-tls-verify is not allowed, because the control plane only sends credentials to verified servers; "
              + Advice.MAKE);
    }
  }

  private static String authority(Section cluster) throws Kubeconfig.Refused {
    if (embedded(cluster, "certificate-authority-data", "certificate-authority")) {
      return certificate(cluster, "certificate-authority-data");
    }
    return "";
  }

  private static @Nullable String verifiedName(Section cluster) throws Kubeconfig.Refused {
    Optional<String> name = cluster.text("tls-server-name");
    if (name.filter(word -> !HOST.matcher(word).matches()).isPresent()) {
      throw cluster.refused(
          "tls-server-name", "tls-server-name is not a host name; " + Advice.MAKE);
    }
    return name.orElse(null);
  }

  private static Kubeconfig.Credential credential(Section user) throws Kubeconfig.Refused {
    for (String program : List.of("exec", "auth-provider")) {
      if (user.has(program)) {
        throw user.refused(
            program, "credential plugins (" + program + ") are not supported; " + Advice.MAKE);
      }
    }
    if (user.has("tokenFile")) {
      throw user.refused(
          "tokenFile", "tokenFile refers to a local file, which is not supported; " + Advice.MAKE);
    }
    for (String other : List.of("as", "as-uid", "as-groups", "as-user-extra")) {
      if (user.has(other)) {
        throw user.refused(other, "impersonation (" + other + ") is not supported; " + Advice.MAKE);
      }
    }
    Optional<SecretText> token = token(user);
    boolean certificate = embedded(user, "client-certificate-data", "client-certificate");
    if (certificate && embedded(user, "client-key-data", "client-key")) {
      return new Kubeconfig.Credential.ClientCertificate(
          certificate(user, "client-certificate-data"), key(user), token.orElse(null));
    }
    return new Kubeconfig.Credential.Token(
        token.orElseThrow(() ->
            user.refused(
                "token",
                "the user has neither a token nor a client certificate with"
                    + " its key; "
                    + Advice.MAKE)));
  }

  private static Optional<SecretText> token(Section user) throws Kubeconfig.Refused {
    Optional<String> token = user.text("token");
    if (token.isEmpty()) {
      return Optional.empty();
    }
    rejectRedacted(user, "token", token.get());
    if (!TOKEN.matcher(token.get()).matches()) {
      throw user.refused("token", "token has invalid characters; " + Advice.EXPORT);
    }
    return token.map(SecretText::of);
  }

  private static SecretText key(Section user) throws Kubeconfig.Refused {
    String key = pem(user, "client-key-data");
    try {
      PemKey.read(key);
    } catch (GeneralSecurityException e) {
      throw user.refused(
          "client-key-data",
          "client-key-data is not an unencrypted PEM private key; " + Advice.MAKE);
    }
    return SecretText.of(key);
  }

  /** Whether the data is embedded, which takes precedence over a file. Rejects a file alone. */
  private static boolean embedded(Section section, String data, String file)
      throws Kubeconfig.Refused {
    if (!section.has(data) && section.has(file)) {
      throw section.refused(
          file,
          file
              + " in "
              + section.where()
              + " refers to a local file; embed it: kubectl config view --raw"
              + " --flatten --minify > new.kubeconfig");
    }
    return section.has(data);
  }

  private static URI server(Section cluster) throws Kubeconfig.Refused {
    String text = cluster.text("server").orElse("");
    URI server;
    try {
      // kubectl, too, takes an address without a scheme.
      server = new URI(BARE.matcher(text).matches() ? "https://" + text : text);
    } catch (URISyntaxException e) {
      throw cluster.refused("server", "server is not a valid URL; " + Advice.MAKE);
    }
    if ("http".equalsIgnoreCase(server.getScheme())) {
      throw cluster.refused(
          "server",
          "server uses http, which is neither encrypted nor verified; use the API server's"
              + " https://<host>[:<port>][/<path>]");
    }
    if (!"https".equalsIgnoreCase(server.getScheme())
        || server.getHost() == null
        || server.getRawUserInfo() != null
        || server.getRawQuery() != null
        || server.getRawFragment() != null) {
      throw cluster.refused("server", "server must be https://<host>[:<port>][/<path>]");
    }
    String host = server.getHost();
    if (NUMBER.matcher(host).matches() && !ADDRESS.matcher(host).matches()) {
      throw cluster.refused(
          "server",
          "server has an ambiguous IP address; use dotted-decimal notation, such as 192.0.2.1");
    }
    return URI.create("https" + server.toString().substring("https".length()));
  }

  private static String certificate(Section section, String key) throws Kubeconfig.Refused {
    String pem = pem(section, key);
    try {
      if (!Pem.certificates(pem).isEmpty()) {
        return pem;
      }
    } catch (GeneralSecurityException e) {
      // Reported below, like a value without any certificate.
    }
    throw section.refused(key, key + " contains no PEM certificate; " + Advice.EXPORT);
  }

  private static String pem(Section section, String key) throws Kubeconfig.Refused {
    String text = section.text(key).orElse("");
    rejectRedacted(section, key, text);
    try {
      // Long values are wrapped by editors and by base64 without -w0.
      byte[] pem = Base64.getDecoder().decode(text.replaceAll("\\s", ""));
      return new String(pem, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw section.refused(key, key + " is not Base64; " + Advice.EXPORT);
    }
  }

  private static void rejectRedacted(Section section, String key, String value)
      throws Kubeconfig.Refused {
    if (REDACTED.contains(value.toUpperCase(Locale.ROOT))) {
      throw section.refused(
          key, key + " is redacted because the file was exported without --raw; " + Advice.EXPORT);
    }
  }

  private KubeconfigReader() {}
}
