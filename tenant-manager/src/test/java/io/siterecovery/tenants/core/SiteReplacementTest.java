package io.siterecovery.tenants.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ReplacedSites;
import io.siterecovery.model.ReplacedSites.Retired;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.tenants.core.SiteReplacement.Decision;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The primary site east is lost, and its group runs at west. */
class SiteReplacementTest {

  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final String OLD = "aaaaaaaa-aaaa-1";
  private static final String WEST = "bbbbbbbb-bbbb-1";
  private static final String NEW = "cccccccc-cccc-1";
  private static final ReplacedSites REPLACED =
      new ReplacedSites(NEW, WEST, List.of(new Retired("primary", OLD)));

  private final ObjectNode zone = ResourceJson.mapper().createObjectNode();
  private final List<JsonNode> ownerships = new ArrayList<>();
  private final ObjectNode web = ownership("web");
  private SiteRole role = SiteRole.PRIMARY;
  private ReplacedSites replaced = ReplacedSites.NONE;
  private String candidate = NEW;
  private Set<String> reachable = Set.of();
  private List<String> reporting = List.of();
  private Set<String> abandoned = Set.of();

  SiteReplacementTest() {
    zone.putObject("metadata").put("namespace", "dr-prod");
    zone.withObject("/status").put("reportedAt", NOW.toString());
    zone.withObject("/spec/primary").put("name", "east").put("clusterId", OLD);
    zone.withObject("/spec/dr").put("name", "west").put("clusterId", WEST);
  }

  @Test
  void retires_the_lost_primary() {
    assertThat(decide()).isEqualTo(new Decision.Replace(REPLACED));
  }

  @Test
  void an_edited_clusterId_changes_no_recorded_site() {
    replaced =
        ReplacedSites.read(ReplacedSites.NONE.identified("primary", OLD).annotation())
            .identified("dr", OLD)
            .identified("dr", WEST)
            .identified("primary", NEW);
    JsonNode original = zone.deepCopy();
    for (String edit : List.of("", WEST, NEW)) {
      zone.withObject("/spec/primary").put("clusterId", edit);
      assertThat(replaced.pin(zone)).isEqualTo(original);
    }
    assertThat(decide()).isEqualTo(new Decision.Replace(REPLACED));
    reporting = List.of("node1");
    assertThat(inUse()).contains("node agents are reporting");
  }

  @Test
  void a_cluster_is_recorded_once_it_was_reached_or_the_deployment_is_active() {
    Map<SiteRole, String> reached = Map.of(SiteRole.PRIMARY, NEW, SiteRole.DR, WEST);
    assertThat(SiteReplacement.verified(zone, reached)).isEqualTo(Map.of(SiteRole.DR, WEST));
    zone.withObject("/status").put("phase", "Active");
    assertThat(SiteReplacement.verified(zone, reached))
        .isEqualTo(Map.of(SiteRole.PRIMARY, OLD, SiteRole.DR, WEST));
  }

  @Test
  void retires_the_lost_dr_site() {
    role = SiteRole.DR;
    web.withObject("/holder").put("at", "east");

    assertThat(decide())
        .isEqualTo(
            new Decision.Replace(new ReplacedSites(OLD, NEW, List.of(new Retired("dr", WEST)))));
  }

  @Test
  void continues_after_an_interruption_before_the_decision_was_stored() {
    reachable = Set.of(NEW);

    assertThat(decide()).isEqualTo(new Decision.Replace(REPLACED));
  }

  @ParameterizedTest
  @ValueSource(strings = {OLD, NEW})
  void a_repeated_request_retires_nothing_whatever_the_zone_says(String inZone) {
    replaced = REPLACED;
    zone.withObject("/spec/primary").put("clusterId", inZone);
    reachable = Set.of(NEW);
    web.withObject("/holder").put("at", "east");

    assertThat(decide()).isEqualTo(new Decision.AlreadyReplaced());
  }

  @Test
  void completes_a_clusterId_that_was_changed_by_hand_unless_the_old_cluster_responds() {
    zone.withObject("/spec/primary").put("clusterId", NEW);
    reporting = List.of("new-node");
    assertThat(decide())
        .isEqualTo(
            new Decision.Replace(
                new ReplacedSites(NEW, WEST, List.of(new Retired("primary", "")))));

    reachable = Set.of(OLD);

    assertThat(inUse()).contains("its API server responds");
  }

  @Test
  void refuses_while_any_part_of_the_old_site_is_alive() {
    zone.withArray("/status/sites").addObject().put("name", "east").put("verdict", "ApiOnlyDown");
    assertThat(inUse()).startsWith("east is still reachable: DRBD is still connected");

    reporting = List.of("node1");
    assertThat(inUse()).contains("node agents are reporting from node1");

    reachable = Set.of(OLD);
    assertThat(inUse()).contains("its API server responds", "Fail its groups over to west");
  }

  @Test
  void silence_is_no_evidence_while_nobody_listens() {
    zone.withArray("/status/conditions")
        .addObject()
        .put("type", "KafkaAvailable")
        .put("status", "False");
    assertThat(inUse()).startsWith("it is not known whether east still runs VMs");
    zone.putObject("status").put("reportedAt", NOW.minusSeconds(61).toString());
    assertThat(inUse()).startsWith("it is not known");
    zone.remove("status");
    assertThat(inUse()).startsWith("it is not known");

    ownerships.clear();
    assertThat(decide()).isEqualTo(new Decision.Replace(REPLACED));
  }

  @Test
  void refuses_unrecovered_vms_until_each_group_is_abandoned_by_name() {
    web.withObject("/holder").put("at", "east");
    ownership("db").withArray("/leftBehind").add("db-2");
    assertThat(inUse())
        .contains("shop/web (still active there), shop/db (db-2)", "--abandon shop/db")
        .endsWith("pgctl failover --all --from east --emergency");

    abandoned = Set.of("shop/db");
    assertThat(inUse()).contains("shop/web").doesNotContain("shop/db");

    abandoned = Set.of("shop/db", "shop/web");
    assertThat(decide()).isEqualTo(new Decision.Replace(REPLACED));
  }

  @Test
  void refuses_during_a_failover_even_of_an_abandoned_group() {
    web.put("operation", "uid");
    abandoned = Set.of("shop/web");

    assertThat(inUse()).startsWith("a failover is in progress for shop/web");
  }

  @Test
  void refuses_the_survivor_the_present_cluster_and_a_retired_one() {
    candidate = WEST;
    assertThat(unsuitable()).contains("points to west, the other site");

    candidate = OLD;
    reachable = Set.of(OLD);
    assertThat(unsuitable()).contains("is already east");

    replaced = REPLACED;
    assertThat(unsuitable()).contains("has retired");
    role = SiteRole.DR;
    assertThat(unsuitable()).contains("has retired");
  }

  @Test
  void refuses_if_the_survivor_is_unknown_or_the_list_is_full() {
    replaced =
        new ReplacedSites(
            OLD, WEST, Collections.nCopies(SiteReplacement.MAX_RETIRED, new Retired("dr", "")));
    assertThat(unsuitable()).contains("at most 100");

    replaced = ReplacedSites.NONE;
    zone.withObject("/spec/dr").remove("clusterId");
    assertThat(unsuitable()).endsWith("pgctl deployment preflight prod");
  }

  @Test
  void a_zone_cannot_bring_a_retired_cluster_back_in_either_role() {
    zone.withObject("/spec/primary").remove("clusterId");
    zone.withObject("/spec/dr").put("clusterId", OLD.substring(0, 12));

    ProtectionZoneSpec applied =
        ReplacedSites.read(REPLACED.annotation())
            .applyTo(ResourceJson.spec(zone, ProtectionZoneSpec.class));

    assertThat(applied.primary().clusterId()).isEqualTo(NEW);
    assertThat(applied.dr().clusterId()).isEqualTo(WEST);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ReplacedSites.read("[]"))
        .withMessageContaining("replaced-sites");
  }

  private String inUse() {
    return ((Decision.InUse) decide()).message();
  }

  private String unsuitable() {
    return ((Decision.Unsuitable) decide()).message();
  }

  private Decision decide() {
    return new SiteReplacement(
            zone, role, replaced, candidate, reachable, reporting, ownerships, abandoned, NOW)
        .decide();
  }

  private ObjectNode ownership(String group) {
    ObjectNode object = ResourceJson.mapper().createObjectNode();
    ownerships.add(object);
    ObjectNode spec = object.putObject("spec").put("namespace", "shop").put("group", group);
    spec.putObject("holder").put("at", "west");
    return spec;
  }
}
