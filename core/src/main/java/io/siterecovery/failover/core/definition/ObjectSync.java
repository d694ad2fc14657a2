package io.siterecovery.failover.core.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.DefinitionPolicy.Step;
import io.siterecovery.failover.core.deletion.Provenance;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * An object to sync, and the rules that all kinds follow before the object is compared.
 *
 * @param source the object at the active site
 * @param found the object of the same name at the standby site
 * @param accepted the digest that the standby object had after our last write
 */
record ObjectSync(
    DefinitionPolicy policy,
    DefinitionPair pair,
    JsonNode source,
    Optional<JsonNode> found,
    Optional<String> accepted) {

  ObjectRef id() {
    return pair.id();
  }

  ResourceKind kind() {
    return id().kind();
  }

  Direction direction() {
    return policy.direction();
  }

  /** Whether the standby object is a copy, or will be created as one. */
  boolean isOurs() {
    return found.map(object -> new Overwrite(kind(), source, object).isAdapted()).orElse(true);
  }

  /** Builds the definition that the standby site is to have. */
  ObjectNode wanted() {
    ObjectNode wanted = DefinitionCopy.of(kind(), source, policy.adaptation());
    policy.network().apply(kind(), wanted, source, found, isOurs());
    return wanted;
  }

  Step.Create create() {
    ObjectNode copy = wanted();
    ObjectNode annotations = copy.withObject("/metadata/annotations");
    annotations.put(ApiGroups.COPY_OF, source.at("/metadata/uid").asText());
    annotations.put(ApiGroups.SEAL, Provenance.pendingSeal(id().namespace(), id().name()));
    if (LastSync.KINDS.contains(kind())) {
      annotations.put(ApiGroups.LAST_SYNC, new LastSync(kind(), source, copy).record());
    }
    return new Step.Create(copy);
  }

  /** Compares the standby object only if the group may write to it. */
  Step createOrCompare(Supplier<Step> create, Function<JsonNode, Step> compare) {
    return found
        .map(object -> writeBarrier(object).orElseGet(() -> compare.apply(object)))
        .orElseGet(create);
  }

  private Optional<Step> writeBarrier(JsonNode object) {
    if (DefinitionPolicy.isDeleting(object)) {
      String why = "is being deleted on " + direction().to();
      return Optional.of(
          new Step.Report(new SyncProblem.Missing(id(), why, !pair.optional(), true)));
    }
    Optional<FencingToken> token =
        FencingToken.parse(DefinitionPolicy.annotation(object, ApiGroups.CLAIM));
    if (token.isPresent() && !token.get().sameGroup(policy.token())) {
      return Optional.of(
          missing(
              "belongs to protection group %s on %s"
                  .formatted(token.get().group(), direction().to())));
    }
    return token.filter(its -> its.isHigherThan(policy.token())).map(_ -> new Step.Superseded());
  }

  Step missing(String why) {
    return new Step.Report(new SyncProblem.Missing(id(), why, !pair.optional()));
  }
}
