package io.siterecovery.sandbox.quickstart;

import io.siterecovery.events.Topics;
import io.siterecovery.sandbox.kafka.EmbeddedKafka;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Creates topics, users and their permissions, as onboarding does. */
final class Messaging {

  private static final String CONTROL_PLANE = "control-plane";
  private static final int TENANT_PARTITIONS = 16;

  private static final String TENANT_MANAGER = "tenant-manager";

  /** Prefix of the consumer groups that assign deployments to instances. */
  private static final String CONTROL_PLANE_GROUPS = "site-recovery.";

  private final EmbeddedKafka kafka;
  private final String tenantManagerPassword;
  private final String controlPlanePassword;

  Messaging(EmbeddedKafka kafka) {
    this(kafka, UUID.randomUUID().toString(), UUID.randomUUID().toString());
  }

  private Messaging(
      EmbeddedKafka kafka, String tenantManagerPassword, String controlPlanePassword) {
    this.kafka = kafka;
    this.tenantManagerPassword = tenantManagerPassword;
    this.controlPlanePassword = controlPlanePassword;
  }

  /** The same for a broker that was started again. */
  Messaging on(EmbeddedKafka present) {
    return new Messaging(present, tenantManagerPassword, controlPlanePassword);
  }

  /** Prepares new brokers that replace the current ones: only the platform's two users exist. */
  Messaging prepareReplacement(EmbeddedKafka empty) {
    Messaging next = on(empty);
    next.createControlPlaneUser();
    next.tenantManagerEnvironment();
    return next;
  }

  Map<String, String> passwords() {
    return Map.of(CONTROL_PLANE, controlPlanePassword, TENANT_MANAGER, tenantManagerPassword);
  }

  void prepare(List<Deployment> deployments) {
    kafka.createTopic(Topics.TENANTS, true, TENANT_PARTITIONS);
    deployments.forEach(this::createTopics);
    createControlPlaneUser();
  }

  void createTopics(Deployment deployment) {
    kafka.createTopic(Topics.clusters(deployment.name()), true, 1);
    kafka.createTopic(Topics.drbd(deployment.name()), true, 1);
    kafka.createTopic(Topics.operations(deployment.name()), false, 1);
    kafka.createTopic(Topics.poison(deployment.name()), false, 1);
  }

  private void createControlPlaneUser() {
    kafka.createUser(CONTROL_PLANE, controlPlanePassword);
    AclOperation[] readAndWrite = {
      AclOperation.READ, AclOperation.WRITE, AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS
    };
    kafka.allow(CONTROL_PLANE, topics("dr-", PatternType.PREFIXED), readAndWrite);
    kafka.allow(CONTROL_PLANE, topics(Topics.TENANTS, PatternType.LITERAL), readAndWrite);
    kafka.allow(
        CONTROL_PLANE,
        topics("site-", PatternType.PREFIXED),
        AclOperation.READ,
        AclOperation.DESCRIBE);
    kafka.allow(
        CONTROL_PLANE,
        new ResourcePattern(ResourceType.GROUP, CONTROL_PLANE_GROUPS, PatternType.PREFIXED),
        AclOperation.READ,
        AclOperation.DESCRIBE);
  }

  /**
   * The tenant-manager's settings, with a user that may create topics and users and may read what
   * the API serves.
   */
  Map<String, String> tenantManagerEnvironment() {
    kafka.createUser(TENANT_MANAGER, tenantManagerPassword);
    kafka.allow(
        TENANT_MANAGER,
        new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
        AclOperation.CREATE,
        AclOperation.ALTER,
        AclOperation.ALTER_CONFIGS,
        AclOperation.DESCRIBE,
        AclOperation.DESCRIBE_CONFIGS);
    for (String prefix : List.of("dr-", "site-")) {
      kafka.allow(
          TENANT_MANAGER,
          topics(prefix, PatternType.PREFIXED),
          AclOperation.CREATE,
          AclOperation.DELETE,
          AclOperation.DESCRIBE,
          AclOperation.READ);
    }
    for (String prefix : List.of("dr-", CONTROL_PLANE_GROUPS)) {
      kafka.allow(
          TENANT_MANAGER,
          new ResourcePattern(ResourceType.GROUP, prefix, PatternType.PREFIXED),
          AclOperation.DELETE,
          AclOperation.DESCRIBE);
    }
    Map<String, String> environment = environment(TENANT_MANAGER, tenantManagerPassword);
    environment.put("SITE_RECOVERY_KAFKA_REPLICATION", "1");
    return environment;
  }

  /**
   * Client settings for the agents of one physical cluster, which may use only their own topics.
   */
  Map<String, String> agents(String siteId) {
    String topic = Topics.siteDrbd(siteId);
    kafka.createTopic(topic, true, 1);
    String user = "site-" + siteId;
    String password = UUID.randomUUID().toString();
    kafka.createUser(user, password);
    kafka.allow(
        user,
        topics(topic, PatternType.LITERAL),
        AclOperation.READ,
        AclOperation.WRITE,
        AclOperation.DESCRIBE);
    String actions = Topics.siteActions(siteId);
    kafka.createTopic(actions, false, 1);
    kafka.allow(
        user, topics(actions, PatternType.LITERAL), AclOperation.READ, AclOperation.DESCRIBE);
    return kafka.clientProperties(user, password);
  }

  Map<String, String> clientOf(Map<String, String> credential) {
    return kafka.clientProperties(
        credential.getOrDefault("user", ""), credential.getOrDefault("password", ""));
  }

  Map<String, String> controlPlaneEnvironment() {
    return environment(CONTROL_PLANE, controlPlanePassword);
  }

  private Map<String, String> environment(String user, String password) {
    Map<String, String> environment = new HashMap<>();
    environment.put("SITE_RECOVERY_KAFKA_BOOTSTRAP_SERVERS", kafka.bootstrap());
    environment.put("SITE_RECOVERY_KAFKA_SECURITY_PROTOCOL", "SASL_PLAINTEXT");
    environment.put("SITE_RECOVERY_KAFKA_USER", user);
    environment.put("SITE_RECOVERY_KAFKA_PASSWORD", password);
    return environment;
  }

  private static ResourcePattern topics(String name, PatternType type) {
    return new ResourcePattern(ResourceType.TOPIC, name, type);
  }
}
