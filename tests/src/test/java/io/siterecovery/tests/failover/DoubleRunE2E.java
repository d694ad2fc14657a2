package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static io.siterecovery.tests.failover.NetworkSetup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.quickstart.DiskLayout;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A VM runs where its group would stop it, so it has not joined the group. */
@Tag("groups")
class DoubleRunE2E {

  private static final String NAMESPACE = "production";
  private static final String RUNNING_TWICE = "1 VM running at both sites on the same disk";

  @Test
  void it_is_critical_until_one_guest_is_stopped_and_the_other_is_restarted() {
    try (FailoverWorld in = SnapshottedVm.world()) {
      SnapshottedVm.protect(in, "shop", "no-quorum");
      in.world.addVm(NAMESPACE, "web", DiskLayout.parse("no-quorum"));
      eventually(() -> phase(in.primary, NAMESPACE, "web"), "Running");
      Callable<String> status = () -> new PgctlPrompt(in.world).type("status").text();
      in.world.cutReplication();
      copyToDr(in, "pv", in.primary.field("pvc", "web-disk", NAMESPACE, "{.spec.volumeName}"));
      copyToDr(in, "pvc", "web-disk");
      copyToDr(in, "vm", "web");

      in.primary.ok("label", "vm", "web", "app=shop", "-n", NAMESPACE);
      patch(in.primary, "pg/shop", "{'selector':{'matchLabels':{'app':'shop'}}}");
      eventually(
          status, "✗", RUNNING_TWICE, "Stop web on cluster2 now", "virtctl stop web -n production");

      patch(
          in.primary,
          "pg/shop",
          "{'selector':null,'virtualMachines':[{'name':'shop'},{'name':'web'}]}");
      eventually(status, RUNNING_TWICE, "has not joined the group");
      assertThat(critical(in)).contains("SplitBrainSuspected", RUNNING_TWICE);

      patch(in.dr, "vm/web", "{'running':null,'runStrategy':'Halted'}");
      eventually(() -> critical(in), "web ran at both sites", "check their file systems");

      in.primary.ok("delete", "vmi", "web", "-n", NAMESPACE, "--wait=false");
      eventually(status, "ran at both sites within the last day");
    }
  }

  @Test
  void a_failover_names_the_vm_that_has_not_joined() {
    try (FailoverWorld in = SnapshottedVm.world()) {
      SnapshottedVm.protect(in, "shop", "no-quorum");
      in.world.addVm(NAMESPACE, "web", DiskLayout.parse("no-quorum"));
      eventually(() -> phase(in.primary, NAMESPACE, "web"), "Running");
      patch(in.primary, "pg/shop", "{'desiredState':'stopped'}");
      eventually(
          () -> in.primary.field("pg", "shop", NAMESPACE, "{.status.currentState}"), "stopped");
      patch(in.primary, "pg/shop", "{'virtualMachines':[{'name':'shop'},{'name':'web'}]}");
      eventually(() -> in.primary.field("pg", "shop", NAMESPACE, "{.status.unprotected}"), "web");

      Kubectl.Answer answer = new PgctlPrompt(in.world).type("failover shop -n production --yes");

      assertThat(answer.code()).isEqualTo(4);
      assertThat(answer.text())
          .contains(
              "1 of 2 VMs not recovered", "web was not recovered: it had not joined the group")
          .doesNotContain("All VMs");
      assertThat(phase(in.primary, NAMESPACE, "web")).isEqualTo("Running");
    }
  }

  private static String critical(FailoverWorld in) {
    return in.quorum.field(
        "pz", "prod", "dr-prod", "{.status.findings[?(@.severity==\"Critical\")]}");
  }

  private static void copyToDr(FailoverWorld in, String kind, String name) {
    ObjectNode object =
        (ObjectNode)
            ExternalDns.tree(in.primary.ok("get", kind, name, "-n", NAMESPACE, "-o", "json"));
    object.remove("status");
    object.withObject("/metadata").retain("name", "namespace");
    object.withObject("/spec").remove(List.of("claimRef", "nodeAffinity"));
    in.dr.apply(object.toString());
  }

  private static void patch(Kubectl site, String object, String spec) {
    site.ok(
        "patch",
        object,
        "-n",
        NAMESPACE,
        "--type=merge",
        "-p",
        "{'spec':%s}".formatted(spec).replace('\'', '"'));
  }
}
