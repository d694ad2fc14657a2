package io.siterecovery.tests.conformance;

import static io.siterecovery.tests.conformance.Target.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FencePolicy;
import io.siterecovery.model.StartGuard;
import io.siterecovery.model.StartGuardPolicy;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Checks the product's start guard with the writes of the scheduler and of virt-controller. */
record StartGuardRows(Target target, String namespace) {

  private static final int POLICIES = 30;

  /** The pods of names from 44 characters on have a truncated name. */
  private static final Set<String> PROTECTED =
      IntStream.of(1, 42, 43, 44, 58, 63)
          .mapToObj(length -> ("n" + length).repeat(63).substring(0, length))
          .collect(Collectors.toSet());

  private static final String VM = "n";

  private interface Check {
    void run(StartGuardRows site) throws Exception;
  }

  static List<Row> rows() {
    return List.of(
        row("names", "holds protected VMs of any name, and no others", StartGuardRows::names),
        row(
            "release",
            "opens when every boot is released, except for held VMs",
            StartGuardRows::release),
        row("manual", "accepts a manual release for one boot", StartGuardRows::manual),
        row("dual", "denies a boot on a disk that is in use at both sites", StartGuardRows::dual));
  }

  private static Row row(String hint, String name, Check check) {
    return Row.of(
            "start guard",
            name,
            target -> {
              StartGuardRows site = new StartGuardRows(target, target.namespace("start-" + hint));
              try {
                site.install();
                check.run(site);
              } finally {
                // Every Node of the cluster is a parameter, also for the next row.
                target.api().delete(site.node("a"));
                target.api().delete(site.node("b"));
              }
            })
        .since(POLICIES);
  }

  private void names() throws Exception {
    for (String vm : PROTECTED) {
      if (!vm.equals(VM)) {
        create(vm);
      }
      isDenied(vm, "node " + namespace + "-a has booted");
    }
    for (String vm : List.of("n-stage", "nn", "n42", "n42".repeat(14) + "x", "u".repeat(63))) {
      create(vm);
      isAllowed(vm);
    }
  }

  private void release() throws Exception {
    String other = "n43".repeat(15).substring(0, 43);
    create(other);
    boot("b", "boot-b2");
    guard(Set.of("boot-a2", "boot-b1"), Set.of());
    isDenied(VM, "node " + namespace + "-b has booted");

    guard(Set.of("boot-a2", "boot-b2"), Set.of(other));
    isAllowed(VM);
    isDenied(other, "a node has booted");
    guard(Set.of("boot-a2", "boot-b2"), Set.of(StartGuard.ALL));
    isDenied(VM, "a node has booted");
    guard(Set.of("boot-a2", "boot-b2"), Set.of());
    isAllowed(other);
  }

  private void manual() throws Exception {
    String release = "{\"metadata\":{\"annotations\":{\"" + ApiGroups.DRBD_RELEASE + "\":\"%s\"}}}";
    patch(node("a"), release.formatted("boot-a2"));
    isAllowed(VM);
    boot("a", "boot-a3");
    isDenied(VM, "node " + namespace + "-a has booted");
  }

  private void dual() throws Exception {
    create("unprotected");
    guard(Set.of("boot-a2", "boot-b1"), Set.of());
    markDual("b", "other/unprotected-disk,%s/n-disk".formatted(namespace));
    cannotBoot(VM);
    isAllowed("unprotected");

    markDual("b", "*");
    cannotBoot("unprotected");

    markDual("a", "*");
    markDual("b", "");
    isAllowed(VM);
  }

  private void markDual(String node, String pvcs) throws Exception {
    patch(
        node(node),
        "{\"metadata\":{\"annotations\":{\"%s\":\"%s\"}}}"
            .formatted(ApiGroups.DRBD_DUAL_PRIMARY, pvcs));
  }

  private void cannotBoot(String vm) {
    eventually(() -> {
      List<RawApi.Answer> answers = starts(vm);
      assertThat(answers).extracting(RawApi.Answer::code).containsExactly(201, 403);
      assertThat(answers.getLast().text()).contains("in use at the other site");
    });
  }

  /** Two nodes, of which the first has booted since the last release. */
  private void install() throws Exception {
    target.install("kubevirt-crds.yaml");
    for (String node : List.of("a", "b")) {
      target.create(
          "/api/v1/nodes", "{\"metadata\":{\"name\":\"%s-%s\"}}".formatted(namespace, node));
    }
    boot("a", "boot-a2");
    boot("b", "boot-b1");
    guard(Set.of("boot-a1", "boot-b1"), Set.of());
    for (FencePolicy.PolicyObject policy :
        FencePolicy.of(namespace, List.of(namespace), "", "cluster1")) {
      if (policy.object().at("/metadata/name").asText().equals(StartGuardPolicy.name(namespace))) {
        target.create(
            "/apis/admissionregistration.k8s.io/v1/" + policy.kind().plural(),
            policy
                .object()
                .toString()
                .replace("[\"kubevirt.io\"]", "[\"kubevirt." + target.group() + "\"]"));
      }
    }
    create(VM);
    isDenied(VM, "node " + namespace + "-a has booted");
  }

  private void isDenied(String vm, String why) {
    eventually(() -> {
      for (RawApi.Answer response : starts(vm)) {
        assertThat(response.code()).as("%s: %s", vm, response.text()).isEqualTo(403);
        assertThat(response.text()).contains(why);
      }
    });
  }

  private void isAllowed(String vm) {
    eventually(() -> {
      for (RawApi.Answer response : starts(vm)) {
        assertThat(response.code()).as("%s: %s", vm, response.text()).isIn(200, 201);
      }
    });
  }

  /** Dry runs of both writes, for the node that has not booted. */
  private List<RawApi.Answer> starts(String vm) throws Exception {
    String pod =
        target
            .api()
            .get(pods() + "?labelSelector=vm%3D" + vm)
            .json()
            .at("/items/0/metadata/name")
            .asText();
    String binding =
        """
        {"apiVersion":"v1","kind":"Binding","metadata":{"name":"%s"},"target":{"name":"%s-b"}}\
        """
            .formatted(pod, namespace);
    String scheduled =
        """
        {"metadata":{"labels":{"kubevirt.io/nodeName":"%1$s-b"}},
         "status":{"phase":"Scheduled","nodeName":"%1$s-b"}}\
        """
            .formatted(namespace);
    return List.of(
        target.api().post(pods() + "/" + pod + "/binding?dryRun=All", binding),
        target.api().patch(vmis() + "/" + vm + "?dryRun=All", "merge", scheduled));
  }

  private void create(String vm) throws Exception {
    target.create(
        pods(),
        """
        {"metadata":{"generateName":"virt-launcher-%1$s-","labels":{"vm":"%1$s"}},
         "spec":{"containers":[{"name":"a","image":"b"}]}}\
        """
            .formatted(vm));
    target.create(
        vmis(),
        """
        {"apiVersion":"kubevirt.%s/v1","kind":"VirtualMachineInstance",
         "metadata":{"name":"%s"},"status":{"phase":"Scheduling"},
         "spec":{"volumes":[{"name":"a","dataVolume":{"name":"%2$s-disk"}}]}}\
        """
            .formatted(target.group(), vm));
  }

  private void guard(Set<String> boots, Set<String> held) throws Exception {
    patch(
        "/api/v1/namespaces/" + namespace,
        new StartGuard(PROTECTED, boots, held).patch(namespace).toString());
  }

  private void boot(String node, String id) throws Exception {
    patch(node(node) + "/status", "{\"status\":{\"nodeInfo\":{\"bootID\":\"%s\"}}}".formatted(id));
  }

  private void patch(String path, String patch) throws Exception {
    RawApi.Answer response = target.api().patch(path, "merge", patch);
    assertThat(response.code()).as(response.text()).isEqualTo(200);
  }

  private String node(String name) {
    return "/api/v1/nodes/" + namespace + "-" + name;
  }

  private String pods() {
    return "/api/v1/namespaces/" + namespace + "/pods";
  }

  private String vmis() {
    return "/apis/kubevirt.%s/v1/namespaces/%s/virtualmachineinstances"
        .formatted(target.group(), namespace);
  }
}
