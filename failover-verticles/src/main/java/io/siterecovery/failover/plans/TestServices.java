package io.siterecovery.failover.plans;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.adapter.TestObjects;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.plan.model.Run;
import io.siterecovery.failover.core.plan.model.SiteObjectName;
import io.siterecovery.failover.core.testfailover.TestNetwork;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestIsolation;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesJson;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Builds the {@link TestNetwork} of a run. It copies the Services of the target, since those are
 * the ones that a failover would find.
 */
final class TestServices {

  private static final int MAX_SERVICES = 256;

  private final DeploymentServices services;
  private final Run run;
  private final TestObjects objects;

  TestServices(DeploymentServices services, Run run) {
    this.services = services;
    this.run = run;
    this.objects =
        new TestObjects(
            services.ports().cluster(run.target().name()),
            run.testNamespace(),
            TestNetwork.owner(services.tenant().namespace(), run.meta().uid()));
  }

  /** Returns what the network lacks. */
  List<String> copy(List<String> namespaces) {
    try {
      Map<SiteObjectName, ObjectNode> wanted = list(run.target(), namespaces);
      List<String> omissions = new ArrayList<>(missingAtTarget(namespaces, wanted.keySet()));
      if (wanted.size() > MAX_SERVICES) {
        omissions.add("only %d of %d Services were copied".formatted(MAX_SERVICES, wanted.size()));
      }
      Map<String, String> addresses = new TreeMap<>();
      wanted.entrySet().stream()
          .limit(MAX_SERVICES)
          .forEach(service -> {
            SiteObjectName name = service.getKey();
            addresses.put(
                name.name() + "." + name.namespace(),
                create(run.copyNames(name.namespace()).of(name.name()), service.getValue()));
          });
      if (!addresses.isEmpty()) {
        serve(addresses);
      }
      return List.copyOf(omissions);
    } catch (KubernetesFailure failure) {
      if (!RunEffects.isRefusal(failure)) {
        throw failure;
      }
      return List.of(
          "the copies cannot find each other by the names of Services: %s. Apply the current rbac-workload.yaml to %s"
              .formatted(failure.message(), run.target()));
    }
  }

  private List<String> missingAtTarget(List<String> namespaces, Set<SiteObjectName> present) {
    if (!services.views().known(run.source())) {
      return List.of();
    }
    List<String> missing =
        list(run.source(), namespaces).keySet().stream()
            .filter(name -> !present.contains(name))
            .map(SiteObjectName::toString)
            .toList();
    return missing.isEmpty()
        ? List.of()
        : List.of(
            "create these Services on %s, or they will be missing after a failover too: %s"
                .formatted(run.target(), String.join(", ", missing)));
  }

  private Map<SiteObjectName, ObjectNode> list(ClusterId site, List<String> namespaces) {
    Map<SiteObjectName, ObjectNode> specs = new LinkedHashMap<>();
    for (String namespace : namespaces) {
      for (var service :
          await(
              services.ports().cluster(site.name()).list(ResourceKind.SERVICE, namespace, null))) {
        TestNetwork.service(KubernetesJson.tree(service))
            .ifPresent(spec ->
                specs.put(new SiteObjectName(namespace, service.getMetadata().getName()), spec));
      }
    }
    return specs;
  }

  /** Returns the Service's address. */
  private String create(String name, ObjectNode spec) {
    objects.create(
        ResourceKind.SERVICE,
        objects.object(ResourceKind.SERVICE, run.testNamespace(), name).set("spec", spec));
    return objects
        .read(ResourceKind.SERVICE, run.testNamespace(), name)
        .at("/spec/clusterIP")
        .asText();
  }

  /** The Job comes last, because the copies use the server only if it exists. */
  private void serve(Map<String, String> addresses) {
    create(TestNetwork.DNS, TestNetwork.dnsService());
    ObjectNode config =
        objects.object(ResourceKind.CONFIG_MAP, run.testNamespace(), TestNetwork.DNS);
    config.putObject("data").put("Corefile", TestNetwork.corefile(addresses));
    objects.create(ResourceKind.CONFIG_MAP, config);
    TestIsolation settings =
        Objects.requireNonNullElse(services.tenant().zone().testIsolation(), TestIsolation.DEFAULT);
    objects.createJob(TestNetwork.DNS, TestNetwork.dnsJob(settings, objects.readNamespace()));
  }
}
