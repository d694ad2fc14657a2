package io.siterecovery.tests.kafka;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** The contract with Kafka's own image, if a container engine is available. */
@Tag("kafka")
class ContainerKafkaContractIT extends KafkaContract {
  @Override
  TestKafka start(Path dir) {
    assumeTrue(ContainerBroker.isAvailable(), "no container engine provides Kafka's image");
    return TestKafka.start(dir);
  }
}
