package io.siterecovery.pgctl.restore;

import static io.siterecovery.pgctl.restore.ProtectedVm.refusal;

import io.siterecovery.common.PointInTime;
import io.siterecovery.common.RestorePoint;
import io.siterecovery.common.linstor.Snapshot;
import io.siterecovery.pgctl.cluster.Failure;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the value of {@code --at}, and says why it selects no point of a VM. Pure. */
public final class AtOption implements ITypeConverter<PointInTime> {

  @Override
  public PointInTime convert(String value) {
    return PointInTime.parse(value)
        .orElseThrow(() ->
            new TypeConversionException(
                "expected " + PointInTime.EXPECTED + ", but got " + Failure.quoted(value)));
  }

  /**
   * @param points oldest first, and at least one
   * @throws Failure if no point has that time and all the disks
   */
  static RestorePoint<Snapshot> select(
      PointInTime at, List<RestorePoint<Snapshot>> points, Collection<String> disks) {
    RestorePoint<Snapshot> point =
        at.last(points, disks)
            .filter(one -> at.isNear(one.time()))
            .orElseThrow(() ->
                refusal("there is no snapshot at that time. The nearest: " + nearest(at, points)));
    List<String> lacking = point.lacking(disks);
    if (!lacking.isEmpty()) {
      throw refusal(
          "disk %s has no snapshot within %d minutes of %s. Choose another time, or restore only the others with --disk %s"
              .formatted(
                  String.join(", ", lacking),
                  RestorePoint.MAX_SPREAD.toMinutes(),
                  point.time(),
                  String.join(",", new TreeSet<>(point.snapshots().keySet()))));
    }
    return point;
  }

  private static String nearest(PointInTime at, List<RestorePoint<Snapshot>> points) {
    int earlier = (int) points.stream().filter(one -> !at.excludes(one.time())).count();
    return points.subList(Math.max(0, earlier - 1), Math.min(points.size(), earlier + 1)).stream()
        .map(one -> one.time().toString())
        .collect(Collectors.joining(" and "));
  }
}
