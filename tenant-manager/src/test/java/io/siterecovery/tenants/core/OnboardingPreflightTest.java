package io.siterecovery.tenants.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.tenants.core.InspectionResult.Agent;
import io.siterecovery.tenants.core.InspectionResult.Linstor;
import io.siterecovery.tenants.core.InspectionResult.Reachable;
import io.siterecovery.tenants.core.OnboardingPreflight.Check;
import io.siterecovery.tenants.core.OnboardingPreflight.Finding;
import io.siterecovery.tenants.core.OnboardingPreflight.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class OnboardingPreflightTest {

  private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");
  private static final String UID = "0123456789abcdef";
  private static final Set<String> GROUPS = Set.of("kubevirt.io", "storage.k8s.io");
  private static final Set<String> OURS =
      Set.of("protectiongroups.siterecovery.trilio.io", "failovers.siterecovery.trilio.io");
  private static final Set<String> LINSTOR = Set.of("linstor.csi.linbit.com");
  private static final List<Agent> AGENTS = List.of(new Agent("n1", NOW.minusSeconds(1), "9.2.21"));

  private static final Reachable SOUND =
      new Reachable(
          UID,
          "v1.34.1",
          GROUPS,
          OURS,
          List.of(),
          LINSTOR,
          Optional.of(Duration.ZERO),
          AGENTS,
          Set.of(),
          Linstor.UNKNOWN);

  @Test
  void a_cluster_that_has_and_allows_everything_passes() {
    List<Finding> findings = evaluate(SOUND);
    assertThat(findings).extracting(Finding::outcome).containsOnly(Outcome.OK);
    assertThat(OnboardingPreflight.passed(findings)).isTrue();
  }

  @Test
  void a_skipped_preflight_reports_only_its_reason() {
    List<Finding> findings = evaluate(new InspectionResult.Rejected("exec is not accepted"));
    assertThat(findings)
        .containsExactly(new Finding(Check.KUBECONFIG, Outcome.FAILED, "exec is not accepted"));
  }

  @Test
  void an_unreachable_cluster_fails() {
    assertThat(
            outcome(evaluate(new InspectionResult.Unreachable("does not answer")), Check.REACHABLE))
        .isEqualTo(Outcome.FAILED);
  }

  @Test
  void another_cluster_than_the_zone_names_fails() {
    assertThat(
            outcome(
                OnboardingPreflight.evaluate(SOUND, "fedcba9876543210", "linstor", NOW),
                Check.CLUSTER))
        .isEqualTo(Outcome.FAILED);
  }

  @Test
  void versions_are_compared_as_numbers() {
    assertThat(version("v1.30.0")).isEqualTo(Outcome.OK);
    assertThat(version("v1.28.0")).as("it has no policies").isEqualTo(Outcome.FAILED);
    assertThat(version("v1.9.9")).isEqualTo(Outcome.FAILED);
    assertThat(version("1.27+")).isEqualTo(Outcome.FAILED);
    assertThat(version("v2.0.0")).isEqualTo(Outcome.OK);
    assertThat(version("")).isEqualTo(Outcome.UNKNOWN);
  }

  @Test
  void rights_that_are_denied_are_named_and_secrets_alone_only_warn() {
    RequiredPermission vms = new RequiredPermission("kubevirt.io", "virtualmachines", "patch", "");
    RequiredPermission secrets = new RequiredPermission("", "secrets", "get", "");
    Finding denied = finding(evaluate(denied(List.of(vms, secrets))), Check.RIGHTS);
    assertThat(denied.outcome()).isEqualTo(Outcome.FAILED);
    assertThat(denied.message()).contains("patch virtualmachines.kubevirt.io");
    assertThat(outcome(evaluate(denied(List.of(secrets))), Check.RIGHTS))
        .isEqualTo(Outcome.WARNING);
  }

  @Test
  void a_role_that_lacks_a_permission_that_is_not_optional_fails() {
    assertThat(
            List.of(
                new RequiredPermission("siterecovery.trilio.io", "testfailovers", "list", ""),
                new RequiredPermission("batch", "cronjobs", "get", ""),
                new RequiredPermission("", "namespaces", "patch", ""),
                new RequiredPermission("", "pods", "patch", ""),
                new RequiredPermission("", "resourcequotas", "list", "")))
        .allSatisfy(right -> {
          Finding rights = finding(evaluate(denied(List.of(right))), Check.RIGHTS);
          assertThat(rights.outcome()).isEqualTo(Outcome.FAILED);
          assertThat(rights.message()).contains(right.toString(), "apply rbac-workload.yaml");
        });
  }

  @Test
  void a_deployment_works_without_permission_to_quiesce_guests() {
    RequiredPermission freeze =
        new RequiredPermission(
            "subresources.kubevirt.io", "virtualmachineinstances/freeze", "update", "");
    RequiredPermission end = new RequiredPermission("", "pods", "delete", "");
    assertThat(outcome(evaluate(denied(List.of(freeze, end))), Check.RIGHTS))
        .isEqualTo(Outcome.WARNING);
    RequiredPermission pods = new RequiredPermission("", "pods", "list", "");
    assertThat(outcome(evaluate(denied(List.of(end, pods))), Check.RIGHTS))
        .isEqualTo(Outcome.FAILED);
  }

  @Test
  void a_deployment_works_without_permission_to_request_starts() {
    RequiredPermission start =
        new RequiredPermission("subresources.kubevirt.io", "virtualmachines/start", "update", "");
    Finding rights = finding(evaluate(denied(List.of(start))), Check.RIGHTS);
    assertThat(rights.outcome()).isEqualTo(Outcome.WARNING);
    assertThat(rights.message()).contains("runStrategy: Manual");
  }

  @Test
  void a_deployment_works_without_permission_to_cancel_starts() {
    RequiredPermission cancel =
        new RequiredPermission("kubevirt.io", "virtualmachines/status", "patch", "");
    Finding rights = finding(evaluate(denied(List.of(cancel))), Check.RIGHTS);
    assertThat(rights.outcome()).isEqualTo(Outcome.WARNING);
    assertThat(rights.message()).contains("pending start requests");
  }

  @Test
  void openshift_virtualization_is_distinguished_from_kubevirt() {
    Reachable openshift =
        new Reachable(
            UID,
            "v1.31",
            Set.of("kubevirt.io", "hco.kubevirt.io", "config.openshift.io"),
            OURS,
            List.of(),
            LINSTOR,
            Optional.empty(),
            AGENTS,
            Set.of(),
            Linstor.UNKNOWN);
    assertThat(finding(evaluate(openshift), Check.VIRTUALIZATION).message())
        .isEqualTo("OpenShift Virtualization");
    assertThat(outcome(evaluate(openshift), Check.CLOCK)).isEqualTo(Outcome.UNKNOWN);
  }

  @Test
  void a_storage_model_that_is_declared_and_not_found_fails_and_names_what_is_there() {
    Finding storage =
        finding(OnboardingPreflight.evaluate(SOUND, null, "drbd-operator", NOW), Check.STORAGE);
    assertThat(storage.outcome()).isEqualTo(Outcome.FAILED);
    assertThat(storage.message()).contains("found: linstor");
  }

  @Test
  void the_drbd_operator_needs_the_crd_of_its_volumes_and_not_just_their_api_group() {
    assertThat(operatorStorage("drbdioprotectionrequests.drbd.io").message())
        .contains("--set crds.drbdOperator=true");
    assertThat(operatorStorage("drbdvolumes.drbd.io").outcome()).isEqualTo(Outcome.OK);
  }

  private static Finding operatorStorage(String resource) {
    Reachable site =
        new Reachable(
            UID,
            "v1.34.1",
            Set.of("drbd.io"),
            Set.of(resource),
            List.of(),
            LINSTOR,
            Optional.empty(),
            AGENTS,
            Set.of(),
            Linstor.UNKNOWN);
    return finding(OnboardingPreflight.evaluate(site, null, "drbd-operator", NOW), Check.STORAGE);
  }

  @Test
  void warns_if_linstor_cannot_serve_both_sites() {
    assertThat(outcome(evaluate(SOUND), Check.LINSTOR)).isEqualTo(Outcome.OK);
    Finding lost = linstor(List.of("a/b"), List.of(), List.of(), List.of());
    assertThat(lost.outcome()).isEqualTo(Outcome.WARNING);
    assertThat(lost.message()).endsWith("run the controller outside both sites").contains("(a/b)");
    LinstorClass x =
        new LinstorClass("x", 2, new TreeMap<>(), true, true, List.of(), List.of(), List.of());
    Finding local = linstor(List.of(), List.of(x), List.of(), List.of());
    assertThat(local.message()).contains("allowRemoteVolumeAccess", "storage class x");
    Finding apart = linstor(List.of(), List.of(), List.of("a/satellite"), List.of("a/s2"));
    assertThat(apart.outcome()).isEqualTo(Outcome.WARNING);
    assertThat(apart.message())
        .contains("hostNetwork: true", "a/satellite", "tolerations", "(a/s2)");
    assertThat(OnboardingPreflight.passed(List.of(lost, local))).isTrue();
  }

  private static Finding linstor(
      List<String> controllers,
      List<LinstorClass> classes,
      List<String> inPodNetwork,
      List<String> lockedOut) {
    Linstor inspection =
        new Linstor(
            controllers,
            List.of(),
            inPodNetwork,
            lockedOut,
            classes,
            List.of(),
            false,
            Optional.empty());
    return finding(evaluate(with(inspection)), Check.LINSTOR);
  }

  @Test
  void missing_access_to_satellites_is_left_to_the_check_that_reads_them() {
    RequiredPermission satellites =
        new RequiredPermission("piraeus.io", "linstorsatellites", "list", "");
    assertThat(outcome(evaluate(denied(List.of(satellites))), Check.RIGHTS)).isEqualTo(Outcome.OK);
  }

  private static Reachable with(Linstor linstor) {
    return new Reachable(
        UID,
        "v1.34.1",
        GROUPS,
        OURS,
        List.of(),
        LINSTOR,
        Optional.of(Duration.ZERO),
        AGENTS,
        Set.of(),
        linstor);
  }

  @Test
  void a_bare_cluster_fails_each_missing_requirement() {
    Reachable bare =
        new Reachable(
            UID,
            "v1.34.1",
            Set.of(),
            Set.of(),
            List.of(),
            Set.of(),
            Optional.of(Duration.ofMinutes(-2)),
            List.of(new Agent("n1", NOW.minusSeconds(60), "9.2.21")),
            Set.of(),
            Linstor.UNKNOWN);
    List<Finding> findings = evaluate(bare);
    for (Check check :
        List.of(Check.VIRTUALIZATION, Check.STORAGE, Check.DEFINITIONS, Check.AGENTS)) {
      assertThat(outcome(findings, check)).as(check.word()).isEqualTo(Outcome.FAILED);
    }
    assertThat(outcome(findings, Check.CLOCK)).isEqualTo(Outcome.WARNING);
    assertThat(OnboardingPreflight.passed(findings)).isFalse();
    assertThat(OnboardingPreflight.summary(findings)).contains("KubeVirt is not installed");
  }

  @Test
  void agents_that_cannot_read_drbd_are_named() {
    Agent blind = new Agent("n2", NOW.minusSeconds(1), Agent.UNREADABLE);
    Agent gone = new Agent("n3", NOW.minusSeconds(60), Agent.UNREADABLE);
    List<Finding> findings =
        evaluate(denied(List.of()).with(List.of(AGENTS.getFirst(), blind, gone)));
    assertThat(outcome(findings, Check.AGENTS)).isEqualTo(Outcome.WARNING);
    assertThat(finding(findings, Check.AGENTS).message())
        .contains("on n2,", "check the node agent's log");
  }

  private static Outcome version(String version) {
    Reachable reachable =
        new Reachable(
            UID,
            version,
            GROUPS,
            OURS,
            List.of(),
            LINSTOR,
            Optional.empty(),
            AGENTS,
            Set.of(),
            Linstor.UNKNOWN);
    return outcome(evaluate(reachable), Check.VERSION);
  }

  private static Reachable denied(List<RequiredPermission> denied) {
    return new Reachable(
        UID,
        "v1.34.1",
        GROUPS,
        OURS,
        denied,
        LINSTOR,
        Optional.empty(),
        AGENTS,
        Set.of(),
        Linstor.UNKNOWN);
  }

  private static List<Finding> evaluate(InspectionResult inspection) {
    return OnboardingPreflight.evaluate(inspection, null, "linstor", NOW);
  }

  private static Outcome outcome(List<Finding> findings, Check check) {
    return finding(findings, check).outcome();
  }

  private static Finding finding(List<Finding> findings, Check check) {
    return findings.stream().filter(f -> f.check() == check).findFirst().orElseThrow();
  }
}
