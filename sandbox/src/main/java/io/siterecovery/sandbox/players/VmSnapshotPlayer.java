package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.sandbox.kubernetes.api.ProxiedService;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Simulates KubeVirt's snapshot controller, with the CSI snapshot controller and LINSTOR's CSI
 * driver behind it. As in KubeVirt, the VM is locked and its guest frozen meanwhile, the disks are
 * taken one after another, and a disk without a VolumeSnapshotClass is left out of a snapshot that
 * still succeeds. The snapshot of a consistency group fails, and stays in LINSTOR. Nothing begins
 * while one of the VM's PVCs is not bound. It creates no VolumeSnapshots, and does not repeat a
 * call that LINSTOR has refused.
 */
final class VmSnapshotPlayer implements AutoCloseable {

  private static final String FINALIZER = "snapshot.kubevirt.io/vmsnapshot-protection";
  private static final String API = "/apis/snapshot.kubevirt.io/v1beta1/namespaces/";
  private static final String CLASSES = "/apis/snapshot.storage.k8s.io/v1/volumesnapshotclasses";

  private static final String CONTENT = "vmsnapshot-content-";

  private record Saved(String volume, String resource) {}

  /**
   * @param indications the state of the guest
   * @param error completes with LINSTOR's refusal, or empty
   */
  private record Attempt(
      List<Saved> disks,
      List<String> excluded,
      List<String> indications,
      CompletableFuture<String> error) {}

  private final ClusterApi api;
  private final ClusterView view;
  private final LinstorRest linstor;
  private final WorkQueue queue;
  private final InformerCache<GenericKubernetesResource> snapshots;
  private final Map<String, Attempt> attempts = new ConcurrentHashMap<>();

  VmSnapshotPlayer(
      ClusterApi api, ClusterView view, LinstorRest linstor, ScheduledExecutorService timer) {
    this.api = api;
    this.view = view;
    this.linstor = linstor;
    queue = new WorkQueue("snapshots", 4, timer, this::reconcile);
    snapshots =
        new InformerCache<>(
            () ->
                api.client()
                    .genericKubernetesResources(KubeVirt.SNAPSHOT)
                    .inAnyNamespace()
                    .runnableInformer(0),
            one -> queue.add(one.getMetadata().getNamespace() + "/" + one.getMetadata().getName()));
    var _ = snapshots.start().thenRun(queue::open);
  }

  /** What a platform team installs for LINSTOR's snapshots. */
  static void install(ClusterApi api) throws IOException, InterruptedException {
    KubeVirtCrds.installSnapshots(api);
    ClusterApi.await(
        api.create(
            CLASSES,
            object(ResourceKind.VOLUME_SNAPSHOT_CLASS, "linstor-csi-snapshot-class")
                .put("driver", Disk.LINSTOR)
                .put("deletionPolicy", "Delete")));
    ClusterApi.await(
        api.create(
            "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases",
            object(ResourceKind.LEASE, "snapshot-controller-leader")));
  }

  void restart() {
    snapshots.restart();
  }

  @Override
  public void close() {
    queue.close();
    snapshots.close();
  }

  private boolean reconcile(String key) throws IOException, InterruptedException {
    VmKey id = VmKey.parse(key);
    String path = API + id.namespace() + "/virtualmachinesnapshots/" + id.name();
    JsonNode snapshot = read(path);
    if (snapshot.isMissingNode()) {
      return true;
    }
    String uid = snapshot.at("/metadata/uid").asText();
    String vmPath = KubeVirt.vmPath(id.namespace(), snapshot.at("/spec/source/name").asText());
    JsonNode vm = read(vmPath);
    String lock = vm.at("/status/snapshotInProgress").asText();
    boolean isDeleting = snapshot.path("metadata").has("deletionTimestamp");
    String phase = snapshot.at("/status/phase").asText();
    if (isDeleting || phase.equals("Succeeded") || phase.equals("Failed")) {
      if (lock.equals(id.name())) {
        freeze(vm, false);
        report(vmPath, Collections.singletonMap("snapshotInProgress", null));
      }
      if (isDeleting || phase.equals("Failed")) {
        discard(uid);
      }
      if (isDeleting) {
        finalizers(path, List.of());
      }
      return true;
    }
    if (phase.isEmpty()) {
      finalizers(path, List.of(FINALIZER));
      report(path, Map.of("phase", "InProgress", "readyToUse", false));
      return true;
    }
    if (isPastDeadline(snapshot)) {
      report(path, Map.of("phase", "Failed"));
      return true;
    }
    if (vm.isMissingNode() || (!lock.isEmpty() && !lock.equals(id.name()))) {
      return false;
    }
    if (!attempts.containsKey(uid)) {
      if (!hasBoundVolumes(vm)) {
        return false;
      }
      report(vmPath, Map.of("snapshotInProgress", id.name()));
      freeze(vm, true);
      attempts.put(uid, begin(snapshot, vm));
      report(path, Map.of("virtualMachineSnapshotContentName", CONTENT + uid));
    }
    return finish(path, Objects.requireNonNull(attempts.get(uid)));
  }

  private boolean hasBoundVolumes(JsonNode vm) {
    return vm.at("/spec/template/spec/volumes")
        .valueStream()
        .map(DefinitionCopy::claimOf)
        .filter(claim -> !claim.isEmpty())
        .allMatch(claim ->
            view.claims
                .get(vm.at("/metadata/namespace").asText(), claim)
                .filter(pvc -> pvc.getMetadata().getDeletionTimestamp() == null)
                .filter(
                    pvc -> pvc.getStatus() != null && "Bound".equals(pvc.getStatus().getPhase()))
                .isPresent());
  }

  private static List<String> indications(GenericKubernetesResource vmi) {
    if (!KubeVirt.has(vmi, "AgentConnected")) {
      return List.of("NoGuestAgent", "Online");
    }
    return vmi.getMetadata().getAnnotations().containsKey(WorkloadPlayers.THAWS_EARLY)
        ? List.of("GuestAgent", "Online", "QuiesceTimeout")
        : List.of("GuestAgent", "Online");
  }

  /** Only a guest with an agent is frozen. */
  private void freeze(JsonNode vm, boolean isFrozen) throws IOException, InterruptedException {
    String namespace = vm.at("/metadata/namespace").asText();
    String name = vm.at("/metadata/name").asText();
    if (view.vmis
        .get(namespace, name)
        .filter(vmi -> KubeVirt.has(vmi, "AgentConnected"))
        .isPresent()) {
      var status = Collections.singletonMap("fsFreezeStatus", isFrozen ? "frozen" : null);
      ok(ClusterApi.await(api.merge(KubeVirt.vmiPath(namespace, name), Map.of("status", status))));
    }
  }

  private Attempt begin(JsonNode snapshot, JsonNode vm) throws IOException, InterruptedException {
    String namespace = vm.at("/metadata/namespace").asText();
    String uid = snapshot.at("/metadata/uid").asText();
    boolean hasClass =
        read(CLASSES).path("items").findValuesAsText("driver").contains(Disk.LINSTOR);
    List<Saved> disks = new ArrayList<>();
    List<String> excluded = new ArrayList<>();
    ObjectNode content = object(ResourceKind.VM_SNAPSHOT_CONTENT, CONTENT + uid);
    content.withObject("/spec/source/virtualMachine/metadata").set("name", vm.at("/metadata/name"));
    content
        .withArray("/metadata/ownerReferences")
        .addObject()
        .put("apiVersion", ResourceKind.VM_SNAPSHOT.apiVersion())
        .put("kind", ResourceKind.VM_SNAPSHOT.kind())
        .put("name", snapshot.at("/metadata/name").asText())
        .put("uid", uid);
    for (JsonNode volume : vm.at("/spec/template/spec/volumes")) {
      String name = volume.path("name").asText();
      Optional<PersistentVolume> pv =
          view.claims
              .get(namespace, DefinitionCopy.claimOf(volume))
              .map(claim -> claim.getSpec().getVolumeName())
              .flatMap(bound -> view.volumes.get(null, bound))
              .filter(found -> hasClass && found.getSpec().getCsi() != null)
              .filter(found -> Disk.LINSTOR.equals(found.getSpec().getCsi().getDriver()));
      if (pv.isEmpty()) {
        excluded.add(name);
        continue;
      }
      disks.add(new Saved(name, Disk.drbd(pv.get()).orElseThrow().resource()));
      content
          .withArray("/spec/volumeBackups")
          .addObject()
          .put("volumeName", name)
          .withObject("/persistentVolumeClaim/spec")
          .put("volumeName", pv.get().getMetadata().getName());
    }
    ClusterApi.await(api.create(API + namespace + "/virtualmachinesnapshotcontents", content));
    return new Attempt(
        disks,
        excluded,
        view.vmis
            .get(namespace, vm.at("/metadata/name").asText())
            .map(VmSnapshotPlayer::indications)
            .orElse(List.of()),
        CompletableFuture.supplyAsync(() -> take(uid, disks), Thread::startVirtualThread));
  }

  private String take(String uid, List<Saved> disks) {
    for (Saved disk : disks) {
      ProxiedService.Response response = linstor.takeSnapshot(disk.resource(), "snapshot-" + uid);
      if (linstor.hasSeveralVolumes(disk.resource())) {
        return "expected one snapshot of the volume " + disk.resource();
      }
      if (response.code() != 201) {
        return "failed to take snapshot of the volume "
            + disk.resource()
            + ": HTTP "
            + response.code();
      }
    }
    return "";
  }

  private boolean finish(String path, Attempt attempt) throws IOException, InterruptedException {
    if (!attempt.error().isDone()) {
      return false;
    }
    String error = attempt.error().join();
    report(
        path,
        error.isEmpty()
            ? Map.of(
                "phase",
                "Succeeded",
                "readyToUse",
                true,
                "creationTime",
                Instant.now().truncatedTo(ChronoUnit.SECONDS).toString(),
                "indications",
                attempt.indications(),
                "snapshotVolumes",
                Map.of(
                    "includedVolumes", attempt.disks().stream().map(Saved::volume).toList(),
                    "excludedVolumes", attempt.excluded()))
            : Map.of("error", Map.of("message", error)));
    return error.isEmpty();
  }

  /**
   * The VM is unlocked at once, while the CSI driver has to finish its call first. It never learns
   * the handle of an interrupted snapshot, so that one stays.
   */
  private void discard(String uid) {
    Attempt attempt = attempts.remove(uid);
    if (attempt != null) {
      var _ =
          attempt
              .error()
              .thenRun(() ->
                  attempt.disks().stream()
                      .map(Saved::resource)
                      .filter(resource -> !linstor.hasSeveralVolumes(resource))
                      .filter(resource -> !linstor.isInterrupted(resource, "snapshot-" + uid))
                      .forEach(resource -> linstor.deleteSnapshot(resource, "snapshot-" + uid)));
    }
  }

  private static boolean isPastDeadline(JsonNode snapshot) {
    return Instant.parse(snapshot.at("/metadata/creationTimestamp").asText())
        .plus(Duration.parse("PT" + snapshot.at("/spec/failureDeadline").asText("5m")))
        .isBefore(Instant.now());
  }

  private JsonNode read(String path) throws IOException, InterruptedException {
    Response response = ClusterApi.await(api.get(path));
    return response.missing()
        ? MissingNode.getInstance()
        : ResourceJson.mapper().readTree(ok(response).body());
  }

  private void report(String path, Map<String, ?> status) throws IOException, InterruptedException {
    ok(ClusterApi.await(api.merge(path + "/status", Map.of("status", status))));
  }

  private void finalizers(String path, List<String> all) throws IOException, InterruptedException {
    ok(ClusterApi.await(api.merge(path, Map.of("metadata", Map.of("finalizers", all)))));
  }

  private static Response ok(Response response) throws IOException {
    if (!response.ok()) {
      throw new IOException(response.message());
    }
    return response;
  }

  private static ObjectNode object(ResourceKind kind, String name) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object
        .put("apiVersion", kind.apiVersion())
        .put("kind", kind.kind())
        .putObject("metadata")
        .put("name", name);
    return object;
  }
}
