package io.siterecovery.agent;

/** An environment variable that the agent reads. */
enum AgentSetting {
  NODE_NAME("required", "name of the Kubernetes node"),
  CLUSTER_NAME("required", "cluster name to include in published records"),
  SITE_ID("required", "first 12 characters of the UID of the kube-system namespace"),
  KAFKA_BOOTSTRAP_SERVERS("required", "host:port[,host:port...]"),
  KAFKA_SECURITY_PROTOCOL("SASL_SSL", "or SASL_PLAINTEXT, SSL, PLAINTEXT"),
  KAFKA_SASL_MECHANISM("SCRAM-SHA-512", "or SCRAM-SHA-256, PLAIN"),
  KAFKA_USERNAME("required with SASL", "user with read and write access to site-<SITE_ID>.drbd"),
  KAFKA_PASSWORD_FILE("", "password file; SASL requires this or KAFKA_PASSWORD"),
  KAFKA_PASSWORD("", "password; KAFKA_PASSWORD_FILE takes precedence"),
  KAFKA_CA_FILE("the JVM's", "PEM file with the brokers' CA certificate"),
  KAFKA_LOGIN_DIR("", "mount path of Secret site-<SITE_ID>-agents; other settings override it"),
  DRBDSETUP("drbdsetup", "drbdsetup command and leading arguments, separated by spaces"),
  DRBDADM("beside DRBDSETUP", "drbdadm command, used only to read versions"),
  STATISTICS_INTERVAL("5", "seconds between polls of DRBD statistics"),
  BEAT_INTERVAL("1", "seconds between heartbeats"),
  STARTUP_TAINT("on in a pod, else off", "on or off: taint the Node until DRBD is connected"),
  NOT_READY_TIMEOUT(
      "120", "seconds until the taint is removed anyway, except for former primaries"),
  NODE_GONE_AFTER("600", "seconds without a heartbeat before a removed Node's records are deleted"),
  DRBD_ACTIONS("off", "on or off: run the DRBD commands that the control plane requests"),
  KUBERNETES_API_SERVER("that of the pod", "https://host:port"),
  KUBERNETES_TOKEN_FILE("that of the pod", "file with a bearer token"),
  KUBERNETES_CA_FILE("that of the pod", "PEM file with the API server's CA certificate"),
  KUBERNETES_CLIENT_CERTIFICATE_FILE("", "PEM client certificate, for clusters without tokens"),
  KUBERNETES_CLIENT_KEY_FILE("", "private key of that certificate, as PKCS #8 PEM");

  private final String fallback;
  private final String meaning;

  AgentSetting(String fallback, String meaning) {
    this.fallback = fallback;
    this.meaning = meaning;
  }

  /** The value that applies if the variable is not set, for display. */
  String fallback() {
    return fallback;
  }

  String meaning() {
    return meaning;
  }
}
