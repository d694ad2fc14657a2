package io.siterecovery.tests.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.model.FencePolicy;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.vertx.core.Vertx;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only Site Recovery removes the list of fenced VMs, however it is deleted. */
@Tag("failover")
class FenceGuardIT {

  private static final String NAMESPACE = "/api/v1/namespaces/production";
  private static final String MAPS = NAMESPACE + "/configmaps";
  private static final String FENCE = MAPS + "/site-recovery-fence";

  @TempDir Path dir;

  private final Vertx vertx = Vertx.vertx();
  private KubernetesApiServer server;
  private RawApi human;
  private RawApi controlPlane;

  @BeforeEach
  void start() throws Exception {
    server = KubernetesApiServer.start(vertx, new KubernetesApiServer.Options("site", dir, 0));
    human = as("ada");
    controlPlane = as("control-plane");
    for (FencePolicy.PolicyObject policy :
        FencePolicy.of("prod", List.of(), "control-plane", "cluster1")) {
      String plural = policy.kind().plural();
      made(
          human.post(
              "/apis/admissionregistration.k8s.io/v1/" + plural, policy.object().toString()));
    }
    made(human.post("/api/v1/namespaces", "{\"metadata\":{\"name\":\"production\"}}"));
    made(human.post(MAPS, "{\"metadata\":{\"name\":\"settings\"}}"));
    made(controlPlane.post(MAPS, "{\"metadata\":{\"name\":\"site-recovery-fence\"}}"));
  }

  @AfterEach
  void stop() {
    human.close();
    controlPlane.close();
    server.close();
    vertx.close().await();
  }

  @Test
  void it_stays_when_all_config_maps_are_deleted_at_once() throws Exception {
    assertThat(human.delete(FENCE).code()).isEqualTo(403);
    assertThat(human.delete(MAPS).text()).contains("can be modified only by Site Recovery");
    assertThat(human.get(FENCE).code()).isEqualTo(200);
    made(human.post(MAPS, "{\"metadata\":{\"name\":\"other\",\"labels\":{\"a\":\"b\"}}}"));
    assertThat(human.delete(MAPS + "?labelSelector=a%3Db").code()).isEqualTo(200);
    assertThat(controlPlane.delete(MAPS).code()).isEqualTo(200);
  }

  @Test
  void it_does_not_hold_up_the_deletion_of_its_namespace() throws Exception {
    assertThat(human.delete(NAMESPACE).code()).isEqualTo(200);
    assertThat(human.get(NAMESPACE).code()).isEqualTo(404);
  }

  private static void made(RawApi.Answer response) {
    assertThat(response.code()).as(response.text()).isEqualTo(201);
  }

  private RawApi as(String user) throws Exception {
    return new Access(server.kubeconfig(user, "system:masters")).own(HttpClient.Version.HTTP_2);
  }
}
