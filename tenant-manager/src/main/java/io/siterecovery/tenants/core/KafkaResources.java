package io.siterecovery.tenants.core;

import io.siterecovery.events.TenantTopic;
import io.siterecovery.events.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The Kafka resources of a deployment or a physical cluster: topics, ACLs and quotas. */
public record KafkaResources(List<Topic> topics, List<Acl> acls, List<Quota> quotas) {

  /** The maximum number of control plane instances that can share the work. */
  private static final int TENANT_PARTITIONS = 16;

  /**
   * Requests expire much sooner, but a restarted agent has to find any discard that it left armed.
   */
  private static final Duration ACTION_RETENTION = Duration.ofDays(1);

  /** Prefix of the deployment's topics, users and consumer groups; no other deployment has it. */
  public static String prefix(String deployment) {
    return "dr-" + deployment + ".";
  }

  public sealed interface Topic {

    /** Settings that only limit a topic's size. Managed Kafka services may reject them. */
    Set<String> TUNING =
        Set.of("segment.bytes", "segment.ms", "min.cleanable.dirty.ratio", "delete.retention.ms");

    String name();

    /** One partition keeps all records in order. */
    default int partitions() {
      return 1;
    }

    /** A compacted topic: Kafka keeps the last record of each key. */
    record Compacted(String name, int partitions) implements Topic {

      public Compacted(String name) {
        this(name, 1);
      }
    }

    record Kept(String name, Duration time) implements Topic {}

    /** The topic configuration. */
    default Map<String, String> settings(int replicas) {
      Map<String, String> settings = new HashMap<>();
      settings.put("segment.bytes", String.valueOf(4 << 20));
      // Freshness is measured by append time, so the broker must set timestamps, not the
      // producer.
      settings.put("message.timestamp.type", "LogAppendTime");
      if (replicas >= 3) {
        // With 1, an acknowledged record could be lost with a single broker. With 2, one of
        // three brokers can still be down.
        settings.put("min.insync.replicas", "2");
      }
      switch (this) {
        case Compacted _ -> {
          settings.put("cleanup.policy", "compact");
          // Kafka does not compact the active segment, so small segments keep a full read
          // fast.
          settings.put("segment.ms", "600000");
          settings.put("min.cleanable.dirty.ratio", "0.2");
          settings.put("delete.retention.ms", "3600000");
        }
        case Kept(String _, Duration time) ->
            settings.put("retention.ms", String.valueOf(time.toMillis()));
      }
      return settings;
    }
  }

  /** The topic whose partitions distribute the deployments to instances of the control plane. */
  public static KafkaResources ofPlatform() {
    return new KafkaResources(
        List.of(new Topic.Compacted(Topics.TENANTS, TENANT_PARTITIONS)), List.of(), List.of());
  }

  /** The same ACLs for a user that Site Recovery did not create. */
  public KafkaResources aclsFor(String ours, String theirs) {
    return new KafkaResources(
        List.of(),
        acls.stream()
            .filter(right -> right.user().equals(ours))
            .map(right -> new Acl(theirs, right.on(), right.verbs()))
            .toList(),
        List.of());
  }

  /**
   * Allows a deployment's dedicated instances to send DRBD actions to its sites. Pooled instances
   * use the platform's own user, so pooled deployments need no such ACL.
   */
  public KafkaResources withActions(String deployment, Set<String> sites) {
    List<Acl> all = new ArrayList<>(acls);
    for (Slot slot : Slot.values()) {
      for (String site : sites) {
        all.add(
            new Acl(
                ClientRole.CONTROLLER.user(deployment, slot),
                new Pattern.TopicNamed(Topics.siteActions(site)),
                Set.of(Verb.WRITE, Verb.DESCRIBE)));
      }
    }
    return new KafkaResources(topics, List.copyOf(all), quotas);
  }

  /**
   * The names of all topics and ACLs that must exist. Users are excluded, because their names come
   * from Secrets.
   */
  public Set<String> names() {
    return Stream.concat(
            topics.stream().map(topic -> topicNamed(topic.name())),
            acls.stream().map(right -> aclsOf(right.user())))
        .collect(Collectors.toSet());
  }

  public static String topicNamed(String name) {
    return "topic " + name;
  }

  public static String userNamed(String name) {
    return "user " + name;
  }

  public static String aclsOf(String user) {
    return "ACLs of " + user;
  }

  public enum Verb {
    READ,
    WRITE,
    DESCRIBE,
    DESCRIBE_CONFIGS
  }

  /** Topics or consumer groups, selected by name or by prefix. */
  public sealed interface Pattern {

    record TopicNamed(String name) implements Pattern {}

    record TopicsFrom(String prefix) implements Pattern {}

    record GroupNamed(String name) implements Pattern {}

    record GroupsFrom(String prefix) implements Pattern {}
  }

  public record Acl(String user, Pattern on, Set<Verb> verbs) {}

  /**
   * A user's quotas; 0 means unlimited.
   *
   * @param producedBytes per second
   * @param consumedBytes per second
   * @param requestPercent share of one broker thread's time
   */
  public record Quota(String user, long producedBytes, long consumedBytes, int requestPercent) {}

  /**
   * The users of a deployment's topics. Each has two slots: one is in use while a rotation prepares
   * the other.
   */
  public enum ClientRole {
    CONTROLLER("controller"),
    READER("reader");

    private final String word;

    ClientRole(String word) {
      this.word = word;
    }

    public String user(String deployment, Slot slot) {
      return prefix(deployment) + word + "-" + slot.word();
    }

    /** Name of the Secret with the user's name and password, in the deployment's namespace. */
    public String secret() {
      return "kafka-" + word;
    }
  }

  public enum Slot {
    A,
    B;

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private static Topic topic(TenantTopic topic, String deployment) {
    return switch (topic.keeping()) {
      case TenantTopic.Keeping.LatestOfKey _ -> new Topic.Compacted(topic.of(deployment));
      case TenantTopic.Keeping.For(Duration time) -> new Topic.Kept(topic.of(deployment), time);
    };
  }

  /**
   * The resources of a deployment.
   *
   * @param sites physical clusters whose agents' topics its control plane reads
   */
  public static KafkaResources ofDeployment(String name, Limits limits, Set<String> sites) {
    long bytes = limits.eventBytes();
    List<Topic> topics = Stream.of(TenantTopic.values()).map(topic -> topic(topic, name)).toList();
    Stream<Acl> rights =
        Stream.of(Slot.values())
            .flatMap(slot -> Stream.concat(controller(name, slot, sites), reader(name, slot)));
    List<Quota> quotas =
        Stream.of(Slot.values())
            .flatMap(slot ->
                Stream.of(
                    unlimited(ClientRole.CONTROLLER.user(name, slot)),
                    new Quota(ClientRole.READER.user(name, slot), 1, bytes, 50)))
            .toList();
    return new KafkaResources(topics, rights.toList(), quotas);
  }

  /** No quota. A failover writes a record for each step, and throttling would delay it. */
  private static Quota unlimited(String user) {
    return new Quota(user, 0, 0, 0);
  }

  /**
   * The resources of a physical cluster's agents. Agents write DRBD states. They also read them, to
   * delete the records of removed nodes. They read DRBD actions, and must not write them.
   */
  public static KafkaResources ofSite(String siteId) {
    String topic = Topics.siteDrbd(siteId);
    List<String> agents = Stream.of(Slot.values()).map(slot -> agents(siteId, slot)).toList();
    String actions = Topics.siteActions(siteId);
    List<Acl> rights = new ArrayList<>();
    for (String user : agents) {
      rights.add(
          new Acl(
              user, new Pattern.TopicNamed(topic), Set.of(Verb.READ, Verb.WRITE, Verb.DESCRIBE)));
      rights.add(new Acl(user, new Pattern.TopicNamed(actions), Set.of(Verb.READ, Verb.DESCRIBE)));
    }
    return new KafkaResources(
        List.of(new Topic.Compacted(topic), new Topic.Kept(actions, ACTION_RETENTION)),
        List.copyOf(rights),
        agents.stream().map(user -> new Quota(user, 16 << 20, 16 << 20, 100)).toList());
  }

  /** Prefix of all resources for the agents of a physical cluster. */
  public static String agents(String siteId) {
    return "site-" + siteId;
  }

  public static String agents(String siteId, Slot slot) {
    return switch (slot) {
      case A -> agents(siteId);
      case B -> agents(siteId) + "-" + slot.word();
    };
  }

  private static Stream<Acl> controller(String name, Slot slot, Set<String> sites) {
    String user = ClientRole.CONTROLLER.user(name, slot);
    Set<Verb> read = Set.of(Verb.READ, Verb.DESCRIBE);
    Stream<Acl> own =
        Stream.of(
            new Acl(user, new Pattern.TopicsFrom(prefix(name)), Set.of(Verb.values())),
            new Acl(user, new Pattern.TopicNamed(Topics.TENANTS), read),
            new Acl(user, new Pattern.GroupNamed(Topics.dedicatedInstances(name)), read));
    Stream<Acl> routed =
        sites.stream()
            .sorted()
            .map(site -> new Acl(user, new Pattern.TopicNamed(Topics.siteDrbd(site)), read));
    return Stream.concat(own, routed);
  }

  private static Stream<Acl> reader(String name, Slot slot) {
    String user = ClientRole.READER.user(name, slot);
    Set<Verb> read = Set.of(Verb.READ, Verb.DESCRIBE);
    return Stream.of(
        new Acl(user, new Pattern.TopicsFrom(prefix(name)), read),
        new Acl(user, new Pattern.GroupsFrom(prefix(name)), read));
  }
}
