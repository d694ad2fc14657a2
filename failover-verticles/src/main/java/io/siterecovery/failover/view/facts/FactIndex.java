package io.siterecovery.failover.view.facts;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.LauncherPodFact;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VolumeAttachmentFact;
import io.siterecovery.failover.core.replication.VolumeHandle;
import io.siterecovery.model.ApiGroups;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reverse index of references between objects, so that no reader scans all objects of a kind. */
public final class FactIndex implements ChangeDetector.Disks {

  private record PvcRef(String namespace, String name) {}

  private record Configuration(String kind, String namespace, String name) {}

  private record Volume(String cluster, String name) {}

  private record Machine(String cluster, String namespace, String name) {}

  /** A fixed order, so that observations are reproducible. */
  private static final Comparator<Object> BY_TEXT = Comparator.comparing(Object::toString);

  private final Map<PvcRef, Map<FactKey, Machine>> users = new HashMap<>();
  private final Map<String, Set<Machine>> withFencingToken = new HashMap<>();
  private final Map<Volume, Volume> handles = new HashMap<>();
  private final Map<Volume, Set<String>> resources = new HashMap<>();
  private final Map<Configuration, Set<Machine>> needing = new HashMap<>();
  private final Map<Machine, Set<String>> stateDisks = new HashMap<>();
  private final Map<Volume, Map<FactKey, PvcRef>> claims = new HashMap<>();
  private final Set<String> clusters = new HashSet<>();
  private final Map<String, Map<PvcRef, Set<String>>> reserved = new HashMap<>();
  private final Map<Volume, Map<String, VolumeAttachmentFact>> attachments = new HashMap<>();
  private final Map<Machine, Map<String, LauncherPodFact>> launchers = new HashMap<>();

  /** Updates the index after a change of an object. */
  void update(FactKey key, @Nullable ClusterFact before, @Nullable ClusterFact after) {
    clusters.add(key.cluster());
    if (before != null) {
      link(key, before, false);
    }
    if (after != null) {
      link(key, after, true);
    }
  }

  private void link(FactKey key, ClusterFact fact, boolean on) {
    switch (fact) {
      case VirtualMachineFact vm -> {
        Machine machine = new Machine(key.cluster(), key.namespace(), key.name());
        vm.claims().forEach(c -> put(users, new PvcRef(key.namespace(), c), key, machine, on));
        String token = vm.meta().annotations().get(ApiGroups.CLAIM);
        if (token != null) {
          set(withFencingToken, owner(token), machine, on);
        }
        if (vm.definition() != null) {
          vm.definition()
              .needs()
              .forEach(n ->
                  set(needing, new Configuration(n.kind(), n.namespace(), n.name()), machine, on));
        }
      }
      case PersistentVolumeClaimFact pvc -> claim(key, pvc, on);
      case PersistentVolumeFact pv -> volume(key, pv, on);
      case VolumeAttachmentFact at ->
          put(attachments, new Volume(key.cluster(), at.volume()), key.name(), at, on);
      case LauncherPodFact pod ->
          put(
              launchers,
              new Machine(key.cluster(), key.namespace(), pod.vm()),
              key.name(),
              pod,
              on);
      default -> {}
    }
  }

  private void volume(FactKey key, PersistentVolumeFact pv, boolean on) {
    Volume volume = new Volume(key.cluster(), key.name());
    if (pv.claimNamespace() != null && pv.claimName() != null) {
      PvcRef claim = new PvcRef(pv.claimNamespace(), pv.claimName());
      put(claims, volume, key, claim, on);
      set(reserved.computeIfAbsent(key.cluster(), _ -> new HashMap<>()), claim, key.name(), on);
    }
    if (pv.volumeHandle() != null) {
      // A consistency group is one resource with several volumes.
      Volume resource = new Volume(key.cluster(), VolumeHandle.of(pv.volumeHandle()).resource());
      set(resources, resource, key.name(), on);
      if (on) {
        handles.put(volume, resource);
      } else {
        handles.remove(volume);
      }
    }
  }

  private void claim(FactKey key, PersistentVolumeClaimFact pvc, boolean on) {
    PvcRef claim = new PvcRef(key.namespace(), key.name());
    if (pvc.volumeName() != null) {
      put(claims, new Volume(key.cluster(), pvc.volumeName()), key, claim, on);
    }
    if (pvc.stateOf() != null) {
      Machine machine = new Machine(key.cluster(), key.namespace(), pvc.stateOf());
      put(users, claim, key, machine, on);
      set(stateDisks, machine, key.name(), on);
    }
  }

  /** The deployment and group in a fencing token, without its epoch. */
  public static String owner(String claim) {
    String[] parts = claim.split("/", 3);
    return parts.length < 2 ? claim : parts[0] + "/" + parts[1];
  }

  /**
   * VMs that carry a group's fencing token, on any cluster.
   *
   * @param owner {@code <deployment>/<namespace>.<group>}
   */
  Set<String> withFencingToken(String owner, String namespace) {
    Set<String> vms = new TreeSet<>();
    for (Machine machine : withFencingToken.getOrDefault(owner, Set.of())) {
      if (machine.namespace().equals(namespace)) {
        vms.add(machine.name());
      }
    }
    return vms;
  }

  /**
   * The number of VMs with one of the deployment's fencing tokens. A VM at both sites counts once.
   */
  int countWithFencingToken(String deployment) {
    Set<List<String>> vms = new HashSet<>();
    withFencingToken.forEach((owner, machines) -> {
      if (owner.startsWith(deployment + "/")) {
        machines.forEach(vm -> vms.add(List.of(vm.namespace(), vm.name())));
      }
    });
    return vms.size();
  }

  /** VMs of a cluster that refer to an object. */
  Set<String> needing(String cluster, FactKey key) {
    Set<String> vms = new TreeSet<>();
    needing
        .getOrDefault(new Configuration(key.kind(), key.namespace(), key.name()), Set.of())
        .stream()
        .filter(machine -> machine.cluster().equals(cluster))
        .forEach(machine -> vms.add(machine.name()));
    return vms;
  }

  Set<String> users(String cluster, String namespace, String claim) {
    Set<String> vms = new TreeSet<>();
    for (Machine machine : users.getOrDefault(new PvcRef(namespace, claim), Map.of()).values()) {
      if (machine.cluster().equals(cluster)) {
        vms.add(machine.name());
      }
    }
    return vms;
  }

  Optional<String> neighbour(
      String cluster, String volume, String namespace, Collection<String> vms) {
    Set<String> together =
        resources.getOrDefault(handles.get(new Volume(cluster, volume)), Set.of());
    if (together.size() < 2) {
      return Optional.empty();
    }
    return together.stream()
        .filter(other -> !other.equals(volume))
        .flatMap(
            other -> claims.getOrDefault(new Volume(cluster, other), Map.of()).entrySet().stream())
        // Only the claimRef of the cluster-scoped volume counts: any PVC can name a volume.
        .filter(link -> link.getKey().namespace().isEmpty())
        .map(Map.Entry::getValue)
        .filter(claim ->
            !claim.namespace().equals(namespace)
                || users(cluster, namespace, claim.name()).stream().noneMatch(vms::contains))
        .map(claim ->
            claim.namespace().equals(namespace)
                ? "PVC " + claim.namespace() + "/" + claim.name()
                : "a PVC of another namespace")
        .sorted()
        .findFirst();
  }

  Set<String> claimsOf(String cluster, String namespace, String resource) {
    return claimsOf(new Volume(cluster, resource)).stream()
        .filter(claim -> claim.namespace().equals(namespace))
        .map(PvcRef::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Set<PvcRef> claimsOf(Volume resource) {
    Set<PvcRef> of = new HashSet<>();
    for (String volume : resources.getOrDefault(resource, Set.of())) {
      of.addAll(claims(new Volume(resource.cluster(), volume)));
    }
    return of;
  }

  Set<String> stateDisks(String cluster, String namespace, String vm) {
    return new TreeSet<>(stateDisks.getOrDefault(new Machine(cluster, namespace, vm), Set.of()));
  }

  /** PVs of a cluster that are reserved for a PVC, whether bound or not. */
  Set<String> reserved(String cluster, String namespace, String claim) {
    return new TreeSet<>(
        reserved
            .getOrDefault(cluster, Map.of())
            .getOrDefault(new PvcRef(namespace, claim), Set.of()));
  }

  /** VolumeAttachments of a volume, by name. */
  Map<String, VolumeAttachmentFact> attachments(String cluster, String volume) {
    return attachments.getOrDefault(new Volume(cluster, volume), Map.of());
  }

  /** Launcher pods of a VM, by name. */
  Map<String, LauncherPodFact> launchers(String cluster, String namespace, String vm) {
    return launchers.getOrDefault(new Machine(cluster, namespace, vm), Map.of());
  }

  @Override
  public Set<String> users(String namespace, String claim) {
    Set<String> vms = new HashSet<>();
    users
        .getOrDefault(new PvcRef(namespace, claim), Map.of())
        .values()
        .forEach(m -> vms.add(m.name()));
    return vms;
  }

  @Override
  public Change needing(FactKey key) {
    Set<String> namespaces = new HashSet<>();
    Set<String> vms = new HashSet<>();
    needing
        .getOrDefault(new Configuration(key.kind(), key.namespace(), key.name()), Set.of())
        .forEach(machine -> {
          namespaces.add(machine.namespace());
          vms.add(machine.name());
        });
    return namespaces.size() <= 1
        ? new Change.Machines(namespaces.stream().findFirst().orElse(key.namespace()), vms)
        : new Change.Everything();
  }

  @Override
  public Change volume(String cluster, String volume) {
    Volume named = new Volume(cluster, volume);
    Volume resource = handles.get(named);
    return users(resource == null ? claims(named) : claimsOf(resource));
  }

  /**
   * VMs with a disk in a DRBD resource. The resource has the same name at both sites, but until it
   * is protected, its PV exists at only one.
   */
  Change resource(String resource) {
    Set<PvcRef> of = new HashSet<>();
    for (String cluster : clusters) {
      Volume named = new Volume(cluster, resource);
      of.addAll(claims(named));
      of.addAll(claimsOf(named));
    }
    return users(of);
  }

  private Collection<PvcRef> claims(Volume volume) {
    return claims.getOrDefault(volume, Map.of()).values();
  }

  private Change users(Collection<PvcRef> of) {
    Set<String> namespaces = new HashSet<>();
    Set<String> vms = new HashSet<>();
    for (PvcRef claim : of) {
      namespaces.add(claim.namespace());
      vms.addAll(users(claim.namespace(), claim.name()));
    }
    return namespaces.size() == 1
        ? new Change.Machines(namespaces.iterator().next(), vms)
        : new Change.Everything();
  }

  /** Adds or removes a value. Empty sets are dropped, so that deleted objects leave nothing. */
  private static <K, V> void set(Map<K, Set<V>> all, K key, V value, boolean on) {
    Set<V> values = all.computeIfAbsent(key, _ -> new HashSet<>());
    if (on) {
      values.add(value);
    } else {
      values.remove(value);
    }
    if (values.isEmpty()) {
      all.remove(key);
    }
  }

  /** The same for maps. */
  private static <K, N, V> void put(Map<K, Map<N, V>> all, K key, N name, V value, boolean on) {
    Map<N, V> values = all.computeIfAbsent(key, _ -> new TreeMap<>(BY_TEXT));
    if (on) {
      values.put(name, value);
    } else {
      values.remove(name);
    }
    if (values.isEmpty()) {
      all.remove(key);
    }
  }
}
