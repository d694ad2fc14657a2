package io.siterecovery.failover.testfailovers;

import io.siterecovery.common.linstor.Snapshot;
import io.siterecovery.common.linstor.Volume;
import io.siterecovery.failover.adapter.LinstorApi;
import io.siterecovery.failover.adapter.TestObjects;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Disk;
import io.siterecovery.platform.linstor.LinstorRefusal;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Restores a group's disks from their snapshots into the test namespace. */
final class TestVolumes {

  void create(TestContext test, TestObjects objects, LinstorApi linstor) {
    TestFailoverStatus status = test.status();
    List<Snapshot> taken = linstor.snapshots(SnapshotRequest.resources(status));
    objects.createNamespace();
    Set<String> made = new LinkedHashSet<>();
    for (Disk disk : SnapshotRequest.disks(status)) {
      String snapshot = Objects.requireNonNullElse(disk.snapshot(), test.snapshot());
      long size = size(disk, snapshot, taken).orElseThrow(() -> deleted(disk));
      if (made.add(disk.copy())) {
        restore(test, disk, snapshot, linstor);
      }
      objects.createDisk(disk, test.group().namespace(), size);
    }
  }

  private static void restore(TestContext test, Disk disk, String snapshot, LinstorApi linstor) {
    try {
      linstor.restore(
          disk.resource(),
          snapshot,
          disk.node(),
          disk.copy(),
          test.uid(),
          Map.of("namespace", test.namespace(), "name", test.names().of(disk.claim())));
    } catch (LinstorRefusal refusal) {
      boolean exists =
          size(disk, snapshot, linstor.snapshots(List.of(disk.resource()))).isPresent();
      throw exists ? refusal : deleted(disk);
    }
  }

  private static Optional<Long> size(Disk disk, String snapshot, List<Snapshot> taken) {
    return taken.stream()
        .filter(s -> s.name().equals(snapshot) && s.resource().equals(disk.resource()))
        .filter(Snapshot::isRestorable)
        .map(s -> s.volumes().get(disk.volume()))
        .filter(Objects::nonNull)
        .map(Volume::sizeKib)
        .findFirst();
  }

  private static LinstorRefusal deleted(Disk disk) {
    return new LinstorRefusal(
        "the snapshot of disk %s (%s) was deleted before it could be copied. Start a new test"
            .formatted(disk.claim(), disk.resource()));
  }
}
