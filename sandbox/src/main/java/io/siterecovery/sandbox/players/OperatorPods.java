package io.siterecovery.sandbox.players;

import io.siterecovery.operator.Controller;
import io.siterecovery.operator.NodeDaemon;
import io.siterecovery.operator.core.ClusterPolicy;
import io.siterecovery.operator.core.HolderSettings;
import io.siterecovery.operator.core.MetadataSettings;
import io.siterecovery.operator.core.SyncRates;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The DRBD Operator's processes on one cluster. Those of a node end when it loses power. */
final class OperatorPods implements DrbdHosts.Listener, AutoCloseable {

  private static final ClusterPolicy POLICY =
      new ClusterPolicy(
          new HolderSettings("site-recovery/drbd-operator", List.of(), ""),
          MetadataSettings.DEFAULT,
          7000,
          7999);

  private final DrbdOperator.Site site;
  private final DrbdHosts hosts;
  private final HolderPlayer holders;
  private final ClusterApi controllerApi;
  private final ClusterApi daemonApi;
  private final Duration interval;
  private final Map<String, NodeDaemon> daemons = new HashMap<>();
  private @Nullable Controller controller;

  OperatorPods(DrbdOperator.Site site, DrbdHosts hosts, HolderPlayer holders) {
    this.site = site;
    this.hosts = hosts;
    this.holders = holders;
    this.controllerApi = new ClusterApi(site.controller());
    this.daemonApi = new ClusterApi(site.daemons());
    // A command costs the model nothing, and an emulated guest much.
    this.interval = Duration.ofMillis(hosts instanceof DrbdWorld ? 250 : 2000);
    hosts.addListener(this);
  }

  synchronized void run(boolean on) {
    if (on && controller == null) {
      controller = Controller.start(controllerApi.client(), POLICY, interval);
    } else if (!on && controller != null) {
      controller.close();
      controller = null;
    }
    site.nodes().forEach(this::startOrStop);
  }

  @Override
  public synchronized void powerChanged(String node) {
    if (site.nodes().contains(node)) {
      stop(node);
      startOrStop(node);
    }
  }

  @Override
  public void resourceChanged(String resource) {}

  private void startOrStop(String node) {
    if (controller == null || !hosts.isPowered(node)) {
      stop(node);
    } else if (!daemons.containsKey(node)) {
      daemons.put(
          node,
          NodeDaemon.start(
              daemonApi.client(),
              new KubeletFiles(node, hosts, holders),
              new NodeDaemon.Settings(
                  node, hosts.addressOf(node), KubeletFiles.ROOT, SyncRates.DEFAULT, interval)));
    }
  }

  private void stop(String node) {
    NodeDaemon daemon = daemons.remove(node);
    if (daemon != null) {
      daemon.close();
    }
  }

  @Override
  public void close() {
    hosts.removeListener(this);
    run(false);
    controllerApi.close();
    daemonApi.close();
  }
}
