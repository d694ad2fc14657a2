package io.siterecovery.tests.kafka;

import io.siterecovery.sandbox.kafka.KafkaAccess;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.images.RemoteDockerImage;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/** Kafka's own image, with the security and the semantics of the embedded broker. */
final class ContainerBroker implements TestKafka.Broker {
  private static final DockerImageName IMAGE = DockerImageName.parse("apache/kafka:4.1.1");
  private static final String ADMIN = "admin";
  private static final String PASSWORD = "of-the-super-user";
  private static final String PLAIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required";

  private static @Nullable Boolean available;

  private final KafkaContainer container = new KafkaContainer(IMAGE);

  /** Whether an engine answers and has the image. {@code -Dkafka.embedded=true} asks no engine. */
  static synchronized boolean isAvailable() {
    if (available == null) {
      available = !Boolean.getBoolean("kafka.embedded") && hasImage();
      System.out.println("Kafka of the tests: " + (available ? IMAGE : "the embedded broker"));
    }
    return available;
  }

  private static boolean hasImage() {
    try {
      return DockerClientFactory.instance().isDockerAvailable()
          && !new RemoteDockerImage(IMAGE).get().isEmpty();
    } catch (RuntimeException e) {
      System.out.println("The container engine cannot provide " + IMAGE + ": " + e);
      return false;
    }
  }

  ContainerBroker() {
    // Clients use the listener that the container names PLAINTEXT. Within the container the
    // broker connects without a login.
    container.addEnv(
        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP",
        "BROKER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
    container.addEnv(
        "KAFKA_LISTENER_NAME_PLAINTEXT_SASL_ENABLED_MECHANISMS", "SCRAM-SHA-512,PLAIN");
    container.addEnv(
        "KAFKA_LISTENER_NAME_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG",
        "%s user_%s=\"%s\";".formatted(PLAIN, ADMIN, PASSWORD));
    container.addEnv(
        "KAFKA_LISTENER_NAME_PLAINTEXT_SCRAM___SHA___512_SASL_JAAS_CONFIG",
        "org.apache.kafka.common.security.scram.ScramLoginModule required;");
    container.addEnv(
        "KAFKA_AUTHORIZER_CLASS_NAME", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    container.addEnv("KAFKA_SUPER_USERS", "User:ANONYMOUS;User:" + ADMIN);
    container.addEnv("KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND", "false");
    container.addEnv("KAFKA_AUTO_CREATE_TOPICS_ENABLE", "false");
    container.addEnv("KAFKA_LOG_MESSAGE_TIMESTAMP_TYPE", "LogAppendTime");
    container.start();
    createScramAdmin();
  }

  /** The image starts without SCRAM users, so the first one is created over PLAIN. */
  private void createScramAdmin() {
    Map<String, Object> plain = new HashMap<>(adminProperties());
    plain.put("sasl.mechanism", "PLAIN");
    plain.put(
        "sasl.jaas.config",
        "%s username=\"%s\" password=\"%s\";".formatted(PLAIN, ADMIN, PASSWORD));
    try (Admin admin = Admin.create(plain)) {
      new KafkaAccess(admin).createUser(ADMIN, PASSWORD, adminProperties());
    }
  }

  @Override
  public String bootstrap() {
    return container.getBootstrapServers();
  }

  @Override
  public Map<String, String> adminProperties() {
    return KafkaAccess.client(bootstrap(), ADMIN, PASSWORD);
  }

  /** Pauses the container, because a restarted one would get another port. */
  @Override
  public void stop() {
    container.getDockerClient().pauseContainerCmd(container.getContainerId()).exec();
  }

  @Override
  public void resume() {
    container.getDockerClient().unpauseContainerCmd(container.getContainerId()).exec();
  }

  @Override
  public void close() {
    container.close();
  }
}
