package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.CANONICAL;
import static io.siterecovery.tests.failover.FailoverWorld.TIMEOUT;
import static io.siterecovery.tests.failover.FailoverWorld.completes;
import static io.siterecovery.tests.failover.FailoverWorld.failover;
import static io.siterecovery.tests.failover.FailoverWorld.group;
import static io.siterecovery.tests.failover.FailoverWorld.healthy;
import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Crashes, pending start requests and instance types, as KubeVirt handles them. */
@Tag("failover")
class KubeVirtE2E {

  private static final String NAMESPACE = "default";
  private static final String NAME = "rerun";

  private static final String SIZE =
      """
      apiVersion: instancetype.kubevirt.io/v1beta1
      kind: VirtualMachineClusterInstancetype
      metadata: {name: %s}
      spec: {cpu: {guest: %d}, memory: {guest: 1Gi}}
      ---
      """;

  private static final String VM =
      """
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {name: rerun, namespace: default}
      spec:
        runStrategy: RerunOnFailure
        instancetype: {name: one-core}
        template:
          spec:
            domain: {devices: {}}
            volumes: [{name: root, containerDisk: {image: demo}}]
      """;

  /** Refuses the VMI as an exhausted quota does. */
  private static final String QUOTA =
      """
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicy
      metadata: {name: quota}
      spec:
        matchConstraints:
          resourceRules:
          - {apiGroups: [kubevirt.io], apiVersions: ["*"], operations: [CREATE], resources: [virtualmachineinstances]}
        validations:
        - {expression: "object.metadata.name != 'rerun'", reason: Forbidden, message: exceeded quota}
      ---
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicyBinding
      metadata: {name: quota}
      spec: {policyName: quota, validationActions: [Deny]}
      """;

  @RegisterExtension static final SharedWorld<FailoverWorld> WORLD = Worlds.quickstart();

  private final FailoverWorld in;

  KubeVirtE2E(FailoverWorld in) {
    this.in = in;
  }

  @Test
  void a_vm_that_crashes_can_be_stopped_failed_over_and_resized_at_both_sites() {
    String sizes = SIZE.formatted("one-core", 1) + SIZE.formatted("two-cores", 2);
    in.dr.apply(sizes);
    in.primary.apply(sizes + VM);
    until(() -> phase(in.primary, NAMESPACE, NAME).equals("Running"));
    in.primary.apply(group(CANONICAL, NAMESPACE, NAME, NAME));
    healthy(in.primary, NAMESPACE, NAME);

    stays_halted_although_kubevirt_wanted_to_restart_it();
    fails_over_while_virt_api_starts_and_reports_that_it_was_not_quiesced();

    resize(in.dr, "two-cores");
    until(() -> field(in.primary, "{.status.instancetypeRef.name}").equals("two-cores"));
    healthy(in.dr, NAMESPACE, NAME);
    in.dr.apply(failover(CANONICAL, NAMESPACE, "rerun-home", NAME, "primary"));
    completes(in.dr, NAMESPACE, "rerun-home");
    resize(in.primary, "one-core");
    until(() -> field(in.dr, "{.status.instancetypeRef.name}").equals("one-core"));
    healthy(in.primary, NAMESPACE, NAME);
  }

  private void stays_halted_although_kubevirt_wanted_to_restart_it() {
    in.primary.apply(QUOTA);
    try {
      merge(in.primary, "vmi", "{\"status\": {\"phase\": \"Failed\"}}");
      until(() -> field(in.primary, "{.status.conditions}").contains("exceeded quota"));
      assertThat(field(in.primary, "{.status.stateChangeRequests}")).contains("Start");
      merge(in.primary, "pg", "{\"spec\": {\"desiredState\": \"stopped\"}}");
      until(() ->
          field(in.primary, "{.spec.runStrategy}{.status.stateChangeRequests}").equals("Halted"));
    } finally {
      in.primary.feed(QUOTA, "delete", "-f", "-");
    }
    assertThat(in.world.apiServer("cluster1").history())
        .filteredOn(write -> write.resource().equals("virtualmachines.kubevirt.io"))
        .filteredOn(write -> write.name().equals(NAME))
        .extracting(write -> write.object().toString())
        .noneMatch(vm -> vm.contains("\"Always\"") || vm.contains("switched-back"));
    merge(
        in.primary, "pg", "{\"spec\": {\"desiredState\": \"running\", \"shutdown\": \"Quiesce\"}}");
    until(() ->
        field(in.primary, "{.spec.runStrategy} {.status.printableStatus}")
            .equals("RerunOnFailure Running"));
    healthy(in.primary, NAMESPACE, NAME);
  }

  private void fails_over_while_virt_api_starts_and_reports_that_it_was_not_quiesced() {
    in.world.interruptVirtApi("cluster2", Duration.ofSeconds(3));
    in.primary.apply(failover(CANONICAL, NAMESPACE, "rerun-away", NAME, "dr"));
    completes(in.primary, NAMESPACE, "rerun-away");
    until(() ->
        in.primary
            .ok(
                "get",
                "events",
                "--field-selector=reason=QuiesceFailed",
                "-o",
                "jsonpath={.items[*].message}")
            .contains("shut down instead of quiesced: the guest agent is not connected"));
  }

  private static void resize(Kubectl site, String size) {
    until(() -> field(site, "{.spec.instancetype.revisionName}").isEmpty());
    merge(site, "vm", "{\"spec\": {\"instancetype\": {\"name\": \"%s\"}}}".formatted(size));
  }

  private static void merge(Kubectl site, String kind, String patch) {
    site.ok("patch", kind, NAME, "-n", NAMESPACE, "--type=merge", "-p", patch);
  }

  private static String field(Kubectl site, String path) {
    return site.field("vm", NAME, NAMESPACE, path);
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(TIMEOUT).until(condition);
  }
}
