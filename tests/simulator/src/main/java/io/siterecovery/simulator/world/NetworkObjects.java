package io.siterecovery.simulator.world;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.Granted;
import io.siterecovery.platform.Tenant;
import java.util.List;
import java.util.Map;

/** The Services, routes, policies, networks and DNS names of the simulated groups. */
public final class NetworkObjects {

  /** A domain that no deployment is granted. */
  public static final String FOREIGN_DOMAIN = "bank.example";

  /** A namespace that belongs to no deployment. */
  public static final String FOREIGN_NAMESPACE = "bank";

  /** The label by which a group selects its VMs, and a Service their pods. */
  public static final String LABEL = "app";

  public static String domain(String deployment) {
    return deployment + ".example";
  }

  public static String dnsName(Group group) {
    return group.name() + "." + domain(group.deployment());
  }

  public static String address(String site) {
    return site.equals(World.EAST) ? "192.0.2.10" : "198.51.100.10";
  }

  /**
   * The deployment with its own domain, a valid mapping, and one that leads out of its namespaces.
   */
  public static Tenant granted(Tenant tenant, String namespace, boolean createsNamespaces) {
    ObjectNode zone = ResourceJson.write(tenant.zone()).deepCopy();
    zone.set(
        "networkMappings",
        json(
            """
            [{'primary': {'network': '%1$s/vlan10', 'cidr': '10.1.0.0/24'}, 'dr': {'network': '%1$s/vlan210', 'cidr': '10.2.0.0/24'}},
             {'primary': {'network': '%1$s/storage'}, 'dr': {'network': '%2$s/storage'}}]
            """
                .formatted(namespace, FOREIGN_NAMESPACE)));
    return new Tenant(
        tenant.name(),
        tenant.namespace(),
        ResourceJson.read("spec", zone, ProtectionZoneSpec.class),
        Granted.read(
            Map.of(
                ApiGroups.DNS_SUFFIXES, domain(tenant.name()),
                ApiGroups.CREATE_NAMESPACES, String.valueOf(createsNamespaces))));
  }

  /** Turns on every feature in a group's spec. One of its DNS names is not granted. */
  public static void optIn(Group group, ObjectNode spec) {
    ObjectNode selector = spec.putObject("selector");
    selector.putObject("matchLabels").put(LABEL, group.name());
    if (group.onQuorumCluster()) {
      selector.put("namespace", group.namespace());
    }
    spec.put("keepAddresses", true)
        .set("include", json("['Namespace', 'Services', 'Routes', 'NetworkPolicies']"));
    for (String name : List.of(dnsName(group), group.name() + "." + FOREIGN_DOMAIN)) {
      spec.withArray("dns")
          .add(
              json(
                  "{'name': '%s', 'targets': {'primary': ['%s'], 'dr': ['%s']}}"
                      .formatted(name, address(World.EAST), address(World.WEST))));
    }
  }

  /** Labels a VM and attaches it to the mapped network, whose name can be spelled in two ways. */
  public static void connect(Group group, ObjectNode vm, boolean qualified) {
    vm.withObject("/metadata/labels").put(LABEL, group.name());
    vm.withObject("/spec/template/metadata/labels").put(LABEL, group.name());
    vm.withObject("/spec/template/metadata/annotations")
        .put("vlan10.%s.ovn.kubernetes.io/ip_address".formatted(group.namespace()), "10.1.0.7");
    vm.withObject("/spec/template/spec")
        .set(
            "networks",
            json(
                "[{'name': 'lan', 'multus': {'networkName': '%svlan10'}}]"
                    .formatted(qualified ? group.namespace() + "/" : "")));
  }

  /** Attaches a VM to the network whose mapping is invalid. Its group then cannot fail over. */
  public static void connectToStorage(ObjectNode vm) {
    vm.withObject("/spec/template/metadata/annotations")
        .put("k8s.v1.cni.cncf.io/networks", "storage@net9");
  }

  /** A Service that has an address from MetalLB. */
  public static ObjectNode service(Group group) {
    ObjectNode service = Objects.object(ResourceKind.SERVICE, group.namespace(), group.name());
    service.withObject("/metadata/annotations").put("metallb.io/ip-allocated-from-pool", "public");
    service.set("status", json("{'loadBalancer': {'ingress': [{'ip': '203.0.113.5'}]}}"));
    return service.set(
        "spec",
        json(
            "{'type': 'LoadBalancer', 'clusterIP': '10.96.0.9', 'selector': {'%s': '%s'}, 'ports': [{'port': 80}]}"
                .formatted(LABEL, group.name())));
  }

  public static ObjectNode ingress(Group group, String host) {
    return Objects.object(ResourceKind.INGRESS, group.namespace(), host)
        .set(
            "spec",
            json(
                "{'rules': [{'host': '%s', 'http': {'paths': [{'backend': {'service': {'name': '%s'}}}]}}]}"
                    .formatted(host, group.name())));
  }

  public static ObjectNode policy(Group group, String name) {
    return Objects.object(ResourceKind.NETWORK_POLICY, group.namespace(), name)
        .set(
            "spec",
            json("{'podSelector': {'matchLabels': {'%s': '%s'}}}".formatted(LABEL, group.name())));
  }

  public static ObjectNode defaultDeny(String namespace) {
    return Objects.object(ResourceKind.NETWORK_POLICY, namespace, "default-deny")
        .set("spec", json("{'podSelector': {}}"));
  }

  private static JsonNode json(String text) {
    try {
      return ResourceJson.mapper().readTree(text.replace('\'', '"'));
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(text, e);
    }
  }

  private NetworkObjects() {}
}
