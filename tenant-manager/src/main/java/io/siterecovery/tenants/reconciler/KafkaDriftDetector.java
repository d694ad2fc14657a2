package io.siterecovery.tenants.reconciler;

import io.siterecovery.tenants.adapter.KafkaAccess;
import io.siterecovery.tenants.core.KafkaResources;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects topics, users and ACLs that have disappeared from Kafka, either because Kafka was
 * reinstalled or because a Kafka operator deletes resources that it does not manage.
 */
final class KafkaDriftDetector {

  /** Key of this work in the queue of deployments. No deployment can have this name. */
  static final String QUEUE_KEY = "(kafka)";

  static final Duration INTERVAL = Duration.ofSeconds(15);

  private static final Logger LOG = LoggerFactory.getLogger(KafkaDriftDetector.class);
  private static final int MAX_NAMED = 5;

  private final KafkaAccess kafka;
  private final Map<String, Set<String>> created = new HashMap<>();

  KafkaDriftDetector(KafkaAccess kafka) {
    this.kafka = kafka;
  }

  void created(String deployment, Set<String> names) {
    created.put(deployment, names);
  }

  void forget(String deployment) {
    created.remove(deployment);
  }

  /**
   * Finds the deployments with lost resources. Creates the platform's own topic if that is missing.
   */
  List<String> detect() {
    kafka.ensure(KafkaResources.ofPlatform());
    Map<String, Set<String>> expected = Map.copyOf(created);
    Set<String> all = new HashSet<>();
    expected.values().forEach(all::addAll);
    Set<String> missing = all.isEmpty() ? Set.of() : kafka.missing(all);
    return expected.keySet().stream()
        .filter(deployment -> isAffected(deployment, expected, missing))
        .sorted()
        .toList();
  }

  private static boolean isAffected(
      String deployment, Map<String, Set<String>> expected, Set<String> missing) {
    Set<String> lost = new TreeSet<>(expected.getOrDefault(deployment, Set.of()));
    lost.retainAll(missing);
    if (lost.isEmpty()) {
      return false;
    }
    LOG.atWarn()
        .addKeyValue("tenant", deployment)
        .addKeyValue("missing", lost.stream().limit(MAX_NAMED).toList())
        .addKeyValue("count", lost.size())
        .log(
            "Kafka resources are missing; recreating them. If this recurs, a Kafka operator is deleting them: see docs/install/kafka.md");
    return true;
  }
}
