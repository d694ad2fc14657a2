package io.siterecovery.failover.core.definition;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.definition.DefinitionPolicy.Step;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy.Adaptation;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NewDependenciesTest extends DefinitionScene {
  private static final String VM =
      "{metadata: {name: web, namespace: shop, uid: u1}, spec: {running: false, template: {spec: {%s}}}}";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "volumes: [{name: a, persistentVolumeClaim: {claimName: new}}]",
        "volumes: [{name: a, dataVolume: {name: new}}]",
        "volumes: [{name: a, secret: {secretName: new}}]",
        "volumes: [{name: a, configMap: {name: new}}]",
        "networks: [{name: a, multus: {networkName: infra/new}}]",
        "priorityClassName: new"
      })
  void an_edit_waits_only_for_what_it_adds(String need) throws Exception {
    assertThat(edit(mending, "", need, false)).isInstanceOf(Step.Defer.class);
    assertThat(edit(mending, "", need, true)).isInstanceOf(Step.Update.class);
    assertThat(edit(mending, need, need + ", hostname: b", false)).isInstanceOf(Step.Update.class);
  }

  @Test
  void an_optional_object_is_not_awaited() throws Exception {
    assertThat(
            edit(
                mending, "", "volumes: [{name: a, configMap: {name: new, optional: true}}]", false))
        .isInstanceOf(Step.Update.class);
  }

  @Test
  void an_unprovisioned_pvc_is_omitted_unless_it_replaces_a_disk() throws Exception {
    DefinitionPolicy policy =
        new DefinitionPolicy(
            DIRECTION,
            CLAIM,
            true,
            new Adaptation(Map.of(), Map.of(), Optional.empty(), Optional.empty(), Set.of("new")),
            StandbyEdits.WHILE_STANDBY);
    String guest = "domain: {devices: {disks: [{name: a}]%s}}, volumes: [%s]";
    String image = "{name: a, containerDisk: {image: i}}";
    String before = guest.formatted("", image);
    String added =
        guest.formatted(
            ", filesystems: [{name: b}]", image + ", {name: b, dataVolume: {name: new}}");
    String replaced = guest.formatted("", "{name: a, dataVolume: {name: new}}");

    assertThat(edit(policy, before, added, false)).isInstanceOf(Step.Nothing.class);
    assertThat(edit(policy, added, before, false))
        .as("after a failover")
        .isInstanceOf(Step.Nothing.class);
    assertThat(edit(policy, before, replaced, false)).isInstanceOf(Step.Defer.class);
  }

  private static Step edit(DefinitionPolicy policy, String before, String after, boolean available)
      throws Exception {
    return policy.step(
        pair(ResourceKind.VIRTUAL_MACHINE),
        Optional.of(yaml(VM.formatted(after))),
        Optional.of(copy(VM.formatted(before))),
        Optional.empty(),
        _ -> available);
  }
}
