package io.siterecovery.failover.testfailovers;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.common.PointInTime;
import io.siterecovery.common.linstor.Snapshot;
import io.siterecovery.failover.adapter.DiskSnapshots;
import io.siterecovery.failover.adapter.LinstorApi;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.replication.Replication.GroupVolume;
import io.siterecovery.failover.core.testfailover.CloneSpace;
import io.siterecovery.failover.core.testfailover.EarlierCopies;
import io.siterecovery.failover.core.testfailover.GroupPoint;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Linstor;
import io.siterecovery.failover.core.testfailover.SnapshotPreflight.Wanted;
import io.siterecovery.failover.core.testfailover.VmHistory;
import io.siterecovery.failover.core.testfailover.VmHistory.DiskHistory;
import io.siterecovery.failover.core.testfailover.VmHistory.Saved;
import io.siterecovery.failover.core.testfailover.VmHistory.Scope;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesJson;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads what a test with {@code spec.at} can start from. It changes nothing.
 *
 * <p>The control plane can reach all of LINSTOR, so it follows nothing that a tenant can write: the
 * test names only a time, and the snapshots are found from the group's own volumes. They are read
 * from LINSTOR, because their Kubernetes objects are at whichever site took them.
 *
 * @param site the cluster where the copies are to run
 * @param nodes those of that cluster
 */
record EarlierDisks(TestContext test, LinstorApi linstor, KubernetesApi site, Set<String> nodes) {

  /**
   * @param faults receives the reason if the result is empty
   */
  Optional<EarlierCopies> plan(
      PointInTime at, List<Member> vms, List<Wanted> disks, CloneSpace space, List<String> faults) {
    String namespace = test.group().namespace();
    Linstor state = linstor.inspect(disks.stream().map(Wanted::resource).distinct().toList());
    disks.forEach(disk -> SnapshotPreflight.foreign(disk, namespace, state).ifPresent(faults::add));
    if (!faults.isEmpty()) {
      return Optional.empty();
    }
    DiskSnapshots found =
        DiskSnapshots.read(linstor, namespace, disks.stream().map(EarlierDisks::volume).toList());
    List<JsonNode> objects =
        await(site.list(ResourceKind.VIRTUAL_MACHINE, namespace, null)).stream()
            .<JsonNode>map(KubernetesJson::tree)
            .toList();
    GroupPoint point =
        new GroupPoint(
            at,
            vms.stream()
                .map(vm ->
                    VmHistory.of(
                        vm.name(),
                        scope(vm.name(), objects),
                        disks.stream()
                            .filter(disk -> disk.vm().equals(vm.name()))
                            .map(disk -> history(disk, found))
                            .toList()))
                .toList());
    EarlierCopies copies = new EarlierCopies(point, namespace, site.name(), nodes, state);
    point.refusal().or(() -> copies.refusal(space)).ifPresent(faults::add);
    return faults.isEmpty() ? Optional.of(copies) : Optional.empty();
  }

  private static GroupVolume volume(Wanted disk) {
    return new GroupVolume(
        disk.vm(), disk.claim(), Optional.of(disk.resource()), disk.volume(), "");
  }

  private Scope scope(String vm, List<JsonNode> objects) {
    return Scope.of(
        objects.stream()
            .filter(one -> one.at("/metadata/name").asText().equals(vm))
            .findFirst()
            .orElse(MissingNode.getInstance()),
        objects,
        atBothSites(vm).allMatch(one -> one.unprovisioned().isEmpty()));
  }

  private DiskHistory history(Wanted disk, DiskSnapshots found) {
    Instant since =
        atBothSites(disk.vm())
            .flatMap(vm -> vm.disks().stream())
            .filter(one -> one.claim().equals(disk.claim()))
            .flatMap(one -> one.pvc().stream())
            .map(pvc -> pvc.meta().createdAt())
            .max(Comparator.naturalOrder())
            .orElse(Instant.EPOCH);
    return new DiskHistory(
        disk.claim(),
        disk.resource(),
        disk.volume(),
        since,
        found.restorable().getOrDefault(volume(disk), List.of()).stream()
            .filter(this::mayBeUsed)
            .map(one -> new Saved(one.resource(), one.name(), one.at(), one.nodes()))
            .toList());
  }

  /**
   * Another test deletes its snapshots when it ends. And a volume that an administrator has moved
   * between namespaces keeps the snapshots of its previous owner.
   */
  private boolean mayBeUsed(Snapshot snapshot) {
    return !snapshot.name().startsWith(TestContext.PREFIX)
        && snapshot.origin().stream()
            .allMatch(one -> one.allowsBindingIn(test.group().namespace()));
  }

  private Stream<Member> atBothSites(String vm) {
    return test.observed().sites().stream().flatMap(one -> one.member(vm).stream());
  }
}
