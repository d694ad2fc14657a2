package io.siterecovery.tests.failover;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** What the tests of Services, policies and DNS names share. */
final class NetworkSetup {

  /** Applies an optional role, and binds it to the control plane of an embedded cluster. */
  static void grant(Kubectl cluster, String role) {
    cluster.ok("apply", "-f", "../deploy/rbac-%s.yaml".formatted(role));
    cluster.ok(
        "create",
        "clusterrolebinding",
        "quickstart-" + role,
        "--clusterrole=siterecovery-control-plane-" + role,
        "--group=site-recovery:control-plane");
  }

  /** Waits until {@code <reason>: <message>} of a group's condition contains all of the texts. */
  static String condition(
      Kubectl cluster, String namespace, String group, String type, String... texts) {
    String path = "{.status.conditions[?(@.type=='%s')]".formatted(type);
    return eventually(
        () -> cluster.field("pg", group, namespace, path + ".reason}: " + path + ".message}"),
        texts);
  }

  /** Returns the first output that contains all of the texts. */
  static String eventually(Callable<String> output, String... texts) {
    return await()
        .atMost(Duration.ofMinutes(2))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .until(output, found -> Stream.of(texts).allMatch(found::contains));
  }

  /** An object's spec, labels and annotations, without Site Recovery's own records. */
  static JsonNode definition(Kubectl cluster, String namespace, String object) {
    ObjectNode tree =
        (ObjectNode) ExternalDns.tree(cluster.ok("get", object, "-n", namespace, "-o", "json"));
    tree.retain("metadata", "spec").withObject("/metadata").retain("uid", "labels", "annotations");
    tree.withObject("/metadata/annotations")
        .properties()
        .removeIf(annotation -> annotation.getKey().startsWith(ApiGroups.PREFIX));
    return tree;
  }

  private NetworkSetup() {}
}
