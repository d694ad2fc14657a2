package io.siterecovery.pgctl.restore;

import io.siterecovery.common.RestorePoint;
import io.siterecovery.common.linstor.Snapshot;
import io.siterecovery.pgctl.output.Table;
import io.siterecovery.pgctl.resource.Timestamps;
import java.util.List;

/** The output of {@code pgctl restore --list}. */
record PointList(Catalog catalog, String site, String otherSite) {

  /** Newest first. Scripts may read the columns by position, so new ones go to the end. */
  List<String> lines() {
    Table table = new Table("TIME", "AGE", "DISKS", "STATUS", "SITES", "CONSISTENCY");
    for (RestorePoint<Snapshot> point : catalog.points().reversed()) {
      List<String> lacking = point.lacking(catalog.names());
      List<String> sites = catalog.sites(point, site, otherSite);
      table.row(
          point.time().toString(),
          Timestamps.ago(point.time()),
          point.snapshots().size()
              + "/"
              + catalog.disks().size()
              + point.apart().map(", "::concat).orElse(""),
          !lacking.isEmpty()
              ? "Lacks " + String.join(", ", lacking)
              : catalog.isOnline(point) ? "Ready" : "Offline",
          sites.isEmpty() ? "<none>" : String.join(",", sites.stream().sorted().toList()),
          catalog.consistency(point).label);
    }
    return table.lines();
  }

  /**
   * The options with which a point that is listed as ready is accepted.
   *
   * @param all the number of the VM's disks
   */
  String options(int all) {
    List<String> own =
        catalog.names().stream().filter(disk -> !catalog.shared().contains(disk)).toList();
    List<String> disks = own.isEmpty() ? catalog.names() : own;
    return "--at TIME"
        + (disks.size() < all ? " --disk " + String.join(",", disks) : "")
        + (own.isEmpty() ? " --copy-only" : "");
  }
}
