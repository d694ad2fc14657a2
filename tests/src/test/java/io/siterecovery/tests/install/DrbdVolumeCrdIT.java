package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.tests.install.HelmCli.Release;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The short name of DRBDVolumes is also CDI's, so a site gets their CRD only if it may need it. */
@Tag("charts")
class DrbdVolumeCrdIT {

  private static final String CRD = "drbdvolumes.drbd.io";
  private static final String AGENTS =
      "helm upgrade --install drbd-agent ./charts/drbd-agent -n site-recovery --create-namespace --set clusterName=cluster1";
  private static final String OPERATOR =
      "helm install drbd-operator ./charts/drbd-operator -n site-recovery";
  private static final String LINSTOR =
      """
      kubectl apply -f - <<EOF
      apiVersion: storage.k8s.io/v1
      kind: StorageClass
      metadata: {name: linstor-geo}
      provisioner: linstor.csi.linbit.com
      EOF\
      """;

  @Test
  void a_site_with_linstor_gets_it_on_request_and_then_keeps_it(@TempDir Path dir)
      throws Exception {
    Vertx vertx = Vertx.vertx();
    try (var server =
        KubernetesApiServer.start(vertx, new KubernetesApiServer.Options("cluster1", dir, 0))) {
      HelmCli user = HelmCli.of(Release.HELM_3, dir, server.kubeconfig("admin", "system:masters"));
      assertThat(user.type(AGENTS + " --dry-run=server"))
          .as("without LINSTOR")
          .contains("name: " + CRD);

      user.type(LINSTOR);
      user.type(AGENTS);
      assertThat(user.type("kubectl get crds -o name"))
          .contains("protectiongroups")
          .doesNotContain(CRD);
      assertThat(user.refused(OPERATOR)).contains("--set crds.drbdOperator=true");

      user.type(AGENTS + " --set crds.drbdOperator=true");
      user.type(OPERATOR);

      // As in the upgrade of a release that has installed the CRD on every cluster.
      user.type(AGENTS);
      assertThat(user.type("helm get manifest drbd-agent -n site-recovery"))
          .contains("name: " + CRD);
      assertThat(user.type("kubectl get crds -o name")).contains(CRD);
    } finally {
      vertx.close().await(10, TimeUnit.SECONDS);
    }
  }
}
