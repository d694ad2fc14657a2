package io.siterecovery.pgctl.deployment;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.pgctl.cluster.ApiServer;
import io.siterecovery.pgctl.cluster.Failure;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The namespace into which one of the charts was installed on a cluster. */
record Installation(ApiServer api, String namespace) {

  static final ResourceKind DAEMON_SET =
      new ResourceKind("apps", "v1", "DaemonSet", "daemonsets", true);

  private static final String DEFAULT_NAMESPACE = "site-recovery";
  private static final String BINDINGS = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/";
  private static final String OURS = "?labelSelector=app.kubernetes.io/part-of%3Dsite-recovery";
  private static final Set<String> PULL_FAILURES = Set.of("ImagePullBackOff", "InvalidImageName");

  static Installation ofControlPlane(ApiServer quorum) {
    return of(quorum, "siterecovery-tenant-manager");
  }

  static Installation ofAgents(ApiServer site) {
    return of(site, "siterecovery-drbd-agent");
  }

  /** Where a site keeps the control plane's ServiceAccount. */
  static Installation ofControlPlaneAccess(ApiServer site) {
    return of(site, "siterecovery-control-plane-workload");
  }

  /**
   * Takes the namespace from a ClusterRoleBinding of the chart. A search by labels would let any
   * tenant pose as the installation, and receive an administrator's token or a site's credential.
   */
  private static Installation of(ApiServer api, String binding) {
    try {
      return new Installation(
          api, api.get(BINDINGS + binding).at("/subjects/0/namespace").asText(DEFAULT_NAMESPACE));
    } catch (Failure e) {
      if (e.kind() != Failure.Kind.NOT_FOUND && e.kind() != Failure.Kind.FORBIDDEN) {
        throw e;
      }
      return new Installation(api, DEFAULT_NAMESPACE);
    }
  }

  String path(ResourceKind kind, String name) {
    return ApiServer.path(kind, namespace, name);
  }

  Optional<JsonNode> find(ResourceKind kind, String name) {
    return api.find(path(kind, name));
  }

  static String entry(JsonNode secret, String key) {
    return new String(
        Base64.getDecoder().decode(secret.path("data").path(key).asText()), StandardCharsets.UTF_8);
  }

  private Stream<JsonNode> ours(ResourceKind kind) {
    return api.get(ApiServer.path(kind, namespace) + OURS).path("items").valueStream();
  }

  /** Ends a wait that cannot succeed. */
  void failIfAnImageIsMissing() {
    // After a wrong registry was corrected, pods with the wrong image linger for a while.
    List<String> wanted =
        Stream.of(ResourceKind.DEPLOYMENT, DAEMON_SET)
            .flatMap(this::ours)
            .map(one -> one.at("/spec/template/spec/containers/0/image").asText())
            .toList();
    Optional<JsonNode> stuck =
        ours(ResourceKind.POD)
            .flatMap(pod -> pod.at("/status/containerStatuses").valueStream())
            .filter(one -> PULL_FAILURES.contains(one.at("/state/waiting/reason").asText()))
            .filter(one -> wanted.contains(one.path("image").asText()))
            .findFirst();
    if (stuck.isPresent()) {
      throw new Failure(
          Failure.Kind.REFUSED,
          "%s cannot pull the image %s. Push it with bin/images, or correct global.imageRegistry or imagePullSecrets with helm upgrade. The node reports: %s"
              .formatted(
                  api.name(),
                  stuck.get().path("image").asText(),
                  stuck.get().at("/state/waiting/message").asText()));
    }
  }
}
