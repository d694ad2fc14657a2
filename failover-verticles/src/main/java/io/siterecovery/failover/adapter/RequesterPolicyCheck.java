package io.siterecovery.failover.adapter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.request.Requester.Trust;
import io.siterecovery.model.FencePolicy.PolicyObject;
import io.siterecovery.model.OrdererPolicy;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.ClusterIdentity;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks that an API server rejects requests whose requester annotation is not their creator. */
public final class RequesterPolicyCheck {

  /**
   * Reads the policy and its binding.
   *
   * @param policy name of the {@link OrdererPolicy} there
   * @param kind of request that it must cover; policies from earlier releases cover only Failovers
   * @return empty if either is missing, has been modified or cannot be read
   */
  public static Future<Optional<Trust>> read(
      KubernetesApi cluster, String policy, ResourceKind kind) {
    Future<ClusterIdentity> we = cluster.identify();
    List<Future<Optional<Instant>>> written =
        OrdererPolicy.of(policy, List.of()).stream()
            .map(wanted -> lastModified(cluster, policy, wanted, kind))
            .toList();
    return Future.all(Stream.concat(Stream.of(we), written.stream()).toList())
        .map(_ ->
            written.stream().allMatch(part -> part.result().isPresent())
                ? we.result().user().flatMap(user -> latest(written).map(at -> new Trust(at, user)))
                : Optional.empty());
  }

  private static Optional<Instant> latest(List<Future<Optional<Instant>>> written) {
    return written.stream().flatMap(part -> part.result().stream()).max(Instant::compareTo);
  }

  private static Future<Optional<Instant>> lastModified(
      KubernetesApi cluster, String name, PolicyObject wanted, ResourceKind kind) {
    ObjectNode spec = ((ObjectNode) wanted.object().get("spec")).deepCopy();
    // The policy may be limited to the namespaces of deployments.
    spec.remove("matchConstraints");
    List<JsonNode> rules = OrdererPolicy.rules(wanted, kind);
    return cluster
        .get(wanted.kind(), "", name)
        .map(found ->
            found
                .map(KubernetesJson::tree)
                .filter(o -> KubernetesJson.covers(o.path("spec"), spec))
                .filter(o -> hasAll(o, rules))
                .flatMap(RequesterPolicyCheck::lastModified))
        .recover(e ->
            e instanceof KubernetesFailure f
                    && (f.reason() == Reason.FORBIDDEN || f.reason() == Reason.NOT_FOUND)
                ? Future.succeededFuture(Optional.empty())
                : Future.failedFuture(e));
  }

  private static boolean hasAll(JsonNode policy, List<JsonNode> rules) {
    JsonNode present = policy.at("/spec/matchConstraints/resourceRules");
    return rules.stream()
        .allMatch(rule -> present.valueStream().anyMatch(one -> KubernetesJson.covers(one, rule)));
  }

  /**
   * When the object was last modified. Earlier requests are not covered, because the policy may
   * have been weaker then.
   */
  private static Optional<Instant> lastModified(JsonNode object) {
    JsonNode metadata = object.path("metadata");
    return Stream.concat(
            Stream.of(metadata.path("creationTimestamp")),
            metadata.path("managedFields").valueStream().map(f -> f.path("time")))
        .filter(JsonNode::isTextual)
        .map(time -> Instant.parse(time.asText()))
        .max(Instant::compareTo);
  }

  private RequesterPolicyCheck() {}
}
