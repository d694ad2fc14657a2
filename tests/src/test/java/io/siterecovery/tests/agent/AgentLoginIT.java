package io.siterecovery.tests.agent;

import static org.awaitility.Awaitility.await;

import io.siterecovery.agent.AgentMain;
import io.siterecovery.events.Topics;
import io.siterecovery.sandbox.players.DrbdWorld;
import io.siterecovery.sandbox.players.ResourceDefinition.Options;
import io.siterecovery.sandbox.players.ResourceDefinition.Protocol;
import io.siterecovery.sandbox.players.ResourceDefinition.Quorum;
import io.siterecovery.tests.kafka.TestKafka;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The agent's login to Kafka, with the credential in files as a mounted Secret has it. */
@Tag("agent")
class AgentLoginIT {

  private static final String SITE = "0123456789ab";
  private static final String TOPIC = Topics.siteDrbd(SITE);
  private static final String NODE = "alpha";
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path dir;
  @TempDir private Path login;

  @Test
  void an_agent_reports_again_after_its_user_was_replaced() throws Exception {
    try (TestKafka kafka = startKafka();
        DrbdWorld world = DrbdWorld.start()) {
      Process agent = startAgent(world, kafka.bootstrap());
      try (SiteReader view = new SiteReader(kafka.adminProperties(), SITE)) {
        await().atMost(TIMEOUT).until(() -> view.counting(NODE, "r0").isPresent());
        takeRights(kafka, "first");
        await().atMost(TIMEOUT).until(() -> view.counting(NODE, "r0").isEmpty());
        logInAs("second");
        await().atMost(TIMEOUT).until(() -> view.counting(NODE, "r0").isPresent());
      } finally {
        agent.destroyForcibly().waitFor(10, TimeUnit.SECONDS);
      }
    }
  }

  /** A login takes five round trips, and the agent gives its first one three seconds. */
  @Test
  void an_agent_reports_although_each_login_is_slow() throws Exception {
    try (TestKafka kafka = startKafka();
        SlowLink link = new SlowLink(kafka.bootstrap(), Duration.ofMillis(900));
        DrbdWorld world = DrbdWorld.start()) {
      Process agent = startAgent(world, link.address());
      try (SiteReader view = new SiteReader(kafka.adminProperties(), SITE)) {
        await().atMost(TIMEOUT.multipliedBy(3)).until(() -> view.counting(NODE, "r0").isPresent());
      } finally {
        agent.destroyForcibly().waitFor(10, TimeUnit.SECONDS);
      }
    }
  }

  private TestKafka startKafka() throws Exception {
    TestKafka kafka = TestKafka.start(dir.resolve("kafka"));
    kafka.createTopic(TOPIC, true, 1);
    for (String user : List.of("first", "second")) {
      kafka.createUser(user, "of-" + user);
      kafka.allow(
          user,
          new ResourcePattern(ResourceType.TOPIC, TOPIC, PatternType.LITERAL),
          AclOperation.READ,
          AclOperation.WRITE);
    }
    return kafka;
  }

  private Process startAgent(DrbdWorld world, String bootstrap) throws Exception {
    store("bootstrap.servers", bootstrap);
    store("security.protocol", "SASL_PLAINTEXT");
    logInAs("first");
    world.addNode("site", NODE);
    world.addNode("site", "bravo");
    world
        .resources()
        .create("r0", 64L << 20, List.of(NODE, "bravo"), new Options(Protocol.C, Quorum.OFF));
    Path tools = Files.createDirectory(dir.resolve("tools"));
    return Jvm.start(
        dir.resolve("agent.log"),
        Map.of(
            "NODE_NAME",
            NODE,
            "CLUSTER_NAME",
            SiteReader.CLUSTER,
            "SITE_ID",
            SITE,
            "KAFKA_LOGIN_DIR",
            login.toString(),
            "DRBDSETUP",
            String.join(" ", world.drbdsetupCommand(NODE, tools))),
        AgentMain.class,
        List.of("run"));
  }

  private static void takeRights(TestKafka kafka, String user) throws Exception {
    var all =
        new AclBindingFilter(
            ResourcePatternFilter.ANY,
            new AccessControlEntryFilter(
                "User:" + user, null, AclOperation.ANY, AclPermissionType.ANY));
    kafka.admin().deleteAcls(List.of(all)).all().get(20, TimeUnit.SECONDS);
  }

  private void logInAs(String user) throws IOException {
    store("user", user);
    store("password", "of-" + user);
  }

  private void store(String entry, String value) throws IOException {
    Files.writeString(login.resolve(entry), value);
  }
}
