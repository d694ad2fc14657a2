package io.siterecovery.failover.core.refusal;

import io.siterecovery.failover.core.ownership.ClusterId;

/** The control plane cannot observe a site, for a reason that says nothing about the site. */
public sealed interface OutageCause extends Cause {

  record CredentialRejected(String deployment, ClusterId site, String error)
      implements OutageCause {}

  /**
   * @param ended Kafka is back, and the node agents may still be reconnecting
   */
  record KafkaUnavailable(String error, boolean ended) implements OutageCause {}
}
