package io.siterecovery.failover.core.definition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.definition.DefinitionPolicy.Step;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules that hold for every kind, although each kind has a class of its own. */
class SyncByKindTest extends DefinitionScene {
  private static final Map<ResourceKind, String> CONTENT =
      Map.of(
          ResourceKind.VIRTUAL_MACHINE, "spec: {running: false, template: {spec: {hostname: h%d}}}",
          ResourceKind.PERSISTENT_VOLUME,
              "spec: {persistentVolumeReclaimPolicy: Retain, capacity: {storage: %dGi}}",
          ResourceKind.PERSISTENT_VOLUME_CLAIM,
              "spec: {volumeName: pv, resources: {requests: {storage: %dGi}}}, status: {phase: Bound}",
          ResourceKind.CONFIG_MAP, "data: {key: v%d}");

  enum StandbyState {
    OUTDATED,
    AS_WRITTEN,
    FOREIGN,
    DELETING,
    OTHER_GROUP,
    NEWER_TOKEN
  }

  @ParameterizedTest
  @CsvSource({
    "OUTDATED, Update, Drifted",
    "AS_WRITTEN, Adapted, Adapted",
    "FOREIGN, Conflict, Conflict",
    "DELETING, Missing, Missing",
    "OTHER_GROUP, Missing, Missing",
    "NEWER_TOKEN, Superseded, Superseded"
  })
  void only_an_outdated_copy_of_the_group_is_overwritten(
      StandbyState state, String ifCorrecting, String ifReporting) throws Exception {
    for (var content : CONTENT.entrySet()) {
      ResourceKind kind = content.getKey();
      String object =
          "{metadata: {name: web, namespace: shop, uid: u1}, " + content.getValue() + "}";
      Optional<JsonNode> source = Optional.of(yaml(object.formatted(2)));
      ObjectNode found = copy(object.formatted(1));
      ObjectNode annotations = found.withObject("/metadata/annotations");
      switch (state) {
        case OUTDATED -> {}
        case AS_WRITTEN, FOREIGN -> annotations.removeAll();
        case DELETING -> found.withObject("/metadata").put("deletionTimestamp", "now");
        case OTHER_GROUP ->
            annotations.put(ApiGroups.CLAIM, new FencingToken("prod", "shop.db", 1, 1).toString());
        case NEWER_TOKEN ->
            annotations.put(ApiGroups.CLAIM, new FencingToken("prod", "shop.web", 5, 3).toString());
      }
      Optional<String> accepted =
          Optional.of(DefinitionCopy.digest(kind, found))
              .filter(_ -> state == StandbyState.AS_WRITTEN);

      assertThat(List.of(mending, reporting))
          .as(kind.kind())
          .map(policy -> outcome(policy.step(pair(kind), source, Optional.of(found), accepted)))
          .containsExactly(ifCorrecting, ifReporting);
    }
  }

  private static String outcome(Step step) {
    return (step instanceof Step.Report(var problem) ? problem : step).getClass().getSimpleName();
  }
}
