package io.siterecovery.tenants.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.ProtectionZoneStatusBuilder;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.SecretText;
import io.siterecovery.tenants.core.ZoneProgress.Observed;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DeploymentTest {

  private static final String MARKER = "marker-of-a-secret";
  private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");

  private final DeploymentRequest request =
      ResourceJson.read(
          "",
          json(
              """
              {"name": "prod", "isolation": "dedicated", "allowedCidrs": ["10.0.0.0/8"],
               "limits": {"groups": 3},
               "clusters": {"primary": {"name": "east", "kubeconfig": "%1$s"},
                            "dr": {"name": "west", "kubeconfig": "%1$s"}}}
              """
                  .formatted(MARKER)),
          DeploymentRequest.class);

  @Test
  void a_deployment_request_never_displays_its_credentials() {
    assertThat(request.toString()).doesNotContain(MARKER);
    assertThat(
            DeploymentView.of(
                    "prod", Optional.empty(), Optional.of(request), TenantPolicy.of(request))
                .toString())
        .doesNotContain(MARKER)
        .contains("Provisioning", "east", "west");
    assertThat(ResourceJson.write(request.zone(Map.of())).toString()).doesNotContain(MARKER);
  }

  @Test
  void limits_are_shown_with_their_use() {
    JsonNode zone =
        json(
            """
            {"status": {"limits": [{"name": "groups", "used": 2, "limit": 3}]}}\
            """);
    JsonNode view =
        DeploymentView.of("prod", Optional.of(zone), Optional.empty(), TenantPolicy.of(request));
    assertThat(view.at("/limits/groups").asInt()).isEqualTo(3);
    assertThat(view.at("/use").toString()).isEqualTo("{\"groups\":2}");
  }

  @Test
  void the_tenant_policy_is_read_back_from_the_namespace() {
    JsonNode namespace = Manifests.namespace("prod", TenantPolicy.of(request)).object();
    TenantPolicy read =
        TenantPolicy.read(
            texts(namespace.at("/metadata/labels")), texts(namespace.at("/metadata/annotations")));
    assertThat(read).isEqualTo(TenantPolicy.of(request));
    assertThat(read.limits().virtualMachines()).isEqualTo(Limits.VIRTUAL_MACHINES);
  }

  @Test
  void a_limit_that_the_namespace_does_not_set_is_not_shown() {
    TenantPolicy fromGit =
        TenantPolicy.read(null, Map.of("siterecovery.trilio.io/limits", "{\"groups\": 5}"));
    assertThat(DeploymentView.of("git", Optional.empty(), Optional.empty(), fromGit).path("limits"))
        .hasToString("{\"groups\":5}");
    assertThat(TenantPolicy.read(null, null).limits()).isEqualTo(Limits.NONE);
  }

  @Test
  void a_missing_or_invalid_policy_falls_back_to_the_defaults() {
    assertThat(TenantPolicy.read(null, null)).isEqualTo(TenantPolicy.DEFAULT);
    assertThat(TenantPolicy.read(Map.of(), Map.of("siterecovery.trilio.io/limits", "{")))
        .isEqualTo(TenantPolicy.DEFAULT);
  }

  @Test
  void a_failed_over_group_and_a_running_operation_block_a_removal() {
    assertThat(
            Removal.blockers(
                List.of(
                    json(
                        """
                        {"spec": {"namespace": "a", "group": "home", "holder": {"at": "east"}}}\
                        """),
                    json(
                        """
                        {"spec": {"namespace": "a", "group": "away", "holder": {"at": "west"}}}\
                        """),
                    json(
                        """
                        {"spec": {"namespace": "a", "group": "new", "holder": {"unclaimed": true}}}\
                        """),
                    json(
                        """
                        {"spec": {"namespace": "a", "group": "between",
                                  "holder": {"moving": {"from": "east", "to": "west"}}}}\
                        """)),
                List.of(
                    json(
                        """
                        {"metadata": {"name": "f1"}, "status": {"status": "InProgress"}}\
                        """),
                    json(
                        """
                        {"metadata": {"name": "f2"}, "status": {"status": "Completed"}}\
                        """)),
                List.of(
                    json("{\"metadata\": {\"name\": \"open\"}, \"status\": {}}"),
                    json(
                        "{\"metadata\": {\"name\": \"ended\"}, \"status\": {\"state\": \"Failed\"}}")),
                List.of(
                    json(
                        "{\"metadata\": {\"name\": \"halted\"}, \"status\": {\"step\": \"CuttingOver\"}}"),
                    json(
                        "{\"metadata\": {\"name\": \"done\"}, \"status\": {\"phase\": \"Protected\"}}")),
                "east"))
        .containsExactly(
            "group a/away is failed over to west",
            "group a/between is failing over",
            "Failover f1 is running",
            "RecoveryRun open has not finished",
            "ProtectionRequest halted is restarting its VM");
  }

  @Test
  void a_forced_removal_waits_a_minute_from_when_nothing_stood_in_its_way() {
    ProtectionZoneStatus none = ResourceJson.read("status", json("{}"), ProtectionZoneStatus.class);
    assertThat(Removal.isOverdue(none, NOW)).isFalse();
    ProtectionZoneStatus inUse = removable(none, false, NOW.minusSeconds(600));
    assertThat(Removal.isOverdue(inUse, NOW)).isFalse();
    ProtectionZoneStatus forced = removable(inUse, true, NOW);
    assertThat(Removal.isOverdue(forced, NOW.plusSeconds(59))).isFalse();
    assertThat(Removal.isOverdue(forced, NOW.plusSeconds(60))).isTrue();
  }

  private static ProtectionZoneStatus removable(
      ProtectionZoneStatus before, boolean holds, Instant now) {
    Observed observed = new Observed(ZoneProgress.REMOVABLE, holds, "Any", "");
    return ZoneProgress.with(before, ZoneProgress.REMOVING, List.of(observed), 1, now);
  }

  @Test
  void a_retired_user_ends_after_its_grace_period_and_at_once_without_a_date() {
    Duration grace = Duration.ofMinutes(10);
    SecretText old = SecretText.of("old");
    Map<String, SecretText> secret =
        Map.of(RetiredUser.USER, old, RetiredUser.ROTATED_AT, SecretText.of(NOW.toString()));
    assertThat(RetiredUser.in(Map.of("user", old), grace)).isEmpty();
    RetiredUser retired = RetiredUser.in(secret, grace).orElseThrow();
    assertThat(retired.user()).isEqualTo("old");
    assertThat(retired.left(NOW.plusSeconds(599))).isEqualTo(Duration.ofSeconds(1));
    assertThat(retired.left(NOW.plusSeconds(600)).isPositive()).isFalse();
    assertThat(RetiredUser.in(Map.of(RetiredUser.USER, old, RetiredUser.ROTATED_AT, old), grace))
        .hasValueSatisfying(one -> assertThat(one.left(NOW).isPositive()).isFalse());
  }

  /** Past failovers must not prevent the next one. */
  @Test
  void no_quota_counts_failovers_and_the_control_planes_pod_is_let_out() {
    List<Manifests.Manifest> guards = Manifests.namespaceResources("prod");
    assertThat(guards)
        .filteredOn(made -> made.kind().equals(Manifests.RESOURCE_QUOTA))
        .singleElement()
        .satisfies(made ->
            assertThat(made.object().at("/spec/hard").toString()).doesNotContain("failovers"));
    assertThat(guards)
        .filteredOn(made -> made.kind().equals(Manifests.NETWORK_POLICY))
        .extracting(made -> made.object().path("spec").toString())
        .containsExactly(
            "{\"podSelector\":{},\"policyTypes\":[\"Ingress\",\"Egress\"]}",
            "{\"podSelector\":{\"matchLabels\":{\"app.kubernetes.io/component\":\"control-plane\"}},"
                + "\"policyTypes\":[\"Egress\"],\"egress\":[{}]}");
  }

  @Test
  void the_same_observation_again_changes_nothing() {
    ProtectionZoneStatus none = ProtectionZoneStatusBuilder.builder().build();
    List<Observed> observed = List.of(new Observed("Provisioned", true, "Made", "it is there"));
    ProtectionZoneStatus first = ZoneProgress.with(none, "Observing", observed, 1, NOW);
    assertThat(ZoneProgress.with(first, "Observing", observed, 1, NOW.plusSeconds(60)))
        .isEqualTo(first);
  }

  @Test
  void an_active_deployment_stays_active() {
    ProtectionZoneStatus active =
        ProtectionZoneStatusBuilder.builder().observedGeneration(1L).phase("Active").build();
    assertThat(ZoneProgress.phase(active, false)).isEqualTo("Active");
    assertThat(
            ZoneProgress.phase(
                ProtectionZoneStatusBuilder.builder()
                    .observedGeneration(1L)
                    .phase("Observing")
                    .build(),
                false))
        .isEqualTo("Observing");
  }

  @Test
  void an_active_zone_with_a_refused_request_is_not_settled() {
    ProtectionZoneStatus active =
        ProtectionZoneStatusBuilder.builder().observedGeneration(1L).phase("Active").build();
    assertThat(ZoneProgress.isSettled(active)).isTrue();
    List<Observed> refused = List.of(new Observed("PreflightPassed", false, "Findings", "taken"));
    assertThat(ZoneProgress.isSettled(ZoneProgress.with(active, "Active", refused, 1, NOW)))
        .isFalse();
  }

  private static Map<String, String> texts(JsonNode object) {
    return new ObjectMapper()
        .convertValue(
            object, new com.fasterxml.jackson.core.type.TypeReference<Map<String, String>>() {});
  }

  private static JsonNode json(String text) {
    try {
      return ResourceJson.mapper().readTree(text);
    } catch (com.fasterxml.jackson.core.JsonProcessingException e) {
      throw new IllegalArgumentException(e);
    }
  }
}
