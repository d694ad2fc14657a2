package io.siterecovery.sandbox.quickstart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.KubernetesCluster;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.platform.ObjectName;
import io.siterecovery.platform.Selector;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A client of one cluster with the permissions of its administrator. Calls block. */
final class SiteApi implements AutoCloseable {

  /** Long enough for a machine that starts three clusters at once. */
  private static final Duration DEADLINE = Duration.ofMinutes(1);

  /** Time limit for the start of a server. */
  private static final Duration START = Duration.ofMinutes(1);

  private static final Duration RETRY = Duration.ofMillis(200);

  private final Role role;
  private final Path kubeconfig;
  private final Kubeconfig access;
  private final KubernetesCluster cluster;
  private final String uid;

  private SiteApi(
      Role role, Path kubeconfig, Kubeconfig access, KubernetesCluster cluster, String uid) {
    this.access = access;
    this.role = role;
    this.kubeconfig = kubeconfig;
    this.cluster = cluster;
    this.uid = uid;
  }

  /** Connects to a cluster and waits until its API server responds. */
  static SiteApi connect(Vertx vertx, Role role, Path kubeconfig) {
    try {
      Kubeconfig read = KubeconfigReader.read(Files.readAllBytes(kubeconfig));
      KubernetesCluster cluster = KubernetesCluster.of(vertx, role.cluster(), read, DEADLINE, null);
      return new SiteApi(role, kubeconfig, read, cluster, uid(cluster));
    } catch (IOException | Kubeconfig.Refused e) {
      throw new QuickstartFailure(kubeconfig + ": " + e.getMessage(), e);
    } catch (KubernetesFailure e) {
      throw new QuickstartFailure(
          "%s (%s) is unreachable: %s".formatted(role.cluster(), kubeconfig, e.message()), e);
    }
  }

  private static String uid(KubernetesCluster cluster) {
    long end = System.nanoTime() + START.toNanos();
    while (true) {
      try {
        return await(cluster.get(ResourceKind.NAMESPACE, "", "kube-system"))
            .orElseThrow(
                () -> new QuickstartFailure(cluster.name() + " has no kube-system namespace"))
            .getMetadata()
            .getUid();
      } catch (KubernetesFailure e) {
        if (e.reason() != Reason.UNREACHABLE || System.nanoTime() > end) {
          throw e;
        }
        new CompletableFuture<@Nullable Void>()
            .completeOnTimeout(null, RETRY.toMillis(), TimeUnit.MILLISECONDS)
            .join();
      }
    }
  }

  Role role() {
    return role;
  }

  Path kubeconfig() {
    return kubeconfig;
  }

  /** The content of the kubeconfig. */
  Kubeconfig access() {
    return access;
  }

  KubernetesCluster cluster() {
    return cluster;
  }

  /** UID of the namespace kube-system, which identifies a physical cluster. */
  String uid() {
    return uid;
  }

  String siteId() {
    return uid.substring(0, 12);
  }

  /** Creates an object, or sets the same fields in an existing one. Returns the stored object. */
  JsonNode ensure(ResourceKind kind, ObjectNode object) {
    try {
      return KubernetesJson.tree(await(cluster.create(kind, KubernetesJson.object(object))));
    } catch (KubernetesFailure e) {
      if (e.reason() != Reason.ALREADY_EXISTS) {
        throw new QuickstartFailure(
            "%s rejected %s %s: %s"
                .formatted(
                    role.cluster(), kind.kind(), object.at("/metadata/name").asText(), e.message()),
            e);
      }
      return merge(kind, object);
    }
  }

  Optional<JsonNode> find(ResourceKind kind, String namespace, String name) {
    return await(cluster.get(kind, namespace, name)).map(KubernetesJson::tree);
  }

  /** Merges the given fields into an object that exists. */
  JsonNode merge(ResourceKind kind, ObjectNode patch) {
    return KubernetesJson.tree(
        await(
            cluster.mergePatch(
                kind,
                patch.at("/metadata/namespace").asText(""),
                patch.at("/metadata/name").asText(),
                patch)));
  }

  /** Names of the objects that match a selector; none if the cluster does not serve the kind. */
  List<ObjectName> names(ResourceKind kind, Selector selector) {
    try {
      return await(cluster.list(kind, null, selector)).stream().map(ObjectName::of).toList();
    } catch (KubernetesFailure e) {
      if (e.reason() == Reason.NOT_FOUND) {
        return List.of();
      }
      throw e;
    }
  }

  void deleteAll(ResourceKind kind, Selector selector) {
    names(kind, selector).forEach(found -> delete(kind, found));
  }

  /** Deletes an object whose finalizers have no controller any more. */
  void delete(ResourceKind kind, ObjectName object) {
    ObjectNode patch = KubernetesJson.mapper().createObjectNode();
    patch.putObject("metadata").putNull("finalizers");
    try {
      await(cluster.mergePatch(kind, object.namespace(), object.name(), patch));
      await(cluster.delete(kind, object.namespace(), object.name(), null));
    } catch (KubernetesFailure e) {
      if (e.reason() != Reason.NOT_FOUND) {
        throw e;
      }
    }
  }

  @Override
  public void close() {
    cluster.close();
  }

  private static <T> T await(Future<T> future) {
    try {
      return future.toCompletionStage().toCompletableFuture().join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof KubernetesFailure failure ? failure : e;
    }
  }
}
