package io.siterecovery.failover.testfailovers;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.adapter.TestObjects;
import io.siterecovery.failover.core.testfailover.network.GuestWarnings;
import io.siterecovery.failover.core.testfailover.network.NetworkCheck;
import io.siterecovery.failover.core.testfailover.network.NetworkTemplate;
import io.siterecovery.model.KeptNetworks;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.model.TestFailoverStatusBuilder;
import io.siterecovery.model.TestIsolation;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Creates the networks of a test, and runs the Job of their {@link NetworkCheck}. They are in the
 * test's namespace, and are deleted with it.
 */
record TestNetworks(TestIsolation settings) {

  /** The test's next status; empty once its networks are verified, or if it has none. */
  Optional<TestFailoverStatus> establish(TestContext test, KubernetesApi cluster) {
    if (!NetworkCheck.isDue(test.status())) {
      return Optional.empty();
    }
    String name = NetworkCheck.jobName(test.uid());
    Optional<JsonNode> job =
        await(cluster.get(ResourceKind.JOB, test.namespace(), name)).map(KubernetesJson::tree);
    if (job.isEmpty()) {
      return Optional.of(create(test, cluster, name));
    }
    JsonNode pod =
        await(cluster.list(ResourceKind.POD, test.namespace(), "job-name=" + name)).stream()
            .<JsonNode>map(KubernetesJson::tree)
            .findFirst()
            .orElse(MissingNode.getInstance());
    return Optional.of(NetworkCheck.next(test.status(), job.get(), pod, test.now()));
  }

  private TestFailoverStatus create(TestContext test, KubernetesApi cluster, String job) {
    KeptNetworks networks = Objects.requireNonNull(test.status().networks());
    TestObjects objects = test.objects(cluster);
    try {
      template(test, networks)
          .definitions(networks)
          .forEach((name, config) -> {
            ObjectNode definition =
                objects.object(ResourceKind.NETWORK_ATTACHMENT, test.namespace(), name);
            definition.putObject("spec").put("config", config);
            objects.create(ResourceKind.NETWORK_ATTACHMENT, definition);
          });
      Optional<TestFailoverStatus> altered = altered(test, cluster);
      if (altered.isEmpty()) {
        objects.createJob(job, NetworkCheck.job(networks, settings, objects.readNamespace()));
      }
      return altered.orElse(test.status());
    } catch (KubernetesFailure failure) {
      return switch (failure.reason()) {
        case FORBIDDEN, INVALID, ALREADY_EXISTS, NOT_FOUND ->
            NetworkCheck.rejected(test.status(), failure.message(), test.now());
        case CONFLICT, UNREACHABLE, EXPIRED, WRONG_CLUSTER, OTHER -> throw failure;
      };
    }
  }

  /** The status that ends the test if a definition differs from the template; otherwise empty. */
  Optional<TestFailoverStatus> altered(TestContext test, KubernetesApi cluster) {
    KeptNetworks networks = test.status().networks();
    if (networks == null || networks.networks().isEmpty()) {
      return Optional.empty();
    }
    return template(test, networks)
        .altered(networks, byName(cluster, ResourceKind.NETWORK_ATTACHMENT, test))
        .map(name -> NetworkCheck.altered(test.status(), name, test.now()));
  }

  /**
   * The status with warnings about the running guests; empty while one may still get an address.
   */
  static Optional<TestFailoverStatus> withWarnings(
      TestContext test, TestFailoverStatus status, KubernetesApi cluster) {
    KeptNetworks networks = status.networks();
    if (networks == null) {
      return Optional.of(status);
    }
    Map<String, JsonNode> all = byName(cluster, ResourceKind.VIRTUAL_MACHINE_INSTANCE, test);
    Map<String, JsonNode> own = new HashMap<>();
    for (Machine vm : TestMachines.machines(status)) {
      own.put(vm.name(), all.getOrDefault(test.names().of(vm.name()), MissingNode.getInstance()));
    }
    return own.values().stream().anyMatch(guest -> GuestWarnings.isConfiguring(guest, test.now()))
        ? Optional.empty()
        : Optional.of(
            TestFailoverStatusBuilder.builder(status)
                .networks(GuestWarnings.of(networks, own))
                .build());
  }

  private static Map<String, JsonNode> byName(
      KubernetesApi cluster, ResourceKind kind, TestContext test) {
    Map<String, JsonNode> objects = new HashMap<>();
    await(cluster.list(kind, test.namespace(), null))
        .forEach(found -> objects.put(found.getMetadata().getName(), KubernetesJson.tree(found)));
    return objects;
  }

  private static NetworkTemplate template(TestContext test, KeptNetworks networks) {
    return new NetworkTemplate(networks.type(), test.namespace(), test.owner());
  }
}
