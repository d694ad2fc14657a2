package io.siterecovery.reader;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.events.KafkaLogin;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Reads the reader's Kafka credential. A password is never a command-line argument. */
final class ReaderCredential {

  private static final String SECRET = "kafka-reader";
  private static final int MAX_FILE_BYTES = 256 << 10;
  private static final int KUBECTL_SECONDS = 30;

  /** The credential in the Secret {@code kafka-reader} of the deployment, read with kubectl. */
  static final class Cluster {

    @Option(
        names = "--kubeconfig",
        paramLabel = "FILE",
        description =
            "Kubeconfig of the quorum cluster, used to read the kafka-reader Secret in"
                + " namespace dr-<deployment>. Default: kubectl's configuration.")
    private @Nullable Path kubeconfig;

    boolean isGiven() {
      return kubeconfig != null;
    }

    Map<String, Object> credential(String deployment) throws IOException, InterruptedException {
      String namespace = "dr-" + deployment;
      JsonNode data = new ObjectMapper().readTree(secret(namespace)).path("data");
      Map<String, String> login = new HashMap<>();
      data.properties().forEach(entry -> login.put(entry.getKey(), decoded(entry)));
      List<String> missing = new ArrayList<>(KafkaLogin.missing(login));
      for (String entry : List.of(KafkaLogin.PROTOCOL, KafkaLogin.BROKERS)) {
        if (login.getOrDefault(entry, "").isEmpty()) {
          missing.addFirst(entry);
        }
      }
      if (!missing.isEmpty()) {
        throw new IllegalArgumentException(
            "the Secret %s/%s has no %s".formatted(namespace, SECRET, String.join(", ", missing)));
      }
      return settings(login);
    }

    private byte[] secret(String namespace) throws IOException, InterruptedException {
      List<String> command = new ArrayList<>(List.of("kubectl", "get", "secret", SECRET));
      command.addAll(List.of("--namespace", namespace, "--output", "json"));
      if (kubeconfig != null) {
        command.addAll(List.of("--kubeconfig", kubeconfig.toString()));
      }
      Process kubectl;
      try {
        kubectl = new ProcessBuilder(command).start();
      } catch (IOException e) {
        throw new IOException(
            "cannot run kubectl; install it or add it to the PATH: " + e.getMessage(), e);
      }
      kubectl.getOutputStream().close();
      CompletableFuture<String> complaint = CompletableFuture.supplyAsync(() -> text(kubectl));
      CompletableFuture<byte[]> response = CompletableFuture.supplyAsync(() -> bytes(kubectl));
      if (!kubectl.waitFor(KUBECTL_SECONDS, TimeUnit.SECONDS)) {
        kubectl.destroyForcibly();
        throw new IOException(
            "kubectl timed out after "
                + KUBECTL_SECONDS
                + " s; check that the quorum cluster is reachable");
      }
      if (kubectl.exitValue() != 0) {
        throw new IOException("kubectl: " + Event.harmless(complaint.join().strip()));
      }
      return response.join();
    }

    private static String text(Process kubectl) {
      try {
        return new String(kubectl.getErrorStream().readNBytes(2_000), StandardCharsets.UTF_8);
      } catch (IOException e) {
        return "";
      }
    }

    private static byte[] bytes(Process kubectl) {
      try {
        return kubectl.getInputStream().readNBytes(4 * MAX_FILE_BYTES);
      } catch (IOException e) {
        return new byte[0];
      }
    }
  }

  /** The credential from command-line options and files. */
  static final class Given {

    @Option(
        names = "--bootstrap",
        required = true,
        paramLabel = "HOST:PORT[,…]",
        description = "Addresses of the Kafka brokers.")
    private String bootstrap = "";

    @Option(names = "--user", paramLabel = "NAME", description = "Name of the Kafka user.")
    private String user = "";

    @Option(
        names = "--password-file",
        paramLabel = "FILE",
        description = "File that contains only the password.")
    private @Nullable Path passwordFile;

    @Option(
        names = "--certificate-file",
        paramLabel = "FILE",
        description = "PEM file with a client certificate, instead of user and password.")
    private @Nullable Path certificateFile;

    @Option(
        names = "--key-file",
        paramLabel = "FILE",
        description = "PEM file with the private key of the client certificate.")
    private @Nullable Path keyFile;

    @Option(
        names = "--security-protocol",
        paramLabel = "NAME",
        description = "SASL_SSL (default), SASL_PLAINTEXT or, with a client certificate, SSL.")
    private @Nullable String securityProtocol;

    @Option(
        names = "--sasl-mechanism",
        paramLabel = "NAME",
        description = "SCRAM-SHA-512 (default), SCRAM-SHA-256 or PLAIN.")
    private String saslMechanism = KafkaLogin.USUAL_MECHANISM;

    @Option(
        names = "--ca-file",
        paramLabel = "FILE",
        description = "PEM file with the brokers' CA certificate. Default: the JDK trust store.")
    private @Nullable Path caFile;

    Map<String, Object> credential() throws IOException {
      Map<String, String> login = new HashMap<>();
      String usual = certificateFile == null ? "SASL_SSL" : "SSL";
      login.put(KafkaLogin.BROKERS, bootstrap);
      login.put(KafkaLogin.PROTOCOL, securityProtocol == null ? usual : securityProtocol);
      login.put(KafkaLogin.MECHANISM, saslMechanism);
      login.put(KafkaLogin.USER, user);
      login.put(KafkaLogin.PASSWORD, read(passwordFile));
      login.put(KafkaLogin.CERTIFICATE, read(certificateFile));
      login.put(KafkaLogin.KEY, read(keyFile));
      login.put(KafkaLogin.AUTHORITY, read(caFile));
      return settings(login);
    }

    /** Whether it has a user with a password, or a certificate with its key. */
    boolean isComplete() {
      boolean password = !user.isEmpty() && passwordFile != null;
      boolean certificate = certificateFile != null && keyFile != null;
      return password || certificate;
    }

    private static String read(@Nullable Path file) throws IOException {
      if (file == null) {
        return "";
      }
      if (!Files.isReadable(file) || Files.isDirectory(file)) {
        throw new IOException("cannot read the file " + file);
      }
      if (Files.size(file) > MAX_FILE_BYTES) {
        throw new IOException("the file " + file + " is larger than " + MAX_FILE_BYTES + " bytes");
      }
      return Files.readString(file, StandardCharsets.UTF_8).strip();
    }
  }

  private static Map<String, Object> settings(Map<String, String> login) {
    String protocol = login.getOrDefault(KafkaLogin.PROTOCOL, "");
    if (!KafkaLogin.PROTOCOLS.contains(protocol) || protocol.equals("PLAINTEXT")) {
      throw new IllegalArgumentException(
          "the security protocol must be SASL_SSL, SASL_PLAINTEXT or SSL, not "
              + Event.harmless(protocol));
    }
    List<String> faults = KafkaLogin.faults(login);
    if (!faults.isEmpty()) {
      throw new IllegalArgumentException(Event.harmless(String.join("; ", faults)));
    }
    Map<String, Object> settings = new HashMap<>(KafkaLogin.settings(login));
    settings.put("bootstrap.servers", login.getOrDefault(KafkaLogin.BROKERS, ""));
    return settings;
  }

  private static String decoded(Map.Entry<String, JsonNode> entry) {
    return new String(Base64.getDecoder().decode(entry.getValue().asText()), StandardCharsets.UTF_8)
        .strip();
  }

  private ReaderCredential() {}
}
