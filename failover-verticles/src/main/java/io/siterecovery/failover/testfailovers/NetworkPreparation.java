package io.siterecovery.failover.testfailovers;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.adapter.SiteUsage;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.fit.Demand;
import io.siterecovery.failover.core.group.status.GroupFit;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.testfailover.network.NetworkCheck;
import io.siterecovery.failover.core.testfailover.network.NetworkSelection;
import io.siterecovery.failover.core.testfailover.network.OneNode;
import io.siterecovery.failover.testfailovers.TestPreparation.Result;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.model.KeptNetworks;
import io.siterecovery.model.KeptNetworks.Network;
import io.siterecovery.model.KeptNetworksBuilder;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverSpec.Shared;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Disk;
import io.siterecovery.model.TestFailoverStatusBuilder;
import io.siterecovery.model.TestIsolation;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Plans the networks of a test with {@code keepNetworks}, before production's writes are paused.
 */
record NetworkPreparation(DeploymentServices services, TestIsolation settings) {

  /** Adds the networks to the status of a test whose disks are planned. */
  Result add(TestContext test, TestFailoverStatus planned) {
    if (!Boolean.TRUE.equals(test.spec().keepNetworks())) {
      return new Result.Ready(planned);
    }
    try {
      return plan(test, planned);
    } catch (KubernetesFailure failure) {
      if (failure.reason() != KubernetesFailure.Reason.FORBIDDEN) {
        throw failure;
      }
      return new Result.Unavailable(
          "the VMs' networks cannot be read (%.500s). Apply the current rbac-workload.yaml to %s"
              .formatted(failure.message(), planned.cluster()));
    }
  }

  private Result plan(TestContext test, TestFailoverStatus planned) {
    ClusterId site = new ClusterId(Objects.requireNonNull(planned.cluster()));
    KubernetesApi cluster = services.ports().cluster(site.name());
    List<Network> kept = select(test, planned, cluster);
    if (!kept.isEmpty() && !hasMultus(test, cluster)) {
      return new Result.Unavailable(NetworkCheck.missingMultus(site.name()));
    }
    if (kept.size() > KeptNetworks.MAX_NETWORKS) {
      return new Result.Unavailable(
          "the group's VMs use %d networks, but a test can keep at most %d. Run it without keepNetworks"
              .formatted(kept.size(), KeptNetworks.MAX_NETWORKS));
    }
    KeptNetworksBuilder networks =
        KeptNetworksBuilder.builder()
            .type(Objects.requireNonNullElse(settings.networkType(), KeptNetworks.BRIDGE))
            .kept(kept.isEmpty() ? null : kept);
    if (!kept.isEmpty() && networks.build().type().equals(KeptNetworks.BRIDGE)) {
      Optional<OneNode> node = nodeOfRun(test).or(() -> choose(test, planned, site));
      Optional<String> refusal =
          node.isEmpty()
              ? Optional.of(
                  "with keepNetworks, all test VMs must run on one node, but the nodes of %s are unknown. Apply the current rbac-workload.yaml there"
                      .formatted(site.name()))
              : node.get().refusal(site.name());
      if (refusal.isPresent()) {
        return new Result.Unavailable(refusal.get());
      }
      networks.node(node.orElseThrow().node());
    }
    return new Result.Ready(
        TestFailoverStatusBuilder.builder(planned).networks(networks.build()).build());
  }

  private List<Network> select(
      TestContext test, TestFailoverStatus planned, KubernetesApi cluster) {
    String namespace = test.group().namespace();
    List<JsonNode> vms =
        TestMachines.machines(planned).stream()
            .flatMap(
                vm -> read(cluster, ResourceKind.VIRTUAL_MACHINE, namespace, vm.name()).stream())
            .toList();
    return NetworkSelection.of(
        services.tenant().namespace(),
        vms,
        name -> read(cluster, ResourceKind.NETWORK_ATTACHMENT, namespace, name));
  }

  private static Optional<JsonNode> read(
      KubernetesApi cluster, ResourceKind kind, String namespace, String name) {
    return await(cluster.get(kind, namespace, name)).map(KubernetesJson::tree);
  }

  private static boolean hasMultus(TestContext test, KubernetesApi cluster) {
    try {
      await(cluster.list(ResourceKind.NETWORK_ATTACHMENT, test.group().namespace(), null));
      return true;
    } catch (KubernetesFailure failure) {
      if (failure.reason() != KubernetesFailure.Reason.NOT_FOUND) {
        throw failure;
      }
      return false;
    }
  }

  /** The tests of a run are prepared one at a time, and the first chooses the node for all. */
  private Optional<OneNode> nodeOfRun(TestContext test) {
    return test.shared().map(Shared::runUid).stream()
        .flatMap(run ->
            services.store(TypedKind.TEST_FAILOVER).cached().stream()
                .filter(other ->
                    other.specMatches(
                        spec -> spec.shared() != null && spec.shared().runUid().equals(run))))
        .flatMap(other -> other.readableStatus().map(TestFailoverStatus::networks).stream())
        .flatMap(networks -> Stream.ofNullable(networks.node()))
        .findFirst()
        .map(node -> new OneNode(node, List.of()));
  }

  private Optional<OneNode> choose(TestContext test, TestFailoverStatus planned, ClusterId site) {
    String instance = services.runtime().instanceId();
    List<Demand> vms =
        test.groups(services).stream()
            .map(group -> new GroupFit(services.views().observe(group, instance, test.now())))
            .flatMap(group -> group.all(site).stream())
            .toList();
    List<Disk> disks = Objects.requireNonNullElse(planned.disks(), List.of());
    return OneNode.choose(
        services.views().nodes(site),
        await(new SiteUsage(services.ports(), site).pods()),
        vms,
        disks.stream().map(Disk::node).toList());
  }
}
