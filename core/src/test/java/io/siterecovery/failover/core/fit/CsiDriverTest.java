package io.siterecovery.failover.core.fit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.fit.CsiDriver.Controller;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The pods have the shape of those of Piraeus. */
class CsiDriverTest {

  private static final String PIRAEUS = "piraeus-datastore";

  private final ObjectNode controller = controller("piraeus-csi:v1.12.0", "--log-level=info");
  private final ObjectNode plugin =
      pod("{'nodeName': 'a', 'volumes': [{'name': 'dev', 'hostPath': {'path': '/dev'}}]}");

  @ParameterizedTest
  @CsvSource({
    "quay.io/piraeusdatastore/piraeus-csi:v1.10.6, -v, READY_FOR_SHARED_DISKS",
    "drbd.io/linstor-csi:v1.9.0@sha256:ab, -v, READY_FOR_SHARED_DISKS",
    "piraeus-csi:v1.11.0, -v, READY",
    "piraeus-csi:v1.100.0, -v, READY",
    "registry:5000/piraeus-csi@sha256:1234, -v, READY",
    "linstor-csi:1, -v, READY",
    "piraeus-csi:v1.12.0, --disable-rwx-block-validation, READY_FOR_SHARED_DISKS",
    "piraeus-csi:v1.12.0, -disable-rwx-block-validation=true, READY_FOR_SHARED_DISKS",
    "piraeus-csi:v1.12.0, --disable-rwx-block-validation=$(SHARING), READY_FOR_SHARED_DISKS",
    "piraeus-csi:v1.12.0, --disable-rwx-block-validation=false, READY"
  })
  void shared_disks_need_the_flag_or_an_old_driver(String image, String flag, Controller expected) {
    assertThat(driver(controller(image, flag)).controller()).isEqualTo(expected);
  }

  @Test
  void the_controller_is_down_without_a_pod_that_is_ready_and_stays() {
    assertThat(driver().controller()).isEqualTo(Controller.DOWN);
    ObjectNode crashing = controller.deepCopy();
    ((ObjectNode) crashing.at("/status/conditions/0")).put("status", "False");
    assertThat(driver(crashing).controller()).isEqualTo(Controller.DOWN);
    assertThat(driver(crashing, controller).controller()).isEqualTo(Controller.READY);

    controller.withObject("/metadata").put("deletionTimestamp", "2026-01-01T00:00:00Z");
    assertThat(driver(controller).controller()).isEqualTo(Controller.DOWN);
  }

  @Test
  void the_pods_of_users_neither_hide_a_fault_nor_feign_one() {
    controller.withObject("/metadata").put("namespace", "shop");
    assertThat(driver(controller).controller()).isEqualTo(Controller.DOWN);

    plugin.withObject("/spec").remove("volumes");
    assertThat(driver()).isEqualTo(CsiDriver.UNKNOWN);
  }

  @Test
  void a_node_needs_a_ready_pod_and_a_registered_driver() {
    assertThat(driver().isMissingOn("a")).isFalse();
    assertThat(driver().isMissingOn("b")).isTrue();

    CsiDriver otherLabels =
        CsiDriver.of(
            Optional.of(List.of()),
            List.of(),
            List.of(
                json("{'metadata': {'name': 'a'}, 'spec': {'drivers': null}}"),
                json(
                    "{'metadata': {'name': 'b'}, 'spec': {'drivers': [{'name': 'linstor.csi.linbit.com'}]}}")));
    assertThat(otherLabels.controller()).isEqualTo(Controller.UNKNOWN);
    assertThat(List.of("a", "b", "unlisted"))
        .filteredOn(otherLabels::isMissingOn)
        .containsExactly("a");
  }

  private CsiDriver driver(JsonNode... controllers) {
    return CsiDriver.of(Optional.of(List.of(controllers)), List.of(plugin), List.of());
  }

  private static ObjectNode controller(String image, String flag) {
    return pod(
        """
        {'containers': [
          {'image': 'health-monitor:v0.14.0', 'args': ['--csi-address=$(ADDRESS)']},
          {'image': '%s', 'args': ['--csi-endpoint=unix://$(ADDRESS)', '%s'],
           'env': [{'name': 'SHARING', 'value': 'true'}]}]}
        """
            .formatted(image, flag));
  }

  private static ObjectNode pod(String spec) {
    return json(
        "{'metadata': {'namespace': '%s'}, 'spec': %s, 'status': {'conditions': [{'type': 'Ready', 'status': 'True'}]}}"
            .formatted(PIRAEUS, spec));
  }

  private static ObjectNode json(String text) {
    try {
      return (ObjectNode) new ObjectMapper().readTree(text.replace('\'', '"'));
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e);
    }
  }
}
