package io.siterecovery.platform.kafka;

import io.siterecovery.events.KafkaLogin;
import io.siterecovery.platform.Configuration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;

/** The settings of all Kafka clients in this process. */
public final class KafkaSettings {

  /** The records of a poll are handled in one turn of an event loop that other work needs, too. */
  private static final int MAX_POLLED = 100;

  private static final int ADMIN_TIMEOUT_MS = 10_000;

  /** How long a send may block while the producer reads the metadata of an existing topic. */
  private static final int PRODUCER_BLOCK_MS = 10_000;

  static Map<String, String> producer(Configuration.Kafka kafka) {
    Map<String, String> settings = client(kafka);
    settings.put("acks", "all");
    settings.put("enable.idempotence", "true");
    // Each step of a failover waits for facts to pass through the broker.
    settings.put("linger.ms", "0");
    settings.put("max.block.ms", String.valueOf(PRODUCER_BLOCK_MS));
    long deliveryMs = kafka.deliveryTimeout().toMillis();
    settings.put("delivery.timeout.ms", String.valueOf(deliveryMs));
    // A request times out before its records do, so that they can be sent again.
    settings.put("request.timeout.ms", String.valueOf(Math.min(10_000, deliveryMs / 2)));
    return settings;
  }

  public static Map<String, String> consumer(Configuration.Kafka kafka) {
    Map<String, String> settings = client(kafka);
    settings.put("enable.auto.commit", "false");
    settings.put("auto.offset.reset", "earliest");
    settings.put("allow.auto.create.topics", "false");
    settings.put("fetch.min.bytes", "1");
    // A newly assigned topic waits until the running fetch ends.
    settings.put("fetch.max.wait.ms", "100");
    settings.put("max.poll.records", String.valueOf(MAX_POLLED));
    return settings;
  }

  /**
   * A member of a consumer group in which a dead member is noticed after 6 s. This needs the
   * classic protocol: with the newer one, a standard broker permits no session under 45 s.
   */
  public static Map<String, String> member(Configuration.Kafka kafka, String group) {
    Map<String, String> settings = client(kafka);
    settings.put("group.id", group);
    settings.put("group.protocol", "classic");
    settings.put("session.timeout.ms", "6000");
    // A pause of this process or of the broker may last 5 s before the session ends.
    settings.put("heartbeat.interval.ms", "1000");
    // A rebalance waits this long for a live member that does not respond.
    settings.put("max.poll.interval.ms", "15000");
    settings.put("partition.assignment.strategy", CooperativeStickyAssignor.class.getName());
    settings.put("metadata.max.age.ms", "10000");
    settings.put("enable.auto.commit", "false");
    settings.put("auto.offset.reset", "latest");
    settings.put("allow.auto.create.topics", "false");
    return settings;
  }

  public static Map<String, String> admin(Configuration.Kafka kafka) {
    Map<String, String> settings = client(kafka);
    settings.put("request.timeout.ms", String.valueOf(ADMIN_TIMEOUT_MS / 2));
    settings.put("default.api.timeout.ms", String.valueOf(ADMIN_TIMEOUT_MS));
    return settings;
  }

  /** Settings of an admin client that uses another login than this process. */
  public static Map<String, String> admin(
      Configuration.Kafka kafka, String bootstrapServers, Map<String, String> login) {
    Map<String, String> settings = admin(kafka);
    settings.keySet().removeIf(name -> name.startsWith("sasl.") || name.startsWith("ssl."));
    settings.putAll(KafkaLogin.settings(login));
    settings.put("bootstrap.servers", bootstrapServers);
    return settings;
  }

  /** How this process reaches the brokers: its protocol, and their authority if it has one. */
  public static Map<String, String> brokers(Configuration.Kafka kafka) {
    Map<String, String> brokers = login(kafka);
    brokers.keySet().retainAll(Set.of(KafkaLogin.PROTOCOL, KafkaLogin.AUTHORITY));
    return brokers;
  }

  private static Map<String, String> client(Configuration.Kafka kafka) {
    Map<String, String> settings = new LinkedHashMap<>(KafkaLogin.settings(login(kafka)));
    settings.put("bootstrap.servers", kafka.bootstrapServers());
    settings.put("reconnect.backoff.ms", "50");
    settings.put("reconnect.backoff.max.ms", "1000");
    settings.put("metric.reporters", "");
    settings.put("enable.metrics.push", "false");
    if (kafka.loginDir() != null && KafkaLogin.hasPassword(kafka.securityProtocol())) {
      settings.put("sasl.client.callback.handler.class", ReloadingLoginHandler.class.getName());
      settings.put(ReloadingLoginHandler.FOLDER, kafka.loginDir().toString());
    }
    boolean hasFiles = kafka.loginDir() != null || kafka.caFile() != null;
    if (hasFiles && KafkaLogin.isEncrypted(kafka.securityProtocol())) {
      settings.put("ssl.engine.factory.class", ReloadingSslEngineFactory.class.getName());
      if (kafka.loginDir() != null) {
        settings.put(ReloadingSslEngineFactory.FOLDER, kafka.loginDir().toString());
      }
      if (kafka.caFile() != null) {
        settings.put(ReloadingSslEngineFactory.AUTHORITY, kafka.caFile().toString());
      }
    }
    return settings;
  }

  private static Map<String, String> login(Configuration.Kafka kafka) {
    try {
      return kafka.login();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private KafkaSettings() {}
}
