package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Simulates CDI's volume populators. The PVC of a DataVolume stays {@code Pending} while a
 * temporary PVC gets a volume and its data. That volume is then bound to the DataVolume's PVC, and
 * the temporary one is deleted. No pod runs, and the disk stays blank.
 */
final class CdiPlayer implements AutoCloseable {

  private static final String CDI = DataVolumes.GROUP + "/";
  private static final String POD_REASON = CDI + "storage.condition.running.reason";

  /** The names that CDI uses for each kind of source. */
  private enum Source {
    IMPORT("VolumeImportSource", "prime-", "ImportInProgress"),
    UPLOAD("VolumeUploadSource", "prime-", "UploadReady"),
    CLONE("VolumeCloneSource", "tmp-pvc-", "CloneInProgress");

    final String kind;
    final String temporaryPrefix;
    final String phase;

    Source(String kind, String temporaryPrefix, String phase) {
      this.kind = kind;
      this.temporaryPrefix = temporaryPrefix;
      this.phase = phase;
    }

    static Source of(JsonNode dataVolume) {
      JsonNode spec = dataVolume.path("spec");
      JsonNode source = spec.path("source");
      if (source.has("pvc") || source.has("snapshot") || spec.has("sourceRef")) {
        return CLONE;
      }
      return source.has("upload") ? UPLOAD : IMPORT;
    }
  }

  private final ClusterApi api;
  private final ClusterView view;
  private final DrbdWorld drbd;
  private final VolumeBinder binder;
  private final List<String> machines;
  private final WorkQueue queue;
  private final InformerCache<GenericKubernetesResource> dataVolumes;

  CdiPlayer(
      ClusterApi api,
      ClusterView view,
      DrbdWorld drbd,
      List<String> machines,
      ScheduledExecutorService timer) {
    this.api = api;
    this.view = view;
    this.drbd = drbd;
    this.binder = new VolumeBinder(api, view);
    this.machines = machines;
    queue = new WorkQueue("datavolumes", 2, timer, this::reconcile);
    dataVolumes =
        new InformerCache<>(
            () ->
                api.client()
                    .genericKubernetesResources(DataVolumes.CONTEXT)
                    .inAnyNamespace()
                    .runnableInformer(0),
            one -> queue.add(one.getMetadata().getNamespace() + "/" + one.getMetadata().getName()));
  }

  /** Call it once the view is complete. */
  void start() {
    var _ = dataVolumes.start().thenRun(queue::open);
  }

  void restart() {
    dataVolumes.restart();
  }

  @Override
  public void close() {
    queue.close();
    dataVolumes.close();
  }

  private boolean reconcile(String key) throws IOException, InterruptedException {
    VmKey id = VmKey.parse(key);
    Optional<GenericKubernetesResource> found = dataVolumes.get(id.namespace(), id.name());
    if (found.isEmpty()) {
      return true;
    }
    JsonNode dataVolume = ResourceJson.mapper().valueToTree(found.get());
    PersistentVolumeClaim target = view.claims.get(id.namespace(), id.name()).orElse(null);
    if (target == null) {
      create(id.namespace(), claimOf(dataVolume));
      return false;
    }
    String temporary = Source.of(dataVolume).temporaryPrefix + target.getMetadata().getUid();
    Optional<PersistentVolumeClaim> prime = view.claims.get(id.namespace(), temporary);
    Optional<Disk> populated = binder.volumeFor(target).map(volume -> new Disk(target, volume));
    if (populated.isPresent()) {
      return (VolumeBinder.isBound(populated.get()) || binder.bind(populated.get()))
          && report(dataVolume, "Succeeded")
          && (prime.isEmpty() || delete(prime.get()));
    }
    Optional<String> node = nodeFor(target);
    if (node.isEmpty()) {
      report(dataVolume, "PendingPopulation");
    } else if (prime.isEmpty()) {
      create(id.namespace(), temporaryClaim(temporary, target));
    } else {
      populate(dataVolume, target, prime.get(), node.get());
    }
    return false;
  }

  /** Empty while the PVC waits for its first consumer. */
  private Optional<String> nodeFor(PersistentVolumeClaim target)
      throws IOException, InterruptedException {
    Map<String, String> annotations = target.getMetadata().getAnnotations();
    if (annotations.containsKey(DataVolumes.SELECTED_NODE)) {
      return Optional.ofNullable(annotations.get(DataVolumes.SELECTED_NODE));
    }
    Response storageClass =
        ClusterApi.await(
            api.get(
                "/apis/storage.k8s.io/v1/storageclasses/"
                    + target.getSpec().getStorageClassName()));
    boolean isImmediate =
        annotations.containsKey(CDI + "storage.bind.immediate.requested")
            || ResourceJson.mapper()
                .readTree(storageClass.body())
                .path("volumeBindingMode")
                .asText()
                .equals("Immediate");
    return machines.stream().filter(drbd::hasModule).findFirst().filter(_ -> isImmediate);
  }

  private void populate(
      JsonNode dataVolume, PersistentVolumeClaim target, PersistentVolumeClaim prime, String node)
      throws IOException, InterruptedException {
    Optional<PersistentVolume> volume = binder.volumeFor(prime);
    if (volume.isEmpty()) {
      new Provisioner(api, view, drbd).provision(prime, node);
      return;
    }
    Disk disk = new Disk(prime, volume.get());
    Optional<String> resource = Disk.drbd(disk.volume()).map(Disk.DrbdVolume::resource);
    if (!(VolumeBinder.isBound(disk) || binder.bind(disk))
        || resource.flatMap(name -> drbd.open(node, name, 0)).isPresent()) {
      return;
    }
    String wanted =
        dataVolume.at("/metadata/annotations").path(WorkloadPlayers.POPULATION).asText();
    String reason =
        wanted.isEmpty() ? "Completed" : wanted.equals("failing") ? "Error" : "Pod is running";
    if (DataVolumes.annotate(api, view, target, POD_REASON, reason)
        && report(dataVolume, Source.of(dataVolume).phase)
        && wanted.isEmpty()) {
      resource.ifPresent(name -> drbd.close(node, name, 0));
      rebind(disk.volume(), target);
    }
  }

  private void rebind(PersistentVolume volume, PersistentVolumeClaim target)
      throws IOException, InterruptedException {
    var claimRef =
        Map.of("name", target.getMetadata().getName(), "uid", target.getMetadata().getUid());
    Response response =
        ClusterApi.await(
            api.merge(
                "/api/v1/persistentvolumes/" + volume.getMetadata().getName(),
                Map.of("spec", Map.of("claimRef", claimRef))));
    if (response.ok()) {
      view.volumes.wrote(api.read(response, PersistentVolume.class));
    }
  }

  /** The defaults are those of CDI's storage profile for LINSTOR. */
  private static ObjectNode claimOf(JsonNode dataVolume) {
    String name = dataVolume.at("/metadata/name").asText();
    ObjectNode claim = ownedClaim(name, dataVolume);
    dataVolume.at("/metadata/labels").forEachEntry(claim.withObject("/metadata/labels")::set);
    ObjectNode annotations = claim.withObject("/metadata/annotations");
    dataVolume.at("/metadata/annotations").forEachEntry(annotations::set);
    annotations.remove(WorkloadPlayers.POPULATION);
    annotations
        .put(CDI + "storage.contentType", "kubevirt")
        .put(CDI + "storage.usePopulator", "true");
    ObjectNode spec = claim.putObject("spec").put("volumeMode", "Block");
    spec.putArray("accessModes").add("ReadWriteMany");
    dataVolume.at("/spec/storage").forEachEntry(spec::set);
    dataVolume.at("/spec/pvc").forEachEntry(spec::set);
    spec.putObject("dataSourceRef")
        .put("apiGroup", DataVolumes.GROUP)
        .put("kind", Source.of(dataVolume).kind)
        .put("name", "volume-source-" + dataVolume.at("/metadata/uid").asText());
    return claim;
  }

  private static ObjectNode temporaryClaim(String name, PersistentVolumeClaim target) {
    JsonNode owner = ResourceJson.mapper().valueToTree(target);
    ObjectNode claim = ownedClaim(name, owner);
    claim.set(
        "spec",
        owner
            .withObject("/spec")
            .retain("accessModes", "resources", "storageClassName", "volumeMode"));
    return claim;
  }

  private static ObjectNode ownedClaim(String name, JsonNode owner) {
    ObjectNode claim =
        ResourceJson.mapper()
            .createObjectNode()
            .put("apiVersion", "v1")
            .put("kind", "PersistentVolumeClaim");
    ObjectNode metadata = claim.putObject("metadata").put("name", name);
    metadata.putObject("labels").put("app", "containerized-data-importer");
    metadata
        .putArray("ownerReferences")
        .addObject()
        .put("apiVersion", owner.path("apiVersion").asText())
        .put("kind", owner.path("kind").asText())
        .put("name", owner.at("/metadata/name").asText())
        .put("uid", owner.at("/metadata/uid").asText())
        .put("controller", true);
    return claim;
  }

  private void create(String namespace, ObjectNode claim) throws IOException, InterruptedException {
    Response response =
        ClusterApi.await(
            api.create("/api/v1/namespaces/%s/persistentvolumeclaims".formatted(namespace), claim));
    if (response.ok()) {
      view.claims.wrote(api.read(response, PersistentVolumeClaim.class));
    }
  }

  private boolean delete(PersistentVolumeClaim claim) throws IOException, InterruptedException {
    Response response =
        ClusterApi.await(api.delete(DataVolumes.path(claim), claim.getMetadata().getUid()));
    return response.ok() || response.missing();
  }

  private boolean report(JsonNode dataVolume, String phase)
      throws IOException, InterruptedException {
    if (dataVolume.at("/status/phase").asText().equals(phase)) {
      return true;
    }
    String path =
        "%s/%s/status"
            .formatted(
                DataVolumes.collection(dataVolume.at("/metadata/namespace").asText()),
                dataVolume.at("/metadata/name").asText());
    var ready = Map.of("type", "Ready", "status", phase.equals("Succeeded") ? "True" : "False");
    return ClusterApi.await(
            api.merge(path, Map.of("status", Map.of("phase", phase, "conditions", List.of(ready)))))
        .ok();
  }
}
