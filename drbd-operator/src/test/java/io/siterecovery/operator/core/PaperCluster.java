package io.siterecovery.operator.core;

import static io.siterecovery.operator.core.TestVolumes.target;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSpecBuilder;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.api.model.TopologySelectorTerm;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A cluster with one DRBDVolume. It carries out the controller's steps and starts holder pods. */
final class PaperCluster {

  static final HolderSettings HOLDER = new HolderSettings("image", List.of(), "");

  private static final KubernetesSerialization YAML = new KubernetesSerialization();

  final Map<String, HasMetadata> objects = new TreeMap<>();
  final Map<String, Node> nodes = new TreeMap<>();
  final Map<String, PersistentVolume> volumes = new TreeMap<>();
  final List<Placement> others = new ArrayList<>();
  final List<Pod> vms = new ArrayList<>();
  ClusterPolicy policy = new ClusterPolicy(HOLDER, MetadataSettings.DEFAULT, 7000, 7001);
  Optional<String> poolFailure = Optional.empty();
  Volume volume = TestVolumes.of(target("Block", null));
  boolean starts = true;

  private final Map<String, StorageClass> classes = new TreeMap<>();
  private int uids;

  PaperCluster() {
    addNode("node-1");
    addNode("node-7");
  }

  ClusterStep next() {
    return policy.next(volume, new Reads());
  }

  ClusterStep settle() {
    for (int i = 0; i < 40; i++) {
      ClusterStep step = next();
      if (!perform(step) && !startHolder()) {
        return step;
      }
    }
    throw new AssertionError("no end");
  }

  /** Returns whether anything has changed. */
  boolean perform(ClusterStep step) {
    switch (step) {
      case ClusterStep.Create(HasMetadata object) -> {
        object.getMetadata().setUid("uid-of-object-" + ++uids);
        assertThat(objects.put(key(object), object)).isNull();
      }
      case ClusterStep.Update(HasMetadata object) -> objects.put(key(object), object);
      case ClusterStep.Delete(HasMetadata object) -> objects.remove(key(object));
      case ClusterStep.SetFinalizer(boolean present) ->
          volume.meta().setFinalizers(present ? List.of(Volume.FINALIZER) : List.of());
      case ClusterStep.Report(String phase, String message) -> {
        return report(phase, message);
      }
      case ClusterStep.Withdraw(String message, HasMetadata frontend) -> {
        report("Pending", message);
        objects.put(key(frontend), frontend);
      }
      case ClusterStep.Wait _, ClusterStep.Done _ -> {
        return false;
      }
    }
    return true;
  }

  private static String key(HasMetadata object) {
    return (object instanceof PodDisruptionBudget ? "pdb/" : "") + object.getMetadata().getName();
  }

  private boolean report(String phase, String message) {
    boolean isNew = !message.equals(volume.status().message());
    volume = TestVolumes.with(volume, ReplicaStatus.unplaced(volume, phase, message));
    return isNew;
  }

  /** Returns whether there was a holder pod to start. */
  private boolean startHolder() {
    if (!starts
        || poolFailure.isPresent()
        || !(objects.get(volume.holderPod()) instanceof Pod pod)
        || pod.getStatus() != null) {
      return false;
    }
    pod.getSpec().setNodeName(requiredNodes(pod).getFirst());
    pod.setStatus(new PodStatusBuilder().withPhase("Running").build());
    all(PersistentVolumeClaim.class)
        .forEach(c -> c.getSpec().setVolumeName("pv-" + c.getMetadata().getName()));
    return true;
  }

  /** Evicts the holder pod, unless a budget needs it. */
  boolean evict() {
    var labels = holder().getMetadata().getLabels().entrySet();
    boolean isNeeded =
        all(PodDisruptionBudget.class).stream()
            .map(PodDisruptionBudget::getSpec)
            .filter(spec -> labels.containsAll(spec.getSelector().getMatchLabels().entrySet()))
            .anyMatch(spec -> spec.getMinAvailable().getIntVal() >= 1);
    return !isNeeded && objects.remove(volume.holderPod()) != null;
  }

  static List<String> requiredNodes(Pod pod) {
    return pod
        .getSpec()
        .getAffinity()
        .getNodeAffinity()
        .getRequiredDuringSchedulingIgnoredDuringExecution()
        .getNodeSelectorTerms()
        .stream()
        .map(term -> term.getMatchFields().getFirst().getValues().getFirst())
        .toList();
  }

  void addNode(String name) {
    nodes.put(
        name,
        read(
            "metadata: {name: %s, labels: {%s: %1$s}}".formatted(name, ReplicaManifests.HOSTNAME),
            Node.class));
    boot(name, "boot-1", "True");
  }

  void boot(String node, String id, String ready) {
    String status =
        "{nodeInfo: {bootID: %s}, conditions: [{type: Ready, status: '%s'}]}".formatted(id, ready);
    Objects.requireNonNull(nodes.get(node)).setStatus(read(status, NodeStatus.class));
  }

  void cordon(String node, boolean on) {
    Objects.requireNonNull(nodes.get(node))
        .setSpec(new NodeSpecBuilder().withUnschedulable(on).build());
  }

  /**
   * @param allowed the nodes that the class reaches; none for all
   */
  void addClass(String name, String binding, String... allowed) {
    var added = new StorageClassBuilder().withVolumeBindingMode(binding);
    for (String node : allowed) {
      added.addToAllowedTopologies(
          read(
              "matchLabelExpressions: [{key: %s, values: [%s]}]"
                  .formatted(ReplicaManifests.HOSTNAME, node),
              TopologySelectorTerm.class));
    }
    classes.put(name, added.build());
  }

  void addClaim(String name) {
    objects.put(
        name,
        read(
            "{metadata: {name: %s}, spec: {volumeMode: Block, volumeName: pv-%1$s}}"
                .formatted(name),
            PersistentVolumeClaim.class));
  }

  Pod runVm(String claim, @Nullable String node) {
    Pod launcher =
        read(
            "{metadata: {name: vm}, spec: {volumes: [{persistentVolumeClaim: {claimName: %s}}]}, status: {phase: Running}}"
                .formatted(claim),
            Pod.class);
    launcher.getSpec().setNodeName(node);
    vms.add(launcher);
    return launcher;
  }

  static <T> T read(String yaml, Class<T> type) {
    return YAML.unmarshal("---\n" + yaml, type);
  }

  HasMetadata get(String name) {
    return Objects.requireNonNull(objects.get(name), name);
  }

  PersistentVolumeClaim claim(String name) {
    return (PersistentVolumeClaim) get(name);
  }

  Pod holder() {
    return (Pod) get(volume.holderPod());
  }

  PersistentVolume frontend() {
    return all(PersistentVolume.class).getFirst();
  }

  Placement placement() {
    return Placement.of(frontend());
  }

  private <T> List<T> all(Class<T> type) {
    return objects.values().stream().filter(type::isInstance).map(type::cast).toList();
  }

  private final class Reads implements ClusterObjects {
    @Override
    public Optional<PersistentVolumeClaim> claim(String name) {
      return Optional.ofNullable((PersistentVolumeClaim) objects.get(name));
    }

    @Override
    public Optional<Pod> pod(String name) {
      return Optional.ofNullable((Pod) objects.get(name));
    }

    @Override
    public Optional<PodDisruptionBudget> budget(String name) {
      return Optional.ofNullable((PodDisruptionBudget) objects.get("pdb/" + name));
    }

    @Override
    public Optional<Node> node(String name) {
      return Optional.ofNullable(nodes.get(name));
    }

    @Override
    public String namespaceUid() {
      return "uid-of-namespace";
    }

    @Override
    public List<Node> nodes() {
      return List.copyOf(nodes.values());
    }

    @Override
    public Optional<PersistentVolume> volume(String name) {
      return Optional.ofNullable(volumes.get(name));
    }

    @Override
    public Optional<StorageClass> storageClass(String name) {
      return Optional.ofNullable(classes.get(name));
    }

    @Override
    public Optional<PersistentVolume> frontend(String resource) {
      return all(PersistentVolume.class).stream().findFirst();
    }

    @Override
    public List<Placement> placements() {
      return others;
    }

    @Override
    public List<Pod> vmPods() {
      return vms;
    }

    @Override
    public Optional<String> provisioningFailure(PersistentVolumeClaim claim) {
      return poolFailure;
    }
  }
}
