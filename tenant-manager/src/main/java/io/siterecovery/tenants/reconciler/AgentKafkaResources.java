package io.siterecovery.tenants.reconciler;

import io.siterecovery.events.Topics;
import io.siterecovery.tenants.adapter.DeletionEvents.Cause;
import io.siterecovery.tenants.adapter.KafkaAccess;
import io.siterecovery.tenants.core.KafkaResources;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The Kafka resources of each physical cluster's agents. They belong to no single deployment: the
 * first that uses the cluster creates them, and they are removed when none uses it any more.
 */
final class AgentKafkaResources {

  /** Key of this work in the queue of deployments. No deployment can have this name. */
  static final String QUEUE_KEY = "(sites)";

  private final KafkaAccess kafka;
  private final Credentials credentials;
  private final Deployments deployments;
  private final Set<String> beingRemoved = new HashSet<>();

  AgentKafkaResources(KafkaAccess kafka, Credentials credentials, Deployments deployments) {
    this.kafka = kafka;
    this.credentials = credentials;
    this.deployments = deployments;
  }

  /**
   * Whether one of the sites is being removed. Its removal must end before it can be created again.
   */
  boolean anyBeingRemoved(Set<String> sites) {
    return !Collections.disjoint(beingRemoved, sites);
  }

  /**
   * Creates missing resources. The credential is created first and removed last: while it exists,
   * other resources may exist, too.
   *
   * @return time until an old password must be removed; empty if there is none
   */
  Optional<Duration> ensure(Set<String> sites) {
    Optional<Duration> later = Optional.empty();
    for (String site : sites) {
      Optional<Duration> due = credentials.ensureAgents(site);
      kafka.ensure(KafkaResources.ofSite(site));
      later = Stream.concat(later.stream(), due.stream()).min(Comparator.naturalOrder());
    }
    return later;
  }

  void removeUnused() {
    for (String site : credentials.sites()) {
      if (deployments.isUnused(site) && beingRemoved.add(site)) {
        try {
          kafka.remove(KafkaResources.agents(site), List.of(), Cause.SITE_UNUSED);
          kafka.remove(Topics.siteActions(site), List.of(), Cause.SITE_UNUSED);
          credentials.removeAgents(site);
        } finally {
          beingRemoved.remove(site);
        }
      }
    }
  }
}
