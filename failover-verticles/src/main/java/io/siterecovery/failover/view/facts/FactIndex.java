package io.siterecovery.failover.view.facts;

import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.events.cluster.LauncherPodFact;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VolumeAttachmentFact;
import io.siterecovery.failover.core.proof.VolumeHandle;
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
import org.jspecify.annotations.Nullable;

/** Reverse index of references between objects, so that no reader scans all objects of a kind. */
public final class FactIndex implements ChangeDetector.Disks {

    private record Claim(String namespace, String name) {}

    private record Configuration(String kind, String namespace, String name) {}

    private record Volume(String cluster, String name) {}

    private record Machine(String cluster, String namespace, String name) {}

    /** A fixed order, so that observations are reproducible. */
    private static final Comparator<Object> BY_TEXT = Comparator.comparing(Object::toString);

    private final Map<Claim, Map<FactKey, Machine>> users = new HashMap<>();
    private final Map<String, Set<Machine>> claimed = new HashMap<>();
    private final Map<Volume, Volume> handles = new HashMap<>();
    private final Map<Volume, Set<String>> resources = new HashMap<>();
    private final Map<Configuration, Set<Machine>> needing = new HashMap<>();
    private final Map<Machine, Set<String>> stateDisks = new HashMap<>();
    private final Map<Volume, Map<FactKey, Claim>> claims = new HashMap<>();
    private final Set<String> clusters = new HashSet<>();
    private final Map<String, Map<Claim, Set<String>>> reserved = new HashMap<>();
    private final Map<Volume, Map<String, VolumeAttachmentFact>> attachments = new HashMap<>();
    private final Map<Machine, Map<String, LauncherPodFact>> launchers = new HashMap<>();

    /** Updates the index after a change of an object. */
    void moved(FactKey key, @Nullable ClusterFact before, @Nullable ClusterFact after) {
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
                vm.claims()
                        .forEach(c -> put(users, new Claim(key.namespace(), c), key, machine, on));
                String claim = vm.meta().annotations().get(ApiGroups.CLAIM);
                if (claim != null) {
                    set(claimed, owner(claim), machine, on);
                }
                if (vm.definition() != null) {
                    vm.definition()
                            .needs()
                            .forEach(
                                    n ->
                                            set(
                                                    needing,
                                                    new Configuration(
                                                            n.kind(), n.namespace(), n.name()),
                                                    machine,
                                                    on));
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
            Claim claim = new Claim(pv.claimNamespace(), pv.claimName());
            put(claims, volume, key, claim, on);
            set(
                    reserved.computeIfAbsent(key.cluster(), _ -> new HashMap<>()),
                    claim,
                    key.name(),
                    on);
        }
        if (pv.volumeHandle() != null) {
            // A consistency group is one resource with several volumes.
            Volume resource =
                    new Volume(key.cluster(), VolumeHandle.of(pv.volumeHandle()).resource());
            set(resources, resource, key.name(), on);
            if (on) {
                handles.put(volume, resource);
            } else {
                handles.remove(volume);
            }
        }
    }

    private void claim(FactKey key, PersistentVolumeClaimFact pvc, boolean on) {
        Claim claim = new Claim(key.namespace(), key.name());
        if (pvc.volumeName() != null) {
            put(claims, new Volume(key.cluster(), pvc.volumeName()), key, claim, on);
        }
        if (pvc.stateOf() != null) {
            Machine machine = new Machine(key.cluster(), key.namespace(), pvc.stateOf());
            put(users, claim, key, machine, on);
            set(stateDisks, machine, key.name(), on);
        }
    }

    /** Deployment and group of a claim, which precede its epoch. */
    public static String owner(String claim) {
        String[] parts = claim.split("/", 3);
        return parts.length < 2 ? claim : parts[0] + "/" + parts[1];
    }

    /**
     * VMs that carry the claim of a group, on any cluster.
     *
     * @param owner {@code <deployment>/<namespace>.<group>}
     */
    Set<String> claimed(String owner, String namespace) {
        Set<String> vms = new TreeSet<>();
        for (Machine machine : claimed.getOrDefault(owner, Set.of())) {
            if (machine.namespace().equals(namespace)) {
                vms.add(machine.name());
            }
        }
        return vms;
    }

    /**
     * The number of VMs with a claim of the deployment. A VM that exists on both sites counts once.
     */
    int claimedBy(String deployment) {
        Set<List<String>> vms = new HashSet<>();
        claimed.forEach(
                (owner, machines) -> {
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
        for (Machine machine : users.getOrDefault(new Claim(namespace, claim), Map.of()).values()) {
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
                        other ->
                                claims
                                        .getOrDefault(new Volume(cluster, other), Map.of())
                                        .entrySet()
                                        .stream())
                // Only the claimRef of the cluster-scoped volume counts: any PVC can name a volume.
                .filter(link -> link.getKey().namespace().isEmpty())
                .map(Map.Entry::getValue)
                .filter(
                        claim ->
                                !claim.namespace().equals(namespace)
                                        || users(cluster, namespace, claim.name()).stream()
                                                .noneMatch(vms::contains))
                .map(claim -> claim.namespace() + "/" + claim.name())
                .sorted()
                .findFirst();
    }

    Set<String> stateDisks(String cluster, String namespace, String vm) {
        return new TreeSet<>(
                stateDisks.getOrDefault(new Machine(cluster, namespace, vm), Set.of()));
    }

    /** Volumes of a cluster that are reserved for a claim, whether they are bound or not. */
    Set<String> reserved(String cluster, String namespace, String claim) {
        return new TreeSet<>(
                reserved.getOrDefault(cluster, Map.of())
                        .getOrDefault(new Claim(namespace, claim), Set.of()));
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
        users.getOrDefault(new Claim(namespace, claim), Map.of())
                .values()
                .forEach(m -> vms.add(m.name()));
        return vms;
    }

    @Override
    public Change needing(FactKey key) {
        Set<String> namespaces = new HashSet<>();
        Set<String> vms = new HashSet<>();
        needing.getOrDefault(new Configuration(key.kind(), key.namespace(), key.name()), Set.of())
                .forEach(
                        machine -> {
                            namespaces.add(machine.namespace());
                            vms.add(machine.name());
                        });
        return namespaces.size() <= 1
                ? new Change.Machines(namespaces.stream().findFirst().orElse(key.namespace()), vms)
                : new Change.Everything();
    }

    @Override
    public Change volume(String cluster, String volume) {
        return users(claims(new Volume(cluster, volume)));
    }

    /**
     * VMs with a disk in a DRBD resource. It has one name at both sites, but until it is protected
     * its volume stands at one of them only.
     */
    Change resource(String resource) {
        Set<Claim> of = new HashSet<>();
        for (String cluster : clusters) {
            Volume named = new Volume(cluster, resource);
            of.addAll(claims(named));
            for (String volume : resources.getOrDefault(named, Set.of())) {
                of.addAll(claims(new Volume(cluster, volume)));
            }
        }
        return users(of);
    }

    private Collection<Claim> claims(Volume volume) {
        return claims.getOrDefault(volume, Map.of()).values();
    }

    private Change users(Collection<Claim> of) {
        Set<String> namespaces = new HashSet<>();
        Set<String> vms = new HashSet<>();
        for (Claim claim : of) {
            namespaces.add(claim.namespace());
            vms.addAll(users(claim.namespace(), claim.name()));
        }
        return namespaces.size() == 1
                ? new Change.Machines(namespaces.iterator().next(), vms)
                : new Change.Everything();
    }

    /** Most sets have one element. These need a tenth of the memory and time of a HashSet. */
    private static <K, V> void set(Map<K, Set<V>> all, K key, V value, boolean on) {
        Set<V> values = all.get(key);
        if (values == null) {
            if (on) {
                all.put(key, Set.of(value));
            }
        } else if (values.size() > 1) {
            if (on) {
                values.add(value);
            } else {
                values.remove(value);
            }
        } else if (values.contains(value)) {
            if (!on) {
                all.remove(key);
            }
        } else if (on) {
            Set<V> more = new HashSet<>(values);
            more.add(value);
            all.put(key, more);
        }
    }

    /** The same for maps. */
    private static <K, N, V> void put(Map<K, Map<N, V>> all, K key, N name, V value, boolean on) {
        Map<N, V> values = all.get(key);
        if (values == null || (values.size() == 1 && values.containsKey(name))) {
            if (on) {
                all.put(key, Map.of(name, value));
            } else {
                all.remove(key);
            }
        } else if (values.size() > 1) {
            if (on) {
                values.put(name, value);
            } else {
                values.remove(name);
            }
        } else if (on) {
            Map<N, V> more = new TreeMap<>(BY_TEXT);
            more.putAll(values);
            more.put(name, value);
            all.put(key, more);
        }
    }
}
