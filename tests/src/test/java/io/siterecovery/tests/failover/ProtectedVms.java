package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.sandbox.players.DiskWrites;
import io.siterecovery.sandbox.players.DrbdOperator;
import io.siterecovery.sandbox.quickstart.ProtectionManifests;
import java.util.List;

/** VMs on ordinary disks in the shared world, which the DRBD Operator can replicate. */
record ProtectedVms(FailoverWorld in, DrbdOperator operator) {

  static final String QUORUM = "dr-operator";
  static final String NAMESPACE = "ledger";

  /** Each test has VMs of its own. */
  static ProtectedVms start(FailoverWorld in, String... vms) {
    ProtectedVms started = new ProtectedVms(in, in.world.startDrbdOperator(vms));
    String policy = ProtectionManifests.policy(QUORUM);
    assertThat(in.quorum.feed(policy.replace(":7000", ":8000"), "apply", "-f", "-").text())
        .contains("with a port from 7000 to 7999");
    // Our operator reports its own addresses.
    in.quorum.apply(policy.replaceAll(" *replicationEndpoint.*\n", ""));
    for (String vm : vms) {
      started.runs(in.primary, vm);
    }
    return started;
  }

  static String request(String vm) {
    return ProtectionManifests.request(QUORUM, vm, NAMESPACE);
  }

  static String alias(String manifest) {
    return manifest.replace(CANONICAL + "/", "drbd.io/");
  }

  void protect(String... vms) {
    for (String vm : vms) {
      in.quorum.apply(request(vm));
    }
    for (String vm : vms) {
      reaches(vm, "Protected");
    }
  }

  void reaches(String vm, String phase) {
    Kubectl.Answer result =
        in.quorum.run(
            "wait",
            "--for=jsonpath={.status.phase}=" + phase,
            "protect/protect-" + vm,
            "-n",
            QUORUM,
            "--timeout=300s");
    assertThat(result.code())
        .as(in.quorum.run("get", "protect,dv", "-n", QUORUM, "-o", "yaml").text())
        .isZero();
  }

  /** The message of a VM's request. */
  String message(String vm) {
    return in.quorum.ok(
        "get", "protect", "protect-" + vm, "-n", QUORUM, "-o", "jsonpath={.status.message}");
  }

  void unprotect(String vm) {
    in.quorum.ok("delete", "protect", "protect-" + vm, "-n", QUORUM, "--timeout=300s");
  }

  void runs(Kubectl cluster, String vm) {
    cluster.ok(
        "wait",
        "--for=jsonpath={.status.phase}=Running",
        "vmi/" + vm,
        "-n",
        NAMESPACE,
        "--timeout=300s");
  }

  /** The uid of the VMI, which identifies a guest. */
  String guest(String vm) {
    return in.primary.ok("get", "vmi", vm, "-n", NAMESPACE, "-o", "jsonpath={.metadata.uid}");
  }

  static String claim(Kubectl cluster, String vm) {
    return cluster.ok(
        "get",
        "vm",
        vm,
        "-n",
        NAMESPACE,
        "-o",
        "jsonpath={.spec.template.spec.volumes[0].persistentVolumeClaim.claimName}");
  }

  DiskWrites writes() {
    return in.world.drbd().writes();
  }

  /** VMs that lost a write. Copies of test failovers do not count. */
  List<String> lost() {
    return writes().lost().stream().filter(vm -> vm.startsWith(NAMESPACE + "/")).toList();
  }
}
