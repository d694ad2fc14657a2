package io.siterecovery.tests.kafka;

import java.nio.file.Path;
import java.util.Map;

/** The contract with the sandbox's broker, which the end-to-end tests always use. */
class EmbeddedKafkaContractIT extends KafkaContract {
  @Override
  TestKafka start(Path dir) {
    return TestKafka.embedded(dir, Map.of());
  }
}
