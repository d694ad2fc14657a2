package io.siterecovery.tests.conformance;

import static io.siterecovery.tests.conformance.Target.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.model.ApiGroups;
import java.nio.file.Files;
import java.nio.file.Path;

/** Checks the shipped policy with the write by which virt-controller lets a guest boot. */
record StartupTaintPolicy(Target target, String vmis) {

  private static final Path MANIFEST = Path.of("../drbd-agent/deploy/startup-taint.yaml");
  private static final String ADMISSION = "/apis/admissionregistration.k8s.io/v1/";

  static void check(Target target) throws Exception {
    target.install("kubevirt-crds.yaml");
    String group = "kubevirt." + target.group();
    String[] documents =
        Files.readString(MANIFEST).replace("[kubevirt.io]", "[" + group + "]").split("\n---\n", -1);
    YAMLMapper yaml = new YAMLMapper();
    target.create(
        ADMISSION + "validatingadmissionpolicies", yaml.readTree(documents[0]).toString());
    target.create(
        ADMISSION + "validatingadmissionpolicybindings", yaml.readTree(documents[1]).toString());
    String vmis =
        "/apis/%s/v1/namespaces/%s/virtualmachineinstances"
            .formatted(group, target.namespace("startup"));
    new StartupTaintPolicy(target, vmis).holdsBackScheduledVms();
  }

  private void holdsBackScheduledVms() throws Exception {
    String returned = node("returned");
    String other = node("other");
    schedule("running", "{}");
    schedule("web", "{}");
    schedule("db", "{\"tolerations\":[{\"key\":\"gpu\",\"operator\":\"Exists\"}]}");
    schedule("tolerant", "{\"tolerations\":[{\"operator\":\"Exists\"}]}");
    eventually(() -> assertThat(boot("running", returned).code()).isEqualTo(200));

    taint(
        returned,
        "[{\"key\":\"%s\",\"effect\":\"NoSchedule\"}]".formatted(ApiGroups.NODE_NOT_READY));
    eventually(() ->
        assertThat(boot("web?dryRun=All", returned).text())
            .contains("kubectl describe node " + returned));
    assertThat(boot("db", returned).code()).isEqualTo(403);
    assertThat(boot("db", other).code()).isEqualTo(200);
    assertThat(boot("tolerant", returned).code()).isEqualTo(200);
    String failed = "{\"status\":{\"phase\":\"Failed\"}}";
    assertThat(patch("running", failed).code()).isEqualTo(200);
    assertThat(patch("web?dryRun=All", failed).code()).isEqualTo(200);

    taint(returned, "null");
    eventually(() -> assertThat(boot("web", returned).code()).isEqualTo(200));
  }

  private String node(String hint) throws Exception {
    target.create(
        "/api/v1/nodes", "{\"metadata\":{\"name\":\"%s\"}}".formatted(target.named(hint)));
    return target.named(hint);
  }

  private void taint(String node, String taints) throws Exception {
    String patch = "{\"spec\":{\"taints\":%s}}".formatted(taints);
    assertThat(target.api().patch("/api/v1/nodes/" + node, "merge", patch).code()).isEqualTo(200);
  }

  private void schedule(String name, String spec) throws Exception {
    target.create(
        vmis,
        """
        {"apiVersion":"kubevirt.%s/v1","kind":"VirtualMachineInstance",
         "metadata":{"name":"%s"},"spec":%s,"status":{"phase":"Scheduling"}}
        """
            .formatted(target.group(), name, spec));
  }

  private RawApi.Answer boot(String name, String node) throws Exception {
    return patch(
        name,
        """
        {"metadata":{"labels":{"kubevirt.io/nodeName":"%1$s"}},
         "status":{"phase":"Scheduled","nodeName":"%1$s"}}
        """
            .formatted(node));
  }

  private RawApi.Answer patch(String name, String patch) throws Exception {
    return target.api().patch(vmis + "/" + name, "merge", patch);
  }
}
