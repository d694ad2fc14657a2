package io.siterecovery.tests.platform;

import static io.siterecovery.tests.platform.TwoSites.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.AddressRules.Cidr;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.tenants.adapter.Inspection;
import io.siterecovery.tenants.core.InspectionResult;
import io.siterecovery.tenants.core.InspectionResult.Linstor;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The findings of a preflight about LINSTOR, with Pods as Piraeus makes them. */
@Tag("onboarding")
class InspectionIT {

  private static final Duration DEADLINE = Duration.ofSeconds(30);

  @TempDir Path dir;

  @Test
  void satellites_that_cannot_serve_both_sites_are_found() throws Exception {
    Vertx vertx = Vertx.vertx();
    try (KubernetesApiServer server =
        KubernetesApiServer.start(vertx, new KubernetesApiServer.Options("site", dir, 0))) {
      String kubeconfig = server.kubeconfig("account", "system:masters");
      try (KubernetesCluster site =
          KubernetesCluster.of(
              vertx,
              "site",
              KubeconfigReader.read(kubeconfig.getBytes(StandardCharsets.UTF_8)),
              DEADLINE,
              null)) {
        TwoSites.apply(
            site,
            ResourceKind.STORAGE_CLASS,
            "{metadata: {name: geo}, provisioner: linstor.csi.linbit.com}");
        satellite(
            site,
            "default",
            "tolerations: [{key: drbd.linbit.com/lost-quorum, effect: NoSchedule}]");
        satellite(
            site,
            "prepared",
            "hostNetwork: true, tolerations: [{operator: Exists, effect: NoSchedule}]");
      }
      List<String> found = List.of("default/default");
      Linstor inspection = inspect(vertx, kubeconfig).linstor();
      assertThat(inspection.inPodNetwork()).isEqualTo(found);
      assertThat(inspection.lockedOut()).isEqualTo(found);
      assertThat(inspection.controllers()).isEmpty();
    } finally {
      get(vertx.close());
    }
  }

  private static void satellite(KubernetesCluster site, String name, String spec) throws Exception {
    TwoSites.apply(
        site,
        ResourceKind.POD,
        "{metadata: {name: %s, namespace: default, labels: {app.kubernetes.io/component: linstor-satellite}}, spec: {containers: [{name: satellite, image: a}], %s}}"
            .formatted(name, spec));
  }

  private static InspectionResult.Reachable inspect(Vertx vertx, String kubeconfig)
      throws Exception {
    CompletableFuture<InspectionResult> inspection = new CompletableFuture<>();
    VerticleBase look =
        new VerticleBase() {
          @Override
          public Future<?> start() {
            AddressRules loopback =
                new AddressRules(
                    List.of(), List.of(Cidr.parse("127.0.0.0/8"), Cidr.parse("::1/128")));
            inspection.complete(
                new Inspection(vertx, DEADLINE, List.of(), Clock.systemUTC())
                    .of("site", SecretText.of(kubeconfig), loopback));
            return Future.succeededFuture();
          }
        };
    get(
        vertx.deployVerticle(
            look, new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD)));
    return (InspectionResult.Reachable) inspection.get();
  }
}
