package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.group.membership.SelectorPolicy;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.UnprotectedVm;
import io.siterecovery.model.VmSelector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scene's VM is the candidate for a group that does not list it. */
class SelectorPolicyTest extends NetworkScene {

  private static final VmSelector WEB = new VmSelector(null, Map.of("app", "web"), null);

  private final Map<GroupId, VmSelector> selectors = new HashMap<>(Map.of(GROUP, WEB));
  private List<ProtectionGroupSpec.Member> members = List.of();
  private boolean inOtherGroup;
  private int room = 1;

  SelectorPolicyTest() {
    source.fencingToken = Optional.empty();
    target.exists = false;
    label("web");
  }

  @Test
  void a_running_vm_with_the_label_joins() {
    assertThat(decide().orElseThrow().add()).containsExactly("vm");
  }

  @Test
  void a_member_without_the_label_is_only_named() {
    members = List.of(new ProtectionGroupSpec.Member("vm", null, null, null));
    label("other");

    assertThat(decide().orElseThrow().selection().warnings())
        .singleElement()
        .asString()
        .contains("stays protected");
  }

  @Test
  void a_vm_that_would_make_the_group_invalid_does_not_join() {
    placementCount = "1";
    replication = Fixtures.replication(Fixtures.sourceReport());

    assertRefused(UnprotectedVm.NOT_REPLICATED);
  }

  @Test
  void a_vm_that_matches_two_groups_joins_neither() {
    selectors.put(new GroupId("production", "all"), new VmSelector(null, null, null));

    assertRefused(UnprotectedVm.AMBIGUOUS);
  }

  @Test
  void a_vm_whose_namesake_runs_at_the_other_site_does_not_join() {
    target.up().exists = true;

    assertRefused(UnprotectedVm.AMBIGUOUS);
  }

  @Test
  void a_vm_that_is_still_provisioned_is_listed_only_by_a_group_that_would_be_empty() {
    source.up().isImported = true;
    source.instancePhase = "Scheduling";
    assertThat(decide().orElseThrow().add()).containsExactly("vm");

    members = List.of(new ProtectionGroupSpec.Member("other", null, null, null));
    assertRefused(UnprotectedVm.NO_GROUP);
  }

  @Test
  void a_label_never_starts_a_vm() {
    source.down();

    assertRefused(UnprotectedVm.NO_GROUP);
  }

  @Test
  void the_deployments_limit_holds() {
    room = 0;

    assertRefused(UnprotectedVm.OVER_LIMIT);
  }

  @ParameterizedTest
  @ValueSource(strings = {ApiGroups.COPY_OF, ApiGroups.UNPROTECTED_BECAUSE})
  void copies_and_exempt_vms_never_match(String annotation) {
    source.vmAnnotations.put(annotation, "x");

    assertThat(decide().orElseThrow().add()).isEmpty();
  }

  @Test
  void a_member_of_another_group_stays_there() {
    inOtherGroup = true;

    assertThat(decide().orElseThrow().add()).isEmpty();
  }

  @Test
  void nothing_joins_during_a_failover() {
    ownership = Optional.of(AT_TARGET);

    assertThat(decide()).isEmpty();
  }

  @Test
  void a_copy_is_not_reported_for_a_label_that_copies_never_get() {
    String original = "{metadata: {name: vm, labels: {app.kubernetes.io/instance: %s}}}";
    selectors.put(GROUP, new VmSelector(null, Map.of("app.kubernetes.io/instance", "shop"), null));
    members = List.of(new ProtectionGroupSpec.Member("vm", null, null, null));
    source.vmAnnotations.put(ApiGroups.COPY_OF, "x");

    put(Fixtures.TARGET, ResourceKind.VIRTUAL_MACHINE, original.formatted("shop"));
    assertThat(decide().orElseThrow().selection().unmatched()).isEmpty();

    put(Fixtures.TARGET, ResourceKind.VIRTUAL_MACHINE, original.formatted("bank"));
    assertThat(decide().orElseThrow().selection().unmatched()).containsExactly("vm");
  }

  @Test
  void an_empty_group_advises_the_list_of_unprotected_vms_only_if_that_has_the_reason() {
    room = 0;
    assertThat(decide().orElseThrow().selection().whyNone()).contains("pgctl list unprotected");

    inOtherGroup = true;
    assertThat(decide().orElseThrow().selection().whyNone())
        .contains("VM vm, which belongs to the group billing");

    label("other");
    assertThat(decide().orElseThrow().selection().whyNone())
        .startsWith("No VirtualMachine on cluster1");
  }

  private void assertRefused(String reason) {
    SelectorPolicy.Decision decision = decide().orElseThrow();
    assertThat(decision.add()).isEmpty();
    assertThat(decision.selection().refused()).map(UnprotectedVm::reason).containsExactly(reason);
  }

  private void label(String value) {
    put(
        SOURCE,
        ResourceKind.VIRTUAL_MACHINE,
        "{metadata: {name: vm, labels: {app: %s}}}".formatted(value));
  }

  private Optional<SelectorPolicy.Decision> decide() {
    GroupObservation observed = observe();
    return new SelectorPolicy(
            observed,
            spec("running").withVirtualMachines(members),
            Optional.of(SOURCE),
            site -> observed.network().at(site).of(ResourceKind.VIRTUAL_MACHINE),
            selectors,
            _ -> Optional.of(new GroupId("production", "billing")).filter(_ -> inOtherGroup),
            _ -> observed,
            room)
        .decide();
  }
}
