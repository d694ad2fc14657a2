package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.group.network.IncludedResources;
import io.siterecovery.failover.core.group.network.ReachableCondition;
import io.siterecovery.failover.core.network.Listing;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.ResourceKind;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A group's default-deny also selects the other workloads of its namespace. */
class SharedPoliciesTest extends NetworkScene {
  private static final ResourceKind POLICY = ResourceKind.NETWORK_POLICY;
  private static final String DENY =
      "{metadata: {name: deny}, spec: {podSelector: {}, policyTypes: [Ingress, Egress]}}";
  private static final String ALLOW =
      "{metadata: {name: %s}, spec: {podSelector: {matchLabels: {%s}}, ingress: [{}], egress: [{}]}}";
  private static final String OFFICE = ALLOW.formatted("office", "app: office");

  private static final String COPY =
      ", uid: u, annotations: {siterecovery.trilio.io/copy-of: o, siterecovery.trilio.io/seal: u}";
  private static final String HTTP_ONLY =
      OFFICE.replace("ingress: [{}]", "ingress: [{ports: [{port: 80}]}]");

  private final Set<String> vmsWithPolicies = new HashSet<>();

  SharedPoliciesTest() {
    features = "include: [NetworkPolicies]";
    for (ClusterId site : List.of(SOURCE, TARGET)) {
      put(
          site,
          ResourceKind.VIRTUAL_MACHINE,
          "{metadata: {name: office}, spec: {template: {metadata: {labels: {app: office}}}}}");
    }
    put(SOURCE, POLICY, DENY);
    put(SOURCE, POLICY, OFFICE);
    put(SOURCE, POLICY, ALLOW.formatted("unrelated", "app: other"));
  }

  @Test
  void vms_and_hooks_that_may_come_later_get_their_policies() {
    put(SOURCE, POLICY, ALLOW.formatted("hooks", "siterecovery.trilio.io/hook: probe"));
    assertThat(synced()).containsExactly("hooks", "office", "deny");
    assertThat(included().chosen()).hasSize(3);
    assertThat(included().absentPolicies()).map(ObjectRef::name).containsExactly("deny");
  }

  @Test
  void a_policy_that_selects_only_members_includes_no_other_policy() {
    put(SOURCE, POLICY, ALLOW.formatted("deny", "app: web"));
    assertThat(synced()).containsExactly("deny");
  }

  @Test
  void a_vm_that_runs_at_the_other_site_gets_its_policies_first() {
    officeRunsAtTarget();
    assertThat(synced()).containsExactly("office");

    put(TARGET, POLICY, OFFICE);
    assertThat(synced()).containsExactly("deny");
  }

  @Test
  void a_workload_that_only_the_other_site_has_is_not_cut_off() {
    put(TARGET, ResourceKind.POD, "{metadata: {name: wiki, labels: {app: wiki}}}");
    assertThat(synced()).doesNotContain("deny");
    assertThat(included().problems())
        .singleElement()
        .matches(problem -> problem.prevents())
        .asString()
        .contains("would cut off pod wiki on cluster2");

    put(TARGET, POLICY, ALLOW.formatted("wiki", "app: wiki"));
    assertThat(synced()).contains("deny");
    assertThat(included().problems()).isEmpty();
  }

  @Test
  void an_edit_does_not_extend_a_copy_to_such_a_workload() {
    put(TARGET, ResourceKind.POD, "{metadata: {name: wiki}}");
    put(TARGET, POLICY, ALLOW.formatted("deny" + COPY, "app: web"));
    assertThat(synced()).doesNotContain("deny");
    assertThat(included().problems()).singleElement().matches(problem -> problem.prevents());
    assertThat(ReachableCondition.emergencyWarnings(observe(), SOURCE))
        .singleElement()
        .asString()
        .contains("deny is outdated on cluster2");
  }

  @Test
  void pods_of_jobs_and_disks_hold_nothing_back() {
    put(
        TARGET,
        ResourceKind.POD,
        "{metadata: {name: hook, ownerReferences: [{kind: Job, name: hook}]}}");
    put(TARGET, ResourceKind.POD, "{metadata: {name: holder, labels: {drbd.io/resource: r}}}");
    assertThat(synced()).contains("deny");
  }

  @Test
  void nothing_is_created_while_the_workloads_are_unknown() {
    state(TARGET, ResourceKind.POD, Listing.State.PENDING);
    assertThat(synced()).isEmpty();
  }

  @Test
  void a_vm_without_an_allow_policy_is_not_cut_off_and_members_do_not_silently_lose_theirs() {
    officeRunsAtTarget();
    put(SOURCE, POLICY, ALLOW.formatted("office", "app: other"));

    assertThat(synced()).isEmpty();
    assertThat(included().policiesToCreate()).isEmpty();
    assertThat(included().problems())
        .singleElement()
        .asString()
        .contains("would cut off VM office");
    assertThat(included().missingPolicies()).hasSize(1);
    assertThat(ReachableCondition.emergencyWarnings(observe(), SOURCE)).hasSize(1);
  }

  @Test
  void a_vm_is_restricted_only_if_its_own_group_includes_policies() {
    officeRunsAtTarget();
    put(SOURCE, POLICY, HTTP_ONLY);
    assertThat(synced()).isEmpty();

    vmsWithPolicies.add("office");
    assertThat(synced()).containsExactly("office");
    put(TARGET, POLICY, HTTP_ONLY);
    assertThat(synced()).containsExactly("deny");
  }

  @Test
  void an_edit_does_not_remove_the_rule_that_keeps_a_workload_open() {
    officeRunsAtTarget();
    put(TARGET, POLICY, DENY);
    put(TARGET, POLICY, ALLOW.formatted("all" + COPY, ""));
    put(SOURCE, POLICY, ALLOW.formatted("all", "app: web"));

    assertThat(synced()).doesNotContain("all");
  }

  private void officeRunsAtTarget() {
    put(
        TARGET,
        ResourceKind.POD,
        "{metadata: {name: launcher, ownerReferences: [{kind: VirtualMachineInstance, name: office}]}}");
  }

  private List<String> synced() {
    return included().toSync().stream().map(ObjectRef::name).toList();
  }

  private IncludedResources included() {
    return new IncludedResources(observe(), SOURCE, vmsWithPolicies::contains);
  }
}
