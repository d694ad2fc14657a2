package io.siterecovery.tenants.adapter;

import io.siterecovery.events.Topics;
import io.siterecovery.platform.Configuration;
import io.siterecovery.platform.Setting;
import io.siterecovery.platform.kafka.KafkaSettings;
import io.siterecovery.tenants.adapter.DeletionEvents.Cause;
import io.siterecovery.tenants.adapter.KafkaAdminCalls.Feature;
import io.siterecovery.tenants.core.KafkaResources;
import io.siterecovery.tenants.core.KafkaResources.Acl;
import io.siterecovery.tenants.core.KafkaResources.Pattern;
import io.siterecovery.tenants.core.KafkaResources.Topic;
import io.siterecovery.tenants.core.KafkaResources.Verb;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and deletes the Kafka resources in a plan: topics, ACLs, quotas and users. Every call is
 * idempotent and writes only what differs. Blocks, so call it on a virtual-thread context.
 */
public final class KafkaAccess implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(KafkaAccess.class);

  private final KafkaAdminCalls calls;
  private final KafkaQuotas quotas;
  private final KafkaUsers users;
  private final Admin admin;
  private final short replication;
  private final DeletionEvents deletions;

  /**
   * Connects to the brokers.
   *
   * @param connection needs admin permissions on the brokers
   * @param replication replication factor of new topics
   */
  public KafkaAccess(
      Vertx vertx, Configuration.Kafka connection, int replication, DeletionEvents deletions) {
    this(
        vertx,
        connection,
        Admin.create(Map.<String, Object>copyOf(KafkaSettings.admin(connection))),
        replication,
        deletions);
  }

  /**
   * Uses an existing client.
   *
   * @param admin closed by {@link #close}
   */
  public KafkaAccess(
      Vertx vertx,
      Configuration.Kafka connection,
      Admin admin,
      int replication,
      DeletionEvents deletions) {
    this.calls = new KafkaAdminCalls(vertx);
    this.quotas = new KafkaQuotas(admin, calls);
    this.users = new KafkaUsers(admin, calls, connection, deletions);
    this.admin = admin;
    this.replication = (short) replication;
    this.deletions = deletions;
  }

  public KafkaUsers users() {
    return users;
  }

  /** Creates missing topics and ACLs, and corrects quotas. Users are created one at a time. */
  public void ensure(KafkaResources resources) {
    topics(resources.topics());
    calls.ifSupported(Feature.RIGHTS, () -> ensureAcls(resources.acls()));
    calls.ifSupported(Feature.QUOTAS, () -> quotas.ensure(resources.quotas()));
  }

  /**
   * The topics, users and ACLs that are missing on the brokers.
   *
   * @param names as from {@link KafkaResources#names} and {@link KafkaResources#userNamed}
   */
  public Set<String> missing(Set<String> names) {
    Set<String> missing = new TreeSet<>(names);
    topicNames().forEach(topic -> missing.remove(KafkaResources.topicNamed(topic)));
    Set<String> found = calls.ifSupported(Feature.USERS, Set.of(), users::names);
    if (calls.supports(Feature.USERS)) {
      found.forEach(user -> missing.remove(KafkaResources.userNamed(user)));
    } else {
      missing.removeIf(name -> name.startsWith(KafkaResources.userNamed("")));
    }
    List<AclBinding> rights = calls.ifSupported(Feature.RIGHTS, List.of(), () -> bindings(""));
    if (calls.supports(Feature.RIGHTS)) {
      rights.forEach(one -> missing.remove(KafkaResources.aclsOf(userOf(one))));
    } else {
      missing.removeIf(name -> name.startsWith(KafkaResources.aclsOf("")));
    }
    return missing;
  }

  private static String userOf(AclBinding binding) {
    return binding.entry().principal().substring("User:".length());
  }

  /**
   * Disables users, and deletes ACLs, quotas, consumer groups and topics, in that order, so that
   * connected clients lose write access before their records are deleted.
   *
   * @param prefix of the names of users and topics, for example {@code dr-prod.}
   */
  public void remove(String prefix, List<String> groups, Cause cause) {
    users.disable(user -> user.startsWith(prefix), cause);
    calls.ifSupported(Feature.RIGHTS, () -> removeAcls(prefix, cause));
    calls.ifSupported(
        Feature.QUOTAS, () -> deletions.deletedInKafka("quotas of", quotas.remove(prefix), cause));
    removeGroups(prefix, groups, cause);
    List<String> topics = topicNames().stream().filter(t -> t.startsWith(prefix)).toList();
    try {
      result(admin.deleteTopics(topics).all());
      deletions.deletedInKafka("topics", topics, cause);
    } catch (UnknownTopicOrPartitionException e) {
      // Another process has deleted it.
    }
  }

  /** All remaining resources with a prefix; empty after a complete removal. */
  public List<String> remains(String prefix) {
    List<String> found = new ArrayList<>();
    topicNames().stream().filter(t -> t.startsWith(prefix)).forEach(t -> found.add("topic " + t));
    calls.ifSupported(
        Feature.USERS,
        () ->
            users.names().stream()
                .filter(u -> u.startsWith(prefix))
                .forEach(u -> found.add("user " + u)));
    calls.ifSupported(
        Feature.RIGHTS,
        () -> bindings(prefix).forEach(b -> found.add("right " + b.entry().principal())));
    calls.ifSupported(
        Feature.QUOTAS, () -> quotas.users(prefix).forEach(u -> found.add("quota " + u)));
    return found;
  }

  @Override
  public void close() {
    admin.close(Duration.ofSeconds(2));
  }

  private void topics(List<Topic> wanted) {
    Set<String> present = topicNames();
    for (Topic topic : wanted) {
      if (!present.contains(topic.name())) {
        create(topic);
      }
    }
  }

  private void create(Topic topic) {
    Map<String, String> settings = new HashMap<>(topic.settings(replication));
    try {
      create(topic, settings);
    } catch (PolicyViolationException | InvalidConfigurationException | InvalidRequestException e) {
      LOG.atWarn()
          .addKeyValue("topic", topic.name())
          .addKeyValue("reason", e.getMessage())
          .log("Kafka rejected the topic's segment and compaction settings; using broker defaults");
      settings.keySet().removeAll(Topic.TUNING);
      create(topic, settings);
    }
  }

  private void create(Topic topic, Map<String, String> settings) {
    NewTopic wanted =
        new NewTopic(topic.name(), Optional.of(topic.partitions()), Optional.of(replication));
    try {
      result(admin.createTopics(List.of(wanted.configs(settings))).all());
    } catch (TopicExistsException e) {
      // Another process has created it.
    } catch (InvalidReplicationFactorException e) {
      throw new IllegalStateException(
          "set %s (chart: tenantManager.kafkaReplication) to a replication factor that the brokers support: %s"
              .formatted(Setting.KAFKA_REPLICATION.environmentVariable(), e.getMessage()),
          e);
    }
  }

  private Set<String> topicNames() {
    return result(admin.listTopics(new ListTopicsOptions().listInternal(false)).names());
  }

  private void ensureAcls(List<Acl> wanted) {
    Set<AclBinding> missing = new HashSet<>();
    Set<String> principals = new HashSet<>();
    for (Acl right : wanted) {
      principals.add("User:" + right.user());
      right.verbs().forEach(verb -> missing.add(binding(right, verb)));
    }
    List<AclBindingFilter> revoked = new ArrayList<>();
    for (String principal : principals) {
      for (AclBinding present : result(admin.describeAcls(ofPrincipal(principal)).values())) {
        if (!missing.remove(present) && writesActions(present)) {
          revoked.add(present.toFilter());
        }
      }
    }
    if (!revoked.isEmpty()) {
      deleteAcls(revoked, Cause.RIGHT_REVOKED);
    }
    if (!missing.isEmpty()) {
      result(admin.createAcls(missing).all());
    }
  }

  /** The only ACL that is revoked when a deployment stops using a site or dedicated instances. */
  private static boolean writesActions(AclBinding binding) {
    return binding.pattern().patternType() == PatternType.LITERAL
        && binding.pattern().name().startsWith(Topics.SITE_ACTIONS)
        && binding.entry().operation() == AclOperation.WRITE
        && binding.entry().permissionType() == AclPermissionType.ALLOW;
  }

  private static AclBinding binding(Acl right, Verb verb) {
    return new AclBinding(
        pattern(right.on()),
        new AccessControlEntry(
            "User:" + right.user(), "*", operation(verb), AclPermissionType.ALLOW));
  }

  private static ResourcePattern pattern(Pattern pattern) {
    return switch (pattern) {
      case Pattern.TopicNamed(String name) ->
          new ResourcePattern(ResourceType.TOPIC, name, PatternType.LITERAL);
      case Pattern.TopicsFrom(String prefix) ->
          new ResourcePattern(ResourceType.TOPIC, prefix, PatternType.PREFIXED);
      case Pattern.GroupNamed(String name) ->
          new ResourcePattern(ResourceType.GROUP, name, PatternType.LITERAL);
      case Pattern.GroupsFrom(String prefix) ->
          new ResourcePattern(ResourceType.GROUP, prefix, PatternType.PREFIXED);
    };
  }

  private static AclOperation operation(Verb verb) {
    return switch (verb) {
      case READ -> AclOperation.READ;
      case WRITE -> AclOperation.WRITE;
      case DESCRIBE -> AclOperation.DESCRIBE;
      case DESCRIBE_CONFIGS -> AclOperation.DESCRIBE_CONFIGS;
    };
  }

  private static AclBindingFilter ofPrincipal(String principal) {
    return new AclBindingFilter(
        ResourcePatternFilter.ANY,
        new AccessControlEntryFilter(principal, null, AclOperation.ANY, AclPermissionType.ANY));
  }

  private List<AclBinding> bindings(String prefix) {
    return result(admin.describeAcls(AclBindingFilter.ANY).values()).stream()
        .filter(binding -> binding.entry().principal().startsWith("User:" + prefix))
        .toList();
  }

  private void removeAcls(String prefix, Cause cause) {
    List<AclBindingFilter> ours =
        bindings(prefix).stream()
            .map(binding -> ofPrincipal(binding.entry().principal()))
            .distinct()
            .toList();
    if (!ours.isEmpty()) {
      deleteAcls(ours, cause);
    }
  }

  private void deleteAcls(List<AclBindingFilter> filters, Cause cause) {
    List<String> users =
        result(admin.deleteAcls(filters).all()).stream().map(KafkaAccess::userOf).toList();
    deletions.deletedInKafka("ACLs of", users, cause);
  }

  private void removeGroups(String prefix, List<String> named, Cause cause) {
    Set<String> groups = new HashSet<>();
    result(admin.listGroups().all()).forEach(group -> groups.add(group.groupId()));
    groups.removeIf(group -> !group.startsWith(prefix) && !named.contains(group));
    for (String group : groups) {
      try {
        result(admin.deleteConsumerGroups(List.of(group)).all());
        deletions.deletedInKafka("consumer group", List.of(group), cause);
      } catch (GroupIdNotFoundException | GroupNotEmptyException e) {
        // The group is gone, or a now unauthorized client is still connected. Kafka expires
        // the group once that client disconnects.
      }
    }
  }

  private <T> T result(KafkaFuture<T> result) {
    return calls.of(result);
  }
}
