package io.siterecovery.sandbox.players;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.siterecovery.operator.core.ReplicaManifests;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the real DRBD Operator on both clusters, and simulates what it needs from them: the
 * scheduler, the kubelets, and the storage system of ordinary disks.
 */
public final class DrbdOperator implements AutoCloseable {

  /** The CSI driver of the frontend volumes of an operator that copies. */
  public static final String DRIVER = "drbd.io";

  /** Storage class of the frontend PVCs. */
  public static final String STORAGE_CLASS = ReplicaManifests.FRONTEND_CLASS;

  /** The driver of ordinary disks, whose volumes exist on one cluster only. */
  public static final String PLAIN_DRIVER = "openshift-storage.rbd.csi.ceph.com";

  static final String RESOURCE = "drbdResource";

  private static final Logger log = LoggerFactory.getLogger(DrbdOperator.class);
  private static final int ROUND_MILLIS = 150;

  /**
   * A cluster, with the texts of three kubeconfigs.
   *
   * @param players for the simulators
   * @param controller for the operator's controller
   * @param daemons for the operator's pods on the nodes
   */
  public record Site(
      String name, List<String> nodes, String players, String controller, String daemons) {}

  interface Work {
    void run() throws IOException, InterruptedException;
  }

  private final DrbdHosts hosts;
  private final List<OperatorSite> sites = new ArrayList<>();
  private final List<HolderPlayer> holders = new ArrayList<>();
  private final List<OperatorPods> pods = new ArrayList<>();
  private final List<Work> snapshots = new ArrayList<>();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("storage").factory());
  private volatile @Nullable CopyingOperator copier;
  private volatile boolean copies;

  private DrbdOperator(DrbdHosts hosts) {
    this.hosts = hosts;
  }

  /** Acts until closed. All nodes must be known to {@code hosts}. */
  public static DrbdOperator start(DrbdHosts hosts, List<Site> sites) {
    DrbdOperator operator = new DrbdOperator(hosts);
    try {
      for (Site site : sites) {
        operator.install(site);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    operator.silent(false);
    var _ =
        operator.timer.scheduleWithFixedDelay(
            operator::round, ROUND_MILLIS, ROUND_MILLIS, TimeUnit.MILLISECONDS);
    return operator;
  }

  private void install(Site site) throws IOException, InterruptedException {
    var cluster = new OperatorSite(site.name(), site.players(), site.nodes());
    var holder = new HolderPlayer(cluster, hosts);
    sites.add(cluster);
    holders.add(holder);
    pods.add(new OperatorPods(site, hosts, holder));
    // Only the model can copy a disk.
    if (hosts instanceof DrbdWorld model) {
      var controller = new SnapshotController(cluster, model.writes());
      controller.install();
      snapshots.add(() -> controller.reconcile(claim -> contentBelow(model, holder, claim)));
    }
  }

  /** Kills all of the operator's processes wherever they are in their work, or starts them. */
  public void silent(boolean on) {
    pods.forEach(site -> site.run(!on));
  }

  /** Whether a cluster has no room for new disks. */
  public void noSpace(String site, boolean on) {
    holders.stream().filter(holder -> holder.site().equals(site)).forEach(h -> h.noSpace(on));
  }

  /**
   * Whether new DRBDVolumes go to an operator of the released contract, while ours is stopped. That
   * operator keeps its volumes afterwards. Not available in the lab.
   */
  public synchronized void copying(boolean on) {
    if (copier == null) {
      copier = new CopyingOperator((DrbdWorld) hosts, sites);
    }
    copies = false;
    silent(on);
    copies = on;
  }

  /**
   * The name under which writes to a volume are counted. With DRBD, both clusters share one disk.
   */
  static String contentOf(PersistentVolume volume, String site) {
    return Disk.drbd(volume)
        .map(drbd -> contentOf(drbd.toString()))
        .orElseGet(() -> site + ":" + volume.getMetadata().getName());
  }

  static String contentOf(String drbdVolume) {
    return "drbd:" + drbdVolume;
  }

  /**
   * The name under which writes to a backing PVC are counted while DRBD uses it; empty otherwise.
   */
  private String contentBelow(DrbdWorld model, HolderPlayer holder, String claim) {
    CopyingOperator other = copier;
    return holder
        .deviceOf(claim)
        .flatMap(model.manual::upToDateOn)
        .map(DrbdOperator::contentOf)
        .orElseGet(() -> other == null ? "" : other.contentBelow(claim));
  }

  private void round() {
    try {
      for (HolderPlayer holder : holders) {
        attempt(holder::reconcile);
      }
      for (Work snapshot : snapshots) {
        attempt(snapshot);
      }
      CopyingOperator other = copier;
      if (other != null) {
        other.round(copies);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Runs one piece of work. A failed one is repeated in the next round, and does not prevent the
   * others.
   */
  static void attempt(Work work) throws InterruptedException {
    try {
      work.run();
    } catch (IOException | RuntimeException e) {
      log.atDebug().addKeyValue("reason", e.toString()).log("reconcile failed; retrying");
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
    pods.forEach(OperatorPods::close);
    sites.forEach(OperatorSite::close);
  }
}
