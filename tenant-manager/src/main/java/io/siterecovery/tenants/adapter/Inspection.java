package io.siterecovery.tenants.adapter;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FencePolicy;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.AddressRules;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import io.siterecovery.tenants.core.InspectionResult;
import io.siterecovery.tenants.core.RequiredPermission;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.UnknownHostException;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * Gathers the input of the preflight checks from one workload cluster, over a new connection each
 * time. Blocks, so call it on a virtual-thread context.
 *
 * @param needed permissions that the control plane requires on the cluster
 */
public record Inspection(
    Vertx vertx, Duration deadline, List<RequiredPermission> needed, Clock clock) {

  private static final String ADMISSION = "admissionregistration.k8s.io";
  private static final Selector AGENT_PODS = Selector.labels("app.kubernetes.io/name=drbd-agent");
  private static final String AUTHORIZATION = "/apis/authorization.k8s.io/v1/";
  private static final String SELF_REVIEW = "/apis/authentication.k8s.io/v1/selfsubjectreviews";

  /**
   * Inspects a cluster.
   *
   * @param text a kubeconfig as the user sent it
   */
  public InspectionResult of(String name, SecretText text, AddressRules addresses) {
    Kubeconfig kubeconfig;
    try {
      kubeconfig = KubeconfigReader.read(text.bytes());
    } catch (Kubeconfig.Refused e) {
      return new InspectionResult.Rejected(String.valueOf(e.getMessage()));
    }
    try (KubernetesCluster cluster = connect(name, kubeconfig, addresses)) {
      return inspect(cluster);
    } catch (AddressRules.Forbidden e) {
      return new InspectionResult.Rejected(String.valueOf(e.getMessage()));
    } catch (KubernetesFailure e) {
      return new InspectionResult.Unreachable(described(e));
    }
  }

  /** Why a kubeconfig is rejected; empty if it is acceptable. Does not connect to the cluster. */
  public Optional<String> refusal(SecretText text, AddressRules addresses) {
    return onWorkerThread(() -> refused(text, addresses));
  }

  private static Optional<String> refused(SecretText text, AddressRules addresses) {
    try {
      addresses.check(KubeconfigReader.read(text.bytes()).server());
      return Optional.empty();
    } catch (UnknownHostException later) {
      // The name may become resolvable later. If it does not, the preflight reports it.
      return Optional.empty();
    } catch (Kubeconfig.Refused | AddressRules.Forbidden e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** The UID of the namespace kube-system; empty if it cannot be read now. */
  public Optional<String> uid(String name, SecretText text, AddressRules addresses) {
    try (KubernetesCluster cluster =
        connect(name, KubeconfigReader.read(text.bytes()), addresses)) {
      return Optional.of(uid(cluster));
    } catch (Kubeconfig.Refused | AddressRules.Forbidden | KubernetesFailure e) {
      return Optional.empty();
    }
  }

  /**
   * The admission policies that prevent a deployment's ServiceAccount from fencing VMs. Empty if
   * the ClusterRole is from an older release and cannot list policies.
   */
  public List<String> conflictingPolicies(
      String name,
      SecretText text,
      AddressRules addresses,
      String deployment,
      List<String> namespaces) {
    try (KubernetesCluster cluster =
        connect(name, KubeconfigReader.read(text.bytes()), addresses)) {
      await(cluster.identify());
      String account = cluster.user().orElse("");
      return await(cluster.list(ResourceKind.ADMISSION_POLICY, null, Selector.ALL)).stream()
          .filter(policy ->
              FencePolicy.shutsOut(KubernetesJson.tree(policy), deployment, namespaces, account))
          .map(policy -> policy.getMetadata().getName())
          .toList();
    } catch (Kubeconfig.Refused | AddressRules.Forbidden | KubernetesFailure e) {
      return List.of();
    }
  }

  /**
   * Cleans up a deployment's objects on a site.
   *
   * @return why the cleanup failed; empty if it succeeded
   */
  public Optional<String> cleanUp(
      String name,
      SecretText text,
      AddressRules addresses,
      String deployment,
      List<String> namespaces,
      DeletionEvents deletions) {
    try (KubernetesCluster cluster =
        connect(name, KubeconfigReader.read(text.bytes()), addresses)) {
      new SiteLeftovers(cluster, deployment, namespaces).remove(clock.instant(), deletions);
      return Optional.empty();
    } catch (Kubeconfig.Refused | AddressRules.Forbidden e) {
      return Optional.of(String.valueOf(e.getMessage()));
    } catch (KubernetesFailure e) {
      return Optional.of(e.reason() + ": " + e.message());
    }
  }

  KubernetesCluster connect(String name, Kubeconfig kubeconfig, AddressRules addresses) {
    return onWorkerThread(
        () -> KubernetesCluster.of(vertx, name, kubeconfig, deadline, null, addresses));
  }

  /** Runs a name lookup on a worker thread, because a slow lookup would block other requests. */
  private <T> T onWorkerThread(Callable<T> lookUp) {
    return await(vertx.executeBlocking(lookUp, false));
  }

  private static String uid(KubernetesCluster cluster) {
    return await(cluster.get(ResourceKind.NAMESPACE, "", "kube-system"))
        .map(namespace -> namespace.getMetadata().getUid())
        .orElseThrow(() ->
            new KubernetesFailure(
                KubernetesFailure.Reason.OTHER, 0, "namespace kube-system not found"));
  }

  private InspectionResult inspect(KubernetesCluster cluster) {
    String uid = uid(cluster);
    Future<JsonNode> version = cluster.read("/version");
    Future<JsonNode> groups = cluster.read("/apis");
    Future<Set<String>> ours =
        cluster
            .read("/apis/" + ApiGroups.CANONICAL + "/" + ApiGroups.VERSION)
            .map(response -> resources(response, ApiGroups.CANONICAL))
            .otherwise(Set.of());
    List<Future<Set<String>>> others =
        Stream.of(ADMISSION + "/v1", ADMISSION + "/v1beta1", ResourceKind.DRBD_VOLUME.apiVersion())
            .map(served ->
                cluster
                    .read("/apis/" + served)
                    .map(response -> resources(response, served.split("/", 2)[0]))
                    .otherwise(Set.of()))
            .toList();
    Future<List<JsonNode>> classes =
        LinstorInspection.list(cluster, ResourceKind.STORAGE_CLASS, Selector.ALL)
            .otherwise(List.of());
    Future<List<JsonNode>> agents =
        LinstorInspection.list(cluster, ResourceKind.POD, AGENT_PODS).otherwise(List.of());
    Instant sentAt = clock.instant();
    Future<Optional<Duration>> ahead =
        cluster
            .review(SELF_REVIEW, newReview("authentication.k8s.io", "SelfSubjectReview"))
            .map(response -> ahead(response, sentAt))
            .otherwise(Optional.empty());
    List<RequiredPermission> denied = denied(cluster);
    Set<String> apiGroups = groups(await(groups));
    return new InspectionResult.Reachable(
        uid,
        await(version).path("gitVersion").asText(),
        apiGroups,
        union(await(ours), others),
        denied,
        provisioners(await(classes)),
        await(ahead),
        List.of(),
        nodes(await(agents)),
        LinstorInspection.ofSite(cluster, apiGroups, await(classes)));
  }

  private List<RequiredPermission> denied(KubernetesCluster cluster) {
    List<Future<Boolean>> results = new ArrayList<>();
    for (RequiredPermission right : needed) {
      ObjectNode question = newReview("authorization.k8s.io", "SelfSubjectAccessReview");
      String[] parts = right.resource().split("/", 2);
      ObjectNode attributes =
          question
              .putObject("spec")
              .putObject("resourceAttributes")
              .put("group", right.group())
              .put("resource", parts[0])
              .put("verb", right.verb());
      if (parts.length > 1) {
        attributes.put("subresource", parts[1]);
      }
      if (!right.name().isEmpty()) {
        attributes.put("name", right.name());
      }
      results.add(
          cluster
              .review(AUTHORIZATION + "selfsubjectaccessreviews", question)
              .map(response -> response.at("/status/allowed").asBoolean()));
    }
    List<RequiredPermission> denied = new ArrayList<>();
    for (int i = 0; i < results.size(); i++) {
      if (!await(results.get(i))) {
        denied.add(needed.get(i));
      }
    }
    return denied;
  }

  private static ObjectNode newReview(String group, String kind) {
    return KubernetesJson.mapper()
        .createObjectNode()
        .put("apiVersion", group + "/v1")
        .put("kind", kind);
  }

  private static Optional<Duration> ahead(JsonNode response, Instant sentAt) {
    try {
      Instant theirs = Instant.parse(response.at("/metadata/creationTimestamp").asText());
      return Optional.of(Duration.between(sentAt, theirs));
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }

  private static Set<String> groups(JsonNode list) {
    Set<String> names = new HashSet<>();
    list.path("groups").forEach(group -> names.add(group.path("name").asText()));
    return names;
  }

  private static Set<String> resources(JsonNode list, String group) {
    Set<String> names = new HashSet<>();
    list.path("resources")
        .forEach(resource -> names.add(resource.path("name").asText() + "." + group));
    return names;
  }

  private static Set<String> union(Set<String> some, List<Future<Set<String>>> others) {
    Set<String> all = new HashSet<>(some);
    others.forEach(more -> all.addAll(await(more)));
    return all;
  }

  private static Set<String> nodes(List<JsonNode> pods) {
    Set<String> names = new HashSet<>();
    pods.forEach(pod -> names.add(pod.at("/spec/nodeName").asText()));
    names.remove("");
    return names;
  }

  private static Set<String> provisioners(List<JsonNode> classes) {
    Set<String> names = new HashSet<>();
    classes.forEach(one -> names.add(one.path("provisioner").asText()));
    return names;
  }

  /** Describes a failure without quoting the remote server, whose response tenants must not see. */
  private static String described(KubernetesFailure failure) {
    return switch (failure.reason()) {
      case UNREACHABLE ->
          "the API server is unreachable; check the server address in the kubeconfig and the network path to it";
      case FORBIDDEN ->
          failure.code() == 401
              ? "the API server rejected the credential in the kubeconfig; create a new kubeconfig"
              : "the kubeconfig's user cannot get namespace kube-system; apply rbac-workload.yaml";
      default ->
          "the server in the kubeconfig is not a Kubernetes API server, or returned an unexpected response; check its address";
    };
  }
}
