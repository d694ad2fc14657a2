package io.siterecovery.agent;

import io.siterecovery.events.KafkaLogin;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the agent's configuration from environment variables. The module's README lists them. */
final class AgentEnvironment {

  /** An invalid configuration. The message names each missing or wrong setting. */
  static final class Refused extends Exception {
    private static final long serialVersionUID = 1L;

    Refused(List<String> faults) {
      super(String.join("; ", faults));
    }
  }

  private static final Path SERVICE_ACCOUNT =
      Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

  private final Map<String, String> environment;
  private final List<String> faults = new ArrayList<>();

  private AgentEnvironment(Map<String, String> environment) {
    this.environment = environment;
  }

  static AgentConfig read(Map<String, String> environment) throws Refused {
    return new AgentEnvironment(environment).config();
  }

  private AgentConfig config() throws Refused {
    String node = required(AgentSetting.NODE_NAME);
    String cluster = required(AgentSetting.CLUSTER_NAME);
    String site = required(AgentSetting.SITE_ID);
    Map<String, String> kafka = kafka();
    List<String> drbdsetup = drbdsetup(environment);
    List<String> drbdadm = drbdadm(environment, drbdsetup);
    Duration statistics =
        seconds(AgentSetting.STATISTICS_INTERVAL, AgentConfig.STATISTICS_INTERVAL);
    Duration heartbeat = seconds(AgentSetting.BEAT_INTERVAL, AgentConfig.BEAT_INTERVAL);
    String server = apiServer();
    boolean taint = isOn(AgentSetting.STARTUP_TAINT, !server.isEmpty(), server);
    boolean actions = isOn(AgentSetting.DRBD_ACTIONS, false, server);
    Optional<KubernetesAccess> kubernetes =
        taint || actions ? kubernetes(server) : Optional.empty();
    Duration limit = seconds(AgentSetting.NOT_READY_TIMEOUT, AgentConfig.NOT_READY_LIMIT);
    Duration gone = seconds(AgentSetting.NODE_GONE_AFTER, AgentConfig.GONE_AFTER);
    if (!faults.isEmpty()) {
      throw new Refused(faults);
    }
    return new AgentConfig(
        node,
        cluster,
        site,
        drbdsetup,
        drbdadm,
        kafka,
        statistics,
        heartbeat,
        kubernetes.filter(_ -> taint),
        limit,
        gone,
        kubernetes.filter(_ -> actions),
        bootId());
  }

  /** The kernel's ID, which the kubelet also reports. Only Linux has one. */
  private static String bootId() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    } catch (IOException e) {
      return "";
    }
  }

  private String apiServer() {
    String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
    String inCluster =
        host.isEmpty()
            ? ""
            : "https://%s:%s"
                .formatted(
                    host.contains(":") ? "[" + host + "]" : host,
                    environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443"));
    return optional(AgentSetting.KUBERNETES_API_SERVER, inCluster);
  }

  /** Reads the switch of a feature that needs the API server. */
  private boolean isOn(AgentSetting name, boolean fallback, String server) {
    String value = optional(name, fallback ? "on" : "off");
    if (!value.equals("on") && !value.equals("off")) {
      faults.add(name + " must be on or off, not " + value);
    }
    if (!value.equals("off") && server.isEmpty()) {
      faults.add("KUBERNETES_API_SERVER is not set, but " + name + "=on requires it");
    }
    return value.equals("on") && !server.isEmpty();
  }

  /** Access to the API server. In a pod, all parts have defaults; elsewhere each can be set. */
  private Optional<KubernetesAccess> kubernetes(String server) {
    try {
      return Optional.of(
          new KubernetesAccess(
              new URI(server),
              file(AgentSetting.KUBERNETES_TOKEN_FILE, SERVICE_ACCOUNT.resolve("token")),
              file(AgentSetting.KUBERNETES_CA_FILE, SERVICE_ACCOUNT.resolve("ca.crt")),
              file(AgentSetting.KUBERNETES_CLIENT_CERTIFICATE_FILE, null),
              file(AgentSetting.KUBERNETES_CLIENT_KEY_FILE, null)));
    } catch (URISyntaxException e) {
      faults.add("KUBERNETES_API_SERVER is not a valid URL: " + server);
      return Optional.empty();
    }
  }

  /** A file that is set must be readable. The default is used only if it exists. */
  private Optional<Path> file(AgentSetting name, @Nullable Path usual) {
    String set = optional(name, "");
    if (set.isEmpty()) {
      return Optional.ofNullable(usual).filter(Files::isReadable);
    }
    Path file = Path.of(set);
    if (!Files.isReadable(file)) {
      faults.add(name + " cannot be read: " + set);
    }
    return Optional.of(file);
  }

  private Map<String, String> kafka() {
    Map<String, String> login = loginFiles();
    String brokers = brokers(login.get(KafkaLogin.BROKERS));
    String protocol =
        optional(
            AgentSetting.KAFKA_SECURITY_PROTOCOL,
            login.getOrDefault(KafkaLogin.PROTOCOL, "SASL_SSL"));
    if (!KafkaLogin.PROTOCOLS.contains(protocol)) {
      faults.add(
          "KAFKA_SECURITY_PROTOCOL must be one of %s, not %s"
              .formatted(KafkaLogin.PROTOCOLS, protocol));
    }
    login.put(KafkaLogin.PROTOCOL, protocol);
    login.put(
        KafkaLogin.MECHANISM,
        optional(
            AgentSetting.KAFKA_SASL_MECHANISM,
            login.getOrDefault(KafkaLogin.MECHANISM, KafkaLogin.USUAL_MECHANISM)));
    if (KafkaLogin.hasPassword(protocol)) {
      login.put(KafkaLogin.USER, setting(AgentSetting.KAFKA_USERNAME, login.get(KafkaLogin.USER)));
      login.put(KafkaLogin.PASSWORD, password(login.get(KafkaLogin.PASSWORD)));
    }
    file(AgentSetting.KAFKA_CA_FILE, null)
        .ifPresent(file -> login.put(KafkaLogin.AUTHORITY, text(file)));
    faults.addAll(KafkaLogin.faults(login));
    if (!faults.isEmpty()) {
      return Map.of();
    }
    Map<String, String> kafka = KafkaLogin.settings(login);
    kafka.put(KafkaLogin.BROKERS, brokers);
    return kafka;
  }

  private Map<String, String> loginFiles() {
    String folder = optional(AgentSetting.KAFKA_LOGIN_DIR, "");
    try {
      return folder.isEmpty() ? new HashMap<>() : KafkaLogin.read(Path.of(folder));
    } catch (IOException e) {
      faults.add("KAFKA_LOGIN_DIR: " + e.getMessage());
      return new HashMap<>();
    }
  }

  private String brokers(@Nullable String found) {
    String brokers = setting(AgentSetting.KAFKA_BOOTSTRAP_SERVERS, found);
    for (String broker : brokers.split(",", -1)) {
      if (!brokers.isEmpty() && !broker.strip().matches("\\S+:[0-9]{1,5}")) {
        faults.add("KAFKA_BOOTSTRAP_SERVERS has an entry that is not host:port: " + broker.strip());
      }
    }
    return brokers;
  }

  private String password(@Nullable String found) {
    String file = environment.get(AgentSetting.KAFKA_PASSWORD_FILE.name());
    return file == null ? setting(AgentSetting.KAFKA_PASSWORD, found) : text(Path.of(file));
  }

  private String text(Path file) {
    try {
      return KafkaLogin.text(file);
    } catch (IOException e) {
      faults.add(String.valueOf(e.getMessage()));
      return "";
    }
  }

  /** A setting that is required unless the login directory provides it. */
  private String setting(AgentSetting name, @Nullable String found) {
    return found == null ? required(name) : optional(name, found);
  }

  private String required(AgentSetting name) {
    String value = environment.get(name.name());
    if (value == null || value.isBlank()) {
      faults.add(name + " is not set");
      return "";
    }
    return value;
  }

  private String optional(AgentSetting name, String fallback) {
    return optional(environment, name, fallback);
  }

  private static String optional(
      Map<String, String> environment, AgentSetting name, String fallback) {
    String value = environment.get(name.name());
    return value == null || value.isBlank() ? fallback : value;
  }

  static List<String> drbdsetup(Map<String, String> environment) {
    return splitArguments(optional(environment, AgentSetting.DRBDSETUP, "drbdsetup"));
  }

  /** The command for drbdadm; empty if it is not known. */
  static List<String> drbdadm(Map<String, String> environment, List<String> drbdsetup) {
    return environment.containsKey(AgentSetting.DRBDADM.name())
        ? splitArguments(optional(environment, AgentSetting.DRBDADM, ""))
        : AgentConfig.drbdadmBeside(drbdsetup);
  }

  private static List<String> splitArguments(String text) {
    return text.isBlank() ? List.of() : List.of(text.strip().split("\\s+", -1));
  }

  private Duration seconds(AgentSetting name, Duration fallback) {
    @Nullable String value = environment.get(name.name());
    if (value == null) {
      return fallback;
    }
    try {
      double seconds = Double.parseDouble(value);
      if (seconds > 0 && seconds <= 3600) {
        return Duration.ofMillis(Math.max(1, Math.round(seconds * 1000)));
      }
    } catch (NumberFormatException e) {
      // The fault is reported below.
    }
    faults.add(name + " is not a valid number of seconds: " + value);
    return fallback;
  }
}
