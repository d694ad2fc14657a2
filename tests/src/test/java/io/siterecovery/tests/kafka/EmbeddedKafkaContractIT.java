package io.siterecovery.tests.kafka;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** The contract with the sandbox's broker, which the end-to-end tests always use. */
@Tag("kafka")
class EmbeddedKafkaContractIT extends KafkaContract {
  @Override
  TestKafka start(Path dir) {
    return TestKafka.embedded(dir, Map.of());
  }
}
