package io.siterecovery.events;

import static io.siterecovery.events.TenantTopic.KeyShape.CLUSTER;
import static io.siterecovery.events.TenantTopic.KeyShape.GROUP;
import static io.siterecovery.events.TenantTopic.KeyShape.OBJECT;
import static io.siterecovery.events.TenantTopic.KeyShape.REPLICA;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The Kafka topics of a deployment: event types, key format and retention of each. The
 * tenant-manager creates topics from this table, and the AsyncAPI document describes them from it.
 */
@SuppressWarnings("ImmutableEnumChecker") // The lists are List.of, the types records.
public enum TenantTopic {
  CLUSTERS(
      "clusters",
      "The observed state of the deployment's clusters. The latest record for a key is the"
          + " current state of that object. A tombstone (a record without a value) means"
          + " that the object was deleted.",
      new Keeping.LatestOfKey(Duration.ofHours(1)),
      List.of(
          new Carried(EventType.VIRTUAL_MACHINE, OBJECT),
          new Carried(EventType.VIRTUAL_MACHINE_INSTANCE, OBJECT),
          new Carried(EventType.LAUNCHER_POD, OBJECT),
          new Carried(EventType.PERSISTENT_VOLUME_CLAIM, OBJECT),
          new Carried(EventType.PERSISTENT_VOLUME, OBJECT),
          new Carried(EventType.STORAGE_CLASS, OBJECT),
          new Carried(EventType.NODE, OBJECT),
          new Carried(EventType.VOLUME_ATTACHMENT, OBJECT),
          new Carried(EventType.FENCE, OBJECT),
          new Carried(EventType.CONFIGURATION, OBJECT),
          new Carried(EventType.CUSTOM_RESOURCE, OBJECT),
          new Carried(EventType.REACHABILITY, CLUSTER))),
  DRBD(
      "drbd",
      "The state of the deployment's DRBD resources, with one key per resource and node, and"
          + " the latest node agent heartbeats once per second. A tombstone means that the"
          + " resource was removed from the node.",
      new Keeping.LatestOfKey(Duration.ofHours(1)),
      List.of(
          new Carried(EventType.ROUTED_DRBD_RESOURCE, REPLICA),
          new Carried(EventType.ROUTED_BEATS, CLUSTER))),
  OPERATIONS(
      "operations",
      "Operation steps, site status changes, findings, test failover reports and recovery runs.",
      new Keeping.For(Duration.ofDays(30)),
      List.of(
          new Carried(EventType.OPERATION_STEP, GROUP),
          new Carried(EventType.SITE_DIAGNOSED, CLUSTER),
          new Carried(EventType.TEST_FAILOVER_ENDED, GROUP),
          new Carried(EventType.RECOVERY_RUN_STEP, KeyShape.RUN),
          new Carried(EventType.RECOVERY_RUN_DECIDED, KeyShape.RUN),
          new Carried(EventType.RECOVERY_RUN_ENDED, KeyShape.RUN),
          new Carried(EventType.FINDING_CHANGED, KeyShape.FINDING))),
  POISON(
      "poison",
      "Dead-letter topic for records that failed schema validation, stored unmodified. The"
          + " siterecovery-poison-reason header gives the reason, and"
          + " siterecovery-poison-origin the original position (topic@offset).",
      new Keeping.For(Duration.ofDays(7)),
      List.of());

  /** The format of a record's key. */
  public enum KeyShape {
    OBJECT(
        "<cluster>/<kind>[.<API group>]/<namespace>/<name>; the namespace is empty for"
            + " cluster-scoped objects",
        "^[^/]+/[^/]+/[^/]*/[^/]+$"),
    CLUSTER("<cluster>", "^[^/]+$"),
    REPLICA("<cluster>/<node>/<resource>", "^[^/]+/[^/]+/[^/]+$"),
    GROUP("<group's namespace>/<group>", "^[^/]+/[^/]+$"),
    RUN("<deployment's namespace>/<run>", "^[^/]+/[^/]+$"),
    FINDING("<reason>[/<site, group, plan or run>]", "^[^/]+(/[^/]+){0,2}$");

    private final String text;
    private final String pattern;

    KeyShape(String text, String pattern) {
      this.text = text;
      this.pattern = pattern;
    }

    /** The format as readers of the documentation see it. */
    public String text() {
      return text;
    }

    /** A regular expression that matches every key. */
    public String pattern() {
      return pattern;
    }
  }

  /** An event type in a topic, and the format of its keys. */
  public record Carried(EventType type, KeyShape key) {}

  /** The retention of a topic. */
  public sealed interface Keeping {

    /**
     * Compaction: Kafka keeps the last record of each key.
     *
     * @param gone how long Kafka keeps a tombstone
     */
    record LatestOfKey(Duration gone) implements Keeping {}

    /** Kafka deletes each record after this time. */
    record For(Duration time) implements Keeping {}
  }

  private final String suffix;
  private final String description;
  private final Keeping keeping;
  private final List<Carried> carries;

  TenantTopic(String suffix, String description, Keeping keeping, List<Carried> carries) {
    this.suffix = suffix;
    this.description = description;
    this.keeping = keeping;
    this.carries = carries;
  }

  /** The last part of the topic's name. */
  public String suffix() {
    return suffix;
  }

  public String description() {
    return description;
  }

  public Keeping keeping() {
    return keeping;
  }

  /** The event types of the topic; empty if it carries records of any type. */
  public List<Carried> carries() {
    return carries;
  }

  /** The prefix of all topics of the deployment; no other topic has it. */
  public static String prefix(String deployment) {
    return "dr-" + deployment + ".";
  }

  public String of(String deployment) {
    return prefix(deployment) + suffix;
  }

  /** The Kafka settings of the topic that readers rely on: clean-up policy and retention. */
  public Map<String, String> settings() {
    Map<String, String> settings = new TreeMap<>();
    switch (keeping) {
      case Keeping.LatestOfKey(Duration gone) -> {
        settings.put("cleanup.policy", "compact");
        settings.put("delete.retention.ms", String.valueOf(gone.toMillis()));
      }
      case Keeping.For(Duration time) -> {
        settings.put("cleanup.policy", "delete");
        settings.put("retention.ms", String.valueOf(time.toMillis()));
      }
    }
    return settings;
  }
}
