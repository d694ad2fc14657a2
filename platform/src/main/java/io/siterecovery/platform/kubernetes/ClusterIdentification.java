package io.siterecovery.platform.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.SiteIds;
import io.siterecovery.platform.ClusterIdentity;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.flowcontrol.TenantCallLimiter;
import io.siterecovery.platform.kubernetes.transport.ApiResponses;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the cluster of a client, and stops its calls if the cluster is not the expected one.
 */
final class ClusterIdentification {

  private final ApiCalls calls;
  private final TenantCallLimiter limiter;
  private final Reflectors reflectors;
  private volatile Set<String> excluded = Set.of();
  private volatile @Nullable String siteId;
  private volatile @Nullable ClusterIdentity identity;

  ClusterIdentification(ApiCalls calls, TenantCallLimiter limiter, Reflectors reflectors) {
    this.calls = calls;
    this.limiter = limiter;
    this.reflectors = reflectors;
  }

  /**
   * @param uid of the cluster's kube-system namespace; a shorter text permits any cluster
   */
  void expect(String uid) {
    if (uid.length() >= SiteIds.LENGTH) {
      setSite(uid.substring(0, SiteIds.LENGTH));
    }
  }

  /** Refuses a server that claims to be one of these clusters. */
  void exclude(Set<String> sites) {
    excluded = sites;
  }

  private void setSite(String site) {
    siteId = site;
    limiter.setSite(site);
  }

  Optional<String> siteId() {
    return Optional.ofNullable(siteId);
  }

  /** The identity; empty until {@link #identify} has succeeded. */
  Optional<ClusterIdentity> known() {
    return Optional.ofNullable(identity);
  }

  CompletableFuture<ClusterIdentity> identify() {
    ObjectNode review = KubernetesJson.mapper().createObjectNode();
    review.put("apiVersion", "authentication.k8s.io/v1").put("kind", "SelfSubjectReview");
    CompletableFuture<Optional<String>> user =
        calls
            .identityCall("POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", review)
            .thenApply(response ->
                Optional.of(response.at("/status/userInfo/username").asText())
                    .filter(text -> !text.isEmpty()))
            .exceptionally(ClusterIdentification::withoutReview);
    CompletableFuture<ClusterIdentity> result =
        calls
            .identityCall("GET", "/api/v1/namespaces/kube-system", null)
            .thenCombine(user, ClusterIdentification::identity);
    return result.thenApply(found -> {
      String expected = siteId;
      boolean wrong =
          expected == null ? excluded.contains(found.siteId()) : !expected.equals(found.siteId());
      calls.setWrongCluster(wrong);
      if (wrong) {
        reflectors.breakStreams();
        throw new KubernetesFailure(
            Reason.WRONG_CLUSTER,
            0,
            expected == null
                ? "the API server claims to be a cluster of another deployment, and has not been verified; to find out why, run pgctl deployment preflight"
                : "expected cluster "
                    + expected
                    + "… but found "
                    + found.siteId()
                    + "; to replace a lost cluster with a new one, run pgctl deployment replace-site");
      }
      setSite(found.siteId());
      identity = found;
      return found;
    });
  }

  private static ClusterIdentity identity(JsonNode kubeSystem, Optional<String> user) {
    String uid = kubeSystem.at("/metadata/uid").asText();
    if (uid.length() < SiteIds.LENGTH) {
      throw new KubernetesFailure(Reason.OTHER, 0, "kube-system has no UID");
    }
    return new ClusterIdentity(uid.substring(0, SiteIds.LENGTH), user);
  }

  private static Optional<String> withoutReview(Throwable thrown) {
    KubernetesFailure failure = ApiResponses.ofThrown(thrown);
    if (failure.reason() == Reason.UNREACHABLE) {
      throw failure;
    }
    return Optional.empty();
  }
}
