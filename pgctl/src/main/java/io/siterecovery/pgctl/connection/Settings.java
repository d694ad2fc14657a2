package io.siterecovery.pgctl.connection;

import io.siterecovery.model.crd.Names;
import io.siterecovery.pgctl.cluster.Addresses;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.pgctl.cluster.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code ~/.kube/pgctl/config}, which has {@code KEY=VALUE} lines. The same directory
 * holds a kubeconfig for each cluster.
 */
public final class Settings {

  static final String PRIMARY_CLUSTER = "PRIMARY_CLUSTER";
  static final String DR_CLUSTER = "DR_CLUSTER";
  static final String QUORUM_CLUSTER = "QUORUM_CLUSTER";
  static final String DEFAULT_NAMESPACE = "DEFAULT_NAMESPACE";

  /** Address of the onboarding API. */
  public static final String ONBOARDING_SERVER = "ONBOARDING_SERVER";

  static final String FAILOVER_TIMEOUT = "FAILOVER_TIMEOUT";
  public static final String DRBD_WAIT_TIME = "DRBD_WAIT_TIME";

  /** Per-failover timeouts, with the control plane's defaults. */
  public static final List<Map.Entry<String, Integer>> TIMEOUTS =
      List.of(
          Map.entry(FAILOVER_TIMEOUT, 300),
          Map.entry("VM_START_TIMEOUT", 120),
          Map.entry(DRBD_WAIT_TIME, 30),
          Map.entry("TAINT_REMOVAL_WINDOW", 30));

  private static final List<String> CLUSTERS = List.of(PRIMARY_CLUSTER, DR_CLUSTER, QUORUM_CLUSTER);

  private final Path folder;
  private final List<String> lines;

  /** As in a shell, the last assignment to a key wins. */
  private final Map<String, SettingLine> byKey = new LinkedHashMap<>();

  private final List<String> warnings = new ArrayList<>();

  private Settings(Path folder, List<String> lines) {
    this.folder = folder;
    this.lines = new ArrayList<>(lines);
    for (int i = 0; i < lines.size(); i++) {
      SettingLine.parse(file(), i + 1, lines.get(i)).ifPresent(this::add);
    }
  }

  private void add(SettingLine line) {
    SettingLine earlier = byKey.put(line.key(), line);
    if (!keys().contains(line.key())) {
      warn(
          line,
          "unknown setting %.40s is ignored. Valid settings: %s"
              .formatted(line.key(), String.join(", ", keys())));
    } else if (earlier != null
        && !earlier.value().isEmpty()
        && !earlier.value().equals(line.value())) {
      warn(
          line,
          line.key()
              + " overrides the value on line "
              + earlier.number()
              + ". Remove one of the two lines");
    }
  }

  private void warn(SettingLine line, String text) {
    warnings.add(Failure.at(file(), line.number(), text).sentence());
  }

  public static List<String> keys() {
    List<String> keys = new ArrayList<>(CLUSTERS);
    keys.add(DEFAULT_NAMESPACE);
    keys.add(ONBOARDING_SERVER);
    TIMEOUTS.forEach(timeout -> keys.add(timeout.getKey()));
    return keys;
  }

  /** The configuration directory: {@code PGCTL_HOME}, or {@code ~/.kube/pgctl}. */
  public static Path home() {
    String own = System.getenv("PGCTL_HOME");
    return own != null && !own.isEmpty() ? Path.of(own) : userHome().resolve(".kube/pgctl");
  }

  /** The home directory as kubectl finds it, from {@code HOME}. The JDK ignores that variable. */
  public static Path userHome() {
    String home = System.getenv("HOME");
    return Path.of(home != null ? home : System.getProperty("user.home"));
  }

  /**
   * @throws Failure with the line number, if a line is neither a setting nor a comment
   */
  public static Settings read(Path folder) {
    Path file = folder.resolve("config");
    return new Settings(
        folder, Files.exists(file) ? TextFile.read(file).lines().toList() : List.of());
  }

  public Path folder() {
    return folder;
  }

  private Path file() {
    return folder.resolve("config");
  }

  /** One message for each line that has no effect. */
  public List<String> warnings() {
    return warnings;
  }

  /**
   * Validates all values. Most commands validate only what they use, so one typo cannot block them.
   */
  public void validate() {
    keys().forEach(this::value);
  }

  /**
   * Returns the value of a key; null if it is missing or empty.
   *
   * @throws Failure with the line and the rule, if the value is invalid
   */
  public @Nullable String value(String key) {
    SettingLine line = byKey.get(key);
    if (line == null || line.value().isEmpty()) {
      return null;
    }
    String value = line.value();
    String rule = brokenRule(key, value);
    if (rule != null) {
      String shown =
          key.equals(ONBOARDING_SERVER) ? Addresses.quoted(value) : Failure.quoted(value);
      throw refused(key, key + " is " + shown + "; it " + rule);
    }
    return value;
  }

  private static @Nullable String brokenRule(String key, String value) {
    return switch (key) {
      // It may also be the name of a context, such as default/api:6443/admin.
      case PRIMARY_CLUSTER, DR_CLUSTER, QUORUM_CLUSTER ->
          value.matches("\\P{Cc}+") ? null : "must not contain control characters";
      case DEFAULT_NAMESPACE ->
          value.matches(Names.LABEL) ? null : "must consist of lowercase letters, digits and '-'";
      case ONBOARDING_SERVER -> Addresses.server(value).isPresent() ? null : Addresses.RULE;
      default ->
          value.matches("[1-9][0-9]{0,4}") ? null : "must be a number of seconds from 1 to 99999";
    };
  }

  /** A failure that names the line of a key. */
  Failure refused(String key, String reason) {
    return Failure.at(file(), Objects.requireNonNull(byKey.get(key)).number(), reason);
  }

  /** The seconds that the user has set for a timeout; null if the deployment's value applies. */
  public @Nullable Integer seconds(String key) {
    String value = value(key);
    return value == null ? null : Integer.valueOf(value);
  }

  /** Writes a value, replacing the existing or commented-out line for the key. */
  public void set(String key, String value) {
    SettingLine old = byKey.get(key);
    int at = old == null ? lines.size() : old.number() - 1;
    for (int i = 0; old == null && i < lines.size(); i++) {
      if (lines.get(i).matches("#?\\s*" + key + "\\s*=.*")) {
        at = i;
      }
    }
    if (at == lines.size()) {
      lines.add("");
    }
    lines.set(at, key + "=" + value);
    byKey.put(key, new SettingLine(at + 1, key, value));
    write();
  }

  /** Creates the directory and a commented configuration file, unless one exists. */
  public boolean create() {
    if (!lines.isEmpty()) {
      return false;
    }
    lines.addAll(
        List.of(
            "# Cluster names, as registered with pgctl config add-cluster.",
            "PRIMARY_CLUSTER=",
            "DR_CLUSTER=",
            "QUORUM_CLUSTER=",
            "# Namespace to use when -n is not specified.",
            "DEFAULT_NAMESPACE=default",
            "# Timeouts in seconds. Uncomment one to override the deployment's value for"
                + " failovers started with pgctl."));
    TIMEOUTS.forEach(timeout -> lines.add("#" + timeout.getKey() + "=" + timeout.getValue()));
    write();
    return true;
  }

  private void write() {
    try {
      Files.createDirectories(folder);
      Files.write(folder.resolve("config"), lines);
    } catch (IOException e) {
      throw Failure.file("write " + folder.resolve("config"), e);
    }
  }
}
