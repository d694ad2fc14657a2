package io.siterecovery.platform;

import io.siterecovery.events.KafkaLogin;
import io.siterecovery.model.SecretText;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The settings of this process. Environment variables {@code SITE_RECOVERY_*} override a properties
 * file ({@code SITE_RECOVERY_CONFIG_FILE}), which overrides the defaults. See {@link Setting}.
 */
public record Configuration(
    Path quorumKubeconfig,
    Kafka kafka,
    String httpHost,
    int httpPort,
    Duration kubernetesDeadline,
    Duration stopTimeout,
    Onboarding onboarding) {

  public static final String CONFIG_FILE = "SITE_RECOVERY_CONFIG_FILE";

  /** Where the kubelet mounts the token and CA certificate of a Pod's ServiceAccount. */
  private static final Path POD_ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

  /**
   * The connection to Kafka.
   *
   * @param caFile PEM; absent: the JDK's trust store
   * @param loginDir folder with the user and the password, or with a client certificate and its
   *     key, named as in {@link KafkaLogin}; absent: {@code user} and {@code password} are used
   */
  public record Kafka(
      String bootstrapServers,
      String securityProtocol,
      String user,
      SecretText password,
      @Nullable Path caFile,
      Duration deliveryTimeout,
      String saslMechanism,
      @Nullable Path loginDir) {

    /**
     * The current credentials, keyed as in {@link KafkaLogin}. The files are read on each call,
     * because they can be replaced at any time.
     *
     * @throws IOException if a file cannot be read; its message names the file
     */
    public Map<String, String> login() throws IOException {
      Map<String, String> login = new HashMap<>();
      login.put(KafkaLogin.USER, user);
      login.put(KafkaLogin.PASSWORD, password.text());
      if (loginDir != null) {
        login.putAll(KafkaLogin.read(loginDir));
        // Strimzi's user Secrets store the clients CA under this key, not the brokers' CA.
        login.remove(KafkaLogin.AUTHORITY);
      }
      if (caFile != null) {
        login.put(KafkaLogin.AUTHORITY, KafkaLogin.text(caFile));
      }
      login.put(KafkaLogin.PROTOCOL, securityProtocol);
      login.put(KafkaLogin.MECHANISM, saslMechanism);
      return login;
    }
  }

  /**
   * Settings of the tenant-manager.
   *
   * @param namespace the platform's namespace on the quorum cluster
   * @param tokenAudience empty: that of the quorum cluster's API
   * @param requestsPerSecond limit for each caller
   * @param kafkaReplication replication factor of new topics
   * @param forbidden ranges that no deployment's API server may use, besides those that are always
   *     forbidden
   * @param certificate absent: plain HTTP, for a sandbox or behind a TLS proxy
   * @param metricsPort 0: no metrics are served
   */
  public record Onboarding(
      String namespace,
      String tokenAudience,
      int requestsPerSecond,
      int kafkaReplication,
      List<AddressRules.Cidr> forbidden,
      @Nullable Certificate certificate,
      int metricsPort) {}

  /** A certificate chain and its private key, as PEM files. */
  public record Certificate(Path chain, Path key) {}

  /** An invalid configuration. The message lists every error. */
  public static final class Faulty extends Exception {

    private static final long serialVersionUID = 1L;

    Faulty(List<String> faults) {
      super(String.join("; ", faults));
    }
  }

  public static Configuration load(Map<String, String> environment) throws Faulty {
    String file = environment.get(CONFIG_FILE);
    return load(environment, file == null || file.isEmpty() ? null : Path.of(file));
  }

  public static Configuration load(Map<String, String> environment, @Nullable Path file)
      throws Faulty {
    Values values = new Values(environment, file == null ? new Properties() : read(file));
    Certificate certificate = values.certificate();
    String host = values.text(Setting.HTTP_HOST);
    Configuration configuration =
        new Configuration(
            values.quorum(),
            values.kafka(),
            host.isEmpty() ? (certificate == null ? "127.0.0.1" : "0.0.0.0") : host,
            values.number(Setting.HTTP_PORT, 0, 65_535),
            Duration.ofMillis(values.number(Setting.KUBERNETES_DEADLINE_MS, 100, 60_000)),
            Duration.ofSeconds(values.number(Setting.STOP_TIMEOUT_SECONDS, 1, 600)),
            new Onboarding(
                values.text(Setting.NAMESPACE),
                values.text(Setting.TOKEN_AUDIENCE),
                values.number(Setting.API_REQUESTS_PER_SECOND, 1, 100_000),
                values.number(Setting.KAFKA_REPLICATION, 1, 15),
                values.ranges(Setting.FORBIDDEN_CIDRS),
                certificate,
                values.number(Setting.METRICS_PORT, 0, 65_535)));
    if (!values.faults.isEmpty()) {
      throw new Faulty(values.faults);
    }
    return configuration;
  }

  private static Properties read(Path file) throws Faulty {
    Properties properties = new Properties();
    try (Reader reader = Files.newBufferedReader(file)) {
      properties.load(reader);
    } catch (IOException | IllegalArgumentException e) {
      throw new Faulty(List.of("cannot read " + file + ": " + e.getClass().getSimpleName()));
    }
    Set<String> known =
        Arrays.stream(Setting.values()).map(Setting::property).collect(Collectors.toSet());
    List<String> unknown =
        properties.stringPropertyNames().stream()
            .filter(name -> !known.contains(name))
            .sorted()
            .map(name -> "unknown setting " + name + " in " + file)
            .toList();
    if (!unknown.isEmpty()) {
      throw new Faulty(unknown);
    }
    return properties;
  }

  /** Looks up settings and collects validation errors. */
  private record Values(
      Map<String, String> environment, Properties properties, List<String> faults) {

    Values(Map<String, String> environment, Properties properties) {
      this(environment, properties, new ArrayList<>());
    }

    String text(Setting setting) {
      String value = environment.get(setting.environmentVariable());
      if (value == null) {
        value = properties.getProperty(setting.property());
      }
      if (value == null) {
        value = setting.defaultValue();
      }
      if (value == null) {
        faults.add(setting.environmentVariable() + " is required");
        return "";
      }
      return value.strip();
    }

    /** A kubeconfig; in a pod without that setting, the folder of its ServiceAccount. */
    Path quorum() {
      boolean given =
          environment.containsKey(Setting.QUORUM_KUBECONFIG.environmentVariable())
              || properties.containsKey(Setting.QUORUM_KUBECONFIG.property());
      return !given && environment.containsKey("KUBERNETES_SERVICE_HOST")
          ? POD_ACCOUNT
          : Path.of(text(Setting.QUORUM_KUBECONFIG));
    }

    Kafka kafka() {
      Kafka kafka =
          new Kafka(
              text(Setting.KAFKA_BOOTSTRAP_SERVERS),
              oneOf(Setting.KAFKA_SECURITY_PROTOCOL, Set.copyOf(KafkaLogin.PROTOCOLS)),
              text(Setting.KAFKA_USER),
              SecretText.of(text(Setting.KAFKA_PASSWORD)),
              path(Setting.KAFKA_CA_FILE),
              Duration.ofSeconds(number(Setting.KAFKA_DELIVERY_TIMEOUT_SECONDS, 1, 3600)),
              text(Setting.KAFKA_SASL_MECHANISM),
              path(Setting.KAFKA_LOGIN_DIR));
      try {
        Map<String, String> login = kafka.login();
        faults.addAll(KafkaLogin.faults(login));
        if (kafka.loginDir() != null && !KafkaLogin.missing(login).isEmpty()) {
          faults.add(
              Setting.KAFKA_LOGIN_DIR.environmentVariable()
                  + " must contain the files "
                  + KafkaLogin.missing(login)
                  + " for "
                  + kafka.securityProtocol());
        }
      } catch (IOException e) {
        faults.add(String.valueOf(e.getMessage()));
      }
      return kafka;
    }

    String oneOf(Setting setting, Set<String> words) {
      String value = text(setting);
      if (!words.contains(value)) {
        faults.add(
            setting.environmentVariable() + " must be one of " + words.stream().sorted().toList());
      }
      return value;
    }

    int number(Setting setting, int least, int most) {
      String value = text(setting);
      try {
        int number = Integer.parseInt(value);
        if (number >= least && number <= most) {
          return number;
        }
      } catch (NumberFormatException e) {
        // reported below, like a number out of range
      }
      faults.add(setting.environmentVariable() + " must be a number from " + least + " to " + most);
      return least;
    }

    List<AddressRules.Cidr> ranges(Setting setting) {
      List<AddressRules.Cidr> ranges = new ArrayList<>();
      for (String text : text(setting).split(",", -1)) {
        try {
          if (!text.isBlank()) {
            ranges.add(AddressRules.Cidr.parse(text.strip()));
          }
        } catch (IllegalArgumentException e) {
          faults.add(setting.environmentVariable() + ": " + e.getMessage());
        }
      }
      return List.copyOf(ranges);
    }

    @Nullable Certificate certificate() {
      Path chain = path(Setting.HTTP_CERTIFICATE_FILE);
      Path key = path(Setting.HTTP_KEY_FILE);
      if (chain != null && key != null) {
        return new Certificate(chain, key);
      }
      if (chain != null || key != null) {
        faults.add(
            Setting.HTTP_CERTIFICATE_FILE.environmentVariable()
                + " and "
                + Setting.HTTP_KEY_FILE.environmentVariable()
                + " must be set together");
      }
      return null;
    }

    @Nullable Path path(Setting setting) {
      String value = text(setting);
      return value.isEmpty() ? null : Path.of(value);
    }
  }
}
