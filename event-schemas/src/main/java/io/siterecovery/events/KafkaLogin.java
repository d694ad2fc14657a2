package io.siterecovery.events;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The credentials of a Kafka client, keyed as in a Secret: {@link #PROTOCOL}; either {@link #USER},
 * {@link #PASSWORD} and {@link #MECHANISM}, or {@link #CERTIFICATE} and {@link #KEY}; and {@link
 * #AUTHORITY} if the brokers use a private CA.
 */
public final class KafkaLogin {

  /** The broker addresses. */
  public static final String BROKERS = "bootstrap.servers";

  public static final String PROTOCOL = "security.protocol";
  public static final String MECHANISM = "sasl.mechanism";
  public static final String USER = "user";
  public static final String PASSWORD = "password";

  /** The client certificate and its intermediate CAs, as PEM. */
  public static final String CERTIFICATE = "user.crt";

  /** The key of the client's certificate, as PEM. */
  public static final String KEY = "user.key";

  /** The brokers' certificate authorities, as PEM. */
  public static final String AUTHORITY = "ca.crt";

  public static final List<String> PROTOCOLS =
      List.of("SASL_SSL", "SSL", "SASL_PLAINTEXT", "PLAINTEXT");

  /** The default SASL mechanism. */
  public static final String USUAL_MECHANISM = "SCRAM-SHA-512";

  private static final int MAX_CAUSES = 5;
  private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule";
  private static final Map<String, String> MODULES =
      Map.of(
          USUAL_MECHANISM,
          SCRAM,
          "SCRAM-SHA-256",
          SCRAM,
          "PLAIN",
          "org.apache.kafka.common.security.plain.PlainLoginModule");

  /** Whether clients log in with a user name and a password. */
  public static boolean hasPassword(String protocol) {
    return protocol.startsWith("SASL");
  }

  /** Whether the connection is encrypted. */
  public static boolean isEncrypted(String protocol) {
    return protocol.endsWith("SSL");
  }

  /**
   * Reads the entries from files in a directory, such as a mounted Secret.
   *
   * @throws IOException if a file or the folder cannot be read; its message names it
   */
  public static Map<String, String> read(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      throw new IOException("directory not found: " + folder);
    }
    Map<String, String> login = new HashMap<>();
    for (String entry :
        List.of(BROKERS, PROTOCOL, MECHANISM, USER, PASSWORD, CERTIFICATE, KEY, AUTHORITY)) {
      Path file = folder.resolve(entry);
      if (Files.exists(file)) {
        login.put(entry, text(file));
      }
    }
    return login;
  }

  /**
   * Reads one entry.
   *
   * @throws IOException with a message that names the file
   */
  public static String text(Path file) throws IOException {
    try {
      return Files.readString(file).strip();
    } catch (IOException e) {
      throw new IOException("cannot read the file " + file, e);
    }
  }

  /** The entries that a login with this protocol needs and does not have. */
  public static List<String> missing(Map<String, String> login) {
    String protocol = login.getOrDefault(PROTOCOL, "");
    List<String> needed =
        hasPassword(protocol)
            ? List.of(USER, PASSWORD)
            : isEncrypted(protocol) ? List.of(CERTIFICATE, KEY) : List.of();
    return needed.stream().filter(entry -> !has(login, entry)).toList();
  }

  /** Validation errors for conflicting entries, each with a fix. */
  public static List<String> faults(Map<String, String> login) {
    List<String> faults = new ArrayList<>();
    String protocol = login.getOrDefault(PROTOCOL, "");
    String mechanism = login.getOrDefault(MECHANISM, USUAL_MECHANISM);
    boolean certificate = has(login, CERTIFICATE);
    if (hasPassword(protocol) && !MODULES.containsKey(mechanism)) {
      faults.add(
          "the SASL mechanism "
              + mechanism
              + " is not supported; use SCRAM-SHA-512, SCRAM-SHA-256 or PLAIN, or a"
              + " client certificate with the security protocol SSL");
    }
    if (protocol.equals("SASL_PLAINTEXT") && mechanism.equals("PLAIN")) {
      faults.add(
          "PLAIN would send the password unencrypted; use it with the security protocol"
              + " SASL_SSL");
    }
    if (hasPassword(protocol) && certificate && !has(login, USER)) {
      faults.add(
          protocol
              + " requires a user and a password; to authenticate with the certificate, use"
              + " the security protocol SSL");
    }
    if (certificate != has(login, KEY)) {
      faults.add("a client certificate requires both user.crt and user.key, but one is missing");
    }
    if (has(login, KEY) && !login.getOrDefault(KEY, "").contains("-----BEGIN PRIVATE KEY-----")) {
      faults.add(
          "user.key must be an unencrypted PKCS 8 key; convert it with: openssl pkcs8"
              + " -topk8 -nocrypt -in user.key");
    }
    return faults;
  }

  /** The Kafka client settings for a valid login. */
  public static Map<String, String> settings(Map<String, String> login) {
    Map<String, String> settings = new HashMap<>();
    String protocol = login.getOrDefault(PROTOCOL, "");
    settings.put("security.protocol", protocol);
    if (hasPassword(protocol)) {
      String mechanism = login.getOrDefault(MECHANISM, USUAL_MECHANISM);
      settings.put("sasl.mechanism", mechanism);
      settings.put(
          "sasl.jaas.config",
          "%s required username=\"%s\" password=\"%s\";"
              .formatted(
                  MODULES.get(mechanism),
                  quoted(login.getOrDefault(USER, "")),
                  quoted(login.getOrDefault(PASSWORD, ""))));
    }
    if (isEncrypted(protocol) && has(login, CERTIFICATE)) {
      settings.put("ssl.keystore.type", "PEM");
      settings.put("ssl.keystore.certificate.chain", login.get(CERTIFICATE));
      settings.put("ssl.keystore.key", login.get(KEY));
    }
    if (isEncrypted(protocol) && has(login, AUTHORITY)) {
      settings.put("ssl.truststore.type", "PEM");
      settings.put("ssl.truststore.certificates", login.get(AUTHORITY));
    }
    return settings;
  }

  /**
   * Describes a Kafka failure, including its causes: that is where certificate problems appear,
   * such as an unknown CA, a hostname mismatch or expiry.
   */
  public static String reason(Throwable failure) {
    StringBuilder reason = new StringBuilder(failure.getClass().getSimpleName());
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
      String message = String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
      if (!message.equals("null") && reason.indexOf(message) < 0) {
        reason.append(": ").append(message);
      }
      cause = cause.getCause();
    }
    return reason.toString();
  }

  private static boolean has(Map<String, String> login, String entry) {
    return !login.getOrDefault(entry, "").isBlank();
  }

  private static String quoted(String text) {
    return text.replace("\\", "\\\\").replace("\"", "\\\"");
  }

  private KafkaLogin() {}
}
