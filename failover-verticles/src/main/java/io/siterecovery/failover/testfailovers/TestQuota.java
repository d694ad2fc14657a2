package io.siterecovery.failover.testfailovers;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.failover.adapter.NamespaceQuotas;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.fit.Demand;
import io.siterecovery.failover.core.fit.RemainingQuota;
import io.siterecovery.failover.core.group.status.GroupFit;
import io.siterecovery.failover.core.network.ObjectSummary;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.testfailover.NamespaceRules;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverStatus;
import io.siterecovery.model.TestFailoverStatus.Machine;
import io.siterecovery.platform.KubernetesJson;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the copies of a test against the quota that their VMs' namespace has left at its site. */
record TestQuota(DeploymentServices services) {

  /** Why the test must not begin. */
  Optional<String> refusal(TestContext test, TestFailoverStatus planned) {
    return check(test, planned, false);
  }

  /** Why the test must end, now that some of its copies have pods. */
  Optional<String> violation(TestContext test) {
    return check(test, test.status(), true);
  }

  private Optional<String> check(TestContext test, TestFailoverStatus status, boolean hasPods) {
    ClusterId site = new ClusterId(Objects.requireNonNull(status.cluster()));
    RemainingQuota quota =
        await(new NamespaceQuotas(services.ports()).required(site, test.group().namespace()));
    if (quota.bounds().isEmpty()) {
      return Optional.empty();
    }
    List<String> own = TestMachines.machines(status).stream().map(Machine::name).toList();
    List<Demand> vms = new ArrayList<>(new GroupFit(test.observed()).all(site));
    vms.removeIf(vm -> !own.contains(vm.name()));
    vms.addAll(ofOtherGroups(test, site));
    List<String> names = Stream.concat(own.stream(), vms.stream().map(Demand::name)).toList();
    return NamespaceRules.exceededQuota(quota, vms, hasPods ? pods(test, site, names) : Map.of());
  }

  /** The other groups of a plan's test share the quota if they are in the same namespace. */
  private List<Demand> ofOtherGroups(TestContext test, ClusterId site) {
    String instance = services.runtime().instanceId();
    return test.groups(services).stream()
        .filter(group -> group.namespace().equals(test.group().namespace()))
        .filter(group -> !group.equals(test.group()))
        .map(group -> new GroupFit(services.views().observe(group, instance, test.now())))
        .flatMap(group -> group.all(site).stream())
        .toList();
  }

  /** The specs of the launcher pods of these VMs' copies, by VM. */
  private Map<String, JsonNode> pods(TestContext test, ClusterId site, List<String> vms) {
    Map<String, String> originals = new HashMap<>();
    vms.forEach(vm -> originals.put(test.names().of(vm), vm));
    Map<String, JsonNode> specs = new HashMap<>();
    for (var pod :
        await(
            services.ports().cluster(site.name()).list(ResourceKind.POD, test.namespace(), null))) {
      JsonNode tree = KubernetesJson.tree(pod);
      ObjectSummary.owner(tree, ResourceKind.VIRTUAL_MACHINE_INSTANCE.kind())
          .map(originals::get)
          .ifPresent(vm -> specs.put(vm, tree.path("spec")));
    }
    return specs;
  }
}
