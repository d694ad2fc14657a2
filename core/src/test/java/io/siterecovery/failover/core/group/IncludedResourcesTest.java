package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.group.network.IncludedResources;
import io.siterecovery.failover.core.group.network.NetworkFeatures;
import io.siterecovery.failover.core.group.network.ReachableCondition;
import io.siterecovery.failover.core.group.network.UnusedCopies;
import io.siterecovery.failover.core.network.Listing;
import io.siterecovery.model.ResourceKind;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class IncludedResourcesTest extends NetworkScene {

  private static final String DENY = "{metadata: {name: deny}, spec: {podSelector: {}}}";

  IncludedResourcesTest() {
    features = "include: [Namespace, Services, Routes, NetworkPolicies]";
  }

  @Test
  void a_group_that_asks_for_nothing_needs_no_watch_and_no_policy() {
    features = "";
    put(SOURCE, ResourceKind.NETWORK_POLICY, DENY);

    assertThat(NetworkFeatures.of(observe()).watchedKinds()).isEmpty();
    assertThat(included().missingPolicies()).isEmpty();
    assertThat(ReachableCondition.of(observe())).isEmpty();
  }

  @Test
  void only_what_leads_to_a_member_is_chosen() {
    put(SOURCE, ResourceKind.SERVICE, SERVICE);
    put(SOURCE, ResourceKind.SERVICE, "{metadata: {name: db}, spec: {selector: {app: db}}}");
    put(SOURCE, ResourceKind.SERVICE, "{metadata: {name: manual}, spec: {}}");
    put(SOURCE, ResourceKind.MULTI_NETWORK_POLICY, DENY);
    put(
        SOURCE,
        ResourceKind.ROUTE,
        "{metadata: {name: own}, spec: {to: {name: db}, alternateBackends: [{name: web}]}}");
    put(
        SOURCE,
        ResourceKind.ROUTE,
        "{metadata: {name: generated, ownerReferences: [{kind: Ingress, name: web}]}, spec: {to: {name: web}}}");
    put(
        SOURCE,
        ResourceKind.HTTP_ROUTE,
        "{metadata: {name: elsewhere}, spec: {rules: [{backendRefs: [{name: web, namespace: other}]}]}}");
    put(
        SOURCE,
        ResourceKind.USER_DEFINED_NETWORK,
        "{metadata: {name: main}, spec: {layer2: {role: Primary}}}");
    put(
        SOURCE,
        ResourceKind.USER_DEFINED_NETWORK,
        "{metadata: {name: unused}, spec: {layer2: {role: Secondary}}}");

    assertThat(included().chosen())
        .map(ObjectRef::name)
        .containsExactly("main", "deny", "web", "own");
    assertThat(included().remarks())
        .singleElement()
        .asString()
        .contains("without a selector", "manual");
  }

  @Test
  void a_missing_policy_refuses_a_planned_failover_and_warns_in_an_emergency() {
    put(SOURCE, ResourceKind.NETWORK_POLICY, DENY);

    assertThat(included().missingPolicies())
        .singleElement()
        .asString()
        .contains("deny does not exist on cluster2");
    state(SOURCE, ResourceKind.NETWORK_POLICY, Listing.State.PENDING);
    assertThat(ReachableCondition.emergencyWarnings(observe(), SOURCE))
        .singleElement()
        .asString()
        .contains("deny");

    put(TARGET, ResourceKind.NETWORK_POLICY, DENY);
    state(SOURCE, ResourceKind.NETWORK_POLICY, Listing.State.LISTED);
    assertThat(included().missingPolicies()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"PENDING", "FORBIDDEN"})
  void policies_that_cannot_be_listed_count_as_missing(Listing.State state) {
    state(SOURCE, ResourceKind.NETWORK_POLICY, state);

    assertThat(included().missingPolicies()).isNotEmpty();
  }

  @Test
  void a_missing_crd_prevents_a_failover_only_for_a_policy() {
    put(SOURCE, ResourceKind.SERVICE, SERVICE);
    put(SOURCE, ResourceKind.ROUTE, "{metadata: {name: web}, spec: {to: {name: web}}}");
    put(SOURCE, ResourceKind.MULTI_NETWORK_POLICY, DENY);
    state(TARGET, ResourceKind.ROUTE, Listing.State.NOT_INSTALLED);
    state(TARGET, ResourceKind.MULTI_NETWORK_POLICY, Listing.State.NOT_INSTALLED);

    assertThat(included().problems())
        .map(problem -> problem.id().name() + " " + problem.prevents())
        .containsExactly("deny true", "web false");
  }

  @Test
  void a_rule_for_addresses_that_change_is_reported() {
    mapLan();
    put(
        SOURCE,
        ResourceKind.NETWORK_POLICY,
        "{metadata: {name: lan}, spec: {podSelector: {}, ingress: [{from: [{ipBlock: {cidr: 10.1.0.0/25}}]}]}}");

    assertThat(included().remarks()).singleElement().asString().contains("ipBlock for 10.1.0.0/25");
  }

  @Test
  void only_our_copies_that_serve_no_vm_are_unused() {
    String copy =
        "{metadata: {name: %s, uid: u, annotations: {siterecovery.trilio.io/copy-of: o, siterecovery.trilio.io/seal: %s}}, spec: {selector: {app: web}}}";
    put(TARGET, ResourceKind.SERVICE, copy.formatted("ours", "u"));
    put(TARGET, ResourceKind.SERVICE, copy.formatted("clone", "other"));
    put(TARGET, ResourceKind.SERVICE, SERVICE);

    assertThat(unused(Set.of("vm"), Set.of())).containsExactly("ours");
    assertThat(unused(Set.of(), Set.of())).as("the VM may run there").isEmpty();
    assertThat(
            unused(Set.of("vm"), Set.of(new ObjectRef(ResourceKind.SERVICE, "production", "ours"))))
        .isEmpty();
  }

  @Test
  void the_dependencies_of_a_route_are_copied_or_named() {
    put(SOURCE, ResourceKind.SERVICE, SERVICE);
    put(
        SOURCE,
        ResourceKind.SERVICE,
        "{metadata: {name: errors}, spec: {selector: {app: errors}}}");
    put(
        SOURCE,
        ResourceKind.INGRESS,
        """
        metadata:
          name: web
          namespace: production
          annotations:
            nginx.ingress.kubernetes.io/auth-secret: users
            nginx.ingress.kubernetes.io/auth-secret-type: auth-file
            nginx.ingress.kubernetes.io/auth-tls-secret: production/clients
            nginx.ingress.kubernetes.io/proxy-ssl-secret: bank/key
            nginx.ingress.kubernetes.io/custom-headers: production/headers
            nginx.ingress.kubernetes.io/default-backend: errors
            konghq.com/plugins: limit
        spec:
          tls: [{secretName: tls}]
          rules: [{host: shop.apps.example.com, http: {paths: [{backend: {service: {name: web}}}]}}]
        """);
    put(
        SOURCE,
        ResourceKind.HTTP_ROUTE,
        "{metadata: {name: web, namespace: production}, spec: {hostnames: [shop.apps.example.com], rules: [{backendRefs: [{name: web}], filters: [{extensionRef: {kind: Middleware, name: login}}]}]}}");

    assertThat(included().toSync())
        .map(ObjectRef::toString)
        .containsExactly(
            "Service web",
            "Secret tls",
            "Secret users",
            "Secret clients",
            "ConfigMap headers",
            "Ingress web",
            "HTTPRoute web");
    assertThat(included().problems())
        .singleElement()
        .asString()
        .contains("forwards to Service errors");
    assertThat(included().remarks().toString())
        .contains("Secret bank/key", "konghq.com/plugins", "Middleware production/login");
  }

  @Test
  void a_copied_service_that_selects_another_workload_is_reported() {
    put(SOURCE, ResourceKind.SERVICE, SERVICE);
    put(
        TARGET,
        ResourceKind.SERVICE,
        SERVICE.replace(
            "name: web", "name: web, annotations: {siterecovery.trilio.io/copy-of: o}"));
    put(TARGET, ResourceKind.POD, "{metadata: {name: staging, labels: {app: web}}}");
    assertThat(included().remarks())
        .containsExactly("the copy of Service web on cluster2 also selects pod staging");
  }

  private Stream<String> unused(Set<String> fenced, Set<ObjectRef> included) {
    return new UnusedCopies("production", observe().network().at(TARGET), fenced)
        .besides(included, Set.of(ResourceKind.SERVICE)).keySet().stream().map(ObjectRef::name);
  }

  private IncludedResources included() {
    return new IncludedResources(observe(), SOURCE);
  }
}
