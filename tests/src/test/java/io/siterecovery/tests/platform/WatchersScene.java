package io.siterecovery.tests.platform;

import static io.siterecovery.tests.platform.TwoSites.apply;
import static io.siterecovery.tests.platform.TwoSites.soon;

import io.siterecovery.events.cluster.ReachabilityFact;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.tests.platform.TwoSites.Reading;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Two sites, and a deployment {@code prod} on them whose facts are published. */
abstract class WatchersScene {

  static final String VM = "cluster1/VirtualMachine.kubevirt.io/production/";

  @TempDir Path dir;
  TwoSites world;

  @BeforeEach
  void start() throws Exception {
    world = new TwoSites(dir);
    world.deployment("prod", "production", "dr-system");
  }

  @AfterEach
  void stop() throws Exception {
    if (world != null) {
      world.close();
    }
  }

  void vm(String namespace, String name) throws Exception {
    apply(
        world.onPrimary,
        ResourceKind.VIRTUAL_MACHINE,
        "{metadata: {name: \"%s\", namespace: %s}, spec: {runStrategy: Always, template:"
            + " {spec: {volumes: [{name: d, persistentVolumeClaim: {claimName: c}}]}}}}",
        name,
        namespace);
  }

  void volume(String name, String namespace) throws Exception {
    apply(
        world.onPrimary,
        ResourceKind.PERSISTENT_VOLUME,
        "{metadata: {name: %1$s}, spec: {capacity: {storage: 1Gi}, accessModes:"
            + " [ReadWriteOnce], claimRef: {namespace: %2$s, name: c-%1$s}, csi: {driver:"
            + " linstor.csi.linbit.com, volumeHandle: %1$s}}}",
        name,
        namespace);
  }

  void attachment(String name, String volume) throws Exception {
    apply(
        world.onPrimary,
        ResourceKind.VOLUME_ATTACHMENT,
        "{metadata: {name: %s}, spec: {attacher: linstor.csi.linbit.com, nodeName: n1,"
            + " source: {persistentVolumeName: %s}}}",
        name,
        volume);
  }

  static ReachabilityFact reachability(Reading reading, String cluster) {
    return (ReachabilityFact) reading.latest().get(cluster);
  }

  static boolean complete(Reading reading) {
    return List.of("cluster1", "cluster2", "quorum").stream()
        .allMatch(cluster ->
            reading.latest().get(cluster) instanceof ReachabilityFact fact
                && fact.reachable()
                && fact.complete());
  }

  static void awaitComplete(Reading reading) {
    soon().until(() -> complete(reading));
  }

  static void awaitKey(Reading reading, String key) {
    soon().until(() -> reading.latest().containsKey(key));
  }
}
