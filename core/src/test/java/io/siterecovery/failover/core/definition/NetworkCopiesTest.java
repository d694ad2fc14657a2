package io.siterecovery.failover.core.definition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.core.definition.DefinitionPolicy.Step;
import io.siterecovery.failover.core.network.NetworkAdaptation;
import io.siterecovery.failover.core.network.NetworkMap;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.DnsSuffixes;
import io.siterecovery.model.NetworkMapping;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy.Adaptation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the copies of VMs, Services and routes differ, and that their originals never do. */
class NetworkCopiesTest extends DefinitionScene {

  private static final NetworkMap TO_DR =
      NetworkMap.of(
          List.of(
              new NetworkMapping(
                  new NetworkMapping.Network("shop/vlan10", "10.1.0.0/24"),
                  new NetworkMapping.Network("default/vlan210", "10.2.0.0/24"))),
          "shop"::equals);
  private static final String KEPT = "ovn.kubernetes.io/ip_address";
  private static final String VM =
      """
      metadata: {name: web, namespace: shop, uid: u1, resourceVersion: '3'}
      spec:
        runStrategy: Halted
        template:
          metadata:
            annotations:
              vlan10.shop.ovn.kubernetes.io/ip_address: 10.1.0.7
              k8s.v1.cni.cncf.io/networks: '[ {"name": "vlan10", "ips": ["10.1.0.9/24"]} ]'
          spec:
            networks: [{name: a, multus: {networkName: vlan10}}, {name: b, multus: {networkName: other}}]
      """;

  @Test
  void a_copy_uses_the_mapped_network_and_addresses() throws JsonProcessingException {
    ObjectNode copy = created(ResourceKind.VIRTUAL_MACHINE, VM);

    assertThat(copy.at("/spec/template/spec/networks").findValuesAsText("networkName"))
        .containsExactly("default/vlan210", "other");
    assertThat(copy.at("/spec/template/metadata/annotations"))
        .isEqualTo(
            yaml(
                """
                vlan210.default.ovn.kubernetes.io/ip_address: 10.2.0.7
                k8s.v1.cni.cncf.io/networks: '[{"name":"vlan210","ips":["10.2.0.9/24"],"namespace":"default"}]'
                ovn.kubernetes.io/ip_address: 10.16.0.5
                siterecovery.trilio.io/added-annotations: ovn.kubernetes.io/ip_address
                """));
  }

  @Test
  void an_edit_at_the_dr_site_reaches_the_original_without_the_mapping()
      throws JsonProcessingException {
    ObjectNode copy = created(ResourceKind.VIRTUAL_MACHINE, VM);
    copy.withObject("/metadata").put("uid", "u2");
    copy.withObject("/metadata/annotations").put(ApiGroups.SEAL, "u2");
    copy.withObject("/spec/template/spec").put("hostname", "edited");

    Step back =
        step(
            policy(TO_DR.reversed(), Map.of()),
            ResourceKind.VIRTUAL_MACHINE,
            copy.toString(),
            yaml(VM));

    assertThat(back)
        .isInstanceOfSatisfying(
            Step.Update.class,
            update ->
                assertThat(update.patch().at("/spec/template").toString())
                    .contains("edited")
                    .doesNotContain("vlan", "annotations"));
  }

  @Test
  void a_network_that_is_added_at_the_dr_site_leaves_the_spelling_of_the_others()
      throws JsonProcessingException {
    String networks = "/spec/template/spec/networks";
    for (String spelling : List.of("vlan10", "shop/vlan10")) {
      String original = VM.replace("networkName: vlan10", "networkName: " + spelling);
      ObjectNode copy = created(ResourceKind.VIRTUAL_MACHINE, original);
      copy.withObject("/metadata").put("uid", "u2");
      copy.withObject("/metadata/annotations").put(ApiGroups.SEAL, "u2");
      copy.withArray(networks).insert(0, yaml("{name: c, multus: {networkName: added}}"));

      Step back =
          step(
              policy(TO_DR.reversed(), Map.of()),
              ResourceKind.VIRTUAL_MACHINE,
              copy.toString(),
              yaml(original));

      assertThat(((Step.Update) back).patch().at(networks).findValuesAsText("networkName"))
          .containsExactly("added", spelling, "other");
    }
  }

  @Test
  void a_service_loses_what_its_cluster_assigned() throws JsonProcessingException {
    ObjectNode copy =
        created(
            ResourceKind.SERVICE,
            """
            metadata: {name: web, namespace: shop, uid: u1}
            spec: {type: ClusterIP, externalTrafficPolicy: Cluster, clusterIP: 10.96.0.9, clusterIPs: [10.96.0.9], externalIPs: [192.0.2.1], healthCheckNodePort: 31000, ports: [{nodePort: 30080}]}
            """);

    assertThat(copy.path("spec")).isEqualTo(yaml("{type: ClusterIP, ports: [{nodePort: 30080}]}"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "labels: {implementation: kube-vip}, annotations: {kube-vip.io/loadbalancerIPs: ADDRESS, kube-vip.io/vipHost: node-ADDRESS}",
        "annotations: {example.com/vip: ADDRESS}, managedFields: [{manager: lb, subresource: status}, {manager: lb, fieldsV1: {'f:metadata': {'f:annotations': {'f:example.com/vip': {}}}, 'f:spec': {'f:loadBalancerIP': {}}}}]"
      })
  void fields_that_a_controller_assigned_stay_at_their_site(String metadata)
      throws JsonProcessingException {
    String service =
        "{metadata: {name: web, namespace: shop, uid: u1, %s}, spec: {type: LoadBalancer, loadBalancerIP: ADDRESS}}"
            .formatted(metadata);
    String original = service.replace("ADDRESS", "192.0.2.40");
    assertThat(created(ResourceKind.SERVICE, original).toString())
        .doesNotContain("192.0.2.40", "kube-vip");

    ObjectNode copy = copy(service.replace("ADDRESS", "198.51.100.7"));
    assertThat(step(mending, ResourceKind.SERVICE, copy.toString(), yaml(original)))
        .isInstanceOf(Step.Nothing.class);
    assertThat(step(mending, ResourceKind.SERVICE, original, copy).toString())
        .doesNotContain("loadBalancerIP", "vip");
  }

  @Test
  void an_address_that_the_user_chose_goes_only_to_the_copy() throws JsonProcessingException {
    String original =
        "{metadata: {name: web, namespace: shop, uid: u1}, spec: {loadBalancerIP: 192.0.2.40}}";
    ObjectNode copy =
        copy(((Step.Create) step(mending, ResourceKind.SERVICE, original, null)).copy().toString());
    assertThat(copy.at("/spec/loadBalancerIP").asText()).isEqualTo("192.0.2.40");
    assertThat(step(mending, ResourceKind.SERVICE, original, copy))
        .isInstanceOf(Step.Nothing.class);

    copy.withObject("/spec").put("loadBalancerIP", "198.51.100.7");
    assertThat(step(mending, ResourceKind.SERVICE, copy.toString(), yaml(original)))
        .isInstanceOf(Step.Nothing.class);
  }

  @Test
  void a_generated_host_is_left_to_the_other_cluster() throws JsonProcessingException {
    ObjectNode copy =
        created(
            ResourceKind.ROUTE,
            """
            metadata: {name: web, namespace: shop, uid: u1, annotations: {openshift.io/host.generated: 'true'}}
            spec: {host: web-shop.apps.cluster1.example.org, to: {name: web}}
            """);

    assertThat(copy.path("spec")).isEqualTo(yaml("{to: {name: web}}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Ingress | {defaultBackend: {service: {name: web}}} | any host",
        "Ingress | {rules: [{host: apps.example.com}], tls: [{hosts: [bank.example.org]}]} | bank.example.org",
        "HTTPRoute | {rules: []} | any host",
        "Route | {host: apps.example.com, wildcardPolicy: Subdomain} | *.example.com"
      })
  void a_route_for_other_hosts_is_not_copied(String kind, String spec, String refusal)
      throws JsonProcessingException {
    ResourceKind route =
        ResourceKind.NETWORKING.stream()
            .filter(one -> one.kind().equals(kind))
            .findFirst()
            .orElseThrow();

    assertThat(
            reported(
                    policy(TO_DR, Map.of()),
                    route,
                    "{metadata: {name: web}, spec: %s}".formatted(spec),
                    null)
                .toString())
        .contains(refusal);
  }

  private static ObjectNode created(ResourceKind kind, String source)
      throws JsonProcessingException {
    return ((Step.Create) step(policy(TO_DR, Map.of(KEPT, "10.16.0.5")), kind, source, null))
        .copy();
  }

  private static DefinitionPolicy policy(NetworkMap map, Map<String, String> addresses) {
    return new DefinitionPolicy(
        DIRECTION,
        CLAIM,
        true,
        Adaptation.NONE,
        new NetworkAdaptation(
            map, Optional.of(addresses), DnsSuffixes.parse("apps.example.com"), true),
        StandbyEdits.WHILE_STANDBY);
  }
}
