package io.siterecovery.failover.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.events.cluster.ClusterFact;
import io.siterecovery.events.cluster.ConfigurationFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineDefinition.Need;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.failover.core.definition.DefinitionPair;
import io.siterecovery.failover.core.definition.DefinitionPair.Backing;
import io.siterecovery.failover.core.definition.DefinitionPair.Direction;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.DefinitionPair.Stamp;
import io.siterecovery.failover.core.group.membership.ReplicatedDisks;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.network.IncludedResources;
import io.siterecovery.failover.core.group.network.KeptAddresses;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The resources that a group needs at both sites, in creation order: objects that VMs reference,
 * PVs, their PVCs, then VMs. Obsolete copies of volumes come last.
 */
public final class DefinitionPairs {

  private final TenantView view;
  private final Direction direction;
  private final GroupObservation observed;
  private final String namespace;
  private final KeptAddresses addresses;
  private final PvcVolumes volumes;
  private final List<Map<ObjectRef, DefinitionPair>> phases =
      List.of(
          new LinkedHashMap<>(),
          new LinkedHashMap<>(),
          new LinkedHashMap<>(),
          new LinkedHashMap<>());

  private final Map<ObjectRef, DefinitionPair> outdated = new LinkedHashMap<>();

  private DefinitionPairs(TenantView view, Direction direction, GroupObservation observed) {
    this.view = view;
    this.direction = direction;
    this.observed = observed;
    this.namespace = observed.group().namespace();
    this.addresses = new KeptAddresses(observed, direction.from());
    this.volumes = new PvcVolumes(view, direction);
  }

  /** The pairs in phases. Pairs of one phase may be compared at the same time. */
  public static List<List<DefinitionPair>> of(
      TenantView view, GroupObservation observed, Direction direction, List<ObjectRef> included) {
    // For a VM that was not recovered, the version at its own site is authoritative.
    Set<String> left = observed.notRecoveredAt(direction.from());
    return of(view, observed, direction, member -> !left.contains(member.name()), included);
  }

  /** The policies that a failover in this direction is waiting for. */
  static List<DefinitionPair> ofAbsentPolicies(
      TenantView view, GroupObservation observed, Direction direction, List<ObjectRef> included) {
    return of(view, observed, direction, _ -> false, included).getFirst();
  }

  /**
   * The resources of VMs that were not recovered, if the active site lacks them. The VMs can only
   * be recovered once these exist there.
   *
   * @param back from the site where the VMs remained
   */
  public static List<List<DefinitionPair>> ofNotRecovered(
      TenantView view, GroupObservation observed, Direction back) {
    Set<String> left = observed.notRecoveredAt(back.to());
    Predicate<Member> exists = member -> member.vm().isPresent();
    return of(view, observed, back, exists.and(member -> left.contains(member.name())), List.of())
        .stream()
        .map(phase -> phase.stream().filter(pair -> pair.there().isAbsent()).toList())
        .toList();
  }

  private static List<List<DefinitionPair>> of(
      TenantView view,
      GroupObservation observed,
      Direction direction,
      Predicate<Member> which,
      List<ObjectRef> included) {
    DefinitionPairs pairs = new DefinitionPairs(view, direction, observed);
    included.forEach(id -> pairs.add(0, id, "", !IncludedResources.isRequired(id.kind())));
    observed.site(direction.from()).stream()
        .flatMap(site -> site.members().stream())
        .filter(member -> member.takenBy().isEmpty())
        .filter(which)
        .forEach(pairs::add);
    List<List<DefinitionPair>> all = new ArrayList<>();
    pairs.phases.forEach(phase -> all.add(List.copyOf(phase.values())));
    if (!pairs.outdated.isEmpty()) {
      all.add(List.copyOf(pairs.outdated.values()));
    }
    return List.copyOf(all);
  }

  private void add(Member member) {
    for (Need need : needs(member)) {
      configuration(need)
          // A VM that has a revision does not need its cluster-wide instance type at either site.
          .filter(kind -> kind.namespaced() || !Boolean.TRUE.equals(need.optional()))
          .filter(_ ->
              !need.isOutside(namespace)
                  && !SharedNetworks.isMapped(need, observed.networksFrom(direction.from())))
          .ifPresent(kind ->
              add(
                  0,
                  new ObjectRef(kind, need.namespace(), need.name()),
                  member.name(),
                  Boolean.TRUE.equals(need.optional())));
    }
    // The base image of an ephemeral disk is read only, but the VM cannot start without it.
    needs(member).stream()
        .filter(n -> n.kind().equals(ResourceKind.PERSISTENT_VOLUME_CLAIM.qualified()))
        .forEach(base -> addClaim(base.name(), member.name()));
    for (var disk : member.disks()) {
      // The operator creates its own PVCs. A copy of any other would lead to no data there.
      if (disk.isOfDrbdOperator() || new ReplicatedDisks(observed).needsOperator(disk)) {
        continue;
      }
      addClaim(disk.claim(), member.name());
    }
    addFormerState(member);
    ObjectRef id = new ObjectRef(ResourceKind.VIRTUAL_MACHINE, namespace, member.name());
    phases
        .get(3)
        .put(id, new DefinitionPair(id, member.name(), false, ofRunning(member), there(id)));
  }

  /**
   * KubeVirt moves TPM and EFI state to a new PVC on each live migration. The old PVC at the
   * standby site is obsolete once that site has the new one.
   */
  private void addFormerState(Member member) {
    Set<String> current = view.stateDisks(direction.from().name(), namespace, member.name());
    Set<String> there = view.stateDisks(direction.to().name(), namespace, member.name());
    if (current.isEmpty() || !there.containsAll(current)) {
      return;
    }
    for (String claim : there) {
      if (!current.contains(claim)) {
        ObjectRef id = new ObjectRef(ResourceKind.PERSISTENT_VOLUME_CLAIM, namespace, claim);
        var former = new Backing.FormerState(volumes.isHandedOver(id));
        outdated.put(
            id,
            new DefinitionPair(
                id,
                member.name(),
                true,
                Stamp.ABSENT,
                new Stamp(there(id).text() + "/" + former),
                former));
      }
    }
  }

  private void addClaim(String claim, String vm) {
    ObjectRef id = new ObjectRef(ResourceKind.PERSISTENT_VOLUME_CLAIM, namespace, claim);
    volumes
        .ofSource(id)
        .ifPresent(
            volume -> add(1, new ObjectRef(ResourceKind.PERSISTENT_VOLUME, "", volume), vm, false));
    Backing backing = volumes.backing(id);
    Stamp there =
        backing instanceof Backing.Other(String holdup)
            ? new Stamp(there(id).text() + "/" + holdup)
            : there(id);
    phases.get(2).putIfAbsent(id, new DefinitionPair(id, vm, false, here(id), there, backing));
    for (String name : volumes.outdated(id)) {
      ObjectRef volume = new ObjectRef(ResourceKind.PERSISTENT_VOLUME, "", name);
      outdated.put(
          volume,
          new DefinitionPair(
              volume, vm, true, Stamp.ABSENT, there(volume), new Backing.Outdated()));
    }
  }

  private static List<Need> needs(Member member) {
    return member
        .vm()
        .map(VirtualMachineFact::definition)
        .map(VirtualMachineDefinition::needs)
        .orElse(List.of());
  }

  private static Optional<ResourceKind> configuration(Need need) {
    return ResourceKind.CONFIGURATION.stream()
        .filter(kind -> kind.qualified().equals(need.kind()))
        .findAny();
  }

  private void add(int phase, ObjectRef id, String vm, boolean optional) {
    phases
        .get(phase)
        .merge(
            id,
            new DefinitionPair(id, vm, optional, withAddresses(id, here(id)), there(id)),
            (first, second) -> first.optional() ? second : first);
  }

  /** The VM's digest, plus the parts of the guest's identity that its spec leaves unset. */
  private Stamp ofRunning(Member member) {
    ObjectRef id = new ObjectRef(ResourceKind.VIRTUAL_MACHINE, namespace, member.name());
    Stamp definition = here(id);
    Map<String, String> macs = macs(member);
    String firmware = firmware(member).orElse("") + serial(member).orElse("");
    String discs = member.localDiscs().isEmpty() ? "" : "" + new TreeSet<>(member.localDiscs());
    // Equal digests prove nothing while a mapping may apply, even through an annotation.
    String mapped = observed.network().toDr().entries().isEmpty() ? "" : "/mapped";
    return withAddresses(
        id,
        (macs.isEmpty() && (firmware + discs + mapped).isEmpty()) || definition.isAbsent()
            ? definition
            : new Stamp(definition.text() + macs + firmware + discs + mapped));
  }

  /** The copy must be compared again when the addresses that it should request change. */
  private Stamp withAddresses(ObjectRef id, Stamp stamp) {
    return addresses
        .requests(id)
        .filter(requests -> !requests.isEmpty() && !stamp.isAbsent())
        .map(requests -> new Stamp(stamp.text() + requests))
        .orElse(stamp);
  }

  /** The UUID in the guest's firmware, if the definition does not set it. */
  public static Optional<String> firmware(Member member) {
    return guestOfOpenFirmware(member).map(VirtualMachineInstanceFact::firmwareUuid);
  }

  /**
   * The serial number of the guest, if the definition does not set it. Licences may depend on it.
   */
  public static Optional<String> serial(Member member) {
    return guestOfOpenFirmware(member).map(VirtualMachineInstanceFact::firmwareSerial);
  }

  private static Optional<VirtualMachineInstanceFact> guestOfOpenFirmware(Member member) {
    return member
        .vm()
        .map(VirtualMachineFact::definition)
        .filter(definition -> Boolean.TRUE.equals(definition.openFirmware()))
        .flatMap(_ -> member.instance());
  }

  /** MAC addresses of the guest that its definition does not set, by interface. */
  public static Map<String, String> macs(Member member) {
    Map<String, String> known =
        member.instance().map(VirtualMachineInstanceFact::macs).orElse(Map.of());
    Map<String, String> open = new TreeMap<>();
    member
        .vm()
        .map(VirtualMachineFact::definition)
        .map(VirtualMachineDefinition::openInterfaces)
        .ifPresent(names ->
            names.stream()
                .filter(known::containsKey)
                .forEach(name -> open.put(name, known.get(name))));
    return open;
  }

  /**
   * Whether a PVC must wait for its PV. If that cluster's volume controller has not seen the
   * reserved PV yet, it may bind the PVC to a new, empty one.
   */
  public static boolean awaitsVolume(TenantView view, Direction direction, DefinitionPair pair) {
    return pair.id().kind().equals(ResourceKind.PERSISTENT_VOLUME_CLAIM)
        && (pair.there().isAbsent() || pair.backing().equals(new Backing.Other("")))
        && new PvcVolumes(view, direction).isPending(pair.id());
  }

  /**
   * The state of an object at the source. For a PVC, this also changes when it is bound or deleted,
   * although its digest does not.
   */
  private Stamp here(ObjectRef id) {
    return stamp(
        direction.from().name(),
        id,
        fact ->
            fact instanceof PersistentVolumeClaimFact pvc
                ? (pvc.volumeName() == null ? "/unbound" : "")
                    + (pvc.meta().deleting() ? "/Terminating" : "")
                : "");
  }

  /**
   * The state of an object at the standby site. A Released PV or Lost PVC counts as changed,
   * although its digest is the same, and so does an object that a user offers for adoption.
   */
  private Stamp there(ObjectRef id) {
    return stamp(
        direction.to().name(),
        id,
        fact ->
            switch (fact) {
              case PersistentVolumeFact pv when pv.phase().equals("Released") -> "/Released";
              case PersistentVolumeClaimFact pvc when pvc.phase().equals("Lost") -> "/Lost";
              case VirtualMachineFact vm -> adoption(vm.meta());
              case PersistentVolumeFact pv -> adoption(pv.meta());
              case PersistentVolumeClaimFact pvc -> adoption(pvc.meta());
              default -> "";
            });
  }

  private static String adoption(ObjectMeta meta) {
    return "true".equals(meta.annotations().get(ApiGroups.ADOPT)) ? "/Adopt" : "";
  }

  private Stamp stamp(String cluster, ObjectRef id, Function<ClusterFact, String> condition) {
    return view.get(ClusterFact.class, cluster, id.kind(), id.namespace(), id.name())
        .map(fact -> new Stamp(stamp(fact) + condition.apply(fact)))
        .orElse(Stamp.ABSENT);
  }

  /**
   * The state that the watch will report for an object after a write, if the object is usable.
   *
   * @param digest of the object
   */
  public static Stamp stamp(ResourceKind kind, JsonNode object, String digest) {
    JsonNode meta = object.path("metadata");
    return new Stamp(
        kind.isConfiguration()
            ? version(meta.path("uid").asText(), meta.path("resourceVersion").asText())
            : digest);
  }

  private static String version(String uid, String resourceVersion) {
    return uid + "/" + resourceVersion;
  }

  private static String stamp(ClusterFact fact) {
    return switch (fact) {
      case VirtualMachineFact vm when vm.definition() != null -> vm.definition().digest();
      case PersistentVolumeClaimFact pvc when pvc.digest() != null -> pvc.digest();
      case PersistentVolumeFact pv when pv.digest() != null -> pv.digest();
      case ConfigurationFact configuration ->
          version(configuration.meta().uid(), configuration.meta().resourceVersion());
      default -> fact.getClass().getSimpleName();
    };
  }
}
