package io.siterecovery.tests.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.siterecovery.common.ParameterCache;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.model.FencePolicy;
import io.siterecovery.model.FencePolicy.PolicyObject;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.tests.clusters.RealCluster;
import io.vertx.core.Vertx;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An API server stops its cache of ConfigMaps when the last binding that uses it is removed. This
 * shows it on a real one, with the policy that prevents and detects it, and that the sandbox
 * agrees.
 */
@Tag("failover")
class FenceCacheIT {
  private static final String ADMISSION = "/apis/admissionregistration.k8s.io/v1/";
  private static final String MAPS = "/api/v1/namespaces/default/configmaps";
  private static final String FENCE = MAPS + "/site-recovery-fence";
  private static final String VMS = "/apis/kubevirt.io/v1/namespaces/default/virtualmachines";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** Several times the second after which an API server stops a cache that is not used. */
  private static final Duration UNUSED = Duration.ofSeconds(4);

  @TempDir Path dir;

  @Test
  void on_a_real_api_server() throws Exception {
    try (RealCluster cluster = RealCluster.start("site", dir);
        RawApi api = new Access(cluster.administrator("admin")).own(HttpClient.Version.HTTP_1_1)) {
      check(api);
    }
  }

  @Test
  void in_the_sandbox() throws Exception {
    Vertx vertx = Vertx.vertx();
    try (KubernetesApiServer server =
            KubernetesApiServer.start(vertx, new KubernetesApiServer.Options("site", dir, 0));
        RawApi api =
            new Access(server.kubeconfig("admin", "system:masters"))
                .own(HttpClient.Version.HTTP_1_1)) {
      check(api);
    } finally {
      vertx.close().await();
    }
  }

  /** No process of Site Recovery runs here, so the policies decide alone. */
  @Test
  void a_real_api_server_refuses_only_the_pods_on_fenced_pvcs() throws Exception {
    try (RealCluster cluster = RealCluster.start("site", dir);
        RawApi api = new Access(cluster.administrator("admin")).own(HttpClient.Version.HTTP_1_1)) {
      install(api, FencePolicy.of("prod", List.of(), "admin", "cluster1"));
      install(api, ParameterCache.objects());
      fence(api, FenceEntries.ofClaim("disk"));
      await()
          .atMost(TIMEOUT)
          .until(() -> pod(api, "default", "disk").text().contains("PVC default/disk is fenced"));
      created(pod(api, "default", "other"));

      created(api.post("/api/v1/namespaces", "{\"metadata\":{\"name\":\"unfenced\"}}"));
      // A pod is refused until its namespace has the default service account.
      await().atMost(TIMEOUT).untilAsserted(() -> created(pod(api, "unfenced", "disk")));
    }
  }

  private static RawApi.Answer pod(RawApi api, String namespace, String pvc) throws Exception {
    return api.post(
        "/api/v1/namespaces/%s/pods?dryRun=All".formatted(namespace),
        """
        {"metadata": {"name": "reader"}, "spec": {"containers": [{"name": "reader", "image": "reader"}],
         "volumes": [{"name": "disk", "persistentVolumeClaim": {"claimName": "%s"}}]}}\
        """
            .formatted(pvc));
  }

  private static void check(RawApi api) throws Exception {
    created(
        api.post(
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
            """
            {"metadata": {"name": "virtualmachines.kubevirt.io"}, "spec": {"group": "kubevirt.io", "scope": "Namespaced",
             "names": {"kind": "VirtualMachine", "plural": "virtualmachines"},
             "versions": [{"name": "v1", "served": true, "storage": true,
              "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}\
            """));
    List<PolicyObject> deployment = FencePolicy.of("prod", List.of(), "admin", "cluster1");
    install(api, deployment);
    install(api, ParameterCache.objects());
    fence(api, "first");
    await().atMost(TIMEOUT).until(() -> isDenied(api, "first"));

    reinstall(api, deployment);
    String version = fence(api, "second");
    await().atMost(TIMEOUT).until(() -> isDenied(api, "second") && !isDenied(api, "first"));
    assertThat(cachedVersion(api)).contains(ParameterCache.denial(version) + "\"");

    reinstall(api, Stream.concat(deployment.stream(), ParameterCache.objects().stream()).toList());
    await().atMost(TIMEOUT).until(() -> isDenied(api, "second"));
    fence(api, "third");
    await()
        .during(UNUSED)
        .atMost(TIMEOUT)
        .until(() -> isDenied(api, "second") && !isDenied(api, "third"));
    assertThat(cachedVersion(api)).contains(ParameterCache.denial(version) + "\"");
  }

  private static void reinstall(RawApi api, List<PolicyObject> policies) throws Exception {
    for (PolicyObject policy : policies.reversed()) {
      assertThat(
              api.delete(
                      ADMISSION
                          + policy.kind().plural()
                          + "/"
                          + policy.object().at("/metadata/name").asText())
                  .code())
          .isEqualTo(200);
    }
    await()
        .during(UNUSED)
        .atMost(TIMEOUT)
        .until(() -> !isDenied(api, "first") && !isDenied(api, "second"));
    install(api, policies);
  }

  private static void install(RawApi api, List<PolicyObject> policies) throws Exception {
    for (PolicyObject policy : policies) {
      created(api.post(ADMISSION + policy.kind().plural(), policy.object().toString()));
    }
  }

  /** Fences this entry alone, and returns the version of the ConfigMap. */
  private static String fence(RawApi api, String entry) throws Exception {
    api.delete(FENCE);
    RawApi.Answer made =
        api.post(
            MAPS,
            "{\"metadata\":{\"name\":\"site-recovery-fence\"},\"data\":{\"%s\":\"prod/a.b/1/1\"}}"
                .formatted(entry));
    created(made);
    return ResourceJson.mapper().readTree(made.text()).at("/metadata/resourceVersion").asText();
  }

  private static boolean isDenied(RawApi api, String vm) throws Exception {
    return api.post(
            VMS + "?dryRun=All",
            "{\"apiVersion\":\"kubevirt.io/v1\",\"kind\":\"VirtualMachine\",\"metadata\":{\"name\":\"%s\"},\"spec\":{\"runStrategy\":\"Always\"}}"
                .formatted(vm))
        .text()
        .contains("fenced by Site Recovery");
  }

  private static String cachedVersion(RawApi api) throws Exception {
    return api.put(FENCE + "?dryRun=All", api.get(FENCE).text()).text();
  }

  private static void created(RawApi.Answer response) {
    assertThat(response.code()).as(response.text()).isEqualTo(201);
  }
}
