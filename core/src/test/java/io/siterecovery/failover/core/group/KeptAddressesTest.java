package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.group.network.KeptAddresses;
import io.siterecovery.failover.core.network.PodAddress;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeptAddressesTest extends NetworkScene {

  private static final String KUBE_OVN = "lan.production.ovn.kubernetes.io/ip_address";
  private static final String BALANCED =
      "{metadata: {name: web, annotations: {%s}}, spec: {type: LoadBalancer, selector: {app: web}}, status: {loadBalancer: {ingress: [{ip: 192.0.2.10}]}}}";
  private static final String POOL = "metallb.io/ip-allocated-from-pool: public";

  KeptAddressesTest() {
    features = "keepAddresses: true, include: [Services]";
    target.vmAnnotations.put(ApiGroups.COPY_OF, "vm");
  }

  @Test
  void an_address_on_a_primary_network_is_requested_once_the_other_site_can_assign_it() {
    pod(
        SOURCE,
        "vm",
        """
        k8s.ovn.org/pod-networks: '{"default": {"role": "infrastructure-locked", "ip_addresses": ["10.128.0.5/23"]},
          "production/main": {"role": "primary", "ip_addresses": ["10.9.0.7/24"]},
          "production/back": {"role": "secondary", "ip_addresses": ["10.8.0.7/24"]}}'\
        """);

    assertThat(requests(ResourceKind.VIRTUAL_MACHINE, "vm")).contains(Map.of());
    assertThat(kept().problems()).singleElement().asString().contains("no primary network");

    put(
        TARGET,
        ResourceKind.NETWORK_ATTACHMENT,
        """
        {metadata: {name: main}, spec: {config: '{"role": "primary", "allowPersistentIPs": true, "subnets": "10.9.0.0/24"}'}}\
        """);

    assertThat(requests(ResourceKind.VIRTUAL_MACHINE, "vm"))
        .contains(Map.of("network.kubevirt.io/addresses", "{\"default\":[\"10.9.0.7\"]}"));
    assertThat(kept().problems()).isEmpty();
    assertThat(kept().remarks())
        .singleElement()
        .asString()
        .contains("new addresses on production/back");
  }

  @Test
  void an_address_from_kube_ovn_keeps_its_host_part_unless_it_is_taken() {
    String there = "lan2.production.ovn.kubernetes.io/ip_address";
    mapLan();
    pod(SOURCE, "vm", KUBE_OVN + ": 10.1.0.7");
    put(
        TARGET,
        ResourceKind.KUBE_OVN_SUBNET,
        "{metadata: {name: lan2}, spec: {provider: lan2.production.ovn, cidrBlock: 10.2.0.0/24}}");

    assertThat(requests(ResourceKind.VIRTUAL_MACHINE, "vm"))
        .contains(
            Map.of(there, "10.2.0.7", "lan2.production.ovn.kubernetes.io/logical_switch", "lan2"));

    pod(TARGET, "stranger", there + ": 10.2.0.7");

    assertThat(requests(ResourceKind.VIRTUAL_MACHINE, "vm")).contains(Map.of());
    assertThat(kept().problems())
        .singleElement()
        .matches(problem -> !problem.prevents())
        .asString()
        .contains("has taken 10.2.0.7");
  }

  @Test
  void the_address_of_a_stopped_vm_is_unknown_rather_than_gone() {
    source.down();

    assertThat(requests(ResourceKind.VIRTUAL_MACHINE, "vm")).isEmpty();
  }

  @Test
  void an_address_from_metallb_is_requested_only_for_the_groups_own_service() {
    put(SOURCE, ResourceKind.SERVICE, BALANCED.formatted(POOL));
    assertThat(requests(ResourceKind.SERVICE, "web"))
        .contains(Map.of("metallb.io/loadBalancerIPs", "192.0.2.10"));

    put(TARGET, ResourceKind.POD, "{metadata: {name: other, labels: {app: web}}}");
    assertThat(requests(ResourceKind.SERVICE, "web")).contains(Map.of());
    assertThat(kept().remarks())
        .singleElement()
        .asString()
        .contains("also selects other pods on cluster2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        POOL + ", metallb.io/allow-shared-ip: key",
        POOL + ", metallb.universe.tf/loadBalancerIPs: 192.0.2.10"
      })
  void a_foreign_shared_or_already_requested_address_is_not_requested(String annotations) {
    put(SOURCE, ResourceKind.SERVICE, BALANCED.formatted(annotations));

    assertThat(requests(ResourceKind.SERVICE, "web")).contains(Map.of());
  }

  @Test
  void a_subnet_that_the_user_chose_is_not_requested_again_and_is_no_address() {
    String subnet = "ovn.kubernetes.io/logical_switch";
    pod(SOURCE, "vm", "ovn.kubernetes.io/ip_address: 10.1.0.7, " + subnet + ": shop");
    put(
        TARGET,
        ResourceKind.KUBE_OVN_SUBNET,
        "{metadata: {name: shop}, spec: {cidrBlock: 10.1.0.0/24}}");
    Map<String, String> requests = requests(ResourceKind.VIRTUAL_MACHINE, "vm").orElseThrow();
    assertThat(requests).containsEntry(subnet, "shop");
    assertThat(PodAddress.requestedBy(requests)).containsExactly("10.1.0.7");

    vm(SOURCE, "{metadata: {annotations: {%s: shop}}}".formatted(subnet));
    assertThat(requests(ResourceKind.VIRTUAL_MACHINE, "vm").orElseThrow())
        .doesNotContainKey(subnet);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void an_older_metallb_at_either_site_gets_the_prefix_that_it_reads(boolean atSource) {
    String old = "metallb.universe.tf/ip-allocated-from-pool: public";
    put(SOURCE, ResourceKind.SERVICE, BALANCED.formatted(atSource ? old : POOL));
    put(
        TARGET,
        ResourceKind.SERVICE,
        BALANCED.formatted((atSource ? POOL : old) + ", siterecovery.trilio.io/copy-of: o"));
    assertThat(requests(ResourceKind.SERVICE, "web"))
        .contains(Map.of("metallb.universe.tf/loadBalancerIPs", "192.0.2.10"));
  }

  private void pod(ClusterId site, String vm, String annotations) {
    put(
        site,
        ResourceKind.POD,
        "{metadata: {name: launcher, ownerReferences: [{kind: VirtualMachineInstance, name: %s}], annotations: {%s}}}"
            .formatted(vm, annotations));
  }

  private Optional<Map<String, String>> requests(ResourceKind kind, String name) {
    return kept().requests(new ObjectRef(kind, "production", name));
  }

  private KeptAddresses kept() {
    return new KeptAddresses(observe(), SOURCE);
  }
}
