package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.ALIAS;
import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.refusal;
import static io.siterecovery.tests.failover.FailoverWorld.whileHanging;
import static io.siterecovery.tests.failover.Worlds.vmsFor;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Invalid orders and groups: each is refused with a reason, and changes nothing. */
@Tag("essential")
class RefusalsE2E {

  private static final String NAMESPACE = "default";

  @RegisterExtension
  static final SharedWorld<FailoverWorld> WORLD =
      Worlds.quickstart()
          .requiring(vmsFor(NAMESPACE, "checkout", "prod-vm-1", "prod-vm-2"))
          .requiring(vmsFor(NAMESPACE, "web", "vm-web-server"));

  private final FailoverWorld in;

  RefusalsE2E(FailoverWorld in) {
    this.in = in;
  }

  @Test
  void bad_requests_are_refused_with_a_reason_and_change_nothing() {
    in.primary.apply(group(CANONICAL, NAMESPACE, "checkout", "prod-vm-1", "prod-vm-2"));
    healthy(in.primary, NAMESPACE, "checkout");
    String vms = instances();

    request("no-group", "nothing", "cluster2");
    request("no-cluster", "checkout", "mars");
    request("already", "checkout", "primary");
    assertThat(refusal(in.primary, NAMESPACE, "no-group"))
        .contains("ProtectionGroup nothing not found");
    assertThat(refusal(in.primary, NAMESPACE, "no-cluster"))
        .contains("mars is not a cluster of this deployment");
    assertThat(refusal(in.primary, NAMESPACE, "already"))
        .contains("is already running on cluster1");
    String odd =
        failover(CANONICAL, NAMESPACE, "odd", "checkout", "dr")
            .replace("targetCluster:", "target:");
    assertThat(in.primary.feed(odd, "apply", "-f", "-").text()).contains("spec.target");
    assertThat(instances()).isEqualTo(vms);

    in.world.linstor().die();
    try {
      request("no-linstor", "checkout", "dr");
      assertThat(refusal(in.primary, NAMESPACE, "no-linstor"))
          .contains("the LINSTOR controller is down", "piraeus-datastore of the cluster quorum");
    } finally {
      in.world.linstor().revive();
    }
    assertThat(instances()).isEqualTo(vms);

    in.primary.apply(group(CANONICAL, NAMESPACE, "thief", "prod-vm-3", "prod-vm-1"));
    describes(
        NAMESPACE, "thief", "VM prod-vm-1 already belongs to protection group default/checkout");
    in.primary.apply(group(ALIAS, "staging", "invalid-pg", "local-only-vm"));
    describes(
        "staging",
        "invalid-pg",
        "PVC local-only-vm-disk for VM local-only-vm: Storage class linstor-local has"
            + " placementCount=1, minimum 2 required for geo-replication");
    describes("staging", "invalid-pg", "InvalidConfiguration");
    assertThat(instances()).isEqualTo(vms);
  }

  @Test
  void a_second_request_is_refused_with_the_name_of_the_first_whose_lock_cannot_be_deleted() {
    in.primary.apply(group(CANONICAL, NAMESPACE, "web", "vm-web-server"));
    healthy(in.primary, NAMESPACE, "web");
    whileHanging(in.primary, NAMESPACE, "vm-web-server", this::isRefusedWhileTheFirstRuns);
    completes(in.primary, NAMESPACE, "first");
    await()
        .atMost(TIMEOUT)
        .until(() -> in.quorum.ok("get", "lease", "-n", "dr-prod", "-o", "name").isEmpty());
  }

  private void isRefusedWhileTheFirstRuns() {
    in.at(
        "Closing|StoppingVMs",
        "cluster1.default.first",
        () -> request("first", "web", "dr"),
        () -> in.world.apiServer("cluster1").stop());
    try {
      in.dr.apply(failover(CANONICAL, NAMESPACE, "second", "web", "dr"));
      assertThat(refusal(in.dr, NAMESPACE, "second"))
          .matches(
              "Failed to acquire failover lock for web: Failover lock is held by:"
                  + " failover-controller-[0-9a-f-]+ \\(Failover"
                  + " default/first\\)\nNext: .*");
      showsTheLock(in.quorum, "dr-prod", "failover-lock-default.web");
      in.quorum.ok("delete", "lease", "failover-lock-default.web", "-n", "dr-prod");
      showsTheLock(in.quorum, "dr-prod", "failover-lock-default.web");
      showsTheLock(in.dr, NAMESPACE, "failover-lock-web");
    } finally {
      in.world.apiServer("cluster1").resume();
    }
  }

  private static void showsTheLock(Kubectl cluster, String namespace, String lease) {
    String[] question = {
      "get", "lease", lease, "-n", namespace, "-o", "jsonpath={.spec.holderIdentity}"
    };
    await()
        .atMost(TIMEOUT)
        .until(() -> cluster.run(question).text().startsWith("failover-controller-"));
  }

  private String instances() {
    return in.primary.ok(
        "get",
        "vmi",
        "prod-vm-1",
        "prod-vm-2",
        "prod-vm-3",
        "-n",
        NAMESPACE,
        "-o",
        "jsonpath={.items[*].metadata.uid}");
  }

  private void request(String failover, String group, String target) {
    in.primary.apply(failover(CANONICAL, NAMESPACE, failover, group, target));
  }

  private void describes(String namespace, String group, String sentence) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(in.primary.ok("describe", "pg", group, "-n", namespace)).contains(sentence));
  }
}
