package io.siterecovery.failover.core.status;

import io.siterecovery.failover.core.messages.OutageMessages;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.refusal.OutageCause;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * A fault that keeps the control plane from observing a site. It says nothing about the site
 * itself, so it must never be reported as a fault of the site or of its node agents.
 */
public sealed interface Outage {
  /** What happened and why. */
  String description();

  /** The refusal that this outage causes. */
  OutageCause cause(String deployment);

  /** The confirmed outage of Kafka that hides all sites. While there is one, facts are stale. */
  static Optional<Outage> ofAllSites(Collection<Optional<Diagnosis>> sites) {
    List<Outage> outages =
        sites.stream()
            .flatMap(site -> site.filter(Diagnosis::confirmed).flatMap(Diagnosis::outage).stream())
            .toList();
    return outages.size() < sites.size()
        ? Optional.empty()
        : outages.stream().filter(Kafka.class::isInstance).findFirst();
  }

  /** The site's API server responds, and rejects the control plane's credential. */
  record Credential(ClusterId site, String how) implements Outage {
    @Override
    public String description() {
      return OutageMessages.credentialRejected(site, how);
    }

    @Override
    public OutageCause cause(String deployment) {
      return new OutageCause.CredentialRejected(deployment, site, how);
    }
  }

  /**
   * Neither facts nor reports of node agents can arrive.
   *
   * @param ended Kafka is back, and the agents may still be reconnecting
   */
  record Kafka(String why, boolean ended) implements Outage {
    @Override
    public String description() {
      return OutageMessages.kafkaUnavailable(why, ended);
    }

    @Override
    public OutageCause cause(String deployment) {
      return new OutageCause.KafkaUnavailable(why, ended);
    }
  }
}
