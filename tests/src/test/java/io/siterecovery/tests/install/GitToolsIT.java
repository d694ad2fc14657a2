package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.model.FencePolicy;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.tests.conformance.Kubectl;
import io.siterecovery.tests.conformance.Target;
import io.siterecovery.tests.install.HelmCli.Release;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The settings of docs/guides/gitops.md, at a site whose group runs at the other one: Git still
 * wants the VM running, and has something else to change.
 */
@Tag("charts")
class GitToolsIT {

  private static final Path HOME = Path.of("..").toAbsolutePath().normalize();
  private static final YAMLMapper YAML = new YAMLMapper();

  private static final String KUBEVIRT =
      """
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: virtualmachines.kubevirt.io}
      spec:
        group: kubevirt.io
        scope: Namespaced
        names: {kind: VirtualMachine, plural: virtualmachines, singular: virtualmachine, shortNames: [vm]}
        versions:
          - name: v1
            served: true
            storage: true
            schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
      """;

  private static final String IN_GIT =
      """
      apiVersion: kubevirt.io/v1
      kind: VirtualMachine
      metadata: {name: NAME, namespace: default, labels: {version: "VERSION"}}
      spec: {runStrategy: Always, template: {spec: {hostname: web}}}
      """;

  @TempDir static Path dir;
  private static Vertx vertx;
  private static KubernetesApiServer server;
  private static Target cluster;
  private static String kubeconfig;

  @BeforeAll
  static void start() throws Exception {
    vertx = Vertx.vertx();
    server = KubernetesApiServer.start(vertx, new KubernetesApiServer.Options("cluster1", dir, 0));
    kubeconfig = server.kubeconfig("admin", "system:masters");
    cluster = new Target(kubeconfig, dir.resolve("kubectl"));
    apply(KUBEVIRT);
    cluster.kubectl().out("wait", "--for=condition=Established", "crd", "--all");
    for (FencePolicy.PolicyObject policy : FencePolicy.of("demo", List.of(), "admin", "cluster1")) {
      apply(policy.object().toString());
    }
  }

  @AfterAll
  static void stop() throws Exception {
    cluster.close();
    server.close();
    vertx.close().await(10, TimeUnit.SECONDS);
  }

  @Test
  void argo_cd_changes_the_rest_of_a_vm_that_is_fenced() throws Exception {
    apply(inGit("argo", "1"));
    failOver("argo");
    ObjectNode wanted = (ObjectNode) YAML.readTree(inGit("argo", "2"));
    assertThat(served(wanted).err()).contains("fenced by Site Recovery");

    // With RespectIgnoreDifferences it sends the live value of each ignored field.
    JsonNode application = YAML.readTree(example("ignoreDifferences:"));
    assertThat(application.at("/spec/syncPolicy/syncOptions").toString())
        .contains("RespectIgnoreDifferences=true");
    JsonNode live = YAML.readTree(cluster.kubectl().out("get", "vm", "argo", "-o", "yaml"));
    for (JsonNode ignored : application.at("/spec/ignoreDifferences")) {
      if (ignored.path("kind").asText().equals("VirtualMachine")) {
        ignored.path("jsonPointers").forEach(at -> keep(wanted, live, at.asText()));
      }
    }
    assertThat(served(wanted).err()).doesNotContain("fenced");
    assertThat(shown("argo")).isEqualTo("Halted 2");
  }

  private static void keep(ObjectNode wanted, JsonNode live, String pointer) {
    JsonPointer at = JsonPointer.compile(pointer);
    ObjectNode parent = (ObjectNode) wanted.at(at.head());
    String field = at.last().getMatchingProperty();
    if (live.at(at).isMissingNode()) {
      parent.remove(field);
    } else {
      parent.set(field, live.at(at));
    }
  }

  @Test
  void flux_creates_a_vm_and_leaves_it_alone_from_then_on() throws Exception {
    ObjectNode wanted = (ObjectNode) YAML.readTree(inGit("flux", "1"));
    JsonNode marks = YAML.readTree(example("kustomize.toolkit.fluxcd.io/ssa:"));
    wanted.withObject("/metadata").set("annotations", marks.at("/metadata/annotations"));
    assertThat(served(wanted).exit()).isZero();
    failOver("flux");
    // Flux first tries the whole Kustomization, so one refusal prevents all changes.
    assertThat(served(wanted).err()).contains("fenced by Site Recovery");
    assertThat(wanted.at("/metadata/annotations").toString())
        .as("what exists is neither tried nor applied")
        .contains("\"IfNotPresent\"");
  }

  @ParameterizedTest
  @EnumSource(Release.class)
  void helm_upgrades_the_rest_of_a_vm_that_is_fenced(Release release) throws Exception {
    String name = release == Release.HELM_3 ? "three" : "four";
    HelmCli helm = HelmCli.of(release, dir, kubeconfig);
    Path chart = dir.resolve(name);
    Files.createDirectories(chart.resolve("templates"));
    Files.writeString(chart.resolve("Chart.yaml"), "apiVersion: v2\nname: web\nversion: 1.0.0\n");
    Files.writeString(
        chart.resolve("templates/vm.yaml"),
        inGit(name, "{{ .Values.version }}")
            .replaceFirst(
                "\\{runStrategy: Always, template: (.*)}\n",
                Matcher.quoteReplacement(
                        "\n"
                            + example("lookup")
                                .replaceAll("(?m)^spec:\n", "")
                                .replace("\"web\"", "\"" + name + "\""))
                    + "  template: $1\n"));
    helm.out("install", name, chart.toString(), "-n", "default", "--set", "version=v1");
    assertThat(shown(name)).isEqualTo("Always v1");
    failOver(name);
    helm.out("upgrade", name, chart.toString(), "-n", "default", "--set", "version=v2");
    assertThat(shown(name)).isEqualTo("Halted v2");
  }

  @Test
  void kustomize_renames_vms_in_groups_and_groups_in_failovers() throws Exception {
    Path folder = Files.createDirectories(dir.resolve("kustomize"));
    Files.copy(HOME.resolve("deploy/kustomize-names.yaml"), folder.resolve("names.yaml"));
    Files.writeString(
        folder.resolve("kustomization.yaml"),
        "namePrefix: test-\nresources: [all.yaml]\nconfigurations: [names.yaml]\n");
    Files.writeString(
        folder.resolve("all.yaml"),
        inGit("web", "1")
            + """
            ---
            apiVersion: siterecovery.trilio.io/v1alpha1
            kind: ProtectionGroup
            metadata: {name: shop, namespace: default}
            spec: {virtualMachines: [{name: web}]}
            ---
            apiVersion: siterecovery.trilio.io/v1alpha1
            kind: Failover
            metadata: {name: move, namespace: default}
            spec: {protectionGroup: shop, targetCluster: dr}
            """);
    assertThat(cluster.kubectl().out("kustomize", folder.toString()))
        .contains("- name: test-web", "protectionGroup: test-shop");
  }

  /** Brings the site into the state that Site Recovery leaves after the group has moved away. */
  private static void failOver(String vm) {
    cluster
        .kubectl()
        .out(
            "patch",
            "vm",
            vm,
            "--type=merge",
            "--field-manager=site-recovery",
            "-p",
            "{\"spec\":{\"runStrategy\":\"Halted\"}}");
    apply(
        "{\"apiVersion\": \"v1\", \"kind\": \"ConfigMap\", \"metadata\": {\"name\":"
            + " \"site-recovery-fence\", \"namespace\": \"default\"}, \"data\": {\""
            + vm
            + "\": \"demo/default.shop/2/1\"}}");
  }

  /** Applies an object like Argo CD with ServerSideApply, and like Flux. */
  private static Kubectl.Outcome served(JsonNode object) {
    return cluster
        .kubectl()
        .apply(object.toString(), "--server-side", "--force-conflicts", "--field-manager=git");
  }

  private static void apply(String manifest) {
    var result = cluster.kubectl().apply(manifest);
    assertThat(result.exit()).as(result.err()).isZero();
  }

  private static String inGit(String name, String version) {
    return IN_GIT.replace("NAME", name).replace("VERSION", version);
  }

  private static String shown(String vm) {
    return cluster
        .kubectl()
        .out("get", "vm", vm, "-o", "jsonpath={.spec.runStrategy} {.metadata.labels.version}");
  }

  private static String example(String word) throws IOException {
    return PrintedCommands.block("docs/guides/gitops.md", word);
  }
}
