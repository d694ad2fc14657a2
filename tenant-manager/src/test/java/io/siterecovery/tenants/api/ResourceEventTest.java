package io.siterecovery.tenants.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

class ResourceEventTest {

  @Test
  void fields_that_may_contain_credentials_are_not_sent() {
    String vm = "{\"printableStatus\": \"Running\", \"definition\": {\"userData\": \"hunter2\"}}";
    String storageClass =
        "{\"parameters\": {\"linstor.csi.linbit.com/placementCount\": \"2\", \"password\": \"hunter2\"}}";

    assertThat(ResourceEvent.of(record("east/VirtualMachine.kubevirt.io/shop/a", vm)))
        .contains("Running")
        .doesNotContain("hunter2");
    assertThat(ResourceEvent.of(record("east/StorageClass.storage.k8s.io//fast", storageClass)))
        .contains("placementCount")
        .doesNotContain("hunter2");
    assertThat(ResourceEvent.of(record("east/Secret/shop/a", "{}"))).isEmpty();
  }

  @Test
  void a_replica_is_identified_by_its_node_and_resource() {
    assertThat(ResourceEvent.ofDrbd(record("east/node-1/pvc-1", "{}")))
        .contains("\"kind\":\"Replica\",\"namespace\":\"node-1\",\"name\":\"pvc-1\"");
    assertThat(ResourceEvent.ofDrbd(record("east/unknown-shape", "{}"))).isEmpty();
  }

  private static ConsumerRecord<String, byte[]> record(String key, String value) {
    return new ConsumerRecord<>("topic", 0, 0, key, value.getBytes(UTF_8));
  }
}
