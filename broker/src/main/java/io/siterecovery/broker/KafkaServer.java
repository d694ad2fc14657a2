package io.siterecovery.broker;

import io.siterecovery.common.PemCertificate;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.MetadataVersion;

/**
 * Apache Kafka as one broker and controller in this process.
 *
 * <p>It has four listeners. INTERNAL and SITES have TLS and SCRAM, and differ only in the address
 * that they advertise. LOCAL and CONTROLLER are on loopback, for the superuser. They need a
 * password too, because {@code kubectl port-forward} reaches a pod's loopback. It exists only in
 * memory.
 */
final class KafkaServer {

  static final int INTERNAL_PORT = 9093;
  static final int SITES_PORT = 9094;

  private static final String SUPERUSER = "broker";
  private static final String SCRAM =
      "org.apache.kafka.common.security.scram.ScramLoginModule required;";
  private static final int SCRAM_ITERATIONS = 4096;
  private static final int CHECK_MILLIS = 4000;

  private final Admin admin;

  private KafkaServer(Admin admin) {
    this.admin = admin;
  }

  /**
   * @param host the address to listen on
   * @param internalName the name of the Service for clients in this cluster
   * @param session how long a login is valid. Without a limit, an open connection would outlast the
   *     rotation of its password
   */
  static KafkaServer start(
      Path data,
      String host,
      String internalName,
      SiteAddress sites,
      PemCertificate certificate,
      Duration session)
      throws Exception {
    String login =
        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%1$s\" password=\"%2$s\" user_%1$s=\"%2$s\";"
            .formatted(SUPERUSER, UUID.randomUUID());
    String local;
    String controller;
    try (ServerSocket one = anyPort();
        ServerSocket another = anyPort()) {
      local = "127.0.0.1:" + one.getLocalPort();
      controller = "127.0.0.1:" + another.getLocalPort();
    }
    Map<String, Object> settings = new HashMap<>();
    settings.put("process.roles", "broker,controller");
    settings.put("node.id", "1");
    settings.put("log.dirs", data.toString());
    settings.put("controller.quorum.voters", "1@" + controller);
    String listeners = "INTERNAL://%s,SITES://%s,LOCAL://" + local + ",CONTROLLER://" + controller;
    settings.put(
        "listeners",
        listeners.formatted(
            SiteAddress.join(host, INTERNAL_PORT), SiteAddress.join(host, SITES_PORT)));
    settings.put(
        "advertised.listeners",
        listeners.formatted(
            SiteAddress.join(internalName, INTERNAL_PORT),
            SiteAddress.join(sites.advertised(), sites.port())));
    secure(settings, login, certificate, session);
    sizeForOneBroker(settings);

    format(data);
    new KafkaRaftServer(new KafkaConfig(settings, false), Time.SYSTEM).startup();
    return new KafkaServer(
        Admin.create(
            Map.of(
                "bootstrap.servers",
                local,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                login)));
  }

  private static ServerSocket anyPort() throws IOException {
    return new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
  }

  private static void secure(
      Map<String, Object> settings, String login, PemCertificate certificate, Duration session) {
    settings.put(
        "listener.security.protocol.map",
        "INTERNAL:SASL_SSL,SITES:SASL_SSL,LOCAL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT");
    settings.put("inter.broker.listener.name", "LOCAL");
    settings.put("controller.listener.names", "CONTROLLER");
    settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
    settings.put("sasl.mechanism.controller.protocol", "PLAIN");
    for (String listener : List.of("listener.name.local.", "listener.name.controller.")) {
      settings.put(listener + "sasl.enabled.mechanisms", "PLAIN");
      settings.put(listener + "plain.sasl.jaas.config", login);
    }
    for (String listener : List.of("listener.name.internal.", "listener.name.sites.")) {
      settings.put(listener + "sasl.enabled.mechanisms", "SCRAM-SHA-512");
      settings.put(listener + "scram-sha-512.sasl.jaas.config", SCRAM);
      settings.put(
          listener + "scram-sha-512.connections.max.reauth.ms", String.valueOf(session.toMillis()));
    }
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.certificate.chain", certificate.certificate());
    settings.put("ssl.keystore.key", certificate.key());
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:" + SUPERUSER);
    settings.put("auto.create.topics.enable", "false");
  }

  private static void sizeForOneBroker(Map<String, Object> settings) {
    for (String topic :
        List.of("offsets.topic", "transaction.state.log", "share.coordinator.state.topic")) {
      settings.put(topic + ".replication.factor", "1");
      settings.put(topic + ".num.partitions", "4");
    }
    settings.put("transaction.state.log.min.isr", "1");
    settings.put("share.coordinator.state.topic.min.isr", "1");
    // After a restart, no deployment is managed until the first rebalance has ended.
    settings.put("group.initial.rebalance.delay.ms", "0");
    settings.put("log.cleaner.dedupe.buffer.size", String.valueOf(16 << 20));
  }

  /** The data outlasts a restart of the container, but not of the pod. */
  private static void format(Path data) throws Exception {
    if (Files.exists(data.resolve("meta.properties"))) {
      return;
    }
    new Formatter()
        .setPrintStream(new PrintStream(OutputStream.nullOutputStream(), false))
        .setClusterId(Uuid.randomUuid().toString())
        .setNodeId(1)
        .setDirectories(List.of(data.toString()))
        .setMetadataLogDirectory(data.toString())
        .setSupportedFeatures(Feature.PRODUCTION_FEATURES)
        .setReleaseVersion(MetadataVersion.latestProduction())
        .setControllerListenerName("CONTROLLER")
        .run();
  }

  /** The ACLs come first, so that the user is never refused after logging in. */
  void admit(PlatformUser user) throws InterruptedException, ExecutionException {
    admin.createAcls(user.acls()).all().get();
    ScramCredentialInfo scram =
        new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, SCRAM_ITERATIONS);
    admin
        .alterUserScramCredentials(
            List.of(new UserScramCredentialUpsertion(user.name(), scram, user.password())))
        .all()
        .get();
  }

  boolean answers() {
    return admin
        .describeCluster(new DescribeClusterOptions().timeoutMs(CHECK_MILLIS))
        .nodes()
        .toCompletionStage()
        .handle((_, failure) -> failure == null)
        .toCompletableFuture()
        .join();
  }
}
