package io.siterecovery.failover.adapter;

import io.siterecovery.events.cluster.CustomResourceFact;
import java.util.Optional;

/** The operation on whose behalf a DRBD action is requested. */
public sealed interface ActionOrigin {

  /** The correlation id of the action. */
  String uid();

  /** The user who confirmed the action, if an API server verified the name. */
  Optional<String> confirmedBy();

  /**
   * @param name of the Failover in {@code dr-<d>}
   */
  record Failover(String name, CustomResourceFact fact) implements ActionOrigin {
    @Override
    public String uid() {
      return fact.meta().uid();
    }

    @Override
    public Optional<String> confirmedBy() {
      return Optional.ofNullable(fact.status().path("orderedBy").textValue());
    }
  }

  /**
   * A repair that needs no confirmation, outside a failover.
   *
   * @param uid of the GroupOwnership
   */
  record Automatic(String uid) implements ActionOrigin {
    @Override
    public Optional<String> confirmedBy() {
      return Optional.empty();
    }
  }
}
