package io.siterecovery.platform;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Every setting. This table drives both configuration parsing and the generated documentation. */
public enum Setting {
  QUORUM_KUBECONFIG(
      null,
      "path to the quorum cluster's kubeconfig; optional in a Pod on that cluster, where it defaults to the Pod's ServiceAccount"),
  KAFKA_BOOTSTRAP_SERVERS(null, "`host:port[,host:port…]` of the Kafka brokers"),
  KAFKA_SECURITY_PROTOCOL(
      "SASL_SSL",
      "`SASL_SSL`, `SSL` (client certificate), `SASL_PLAINTEXT` (sandbox) or `PLAINTEXT`"
          + " (tests)"),
  KAFKA_SASL_MECHANISM("SCRAM-SHA-512", "`SCRAM-SHA-512`, `SCRAM-SHA-256` or `PLAIN`"),
  KAFKA_USER("", "SASL user name"),
  KAFKA_PASSWORD("", "SASL password"),
  KAFKA_LOGIN_DIR(
      "",
      "directory with the files `user` and `password`, or `user.crt` and `user.key`, such as a mounted Secret; reloaded on each connection; overrides the two settings above"),
  KAFKA_CA_FILE(
      "",
      "PEM file with the brokers' CA certificate; reloaded on each connection; if empty, the JDK trust store is used"),
  KAFKA_DELIVERY_TIMEOUT_SECONDS(
      "120",
      "how long a record is retried while the brokers are unavailable before the write fails"),
  HTTP_HOST(
      "",
      "listen address; if empty, `127.0.0.1`, or all addresses if a certificate is set. The control plane's image sets `0.0.0.0`"),
  HTTP_PORT("8080", "listen port; 0 picks a free port and logs it"),
  HTTP_CERTIFICATE_FILE(
      "",
      "PEM file with the onboarding API's certificate chain (tenant-manager); reloaded every hour; if empty, the API uses plain HTTP, unless it runs with `--issue-certificates`"),
  HTTP_KEY_FILE("", "PEM file with that certificate's private key"),
  METRICS_PORT(
      "0",
      "port on which the tenant-manager serves `/metrics`, or 0 for none. They name all deployments, so keep that port from the API's users"),
  KUBERNETES_DEADLINE_MS("5000", "timeout for each Kubernetes API call, in milliseconds"),
  STOP_TIMEOUT_SECONDS("10", "how long to wait for a graceful shutdown before exiting"),
  NAMESPACE(
      "site-recovery",
      "the platform's namespace on the quorum cluster, where the tenant-manager stores pending deployment requests and node agent credentials"),
  TOKEN_AUDIENCE(
      "",
      "required audience of callers' tokens (tenant-manager); if empty, the API server's default audience"),
  API_REQUESTS_PER_SECOND(
      "20",
      "onboarding API rate limit per caller (tenant-manager), averaged over ten seconds; excess requests get HTTP 429"),
  KAFKA_REPLICATION("3", "replication factor of a deployment's topics (tenant-manager)"),
  FORBIDDEN_CIDRS(
      "",
      "comma-separated CIDR ranges that no deployment's API server may be in: the quorum cluster's Pod, Service and node networks. Loopback and link-local addresses are forbidden unless the deployment's `allowedCidrs` include them");

  private final @Nullable String defaultValue;
  private final String description;

  Setting(@Nullable String defaultValue, String description) {
    this.defaultValue = defaultValue;
    this.description = description;
  }

  /** Absent if the setting is required. */
  public @Nullable String defaultValue() {
    return defaultValue;
  }

  public String description() {
    return description;
  }

  /** The environment variable, for example {@code SITE_RECOVERY_KAFKA_USER}. */
  public String environmentVariable() {
    return "SITE_RECOVERY_" + name();
  }

  /** The key in a properties file, for example {@code kafka.user}. */
  public String property() {
    return name().toLowerCase(Locale.ROOT).replace('_', '.');
  }
}
