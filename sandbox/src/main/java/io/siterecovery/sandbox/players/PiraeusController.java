package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.sandbox.kubernetes.KubernetesApiServer;
import io.siterecovery.sandbox.kubernetes.auth.CertificateAuthority;
import io.siterecovery.sandbox.kubernetes.auth.User;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * LINSTOR's controller as the documented installation runs it: behind Piraeus's Service, with an
 * API that requires a client certificate, and with its plain port closed. The Service's address is
 * loopback, and its TLS port is a free one instead of 3371.
 */
public final class PiraeusController implements AutoCloseable {

  private static final String NAME = "linstor-controller";
  private static final Map<String, String> LABELS = Map.of("app.kubernetes.io/component", NAME);

  private final CertificateAuthority authority = new CertificateAuthority("linstor", false);
  private final KubernetesCluster admin;
  private final String namespace;
  private final LinstorHttps https;

  /** Installs the controller, in place of an earlier one and with a new CA. Blocks. */
  public PiraeusController(
      LinstorRest controller,
      KubernetesApiServer server,
      KubernetesCluster admin,
      String namespace) {
    this.admin = admin;
    this.namespace = namespace;
    https =
        new LinstorHttps(
            controller, authority, ca -> ca.server(NAME + "." + namespace + ".svc"), null);
    server.serve(
        "api/v1/namespaces/%s/services/%s:3370/proxy".formatted(namespace, NAME),
        _ -> controller.isRunning() ? LinstorReplies.LOST : LinstorReplies.NO_ENDPOINTS);
    server.forward(namespace, NAME, https.port());
    apply(ResourceKind.NAMESPACE, namespace, Map.of());
    storeCertificate();
    startPod();
    List<?> ports =
        List.of(
            Map.of("name", "api", "port", 3370),
            Map.of("name", "secure-api", "port", https.port()));
    apply(
        ResourceKind.SERVICE,
        NAME,
        Map.of("spec", Map.of("clusterIP", "127.0.0.1", "selector", LABELS, "ports", ports)));
  }

  private void storeCertificate() {
    CertificateAuthority.Credential client =
        authority.client(new User("linstor-client", List.of()));
    apply(
        ResourceKind.SECRET,
        "linstor-client-tls",
        Map.of(
            "data",
            Map.of(
                "ca.crt", base64(authority.certificatePem()),
                "tls.crt", base64(client.certificatePem()),
                "tls.key", base64(client.keyPem()))));
  }

  private void startPod() {
    Map<String, ?> container =
        Map.of("name", NAME, "image", "quay.io/piraeusdatastore/piraeus-server:v1.33.3");
    apply(ResourceKind.POD, NAME, Map.of("spec", Map.of("containers", List.of(container))));
    Map<String, ?> running =
        Map.of(
            "phase", "Running", "conditions", List.of(Map.of("type", "Ready", "status", "True")));
    await(
        admin.mergePatchStatus(ResourceKind.POD, namespace, NAME, tree(Map.of("status", running))));
  }

  private void apply(ResourceKind kind, String name, Map<String, ?> content) {
    String in = kind.namespaced() ? namespace : "";
    ObjectNode object = tree(content).put("apiVersion", kind.apiVersion()).put("kind", kind.kind());
    ObjectNode metadata = object.putObject("metadata").put("name", name);
    if (kind.namespaced()) {
      metadata.put("namespace", in).set("labels", tree(LABELS));
    }
    await(
        admin
            .create(kind, KubernetesJson.object(object))
            .recover(failure ->
                failure instanceof KubernetesFailure refused
                        && refused.reason() == KubernetesFailure.Reason.ALREADY_EXISTS
                    ? admin.mergePatch(kind, in, name, object)
                    : Future.failedFuture(failure)));
  }

  private static void await(Future<?> call) {
    call.toCompletionStage().toCompletableFuture().join();
  }

  private static ObjectNode tree(Map<String, ?> content) {
    return KubernetesJson.mapper().valueToTree(content);
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void close() {
    https.close();
  }
}
