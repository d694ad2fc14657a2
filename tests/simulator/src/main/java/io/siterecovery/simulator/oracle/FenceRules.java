package io.siterecovery.simulator.oracle;

import io.siterecovery.failover.core.ownership.Owner;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.simulator.world.ApiServer;
import io.siterecovery.simulator.world.ApiServer.Change;
import io.siterecovery.simulator.world.Group;
import io.siterecovery.simulator.world.Machine;
import io.siterecovery.simulator.world.ObjectKey;
import io.siterecovery.simulator.world.Stored;
import io.siterecovery.simulator.world.UserPod;
import io.siterecovery.simulator.world.World;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * DisksAreFenced: a user may try at any moment to create a pod or another VM on a protected PVC, at
 * either site. No such pod writes at the site that does not own the disk.
 *
 * <p>Users' attempts at random times miss short gaps. So these rules also try after each write that
 * could open one: a new copy, the removal of an entry, a transfer, and any change of a Node or a
 * start guard at a site that has missed a transfer.
 */
final class FenceRules {

  private record Pvc(String site, Group group, Machine machine, String name) {

    Pvc atOtherSite() {
      return new Pvc(World.otherThan(site), group, machine, name);
    }
  }

  private final World world;
  private final StoredState truth;
  private final Violations found;

  /** The PVCs that a transfer could not fence, with the boots that their site had then. */
  private final Map<Pvc, Set<String>> missed = new LinkedHashMap<>();

  /** Pods at a site that was cut off when it lost their disk, or that a user confirmed as off. */
  private final Set<UserPod> outOfReach = new HashSet<>();

  FenceRules(World world, StoredState truth, Violations found) {
    this.world = world;
    this.truth = truth;
    this.found = found;
  }

  void landed(Change change) {
    ResourceKind kind = change.key().kind();
    String site = change.server().name();
    if (kind.equals(ResourceKind.PERSISTENT_VOLUME_CLAIM)
        && change.before() == null
        && change.author().ours()) {
      pvcs(site)
          .filter(pvc -> change.key().equals(key(pvc)) && !owns(pvc) && !isFenced(pvc))
          // A delayed creation can land after the VM has left its group.
          .filter(pvc ->
              !truth.users().hasUnlisted(pvc.machine()) && !truth.users().hasReset(pvc.group()))
          .forEach(pvc -> violated(pvc, "was created without a fence"));
    } else if (change.key().name().equals(ApiGroups.FENCE) && change.author().ours()) {
      pvcs(site).filter(pvc -> isRemovedBy(change, pvc)).forEach(this::unfenced);
      missed.keySet().removeIf(this::isFenced);
    } else if (kind.equals(ResourceKind.GROUP_OWNERSHIP)) {
      transferred(change);
    } else if (kind.equals(ResourceKind.NODE) || kind.equals(ResourceKind.NAMESPACE)) {
      missed.forEach(this::returned);
    }
  }

  void checkStep() {
    for (UserPod pod : world.pods()) {
      Pvc pvc = pvcOf(pod);
      if (missed.containsKey(pvc) && !isFenced(pvc)) {
        outOfReach.add(pod);
      } else if (pod.canWrite() && !outOfReach.contains(pod) && isOwnedElsewhere(pvc)) {
        violated(pvc, "is written by " + pod);
      }
    }
  }

  private Pvc pvcOf(UserPod pod) {
    Machine vm = pod.machine();
    return new Pvc(
        pod.site(), truth.groupOf(vm.namespace(), vm.name()).orElseThrow(), vm, pod.claim());
  }

  private boolean isOwnedElsewhere(Pvc pvc) {
    return truth.hasJoined(pvc.group(), pvc.machine()) && owns(pvc.atOtherSite());
  }

  private static boolean isRemovedBy(Change change, Pvc pvc) {
    String entry = FenceEntries.ofClaim(pvc.name());
    return change.key().namespace().equals(pvc.group().namespace())
        && Stream.ofNullable(change.before()).anyMatch(fence -> fence.at("data").has(entry))
        && Stream.ofNullable(change.now()).noneMatch(fence -> fence.at("data").has(entry));
  }

  private void unfenced(Pvc pvc) {
    Pvc other = pvc.atOtherSite();
    if (!owns(pvc) && exists(pvc) && exists(other) && !isFenced(other)) {
      violated(pvc, "was unfenced while the other site can open it");
    }
  }

  private void transferred(Change change) {
    Stored before = change.before();
    Stored now = change.now();
    if (before == null
        || now == null
        || !(StoredState.read(before).owner() instanceof Owner.Moving(var from, var to))
        || !StoredState.read(now).owner().isAt(to)) {
      return;
    }
    boolean isConfirmed =
        StoredState.read(now).lock().flatMap(l -> truth.users().confirmation(l.uid())).isPresent();
    if (isConfirmed || !world.reaches(from.name())) {
      world.pods().stream().filter(pod -> pod.site().equals(from.name())).forEach(outOfReach::add);
    }
    Map<String, Set<String>> members = StoredState.read(now).recorded();
    missed.keySet().removeIf(this::owns);
    pvcs(from.name())
        .filter(pvc ->
            truth
                .groupOwned(change.key().namespace(), change.key().name())
                .equals(Optional.of(pvc.group())))
        .filter(pvc -> members.getOrDefault(pvc.machine().name(), Set.of()).contains(pvc.name()))
        .filter(
            pvc -> !truth.isLeftBehind(pvc.group(), pvc.machine()) && exists(pvc) && !isFenced(pvc))
        .forEach(pvc -> missed.put(pvc, boots(pvc.site())));
  }

  /** Nothing can close a site that is only cut off, and a user may release a site by hand. */
  private void returned(Pvc pvc, Set<String> bootsAtTransfer) {
    ApiServer server = world.at(pvc.site());
    boolean isReleased =
        server
            .list(ResourceKind.NODE, "")
            .anyMatch(node -> !node.annotation(ApiGroups.DRBD_RELEASE).isEmpty());
    if (!bootsAtTransfer.containsAll(boots(pvc.site()))
        && !isReleased
        && !owns(pvc)
        && truth.hasJoined(pvc.group(), pvc.machine())
        && leadsToItsDisk(pvc)
        && leadsToItsDisk(pvc.atOtherSite())
        && server.admission().inForce(pvc.group().namespace())
        && !server.admission().holdsClaim(pvc.group().namespace(), pvc.name())) {
      violated(pvc, "is neither fenced nor held after its site has returned");
    }
  }

  /** It does not if its VM has gone on with the disks that this PVC was to replace. */
  private boolean leadsToItsDisk(Pvc pvc) {
    return world
        .volume(pvc.site(), pvc.machine(), pvc.name())
        .filter(world.disk(pvc.machine(), pvc.name()).name()::equals)
        .isPresent();
  }

  private Set<String> boots(String site) {
    return world
        .at(site)
        .list(ResourceKind.NODE, "")
        .map(node -> node.text("status", "nodeInfo", "bootID"))
        .collect(Collectors.toSet());
  }

  private Stream<Pvc> pvcs(String site) {
    return world.layout().groups().stream()
        .flatMap(group ->
            group.machines().stream()
                .flatMap(vm -> vm.claims().stream().map(name -> new Pvc(site, group, vm, name))));
  }

  /** A source owns its disks until the transfer. */
  private boolean owns(Pvc pvc) {
    return truth
        .ownership(pvc.group())
        .filter(o -> !o.notRecovered().contains(pvc.machine().name()))
        .flatMap(o -> o.owner().home())
        .filter(site -> site.name().equals(pvc.site()))
        .isPresent();
  }

  private boolean exists(Pvc pvc) {
    return world.at(pvc.site()).get(key(pvc)).isPresent();
  }

  private boolean isFenced(Pvc pvc) {
    return world.at(pvc.site()).admission().deniesPod(pvc.group().namespace(), List.of(pvc.name()));
  }

  private static ObjectKey key(Pvc pvc) {
    return new ObjectKey(ResourceKind.PERSISTENT_VOLUME_CLAIM, pvc.group().namespace(), pvc.name());
  }

  private void violated(Pvc pvc, String what) {
    found.accept("DisksAreFenced", "PVC %s on %s %s".formatted(pvc.name(), pvc.site(), what));
  }
}
