package io.siterecovery.pgctl.resource;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.pgctl.ClusterReplies;
import io.siterecovery.pgctl.connection.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LenientRecordsTest {

  @ParameterizedTest
  @ValueSource(strings = {"planned", "emergency"})
  void valid_statuses_are_read_as_the_control_plane_reads_them(String recording)
      throws IOException {
    for (String line :
        Files.readAllLines(Path.of("src/test/resources/recorded", recording + ".jsonl"))) {
      JsonNode failover =
          ResourceJson.mapper().createObjectNode().set("status", ClusterReplies.json(line));
      assertThat(LenientRecords.status(failover, FailoverStatus.class))
          .isEqualTo(ResourceJson.status(failover, FailoverStatus.class).orElseThrow())
          .extracting(FailoverStatus::phase)
          .isNotNull();
    }
  }

  @Test
  void a_field_that_does_not_fit_does_not_hide_the_others() throws IOException {
    Group group =
        group(
            """
            spec: {priority: high, virtualMachines: [{name: db, bootGroup: []}, null]}
            status:
              activeCluster: one
              addedLater: {a: 1}
              lastTest: {finishedAt: yesterday}
              conditions: [{type: Synced, status: 'True', lastTransitionTime: soon}]
            """);

    assertThat(group.priority()).isEqualTo(3);
    assertThat(group.names()).containsExactly("db");
    assertThat(group.isActiveHere()).isTrue();
    assertThat(group.is(Group.SYNCED)).isTrue();
    assertThat(group.reason(Group.SYNCED)).isEmpty();
    assertThat(group.status().lastTest()).isNull();
  }

  @Test
  void an_availability_from_a_newer_version_does_not_count_as_running() throws IOException {
    assertThat(
            group("status: {virtualMachines: [{name: db, state: Running, availability: Asleep}]}")
                .available())
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{spec: 1, status: []}", "{spec: null, status: null}"})
  void an_object_without_a_spec_or_a_status_is_empty(String yaml) throws IOException {
    Group group = group(yaml);

    assertThat(group.names()).isEmpty();
    assertThat(group.activeSite()).isNull();
    assertThat(group.isReady()).isFalse();
    assertThat(new Zone(group.resource()).site(Site.Role.DR)).isEmpty();
  }

  private static Group group(String yaml) throws IOException {
    return new Group("one", new YAMLMapper().readTree(yaml));
  }
}
