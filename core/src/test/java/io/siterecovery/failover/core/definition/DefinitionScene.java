package io.siterecovery.failover.core.definition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.failover.core.definition.DefinitionPair.Backing;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.DefinitionPair.Stamp;
import io.siterecovery.failover.core.definition.DefinitionPolicy.Step;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy.Adaptation;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A definition at the active site, and the object at the other site. */
abstract class DefinitionScene {

  static final Direction DIRECTION = new Direction(new ClusterId("here"), new ClusterId("there"));
  static final FencingToken CLAIM = new FencingToken("prod", "shop.web", 4, 2);

  final DefinitionPolicy mending =
      new DefinitionPolicy(DIRECTION, CLAIM, true, Adaptation.NONE, StandbyEdits.WHILE_STANDBY);
  final DefinitionPolicy reporting =
      new DefinitionPolicy(DIRECTION, CLAIM, false, Adaptation.NONE, StandbyEdits.WHILE_STANDBY);

  /** The copy that the control plane created from an object with the uid u1. */
  static ObjectNode copy(String text) throws JsonProcessingException {
    ObjectNode copy = (ObjectNode) yaml(text);
    copy.withObject("/metadata").put("uid", "u2").put("resourceVersion", "9");
    copy.withObject("/metadata/annotations")
        .put("siterecovery.trilio.io/copy-of", "u1")
        .put("siterecovery.trilio.io/seal", "u2");
    return copy;
  }

  static SyncProblem reported(
      DefinitionPolicy policy, ResourceKind kind, @Nullable String source, @Nullable JsonNode found)
      throws JsonProcessingException {
    Step step = step(policy, kind, source, found);
    assertThat(step).isInstanceOf(Step.Report.class);
    return ((Step.Report) step).problem();
  }

  static Step step(
      DefinitionPolicy policy, ResourceKind kind, @Nullable String source, @Nullable JsonNode found)
      throws JsonProcessingException {
    return step(policy, kind, source, found, Backing.PLAIN);
  }

  static Step step(
      DefinitionPolicy policy,
      ResourceKind kind,
      @Nullable String source,
      @Nullable JsonNode found,
      Backing backing)
      throws JsonProcessingException {
    DefinitionPair plain = pair(kind);
    return policy.step(
        new DefinitionPair(
            plain.id(), plain.vm(), plain.optional(), plain.here(), plain.there(), backing),
        source == null ? Optional.empty() : Optional.of(yaml(source)),
        Optional.ofNullable(found),
        Optional.empty());
  }

  static DefinitionPair pair(ResourceKind kind) {
    return new DefinitionPair(
        new ObjectRef(kind, "shop", "web"), "web", false, new Stamp("a"), new Stamp("b"));
  }

  static JsonNode yaml(String text) throws JsonProcessingException {
    return new YAMLMapper().readTree(text);
  }
}
