package io.siterecovery.sandbox.players;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.sandbox.players.ClusterApi.Response;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Simulates VolumeGroupSnapshots of linstor-csi: one LINSTOR snapshot for each resource that the
 * selected PVCs are volumes of. It creates no VolumeSnapshots for the members.
 */
final class GroupSnapshotPlayer implements AutoCloseable {

  private static final String API = "/apis/" + ResourceKind.VOLUME_GROUP_SNAPSHOT.apiVersion();

  private record Taken(String name, List<String> resources) {}

  private final ClusterApi api;
  private final ClusterView view;
  private final LinstorRest linstor;
  private final WorkQueue queue;
  private final InformerCache<GenericKubernetesResource> snapshots;
  private final Map<String, Taken> taken = new ConcurrentHashMap<>();

  GroupSnapshotPlayer(
      ClusterApi api, ClusterView view, LinstorRest linstor, ScheduledExecutorService timer) {
    this.api = api;
    this.view = view;
    this.linstor = linstor;
    queue = new WorkQueue("group-snapshots", 1, timer, this::reconcile);
    snapshots =
        new InformerCache<>(
            () ->
                api.client()
                    .genericKubernetesResources(
                        KubeVirt.namespaced(ResourceKind.VOLUME_GROUP_SNAPSHOT))
                    .inAnyNamespace()
                    .runnableInformer(0),
            one -> queue.add(one.getMetadata().getNamespace() + "/" + one.getMetadata().getName()));
    var _ = snapshots.start().thenRun(queue::open);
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
    String path =
        "%s/namespaces/%s/volumegroupsnapshots/%s".formatted(API, id.namespace(), id.name());
    Response found = ClusterApi.await(api.get(path));
    if (found.missing()) {
      Optional.ofNullable(taken.remove(key))
          .ifPresent(old -> old.resources().forEach(r -> linstor.deleteSnapshot(r, old.name())));
      return true;
    }
    if (!found.ok()) {
      return false;
    }
    JsonNode snapshot = ResourceJson.mapper().readTree(found.body());
    if (snapshot.at("/status/readyToUse").asBoolean()) {
      return true;
    }
    if (!taken.containsKey(key) && !take(key, snapshot)) {
      return false;
    }
    Map<String, ?> status =
        Map.of(
            "readyToUse",
            true,
            "creationTime",
            Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
    return ClusterApi.await(api.merge(path + "/status", Map.of("status", status))).ok();
  }

  private boolean take(String key, JsonNode snapshot) throws IOException, InterruptedException {
    String snapshotClass = snapshot.at("/spec/volumeGroupSnapshotClassName").asText();
    Taken one =
        new Taken("groupsnapshot-" + snapshot.at("/metadata/uid").asText(), selected(snapshot));
    boolean isTaken =
        ClusterApi.await(api.get(API + "/volumegroupsnapshotclasses/" + snapshotClass)).ok()
            && !one.resources().isEmpty()
            && one.resources().stream()
                .allMatch(r -> linstor.takeSnapshot(r, one.name()).code() == 201);
    if (isTaken) {
      taken.put(key, one);
    }
    return isTaken;
  }

  private List<String> selected(JsonNode snapshot) {
    JsonNode wanted = snapshot.at("/spec/source/selector/matchExpressions/0");
    List<String> values = wanted.path("values").valueStream().map(JsonNode::asText).toList();
    return view.claims.all().stream()
        .filter(pvc ->
            pvc.getMetadata().getNamespace().equals(snapshot.at("/metadata/namespace").asText()))
        .filter(pvc ->
            values.contains(
                pvc.getMetadata().getLabels().getOrDefault(wanted.path("key").asText(), "-")))
        .flatMap(pvc ->
            Optional.ofNullable(pvc.getSpec().getVolumeName())
                .flatMap(name -> view.volumes.get(null, name))
                .flatMap(Disk::drbd)
                .stream())
        .map(Disk.DrbdVolume::resource)
        .distinct()
        .toList();
  }
}
