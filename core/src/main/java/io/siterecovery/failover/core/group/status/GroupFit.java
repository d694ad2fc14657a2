package io.siterecovery.failover.core.group.status;

import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.failover.core.collections.Indexed;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.failover.Observation.Power;
import io.siterecovery.failover.core.fit.AttachCheck;
import io.siterecovery.failover.core.fit.CsiDriver;
import io.siterecovery.failover.core.fit.Demand;
import io.siterecovery.failover.core.fit.Demand.Ignored;
import io.siterecovery.failover.core.fit.Obstacle;
import io.siterecovery.failover.core.fit.StartCheck;
import io.siterecovery.failover.core.fit.Storage;
import io.siterecovery.failover.core.fit.Usage;
import io.siterecovery.failover.core.group.membership.SyncDirection;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.power.IdleVms;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.replication.Replication.NodeReport;
import io.siterecovery.failover.core.replication.VolumeHandle;
import io.siterecovery.model.ApiGroups;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks {@link StartCheck} about the VMs of one group. */
public record GroupFit(GroupObservation observed) {

  private static final Map<String, Ignored> OVERRIDES =
      Map.of("capacity", Ignored.CAPACITY, "all", Ignored.ALL);

  /** Checks with the quota that the last sync has read. Pods are read only for a request. */
  public StartCheck check(ClusterId target) {
    SyncResult found = observed.definitions();
    boolean current =
        found.site().filter(target::equals).isPresent()
            && SyncDirection.of(observed)
                .filter(direction -> direction.to().equals(target))
                .isPresent();
    return check(
        target,
        current
            ? Usage.UNREAD.withQuotas(Map.of(observed.group().namespace(), found.quota()))
            : Usage.UNREAD);
  }

  public StartCheck check(ClusterId target, Usage usage) {
    return observed
        .site(target)
        .filter(Site::known)
        .map(site ->
            StartCheck.of(site.nodes(), usage, List.of(starting(target)))
                .and(terminating(site), ignored())
                .and(inUse(observed.otherThan(target), usage.podsAtSource()), ignored()))
        .orElse(StartCheck.CLEAR);
  }

  /** The VMs that a failover would start at a site. */
  public List<Demand> starting(ClusterId target) {
    return demands(
        target,
        startsAt(target).and(vm -> vm.launchers().stream().allMatch(pod -> pod.node() == null)));
  }

  /** The LINSTOR volumes of the VMs that a failover starts at a site, as in {@link Storage}. */
  public Map<String, List<Storage.Volume>> volumes(ClusterId target) {
    Map<String, List<Storage.Volume>> byVm = new TreeMap<>();
    observed.site(target).stream()
        .flatMap(site -> site.members().stream())
        .filter(vm -> vm.power() != Power.UP)
        .filter(startsAt(target))
        .forEach(vm ->
            byVm.put(
                observed.group().namespace() + "/" + vm.name(),
                vm.disks().stream().flatMap(disk -> volume(disk, target).stream()).toList()));
    byVm.values().removeIf(List::isEmpty);
    return byVm;
  }

  private Optional<Storage.Volume> volume(Member.Disk disk, ClusterId site) {
    return disk.pv()
        .filter(pv -> CsiDriver.NAME.equals(pv.driver()))
        .map(PersistentVolumeFact::volumeHandle)
        .map(VolumeHandle::of)
        .filter(VolumeHandle::isLinstorName)
        .map(handle ->
            new Storage.Volume(
                observed.group().namespace(),
                disk.claim(),
                handle.resource(),
                observed.replication().reportsOf(handle.resource(), site).stream()
                    .filter(report -> report.disk(handle.number()).isPresent())
                    .map(NodeReport::node)
                    .collect(Collectors.toSet())));
  }

  /** Why VMs that were told to start do not get their disks on the nodes of their pods. */
  public List<Obstacle> unattached(ClusterId target, Storage storage) {
    Site site = observed.site(target).orElseThrow();
    AttachCheck check = new AttachCheck(site.nodes(), storage);
    return site.members().stream()
        .flatMap(vm ->
            vm.demand().stream()
                .flatMap(demand -> check.obstacles(demand, nodesOfPods(vm)).stream()))
        .toList();
  }

  private static Set<String> nodesOfPods(Member vm) {
    return vm.launchers().stream()
        .flatMap(pod -> Stream.ofNullable(pod.node()))
        .collect(Collectors.toSet());
  }

  private Predicate<Member> startsAt(ClusterId target) {
    Optional<Site> site = observed.site(target);
    Optional<Site> source = observed.site(observed.otherThan(target));
    if (site.isEmpty() || source.isEmpty()) {
      return _ -> false;
    }
    IdleVms idle = new IdleVms(observed);
    return vm -> !idle.isIntentionallyStoppedAfter(source.get(), site.get(), vm);
  }

  /** A VM that was not recovered is down already, so it loses nothing by waiting for its VMI. */
  private List<Obstacle> terminating(Site target) {
    Set<String> down = observed.ownership().map(o -> o.ownership().notRecovered()).orElse(Set.of());
    return target.members().stream()
        .filter(vm -> vm.isTerminating() && !down.contains(vm.name()))
        .filter(startsAt(target.cluster()))
        .map(vm ->
            new Obstacle(
                observed.group().namespace(),
                vm.name(),
                Obstacle.Cause.VMI_TERMINATING,
                "the previous VMI is still terminating"))
        .toList();
  }

  /** A failover does not verify the VMs that the previous one did not bring to its source. */
  private List<Obstacle> inUse(ClusterId source, Map<String, String> pods) {
    Indexed<Map.Entry<String, String>> users =
        Indexed.by(Map.Entry::getValue, List.copyOf(new TreeMap<>(pods).entrySet()));
    return observed.site(source).stream()
        .flatMap(site -> site.members().stream())
        .flatMap(vm ->
            vm.disks().stream()
                .flatMap(disk -> users.with(disk.claim()).stream())
                .filter(_ -> !observed.notRecoveredAt(source).contains(vm.name()))
                .map(pod ->
                    new Obstacle(
                        observed.group().namespace(),
                        vm.name(),
                        Obstacle.Cause.POD_AT_SOURCE,
                        "pod %s uses PVC %s on %s"
                            .formatted(pod.getKey(), pod.getValue(), source))))
        .toList();
  }

  /** All VMs that exist at a site. A test starts a copy of each. */
  public List<Demand> all(ClusterId target) {
    return demands(target, _ -> true);
  }

  private List<Demand> demands(ClusterId target, Predicate<Member> which) {
    LauncherSizes sizes = new LauncherSizes(observed);
    Ignored ignored = ignored();
    return observed.site(target).stream()
        .flatMap(site -> site.members().stream())
        .filter(vm -> vm.demand().isPresent() && which.test(vm))
        .map(vm -> vm.demand().orElseThrow().with(sizes.of(vm), ignored))
        .toList();
  }

  private Ignored ignored() {
    return overrides().stream()
        .map(value -> OVERRIDES.getOrDefault(value, Ignored.NOTHING))
        .max(Ignored::compareTo)
        .orElse(Ignored.NOTHING);
  }

  /** Says so if the override has a value that overrides nothing. */
  Optional<String> invalidOverride() {
    return OVERRIDES.keySet().containsAll(overrides())
        ? Optional.empty()
        : Optional.of(
            "the annotation %s has no effect; set it to capacity or all"
                .formatted(ApiGroups.IGNORE_OBSTACLES));
  }

  /** Any of the group's objects may have it, because a user may have access to only one site. */
  private Set<String> overrides() {
    return Stream.concat(
            observed.definition().map(Definition::meta).stream(),
            observed.sites().stream().flatMap(site -> site.object().stream()).map(Copy::meta))
        .map(meta -> meta.annotations().get(ApiGroups.IGNORE_OBSTACLES))
        .filter(Objects::nonNull)
        .collect(Collectors.toSet());
  }
}
