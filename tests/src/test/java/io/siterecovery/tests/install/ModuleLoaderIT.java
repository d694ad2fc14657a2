package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.tests.install.HelmCli.Release;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Which image the chart drbd-operator chooses to load DRBD, and where it leaves the nodes alone.
 */
@Tag("charts")
class ModuleLoaderIT {

  private static final String IMAGE = "quay.io/piraeusdatastore/drbd9-%s:v9.3.5";
  private static final String NOBLE = "Ubuntu 24.04.3 LTS";
  private static final String OPENSHIFT = "Red Hat Enterprise Linux CoreOS 9.6.20260128-1 (Plow)";

  private final Vertx vertx = Vertx.vertx();
  private KubernetesApiServer server;
  private HelmCli helm;

  @BeforeEach
  void start(@TempDir Path dir) throws Exception {
    server = KubernetesApiServer.start(vertx, new KubernetesApiServer.Options("cluster1", dir, 0));
    helm = HelmCli.of(Release.HELM_3, dir, server.kubeconfig("admin", "system:masters"));
  }

  @AfterEach
  void stop() throws Exception {
    server.close();
    vertx.close().await(10, TimeUnit.SECONDS);
  }

  @ParameterizedTest
  @CsvSource({
    NOBLE + ", noble",
    "Debian GNU/Linux 13 (trixie), trixie",
    "Rocky Linux 10.0 (Red Quartz), almalinux10",
    "Red Hat Enterprise Linux 9.6 (Plow), almalinux9"
  })
  void a_new_installation_loads_a_fixed_version_on_the_nodes_that_run_vms(String system, String os)
      throws Exception {
    node("worker", system, true);
    node("control-plane", "Talos (v1.11.0)", false);
    assertThat(install("")).contains("DRBD 9.3.5 is built and loaded");
    assertThat(loaders()).isEqualTo(IMAGE.formatted(os));
  }

  @Test
  void an_upgrade_starts_to_load_drbd_only_on_request() throws Exception {
    node("worker", NOBLE, true);
    install("--set drbdModule=null");
    assertThat(install("--reset-values")).contains("this release did not load it before");
    assertThat(loaders()).isEmpty();
    install("--set drbdModule.os=noble");
    assertThat(loaders()).isEqualTo(IMAGE.formatted("noble"));
  }

  @Test
  void the_loader_stays_while_the_nodes_change_their_system_and_then_follows_them()
      throws Exception {
    node("old", NOBLE, true);
    install("");
    node("new", "Ubuntu 26.04 LTS", true);
    install("");
    assertThat(loaders()).isEqualTo(IMAGE.formatted("noble"));
    helm.type("kubectl delete node old");
    install("");
    assertThat(loaders()).isEqualTo(IMAGE.formatted("resolute"));
  }

  @Test
  void nodes_without_an_image_get_no_loader_and_the_user_is_told() throws Exception {
    node("worker", "Talos (v1.11.0)", true);
    assertThat(install("")).contains("does not load DRBD", "(Talos (v1.11.0))", "9.3.5 or later");
    assertThat(loaders()).isEmpty();
  }

  @Test
  void openshift_needs_the_driver_toolkit() throws Exception {
    node("worker", OPENSHIFT, true);
    assertThat(install("")).contains("drbdModule.driverToolkit is not set");
    install("--set drbdModule.driverToolkit=toolkit");
    assertThat(loaders()).isEqualTo("toolkit " + IMAGE.formatted("almalinux9"));
  }

  @ParameterizedTest
  @CsvSource({
    "piraeus.io, v1, LinstorCluster, Piraeus",
    "kmm.sigs.x-k8s.io, v1beta1, Module, Kernel Module Management"
  })
  void another_loader_is_not_raced_at_boot(String group, String version, String kind, String name)
      throws Exception {
    node("worker", NOBLE, true);
    helm.type(
        """
        kubectl create -f - <<EOF
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: things.%1$s, annotations: {api-approved.kubernetes.io: unapproved}}
        spec:
          group: %1$s
          scope: Namespaced
          names: {kind: %3$s, plural: things}
          versions:
            - name: %2$s
              served: true
              storage: true
              schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
        EOF
        kubectl wait --for=condition=Established crd/things.%1$s
        kubectl create -f - <<EOF
        apiVersion: %1$s/%2$s
        kind: %3$s
        metadata: {name: storage}
        spec: {moduleLoader: {container: {modprobe: {moduleName: drbd}}}}
        EOF
        """
            .formatted(group, version, kind));
    assertThat(install("")).contains(name + " loads it on this cluster");
    assertThat(loaders()).isEmpty();
  }

  private String install(String options) throws Exception {
    return helm.type("helm upgrade --install it ./charts/drbd-operator " + options);
  }

  private String loaders() throws Exception {
    return helm.type(
            "kubectl get daemonsets -o jsonpath='{.items[*].spec.template.spec.initContainers[*].image}'")
        .strip();
  }

  private void node(String name, String system, boolean runsVms) throws Exception {
    helm.type(
        """
        kubectl create -f - <<EOF
        apiVersion: v1
        kind: Node
        metadata:
          name: %s
          labels: {kubernetes.io/os: linux%s}
        status: {nodeInfo: {osImage: "%s"}}
        EOF
        """
            .formatted(name, runsVms ? ", kubevirt.io/schedulable: 'true'" : "", system));
  }
}
