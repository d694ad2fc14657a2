package io.siterecovery.failover.core.request;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.model.ApiGroups;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds the user behind an object that the control plane created for a RecoveryRun. A forced
 * Failover belongs to the user who last confirmed that the source is off, and everything else to
 * the run's requester.
 *
 * @param runOf the run for which the control plane is known to have created an object
 */
public record RunAttribution(Function<CustomResourceFact, Optional<CustomResourceFact>> runOf) {

  /** Empty if that user is unknown. */
  public Optional<String> of(CustomResourceFact child) {
    Optional<CustomResourceFact> run = runOf.apply(child);
    // The run of a plan inherits the confirmation of its site recovery.
    Optional<JsonNode> decision =
        child.spec().path("force").asBoolean()
            ? confirmation(child).or(() -> run.flatMap(this::confirmation))
            : Optional.empty();
    return decision
        .map(found -> found.path("user"))
        .or(() -> run.map(found -> found.status().path("requestedBy")))
        .map(JsonNode::textValue);
  }

  /** A missing node if the object names a decision that cannot be verified. */
  private Optional<JsonNode> confirmation(CustomResourceFact object) {
    return Optional.ofNullable(object.meta().annotations().get(ApiGroups.CONFIRMATION_UID))
        .map(uid -> decision(object, uid));
  }

  private JsonNode decision(CustomResourceFact object, String uid) {
    return runOf.apply(object).stream()
        .flatMap(run -> run.status().path("decisions").valueStream())
        .filter(decision -> decision.path("uid").asText().equals(uid))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }
}
