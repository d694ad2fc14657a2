package io.siterecovery.operator;

import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static java.net.HttpURLConnection.HTTP_FORBIDDEN;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import io.fabric8.kubernetes.client.informers.cache.ReducedStateItemStore;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.operator.core.ClusterPolicy;
import io.siterecovery.operator.core.ClusterStep;
import io.siterecovery.operator.core.Placement;
import io.siterecovery.operator.core.ReplicaStatus;
import io.siterecovery.operator.core.Volume;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The unprivileged half of the operator, one for each cluster. It gives each DRBDVolume its PVCs, a
 * holder pod, a node and a port.
 */
public final class Controller implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Controller.class);
  private static final String BY_UID = "uid";
  private static final String BY_BACKING = "backing";
  private static final int INVALID = 422;

  /** More than any volume needs at once. The rest follows after the other volumes' turns. */
  private static final int MAX_STEPS = 12;

  /** Nodes are large, so they are neither read at once nor cached. */
  private static final long NODES_PER_PAGE = 50;

  private final Map<String, String> nodes = new ConcurrentHashMap<>();
  private final KubernetesClient client;
  private final ClusterPolicy policy;
  private final Volumes volumes;
  private final Reconciler reconciler;
  private final SharedIndexInformer<GenericKubernetesResource> known;

  private Controller(KubernetesClient client, ClusterPolicy policy, Duration interval) {
    this.client = client;
    this.policy = policy;
    this.volumes = new Volumes(client);
    this.reconciler = new Reconciler("drbd-controller", interval, this::reconcile);
    this.known =
        reconciler.watch(volumes.informer(), v -> Optional.of(Cache.metaNamespaceKeyFunc(v)));
  }

  /**
   * Acts until closed.
   *
   * @param interval between two looks at a volume that waits
   */
  public static Controller start(KubernetesClient client, ClusterPolicy policy, Duration interval) {
    Controller controller = new Controller(client, policy, interval);
    controller.watch();
    return controller;
  }

  private void watch() {
    known.addIndexers(
        Map.of(
            BY_UID,
            volume -> List.of(volume.getMetadata().getUid()),
            BY_BACKING,
            volume ->
                List.of(
                    volume.getMetadata().getNamespace()
                        + "/"
                        + volume.<String>get("status", "backingPVC"))));
    reconciler.watch(
        client.pods().inAnyNamespace().withLabel(Placement.RESOURCE).runnableInformer(0),
        this::ownerOf);
    reconciler.watch(
        client
            .persistentVolumeClaims()
            .inAnyNamespace()
            .withLabel(Placement.RESOURCE)
            .runnableInformer(0),
        this::ownerOf);
    // A backing PVC can get an owner at any time.
    reconciler.watchAll(
        client
            .persistentVolumeClaims()
            .inAnyNamespace()
            .withLabel(ApiGroups.PROTECTED_VM)
            .runnableInformer(0),
        claim -> keysBy(BY_BACKING, Cache.metaNamespaceKeyFunc(claim)));
    reconciler.watch(
        client.persistentVolumes().withLabel(Placement.RESOURCE).runnableInformer(0),
        this::ownerOf);
    reconciler.watch(
        client
            .policy()
            .v1()
            .podDisruptionBudget()
            .inAnyNamespace()
            .withLabel(Placement.RESOURCE)
            .runnableInformer(0),
        this::ownerOf);
    reconciler.watchAll(
        client
            .nodes()
            .withLimit(NODES_PER_PAGE)
            .runnableInformer(0)
            .itemStore(
                new ReducedStateItemStore<>(
                    ReducedStateItemStore.NAME_KEY_STATE,
                    Node.class,
                    client.getKubernetesSerialization())),
        this::affectedBy);
    reconciler.start();
  }

  /** KubeVirt writes to each Node every minute, which concerns no volume. */
  private List<String> affectedBy(Node node) {
    String name = node.getMetadata().getName();
    String state = ClusterPolicy.relevant(node);
    return state.equals(nodes.put(name, state))
        ? List.of()
        : known.getStore().list().stream()
            .filter(volume -> name.equals(volume.get("status", "nodeName")))
            .map(Cache::metaNamespaceKeyFunc)
            .toList();
  }

  private Optional<String> ownerOf(HasMetadata object) {
    String uid = object.getMetadata().getAnnotations().getOrDefault(Placement.VOLUME_UID, "");
    return keysBy(BY_UID, uid).stream().findFirst();
  }

  private List<String> keysBy(String index, String value) {
    return known.getIndexer().byIndex(index, value).stream()
        .map(Cache::metaNamespaceKeyFunc)
        .toList();
  }

  private boolean reconcile(String key) {
    String[] name = key.split("/", 2);
    for (int i = 0; i < MAX_STEPS; i++) {
      Optional<Volume> volume = volumes.get(name[0], name[1]);
      if (volume.isEmpty()) {
        return false;
      }
      ClusterStep step = policy.next(volume.get(), new ApiObjects(client, name[0]));
      try {
        if (!perform(volume.get(), step)) {
          return !(step instanceof ClusterStep.Done);
        }
      } catch (KubernetesClientException e) {
        if (isRefusal(e) && volume.get().status().nodeName() == null) {
          report(volume.get(), "Failed", e.getStatus().getMessage());
          return true;
        }
        if (e.getCode() != HTTP_CONFLICT && e.getCode() != HTTP_NOT_FOUND) {
          throw e;
        }
      }
    }
    return true;
  }

  /** Returns whether another step may follow at once. */
  private boolean perform(Volume volume, ClusterStep step) {
    switch (step) {
      case ClusterStep.Create(HasMetadata object) ->
          log("object created", client.resource(object).create());
      case ClusterStep.Update(HasMetadata object) -> client.resource(object).update();
      case ClusterStep.Delete(HasMetadata object) -> {
        client
            .resource(object)
            .lockResourceVersion(object.getMetadata().getResourceVersion())
            .delete();
        log("object deleted", object);
      }
      case ClusterStep.SetFinalizer(boolean present) -> volumes.setFinalizer(volume, present);
      case ClusterStep.Report(String phase, String message) -> {
        report(volume, phase, message);
        return false;
      }
      case ClusterStep.Withdraw(String message, HasMetadata frontend) -> {
        report(volume, "Pending", message);
        client.resource(frontend).update();
      }
      case ClusterStep.Wait _, ClusterStep.Done _ -> {
        return false;
      }
    }
    return true;
  }

  private void report(Volume volume, String phase, String message) {
    volumes.report(volume, ReplicaStatus.unplaced(volume, phase, message));
  }

  /** As by a quota or an admission policy, which the user has to know about. */
  private static boolean isRefusal(KubernetesClientException e) {
    return (e.getCode() == HTTP_FORBIDDEN || e.getCode() == INVALID) && e.getStatus() != null;
  }

  private static void log(String what, HasMetadata object) {
    log.atInfo()
        .addKeyValue("kind", object.getKind())
        .addKeyValue("name", Cache.metaNamespaceKeyFunc(object))
        .log(what);
  }

  ReconcileFailures failures() {
    return reconciler.failures();
  }

  @Override
  public void close() {
    reconciler.close();
  }
}
