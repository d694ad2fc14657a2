package io.siterecovery.tests.platform;

import static org.awaitility.Awaitility.await;

import io.siterecovery.events.Topics;
import io.siterecovery.tenants.adapter.RunningInstances;
import io.siterecovery.tenants.adapter.RunningInstances.Availability;
import io.siterecovery.tests.kafka.TestKafka;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("takeover")
class RunningInstancesIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path dir;

  @Test
  void a_deployment_without_an_instance_of_its_kind_is_known() {
    TestKafka kafka = TestKafka.start(dir);
    try (RunningInstances instances =
        new RunningInstances(Admin.create(new HashMap<>(kafka.adminProperties())))) {
      comesAndGoes(kafka, instances);
      await()
          .atMost(TIMEOUT)
          .until(() -> instances.any(Topics.POOLED_INSTANCES) == Availability.SILENT);
    }
  }

  private static void comesAndGoes(TestKafka started, RunningInstances instances) {
    try (TestKafka kafka = started) {
      kafka.createTopic("site-recovery.tenants", true, 1);
      String pooled = Topics.POOLED_INSTANCES;
      await().atMost(TIMEOUT).until(() -> instances.any(pooled) == Availability.NONE);
      Map<String, Object> member = new HashMap<>(kafka.adminProperties());
      member.put("group.id", pooled);
      try (KafkaConsumer<byte[], byte[]> instance =
          new KafkaConsumer<>(member, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
        instance.subscribe(List.of("site-recovery.tenants"));
        await()
            .atMost(TIMEOUT)
            .until(() -> {
              instance.poll(Duration.ofMillis(100));
              return instances.any(pooled) == Availability.SOME;
            });
        String dedicated = Topics.dedicatedInstances("prod");
        await().atMost(TIMEOUT).until(() -> instances.any(dedicated) == Availability.NONE);
      }
      await().atMost(TIMEOUT).until(() -> instances.any(pooled) == Availability.NONE);
    }
  }
}
