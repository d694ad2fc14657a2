package io.siterecovery.failover.view;

import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupSpecMemberBuilder;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Granted;
import io.siterecovery.platform.Tenant;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A deployment with a limit of two groups and three VMs. */
class LimitsTest {

  private static final GroupId WEB = new GroupId("shop", "web");
  private static final GroupId DB = new GroupId("shop", "db");
  private static final GroupId MAIL = new GroupId("shop", "mail");
  private static final Ownership HELD = Ownership.unclaimed().takenBy("us").ownedBy(SOURCE);

  private final TenantView view = new TenantView(_ -> {});
  private final GroupViews views =
      new GroupViews(view, tenant(), _ -> Optional.empty(), _ -> SyncResult.NONE);

  LimitsTest() {
    view.apply(
        FactKey.reachability(SOURCE.name()),
        new ReachabilityFact(true, true, Instant.EPOCH, "", ""));
  }

  @Test
  void a_group_that_is_held_gains_vms_only_while_there_is_room() {
    holds(WEB, "a");
    holds(DB, "d");
    stands("b", "c");
    defines(WEB, "a", "b", "c");
    GroupObservation observed = observed(WEB);
    assertThat(members(observed)).containsExactly("a", "b");
    assertThat(observed.definition().orElseThrow().spec().virtualMachines())
        .as("nobody waits for one that is none")
        .extracting(ProtectionGroupSpec.Member::name)
        .containsExactly("a", "b");
    assertThat(observed.definition().orElseThrow().spec().virtualMachines())
        .extracting(ProtectionGroupSpec.Member::startTimeoutSeconds)
        .containsOnly(600);
    assertThat(observed.restrictions().refusesMembers())
        .contains("VM limit reached (2 protected, limit 3); not protected: VM c");
    assertThat(observed.restrictions().refusesFailovers()).isEmpty();
  }

  @Test
  void protected_groups_stay_protected_above_a_lowered_limit() {
    holds(WEB, "a", "b", "c", "d");
    withToken(TARGET, WEB, "a");
    stands("a");
    assertThat(members(observed(WEB))).containsExactly("a", "b", "c", "d");
    assertThat(observed(WEB).restrictions().refusesMembers()).isEmpty();
  }

  @Test
  void a_group_that_is_given_all_other_vms_keeps_one() {
    holds(DB, "d", "e", "f");
    stands("a", "b");
    owns(WEB, HELD);
    defines(WEB, "a", "b");
    assertThat(members(observed(WEB))).containsExactly("a");
  }

  @Test
  void a_new_group_is_counted_before_it_has_an_active_site() {
    holds(WEB, "a", "b");
    stands("x", "y");
    owns(MAIL, Ownership.unclaimed());
    defines(MAIL, "x", "y");
    assertThat(observed(MAIL).restrictions().refusesProtection())
        .contains("the deployment is limited to 3 VMs and already protects 2; this group has 2");
    defines(MAIL, "x");
    assertThat(observed(MAIL).restrictions().refusesProtection()).isEmpty();
    holds(DB, "d");
    assertThat(observed(MAIL).restrictions().refusesProtection())
        .contains("the deployment is limited to 2 groups and already has 2");
  }

  @Test
  void a_deployment_takes_no_new_group_until_it_has_passed_its_preflight() {
    holds(WEB, "a");
    stands("x");
    owns(MAIL, Ownership.unclaimed());
    defines(MAIL, "x");
    phase("Observing");
    assertThat(observed(MAIL).restrictions().refusesProtection())
        .contains(
            "the deployment prod has not passed its preflight; run pgctl deployment preflight prod");
    assertThat(observed(WEB).restrictions().refusesProtection()).isEmpty();
    assertThat(observed(WEB).restrictions().refusesFailovers()).isEmpty();
    owns(WEB, Ownership.unclaimed());
    assertThat(observed(WEB).restrictions().refusesProtection())
        .as("its VM has a fencing token")
        .isEmpty();
    phase("Active");
    assertThat(observed(MAIL).restrictions().refusesProtection()).isEmpty();
  }

  private void phase(String phase) {
    JsonNode status = ResourceJson.mapper().createObjectNode().put("phase", phase);
    put(
        FactKey.QUORUM,
        ResourceKind.PROTECTION_ZONE,
        "dr-prod",
        "prod",
        new CustomResourceFact(meta(Map.of()), List.of(), nothing(), status));
  }

  private GroupObservation observed(GroupId group) {
    return views.observe(group, "us", NOW);
  }

  private static List<String> members(GroupObservation observed) {
    return observed.site(SOURCE).orElseThrow().members().stream().map(Member::name).toList();
  }

  private void holds(GroupId group, String... vms) {
    owns(group, HELD);
    defines(group, vms);
    withToken(SOURCE, group, vms);
  }

  private void owns(GroupId group, Ownership ownership) {
    put(
        FactKey.QUORUM,
        ResourceKind.GROUP_OWNERSHIP,
        "dr-prod",
        group.ownershipName(),
        new CustomResourceFact(
            meta(Map.of()),
            List.of(),
            ResourceJson.write(Ownerships.write(group, ownership)),
            nothing()));
  }

  private void defines(GroupId group, String... vms) {
    List<ProtectionGroupSpec.Member> members =
        Stream.of(vms)
            .map(vm ->
                ProtectionGroupSpecMemberBuilder.builder()
                    .name(vm)
                    .startTimeoutSeconds(600)
                    .build())
            .toList();
    put(
        SOURCE.name(),
        ResourceKind.PROTECTION_GROUP,
        group.namespace(),
        group.name(),
        new CustomResourceFact(
            meta(Map.of()),
            List.of(),
            ResourceJson.write(new ProtectionGroupSpec(members, null, null, null, null, null)),
            nothing()));
  }

  private void withToken(ClusterId site, GroupId group, String... vms) {
    String token = HELD.fencingToken("prod", group).toString();
    for (String vm : vms) {
      machine(site, vm, Map.of(ApiGroups.CLAIM, token));
    }
  }

  private void stands(String... vms) {
    for (String vm : vms) {
      machine(SOURCE, vm, Map.of());
    }
  }

  private void machine(ClusterId site, String name, Map<String, String> annotations) {
    put(
        site.name(),
        ResourceKind.VIRTUAL_MACHINE,
        "shop",
        name,
        new VirtualMachineFact(meta(annotations), true, null, List.of(), List.of(), null, null));
  }

  private int version;

  private ObjectMeta meta(Map<String, String> annotations) {
    return new ObjectMeta("u", String.valueOf(++version), 1, Instant.EPOCH, null, annotations);
  }

  private static JsonNode nothing() {
    return ResourceJson.mapper().createObjectNode();
  }

  private void put(
      String cluster, ResourceKind kind, String namespace, String name, ClusterFact fact) {
    view.apply(new FactKey(cluster, kind.qualified(), namespace, name), fact);
  }

  private static Tenant tenant() {
    return new Tenant(
        "prod",
        "dr-prod",
        ResourceJson.read(
            "spec",
            ResourceJson.mapper()
                .createObjectNode()
                .<com.fasterxml.jackson.databind.node.ObjectNode>set("primary", site(SOURCE))
                .set("dr", site(TARGET)),
            ProtectionZoneSpec.class),
        new Granted(
            List.of(),
            OptionalInt.of(2),
            OptionalInt.of(3),
            OptionalInt.empty(),
            OptionalInt.empty()));
  }

  private static JsonNode site(ClusterId cluster) {
    return ResourceJson.mapper().createObjectNode().put("name", cluster.name());
  }
}
