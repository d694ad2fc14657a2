package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.ProtectedVms.NAMESPACE;
import static io.siterecovery.tests.failover.ProtectedVms.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.sandbox.quickstart.EmbeddedWorld;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The DRBD Operator's disks have no quorum, so a site that is cut off goes on writing. */
@Tag("drbd-operator")
class OperatorSplitBrainE2E {

  private static final String VM = "orders";

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD =
      Worlds.ofClass(() -> new FailoverWorld(EmbeddedWorld::start));

  @Test
  void the_repair_keeps_the_writes_of_the_active_site_and_the_group_fails_back(FailoverWorld in) {
    ProtectedVms vms = ProtectedVms.start(in, VM);
    in.world.setDrbdActions("operator", "Agent");
    vms.protect(VM);
    in.primary.apply(group(CANONICAL, NAMESPACE, VM, VM));
    has(in.primary, reasonOf("ReadyForFailover"), "Ready");

    in.world.cutReplication();
    has(in.primary, reasonOf("ReadyForEmergency"), "DataAtRisk");
    writesMore(vms);
    in.world.powerOff("cluster1");
    await()
        .atMost(TIMEOUT)
        .until(() ->
            in.quorum.field("pz", "operator", QUORUM, "{.status.verdicts}").contains("SiteDown"));
    succeeds(in, "failover orders -n ledger --emergency --force --yes --accept-loss");
    writesMore(vms);

    in.world.powerOn("cluster1");
    in.world.healReplication();
    has(in.dr, "{..volumes[*].standby}", "Diverged");
    // Until its node reports again, the replica looks as it did before the power cut.
    has(in.dr, "{..divergence.until}", ".+Z");
    long kept = writes(vms);
    succeeds(in, "reprotect orders -n ledger --discard --yes --accept-loss");

    has(in.dr, reasonOf("ReadyForFailover"), "Ready");
    in.quorum.apply(failover(CANONICAL, QUORUM, "back", VM, "cluster1"));
    completes(in.quorum, QUORUM, "back");
    healthy(in.primary, NAMESPACE, VM);
    assertThat(writes(vms)).isGreaterThanOrEqualTo(kept);
  }

  private static long writes(ProtectedVms vms) {
    return vms.writes().of(NAMESPACE + "/" + VM);
  }

  private static void writesMore(ProtectedVms vms) {
    long before = writes(vms);
    await().atMost(TIMEOUT).until(() -> writes(vms) > before);
  }

  private static void succeeds(FailoverWorld in, String command) {
    Kubectl.Answer answer = new PgctlPrompt(in.world).type(command);
    assertThat(answer.code()).as(answer.text()).isZero();
  }

  private static String reasonOf(String condition) {
    return "{.status.conditions[?(@.type==\"%s\")].reason}".formatted(condition);
  }

  private static void has(Kubectl site, String path, String pattern) {
    await(path)
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(site.field("pg", VM, NAMESPACE, path)).matches(pattern));
  }
}
