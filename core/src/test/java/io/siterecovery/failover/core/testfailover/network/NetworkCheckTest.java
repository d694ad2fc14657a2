package io.siterecovery.failover.core.testfailover.network;

import static io.siterecovery.failover.core.testfailover.network.Samples.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatusBuilder;
import java.time.Instant;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class NetworkCheckTest {

  private static final TestFailoverStatus BEGUN =
      TestFailoverStatusBuilder.builder()
          .phase("CreatingVolumes")
          .cluster("west")
          .networks(Samples.LAN)
          .build();

  private static final JsonNode RUNNING = yaml("metadata: {namespace: lab}");
  private static final String POD_NETWORK = "{\"name\":\"cluster\",\"ips\":[\"10.244.0.2\"]}";

  @Test
  void networks_are_verified_once_a_pod_has_an_interface_on_each() {
    TestFailoverStatus waiting = next(RUNNING, MissingNode.getInstance());
    assertThat(NetworkCheck.isDue(waiting)).isTrue();
    assertThat(waiting.result()).isNull();

    TestFailoverStatus done = next(RUNNING, pod(POD_NETWORK + ",{\"name\":\"lab/net-a\"}"));
    assertThat(NetworkCheck.isDue(done)).isFalse();
    assertThat(done.result()).isNull();
  }

  @Test
  void a_pod_that_ran_without_its_interfaces_shows_that_multus_is_missing() {
    for (ObjectNode pod : new ObjectNode[] {yaml("{}"), pod("{\"name\":\"other/net-a\"}")}) {
      pod.withArray("/status/containerStatuses").add(yaml("state: {terminated: {exitCode: 0}}"));
      assertRefused(next(RUNNING, pod), "keepNetworks needs Multus, which is not running on west");
    }
  }

  @Test
  void a_network_that_hands_out_addresses_is_not_ours() {
    assertRefused(
        next(RUNNING, pod("{\"name\":\"lab/net-a\",\"ips\":[\"10.1.0.7\"]}")),
        "may not be isolated");
  }

  @Test
  void a_pod_that_never_starts_names_the_node_and_the_plugin() {
    JsonNode failed = yaml("status: {conditions: [{type: Failed, status: 'True'}]}");
    assertRefused(
        next(failed, MissingNode.getInstance()),
        "node node-1 of west runs Multus, and has the CNI plugin bridge");
  }

  private static void assertRefused(TestFailoverStatus status, String why) {
    assertThat(status.phase()).isEqualTo("CleaningUp");
    assertThat(status.message()).startsWith("no VM was started").contains(why);
    assertThat(Objects.requireNonNull(status.report()).inconclusive()).isTrue();
  }

  private static TestFailoverStatus next(JsonNode job, JsonNode pod) {
    return NetworkCheck.next(BEGUN, job, pod, Instant.EPOCH);
  }

  private static ObjectNode pod(String attachments) {
    return yaml(
        "metadata: {annotations: {k8s.v1.cni.cncf.io/network-status: '[%s]'}}"
            .formatted(attachments));
  }
}
