package io.siterecovery.failover.core.definition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.DefinitionPolicy.Step;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HeldBackEditsTest extends DefinitionScene {
  private static final String VM =
      "{metadata: {name: web, namespace: shop, uid: u1}, spec: {running: false, template: {spec: {nodeSelector: {zone: %s}}}}}";

  /** No node at the standby site matches the edited selector. */
  private record NoMatchingNode(boolean isCurrent, boolean replacesDisk) implements StandbyCheck {
    @Override
    public boolean isAvailable(ObjectRef id) {
      return true;
    }

    @Override
    public boolean describes(JsonNode source) {
      return isCurrent;
    }

    @Override
    public Optional<Obstacle> newObstacle(boolean sizeOnly) {
      return Optional.of(
              new Obstacle("shop", "web", Obstacle.Cause.REQUIREMENTS, "requires zone=b"))
          .filter(_ -> !sizeOnly);
    }
  }

  @Test
  void an_edit_that_fits_no_node_blocks_only_planned_failovers() throws Exception {
    Step.Defer step = (Step.Defer) edit(copy(VM.formatted("a")), new NoMatchingNode(true, false));
    SyncResult result =
        new SyncResult(Optional.of(DIRECTION.to()), true, 1, List.of(step.problem()));

    assertThat(result.preventing(DIRECTION.to()))
        .singleElement()
        .asString()
        .contains("web keeps its previous definition", "requires zone=b", "Undo the edit");
    assertThat(result.unusableAt(DIRECTION.to())).isEmpty();
  }

  @Test
  void an_edit_waits_for_the_facts_about_it() throws Exception {
    assertThat(edit(copy(VM.formatted("a")), new NoMatchingNode(false, false)))
        .isInstanceOf(Step.Superseded.class);
  }

  @Test
  void a_definition_with_an_outdated_disk_is_not_kept() throws Exception {
    assertThat(edit(copy(VM.formatted("a")), new NoMatchingNode(true, true)))
        .isInstanceOf(Step.Update.class);
  }

  @Test
  void a_selector_that_the_site_rewrites_holds_nothing_back() throws Exception {
    ObjectNode found = copy(VM.formatted("a"));
    found
        .withObject("/metadata/annotations")
        .put(
            ApiGroups.SITE_CHANGES,
            yaml("{spec: {template: {spec: {nodeSelector: {zone: a}}}}}").toString());

    assertThat(edit(found, new NoMatchingNode(true, false))).isInstanceOf(Step.Update.class);
  }

  @Test
  void an_edit_that_the_fence_would_deny_waits_until_the_vm_has_stopped() throws Exception {
    StandbyCheck fenced =
        new StandbyCheck() {
          @Override
          public boolean isAvailable(ObjectRef id) {
            return true;
          }

          @Override
          public boolean isFenced() {
            return true;
          }
        };
    ObjectNode found = copy(VM.formatted("a"));
    assertThat(edit(found, fenced)).isInstanceOf(Step.Update.class);
    found.withObject("/spec").put("running", true);
    assertThat(edit(found, fenced))
        .isInstanceOfSatisfying(
            Step.Defer.class, step -> assertThat(step.problem().prevents()).isFalse());
  }

  private Step edit(JsonNode found, StandbyCheck standby) throws Exception {
    return mending.step(
        pair(ResourceKind.VIRTUAL_MACHINE),
        Optional.of(yaml(VM.formatted("b"))),
        Optional.of(found),
        Optional.empty(),
        standby);
  }
}
