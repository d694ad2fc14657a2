package io.siterecovery.operator;

import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.operator.core.Memory;
import io.siterecovery.operator.core.NodePolicy;
import io.siterecovery.operator.core.NodeStep;
import io.siterecovery.operator.core.Placement;
import io.siterecovery.operator.core.Replica;
import io.siterecovery.operator.core.ReplicaStatus;
import io.siterecovery.operator.core.SyncRates;
import io.siterecovery.operator.core.Volume;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The privileged half of the operator, one for each node. It runs DRBD for the DRBDVolumes that are
 * placed on its node, and reports their status. A failover does not wait for it: opening the device
 * promotes the replica.
 */
public final class NodeDaemon implements AutoCloseable {

  /**
   * @param address of the node in the replication network; an IPv6 address has no brackets
   * @param interval between two looks at DRBD's state
   */
  public record Settings(
      String node, String address, String kubeletDir, SyncRates rates, Duration interval) {

    String endpoint(int port) {
      return (address.contains(":") ? "[" + address + "]" : address) + ":" + port;
    }
  }

  private static final Logger log = LoggerFactory.getLogger(NodeDaemon.class);

  /** More than bringing a replica up takes. */
  private static final int MAX_STEPS = 20;

  /** Limits the writes to the API server while only the bytes out of sync change. */
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

  private static final class Remembered {
    Memory memory = Memory.NONE;
    long generation;
    Instant reportedAt = Instant.EPOCH;
  }

  private final Settings settings;
  private final Shell shell;
  private final Volumes volumes;
  private final Reconciler reconciler;
  private final SharedIndexInformer<GenericKubernetesResource> known;
  private final SharedIndexInformer<PersistentVolume> frontends;

  /** By the DRBDVolume's UID. */
  private final Map<String, Remembered> remembered = new HashMap<>();

  /** Read once for each round, and again after each command. */
  private @Nullable Map<String, Replica> kernel;

  private NodeDaemon(KubernetesClient client, NodeCommands node, Settings settings) {
    this.settings = settings;
    this.shell = new Shell(node);
    this.volumes = new Volumes(client);
    this.reconciler = new Reconciler("drbd-node", settings.interval(), _ -> round());
    Optional<String> key = Optional.of(settings.node());
    this.frontends =
        reconciler.watch(
            client.persistentVolumes().withLabel(Placement.RESOURCE).runnableInformer(0),
            pv -> key.filter(Placement.of(pv).node()::equals));
    this.known =
        reconciler.watch(
            volumes.informer(),
            volume -> key.filter(name -> name.equals(volume.get("status", "nodeName"))));
  }

  /** Acts until closed. */
  public static NodeDaemon start(KubernetesClient client, NodeCommands node, Settings settings) {
    NodeDaemon daemon = new NodeDaemon(client, node, settings);
    daemon.reconciler.start();
    return daemon;
  }

  private boolean round() {
    kernel = null;
    List<Placement> here =
        frontends.getStore().list().stream()
            .map(Placement::of)
            .filter(placement -> placement.node().equals(settings.node()))
            .toList();
    remembered.keySet().retainAll(here.stream().map(Placement::volumeUid).toList());
    for (Placement placement : here) {
      try {
        Optional.ofNullable(
                known.getStore().getByKey(placement.namespace() + "/" + placement.volume()))
            .map(Volumes::read)
            .filter(volume -> volume.uid().equals(placement.volumeUid()))
            .ifPresent(volume -> reconcile(volume, placement));
      } catch (RuntimeException e) {
        // One volume's trouble must not hold up the others.
        if (!isOutdated(e) && !Thread.currentThread().isInterrupted()) {
          failures().report(placement.resource(), e);
        }
      }
    }
    return !here.isEmpty();
  }

  private void reconcile(Volume volume, Placement placement) {
    Remembered state = remembered.computeIfAbsent(volume.uid(), _ -> new Remembered());
    if (state.generation != volume.generation()) {
      state.generation = volume.generation();
      state.memory = state.memory.withoutFailure();
    }
    var status = new ReplicaStatus(volume, placement, settings.endpoint(placement.port()));
    try {
      for (int i = 0; i < MAX_STEPS; i++) {
        switch (decide(status, state)) {
          case NodeStep.Report report -> {
            report(volume, report.status(), state);
            return;
          }
          case NodeStep.Run run -> {
            if (i == 0 && !isCurrent(volume)) {
              return;
            }
            perform(run, placement, state);
          }
        }
      }
      state.memory = state.memory.failed("the commands have no effect", Instant.now());
    } catch (Shell.Failure unreadable) {
      Optional<Replica> replica =
          Optional.ofNullable(kernel).map(all -> all.get(placement.resource()));
      report(volume, NodePolicy.unreadable(status, replica, unreadable.text()), state);
    }
  }

  private NodeStep decide(ReplicaStatus status, Remembered state) {
    if (kernel == null) {
      kernel = shell.replicas();
    }
    Placement placement = status.placement();
    Optional<Replica> replica = Optional.ofNullable(kernel.get(placement.resource()));
    state.memory = state.memory.seeing(replica, Instant.now());
    return NodePolicy.next(
        status,
        new NodeReader(shell, settings.kubeletDir(), status.volume(), placement, replica),
        state.memory,
        settings.rates());
  }

  /** No command follows from a cached spec that the API server has replaced. */
  private boolean isCurrent(Volume cached) {
    return volumes.get(cached.namespace(), cached.name()).filter(cached::equals).isPresent();
  }

  private void perform(NodeStep.Run run, Placement placement, Remembered state) {
    kernel = null;
    try {
      shell.perform(run);
      if (run.connects()) {
        state.memory = state.memory.afterConnect();
      }
      log.atInfo()
          .addKeyValue("resource", placement.resource())
          .addKeyValue("step", run.purpose())
          .log("step done");
    } catch (Shell.Failure failure) {
      state.memory = state.memory.failed(failure.text(), Instant.now());
      log.atWarn()
          .addKeyValue("resource", placement.resource())
          .addKeyValue("reason", failure.text())
          .log("step failed; retrying");
    }
  }

  private void report(Volume volume, DrbdVolumeStatus status, Remembered state) {
    Instant now = Instant.now();
    if (!Thread.currentThread().isInterrupted()
        && (ReplicaStatus.differInState(status, volume.status())
            || now.isAfter(state.reportedAt.plus(PROGRESS_INTERVAL)))) {
      volumes.report(volume, status);
      state.reportedAt = now;
    }
  }

  private static boolean isOutdated(RuntimeException e) {
    return e instanceof KubernetesClientException refused
        && (refused.getCode() == HTTP_CONFLICT || refused.getCode() == HTTP_NOT_FOUND);
  }

  ReconcileFailures failures() {
    return reconciler.failures();
  }

  @Override
  public void close() {
    reconciler.close();
  }
}
