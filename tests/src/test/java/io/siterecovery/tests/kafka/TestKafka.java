package io.siterecovery.tests.kafka;

import io.siterecovery.sandbox.kafka.EmbeddedKafka;
import io.siterecovery.sandbox.kafka.KafkaAccess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourcePattern;

/**
 * The broker of an integration test: Kafka's own image where a container engine is available, and
 * the embedded broker otherwise. Both have SCRAM-SHA-512 users and deny what no ACL allows.
 */
public final class TestKafka implements AutoCloseable {

  /** What differs between the two kinds. */
  interface Broker {
    String bootstrap();

    Map<String, String> adminProperties();

    void stop();

    void resume();

    void close();
  }

  private final Broker broker;
  private final Admin admin;
  private final KafkaAccess access;

  private TestKafka(Broker broker) {
    this.broker = broker;
    this.admin = Admin.create(Map.<String, Object>copyOf(broker.adminProperties()));
    this.access = new KafkaAccess(admin);
  }

  /**
   * @param dir for the data of an embedded broker
   */
  public static TestKafka start(Path dir) {
    return ContainerBroker.isAvailable()
        ? new TestKafka(new ContainerBroker())
        : embedded(dir, Map.of());
  }

  /** Always the embedded broker, for settings that need this JVM's classes or more listeners. */
  public static TestKafka embedded(Path dir, Map<String, String> settings) {
    return new TestKafka(new EmbeddedBroker(dir, settings));
  }

  public String bootstrap() {
    return broker.bootstrap();
  }

  /** The address of a listener that was added to an {@link #embedded} broker. */
  String bootstrap(String listener) {
    return ((EmbeddedBroker) broker).kafka.bootstrap(listener);
  }

  public Map<String, String> clientProperties(String user, String password) {
    return KafkaAccess.client(bootstrap(), user, password);
  }

  /** Properties for a client of the super user. */
  public Map<String, String> adminProperties() {
    return broker.adminProperties();
  }

  /** A client of the super user, closed with this broker. */
  public Admin admin() {
    return admin;
  }

  /** Creates a user or changes its password; on return the user can log in. */
  public void createUser(String user, String password) {
    access.createUser(user, password, clientProperties(user, password));
  }

  /** Creates a topic unless it exists; on return it can be written. */
  public void createTopic(String name, boolean compacted, int partitions) {
    access.createTopic(name, compacted, partitions);
  }

  /** Returns when the broker grants the operations. */
  public void allow(String user, ResourcePattern pattern, AclOperation... operations) {
    access.allow(user, pattern, Set.of(operations));
  }

  /** Makes the broker unreachable until {@link #resume}. It keeps its data and its address. */
  public void stop() {
    broker.stop();
  }

  public void resume() {
    broker.resume();
  }

  @Override
  public void close() {
    admin.close(Duration.ofSeconds(1));
    broker.close();
  }

  private static final class EmbeddedBroker implements Broker {
    private final Path dir;
    private final Map<String, String> settings;
    private EmbeddedKafka kafka;

    EmbeddedBroker(Path dir, Map<String, String> settings) {
      this.dir = dir;
      this.settings = settings;
      this.kafka = EmbeddedKafka.start(dir, 0, settings);
    }

    @Override
    public String bootstrap() {
      return kafka.bootstrap();
    }

    @Override
    public Map<String, String> adminProperties() {
      return kafka.adminProperties();
    }

    @Override
    public void stop() {
      kafka.close();
    }

    @Override
    public void resume() {
      kafka = EmbeddedKafka.start(dir, kafka.port(), settings);
    }

    @Override
    public void close() {
      kafka.close();
    }
  }
}
