package io.siterecovery.broker;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.resource.PatternType.LITERAL;
import static org.apache.kafka.common.resource.PatternType.PREFIXED;
import static org.apache.kafka.common.resource.ResourceType.CLUSTER;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePattern;

/** One of the two users in docs/install/kafka.md. The tenant-manager creates all others. */
record PlatformUser(String name, String password, Map<ResourcePattern, List<AclOperation>> rights) {

  static final Map<ResourcePattern, List<AclOperation>> CONTROL_PLANE =
      Map.of(
          new ResourcePattern(TOPIC, "dr-", PREFIXED),
          List.of(READ, WRITE, DESCRIBE, DESCRIBE_CONFIGS),
          new ResourcePattern(TOPIC, "site-recovery.tenants", LITERAL),
          List.of(READ, WRITE, DESCRIBE, DESCRIBE_CONFIGS),
          new ResourcePattern(TOPIC, "site-", PREFIXED),
          List.of(READ, DESCRIBE),
          new ResourcePattern(GROUP, "site-recovery.", PREFIXED),
          List.of(READ, DESCRIBE));

  static final Map<ResourcePattern, List<AclOperation>> TENANT_MANAGER =
      Map.of(
          new ResourcePattern(CLUSTER, "kafka-cluster", LITERAL),
          List.of(CREATE, ALTER, ALTER_CONFIGS, DESCRIBE, DESCRIBE_CONFIGS),
          new ResourcePattern(TOPIC, "dr-", PREFIXED),
          List.of(CREATE, DELETE, DESCRIBE, READ),
          new ResourcePattern(TOPIC, "site-", PREFIXED),
          List.of(CREATE, DELETE, DESCRIBE, READ),
          new ResourcePattern(GROUP, "dr-", PREFIXED),
          List.of(DELETE, DESCRIBE),
          new ResourcePattern(GROUP, "site-recovery.", PREFIXED),
          List.of(DELETE, DESCRIBE));

  List<AclBinding> acls() {
    return rights.entrySet().stream()
        .flatMap(right -> right.getValue().stream().map(verb -> allow(right.getKey(), verb)))
        .toList();
  }

  private AclBinding allow(ResourcePattern resource, AclOperation verb) {
    return new AclBinding(
        resource, new AccessControlEntry("User:" + name, "*", verb, AclPermissionType.ALLOW));
  }

  @Override
  public String toString() {
    return name;
  }
}
