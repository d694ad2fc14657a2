package io.siterecovery.watchers.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.siterecovery.common.CdiAnnotations;
import io.siterecovery.common.ConsistencyGroups;
import io.siterecovery.common.HaController;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.ConfigurationFact;
import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.LauncherPodFact;
import io.siterecovery.events.cluster.NodeFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.StorageClassFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineDefinition.Need;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.events.cluster.VolumeAttachmentFact;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.Untyped;
import io.siterecovery.model.UserText;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.model.definition.NodeSelectors;
import io.siterecovery.model.definition.PodAffinity;
import io.siterecovery.model.definition.Reference;
import io.siterecovery.model.definition.References;
import io.siterecovery.model.definition.ReplicaAffinity;
import io.siterecovery.model.definition.VolumeMigration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reduces objects of the Kubernetes API to the fields that decisions need. */
public final class Projections {

  /**
   * Volume sources without data of the VM's own, or whose data is copied with the VM's definition.
   */
  private static final Set<String> NOTHING_TO_PROTECT =
      Set.of(
          "name",
          "containerDisk",
          "cloudInitNoCloud",
          "cloudInitConfigDrive",
          "configMap",
          "secret",
          "sysprep",
          "serviceAccount",
          "downwardAPI",
          "downwardMetrics",
          // A directory in the launcher's container.
          "containerPath",
          // Every start begins from the base PVC, which is synced.
          "ephemeral");

  /**
   * Label of the hidden disk with a VM's TPM and firmware state (kubevirt
   * pkg/storage/backend-storage).
   */
  private static final String STATE_OF = "persistent-state-for";

  /** VM conditions that explain a failure to start, each with the status that indicates it. */
  private static final Map<String, String> STOPS_A_START =
      Map.of("Failure", "True", "PodScheduled", "False", "Synchronized", "False");

  private static final int MAX_PROBLEM = 300;

  private static final JsonMapper JSON = JsonMapper.builder().build();

  public static ClusterFact project(WatchedKind kind, GenericKubernetesResource object) {
    ObjectMeta meta = meta(kind, object);
    Tree tree = new Tree(object.getAdditionalProperties());
    return switch (kind.shape()) {
      case VIRTUAL_MACHINE -> virtualMachine(meta, tree, definitionOfVm(object), managedBy(object));
      case VIRTUAL_MACHINE_INSTANCE ->
          new VirtualMachineInstanceFact(
              meta,
              tree.at("status", "phase").textOr(""),
              tree.at("status", "nodeName").text(),
              hasCondition(tree, "Ready"),
              macs(tree),
              tree.at("spec", "domain", "firmware", "uuid").text(),
              addedPvcs(tree),
              hasCondition(tree, "AgentConnected") ? true : null,
              sizedByType(object) ? HostProjection.amounts(tree.at("spec")) : null,
              tree.at("spec", "domain", "firmware", "serial").text(),
              usedPvcs(tree),
              paused(tree));
      case LAUNCHER_POD ->
          new LauncherPodFact(
              meta,
              virtualMachineOf(object),
              tree.at("status", "phase").textOr(""),
              tree.at("spec", "nodeName").text(),
              LauncherSize.of(json(tree.at("spec"))));
      case PERSISTENT_VOLUME_CLAIM ->
          new PersistentVolumeClaimFact(
              meta,
              storageClass(object, tree),
              tree.at("spec", "volumeName").text(),
              tree.at("status", "phase").textOr(""),
              digest(kind, object),
              stateOf(object),
              sharesFiles(tree) ? true : null,
              orEmpty(object.getMetadata().getLabels()).get(ConsistencyGroups.LABEL));
      case PERSISTENT_VOLUME ->
          new PersistentVolumeFact(
              meta,
              tree.at("spec", "csi", "driver").text(),
              tree.at("spec", "csi", "volumeHandle").text(),
              pvcNamespace(object),
              tree.at("spec", "claimRef", "name").text(),
              tree.at("status", "phase").textOr(""),
              digest(kind, object));
      case STORAGE_CLASS ->
          new StorageClassFact(
              meta, tree.at("provisioner").textOr(""), tree.at("parameters").texts());
      case NODE ->
          new NodeFact(
              meta,
              hasCondition(tree, "Ready"),
              tree.at("spec", "unschedulable").isTrue(),
              tree.at("spec", "taints").items().stream().map(Projections::taint).toList(),
              labels(object),
              HostProjection.cpuCapabilities(object.getMetadata().getLabels()),
              HostProjection.allocatable(tree),
              tree.at("status", "nodeInfo", "bootID").textOr(""));
      case VOLUME_ATTACHMENT ->
          new VolumeAttachmentFact(
              meta,
              attachedVolume(object),
              tree.at("spec", "nodeName").textOr(""),
              tree.at("status", "attached").isTrue());
      case CONFIGURATION -> new ConfigurationFact(meta);
      case FENCE -> new FenceFact(meta, tree.at("data").texts());
      case CUSTOM_RESOURCE ->
          new CustomResourceFact(
              meta,
              orEmpty(object.getMetadata().getFinalizers()),
              json(tree.at("spec")),
              json(tree.at("status")),
              object.getMetadata().getLabels());
    };
  }

  private static @Nullable String storageClass(GenericKubernetesResource claim, Tree tree) {
    String name = tree.at("spec", "storageClassName").text();
    return name != null
        ? name
        : orEmpty(claim.getMetadata().getAnnotations()).get(DefinitionCopy.OLD_CLASS);
  }

  /** Up to version 1.3, KubeVirt indicates this only through the PVC's name. */
  private static @Nullable String stateOf(GenericKubernetesResource claim) {
    String labelled = orEmpty(claim.getMetadata().getLabels()).get(STATE_OF);
    String name = textOr(claim.getMetadata().getName());
    return labelled != null || !name.startsWith(STATE_OF + "-")
        ? labelled
        : name.substring(STATE_OF.length() + 1);
  }

  /** The namespace of a PersistentVolume's PVC, which determines the tenant that owns it. */
  public static @Nullable String pvcNamespace(GenericKubernetesResource volume) {
    return new Tree(volume.getAdditionalProperties()).at("spec", "claimRef", "namespace").text();
  }

  /** The PersistentVolume that a VolumeAttachment attaches. */
  public static String attachedVolume(GenericKubernetesResource attachment) {
    return new Tree(attachment.getAdditionalProperties())
        .at("spec", "source", "persistentVolumeName")
        .textOr("");
  }

  private static VirtualMachineFact virtualMachine(
      ObjectMeta meta, Tree vm, ObjectNode object, @Nullable String managedBy) {
    Map<String, String> migrated = VolumeMigration.formerClaims(object);
    List<String> claims = new ArrayList<>();
    List<String> unprotectable = new ArrayList<>();
    for (Tree volume : vm.at("spec", "template", "spec", "volumes").items()) {
      String claim =
          Stream.of(
                  volume.at("persistentVolumeClaim", "claimName"),
                  volume.at("dataVolume", "name"),
                  volume.at("memoryDump", "claimName"))
              .map(Tree::text)
              .filter(name -> name != null)
              .findFirst()
              .orElse(null);
      if (claim != null) {
        claims.add(migrated.getOrDefault(volume.at("name").textOr(""), claim));
        continue;
      }
      for (String source : volume.fields()) {
        if (!NOTHING_TO_PROTECT.contains(source)) {
          unprotectable.add(volume.at("name").textOr("?") + " (" + source + ")");
        }
      }
    }
    return new VirtualMachineFact(
        meta,
        vm.at("spec", "running").truth(),
        vm.at("spec", "runStrategy").text(),
        claims,
        unprotectable,
        vm.at("status", "printableStatus").text(),
        definition(vm, object, managedBy),
        problem(vm),
        VolumeMigration.isRunning(object) ? "volume migration" : lockedBy(vm.at("status")),
        VmRequests.hasStart(vm) ? true : null,
        VmRequests.pins(vm));
  }

  private static @Nullable String lockedBy(Tree status) {
    String snapshot = status.at("snapshotInProgress").text();
    String restore = status.at("restoreInProgress").text();
    if (snapshot != null) {
      return "VirtualMachineSnapshot " + snapshot;
    }
    return restore == null ? null : "VirtualMachineRestore " + restore;
  }

  /** KubeVirt repeats the conditions of the VMI and of its pod on the VM. */
  private static @Nullable String problem(Tree vm) {
    for (Tree condition : vm.at("status", "conditions").items()) {
      String stops = STOPS_A_START.get(condition.at("type").textOr(""));
      String message = condition.at("message").textOr("");
      if (condition.at("status").textOr("").equals(stops) && !message.isEmpty()) {
        return UserText.line(message, MAX_PROBLEM);
      }
    }
    return null;
  }

  private static boolean sizedByType(GenericKubernetesResource instance) {
    Set<String> names = orEmpty(instance.getMetadata().getAnnotations()).keySet();
    return names.contains("kubevirt.io/instancetype-name")
        || names.contains("kubevirt.io/cluster-instancetype-name");
  }

  /** The definition of a VM, with those parts of its status that copies depend on. */
  private static ObjectNode definitionOfVm(GenericKubernetesResource vm) {
    ObjectNode definition = definitionOf(vm);
    Tree status = new Tree(vm.getAdditionalProperties().get("status"));
    for (String part :
        List.of("instancetypeRef", "preferenceRef", "volumeUpdateState", "conditions")) {
      definition.withObject("/status").set(part, json(status.at(part)));
    }
    return definition;
  }

  private static VirtualMachineDefinition definition(
      Tree vm, ObjectNode definition, @Nullable String managedBy) {
    List<String> open = new ArrayList<>();
    JsonNode domain = definition.at("/spec/template/spec/domain");
    for (JsonNode nic : domain.at("/devices/interfaces")) {
      if (nic.path("macAddress").asText().isEmpty()) {
        open.add(nic.path("name").asText());
      }
    }
    boolean keepsState =
        domain.at("/devices/tpm/persistent").asBoolean()
            || domain.at("/firmware/bootloader/efi/persistent").asBoolean();
    List<String> nodes = NodeSelectors.of(definition.at("/spec/template/spec"));
    return new VirtualMachineDefinition(
        DefinitionCopy.digest(ResourceKind.VIRTUAL_MACHINE, definition),
        References.of(definition).stream().map(Projections::need).toList(),
        open,
        keepsState,
        lacksIdentity(domain.path("firmware")) ? true : null,
        nodes.isEmpty() ? null : nodes,
        HostProjection.needs(vm.at("spec", "template", "spec"), new PodAffinity(definition)),
        discs(definition.at("/spec/template/spec")),
        ReplicaAffinity.weights(definition),
        ReplicaAffinity.hasOwnPreferences(definition) ? true : null,
        managedBy);
  }

  /** Cluster API sets only labels, because its objects may be on another cluster. */
  private static @Nullable String managedBy(GenericKubernetesResource vm) {
    String machine =
        orEmpty(vm.getMetadata().getLabels()).get("capk.cluster.x-k8s.io/kubevirt-machine-name");
    return orEmpty(vm.getMetadata().getOwnerReferences()).stream()
        .filter(owner -> Boolean.TRUE.equals(owner.getController()))
        .findFirst()
        .map(owner -> "%.63s %.253s".formatted(owner.getKind(), owner.getName()))
        .orElse(machine == null ? null : "KubevirtMachine " + machine);
  }

  private static boolean lacksIdentity(JsonNode firmware) {
    return firmware.path("uuid").asText().isEmpty() || firmware.path("serial").asText().isEmpty();
  }

  /** PVCs that a guest can run without: CD-ROMs and memory dumps. */
  private static List<String> discs(JsonNode instance) {
    Set<String> drives = new HashSet<>();
    for (JsonNode disk : instance.at("/domain/devices/disks")) {
      if (disk.has("cdrom") && disk.at("/cdrom/readonly").asBoolean(true)) {
        drives.add(disk.path("name").asText());
      }
    }
    List<String> discs = new ArrayList<>();
    for (JsonNode volume : instance.path("volumes")) {
      String claim = DefinitionCopy.claimOf(volume);
      String dump = volume.at("/memoryDump/claimName").asText();
      if (!claim.isEmpty() && drives.contains(volume.path("name").asText())) {
        discs.add(claim);
      } else if (!dump.isEmpty()) {
        discs.add(dump);
      }
    }
    return discs;
  }

  private static @Nullable Map<String, String> labels(GenericKubernetesResource node) {
    Map<String, String> labels = new TreeMap<>(orEmpty(node.getMetadata().getLabels()));
    labels.keySet().removeIf(name -> !NodeSelectors.isKept(name));
    return labels.isEmpty() ? null : labels;
  }

  private static Need need(Reference reference) {
    return new Need(
        reference.kind().qualified(),
        reference.namespace(),
        reference.name(),
        reference.optional() ? true : null);
  }

  private static String digest(WatchedKind kind, GenericKubernetesResource object) {
    return DefinitionCopy.digest(kind.resource(), definitionOf(object));
  }

  /** The definition of an object: name, labels, annotations and spec, without status. */
  private static ObjectNode definitionOf(GenericKubernetesResource object) {
    ObjectNode definition = JSON.createObjectNode();
    ObjectNode metadata = definition.putObject("metadata");
    metadata.put("name", object.getMetadata().getName());
    metadata.put("namespace", object.getMetadata().getNamespace());
    metadata.set("labels", Untyped.tree(orEmpty(object.getMetadata().getLabels())));
    metadata.set("annotations", Untyped.tree(orEmpty(object.getMetadata().getAnnotations())));
    definition.set("spec", json(new Tree(object.getAdditionalProperties().get("spec"))));
    return definition;
  }

  private static boolean sharesFiles(Tree claim) {
    return claim.at("spec", "accessModes").items().stream()
            .anyMatch(mode -> "ReadWriteMany".equals(mode.text()))
        && !"Block".equals(claim.at("spec", "volumeMode").text());
  }

  private static @Nullable List<String> addedPvcs(Tree instance) {
    List<String> added = new ArrayList<>();
    for (Tree volume : instance.at("spec", "volumes").items()) {
      Tree claim = volume.at("persistentVolumeClaim");
      Tree data = volume.at("dataVolume");
      if (claim.at("hotpluggable").isTrue()) {
        added.add(claim.at("claimName").textOr(""));
      } else if (data.at("hotpluggable").isTrue()) {
        added.add(data.at("name").textOr(""));
      }
    }
    return added.isEmpty() ? null : added;
  }

  /** While a volume is being migrated, the spec names its destination, which lacks data. */
  private static @Nullable List<String> usedPvcs(Tree instance) {
    Map<String, String> sources = new HashMap<>();
    for (Tree volume : instance.at("status", "migratedVolumes").items()) {
      sources.put(
          volume.at("destinationPVCInfo", "claimName").textOr(""),
          volume.at("sourcePVCInfo", "claimName").textOr(""));
    }
    JsonNode spec = json(instance.at("spec"));
    List<String> used =
        spec.path("volumes")
            .valueStream()
            .map(DefinitionCopy::claimOf)
            .filter(claim -> !claim.isEmpty())
            .map(claim -> sources.getOrDefault(claim, claim))
            .collect(Collectors.toCollection(ArrayList::new));
    used.removeAll(discs(spec));
    used.removeAll(orEmpty(addedPvcs(instance)));
    return used.isEmpty() ? null : used;
  }

  private static Map<String, String> macs(Tree instance) {
    Map<String, String> macs = new TreeMap<>();
    for (Tree nic : instance.at("status", "interfaces").items()) {
      String name = nic.at("name").text();
      String mac = nic.at("mac").text();
      if (name != null && mac != null) {
        macs.put(name, mac);
      }
    }
    return macs;
  }

  /** The VM of a launcher pod: its owner, or its labels with older versions of KubeVirt. */
  private static String virtualMachineOf(GenericKubernetesResource pod) {
    for (OwnerReference owner : orEmpty(pod.getMetadata().getOwnerReferences())) {
      if ("VirtualMachineInstance".equals(owner.getKind())) {
        return owner.getName();
      }
    }
    Map<String, String> annotations = orEmpty(pod.getMetadata().getAnnotations());
    Map<String, String> labels = orEmpty(pod.getMetadata().getLabels());
    return Stream.of(
            annotations.get("kubevirt.io/domain"),
            labels.get("vmi.kubevirt.io/id"),
            labels.get("vm.kubevirt.io/name"))
        .filter(name -> name != null && !name.isEmpty())
        .findFirst()
        .orElse("");
  }

  private static ObjectMeta meta(WatchedKind kind, GenericKubernetesResource object) {
    io.fabric8.kubernetes.api.model.ObjectMeta meta = object.getMetadata();
    Map<String, String> kept = new LinkedHashMap<>();
    orEmpty(meta.getAnnotations())
        .forEach((name, value) -> {
          boolean needed =
              name.equals(ConfigurationFact.NETWORK_DEVICE)
                  || (kind == WatchedKind.PERSISTENT_VOLUME_CLAIM
                      && CdiAnnotations.OBSERVED.contains(name))
                  || (kind == WatchedKind.LAUNCHER_POD
                      && name.equals(HaController.IGNORE_FAIL_OVER));
          // A Node's annotations list the disks of all deployments.
          boolean ours = kind != WatchedKind.NODE && name.startsWith(ApiGroups.PREFIX);
          // The digest of a Secret would let readers of the topic guess its data.
          boolean confidential = name.equals(ApiGroups.LAST_SYNC);
          if (value != null && !confidential && (needed || ours)) {
            kept.put(name, value);
          }
        });
    return new ObjectMeta(
        textOr(meta.getUid()),
        kind.versioned() ? textOr(meta.getResourceVersion()) : "",
        meta.getGeneration() == null ? 0 : meta.getGeneration(),
        Tree.time(meta.getCreationTimestamp()).orElse(Instant.EPOCH),
        Tree.time(meta.getDeletionTimestamp()).orElse(null),
        kept);
  }

  private static @Nullable String paused(Tree vmi) {
    return vmi.at("status", "conditions").items().stream()
        .filter(condition ->
            "Paused".equals(condition.at("type").text())
                && "True".equals(condition.at("status").text()))
        .map(condition -> condition.at("reason").textOr("Paused"))
        .findFirst()
        .orElse(
            "frozen".equals(vmi.at("status", "fsFreezeStatus").text())
                ? VirtualMachineInstanceFact.FROZEN
                : null);
  }

  private static boolean hasCondition(Tree object, String type) {
    return object.at("status", "conditions").items().stream()
        .anyMatch(condition ->
            type.equals(condition.at("type").text())
                && "True".equals(condition.at("status").text()));
  }

  private static String taint(Tree taint) {
    String value = taint.at("value").textOr("");
    return taint.at("key").textOr("")
        + (value.isEmpty() ? "" : "=" + value)
        + ":"
        + taint.at("effect").textOr("");
  }

  private static JsonNode json(Tree part) {
    return part.value() == null ? JSON.createObjectNode() : Untyped.tree(part.value());
  }

  private static String textOr(@Nullable String text) {
    return text == null ? "" : text;
  }

  private static <T> List<T> orEmpty(@Nullable List<T> list) {
    return list == null ? List.of() : list;
  }

  private static <K, V> Map<K, V> orEmpty(@Nullable Map<K, V> map) {
    return map == null ? Map.of() : map;
  }

  private Projections() {}
}
