package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.failover.core.group.network.NetworkFeatures;
import io.siterecovery.failover.core.group.network.ReachableCondition;
import io.siterecovery.failover.core.network.Listing;
import io.siterecovery.failover.core.network.NetworkObservation;
import io.siterecovery.failover.core.network.Reachability;
import io.siterecovery.failover.core.network.Reachability.Reason;
import io.siterecovery.model.ResourceKind;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReachableConditionTest extends NetworkScene {

  ReachableConditionTest() {
    features = "include: [Services, Routes], keepAddresses: true";
    put(SOURCE, ResourceKind.SERVICE, SERVICE);
    endpoint(true);
  }

  @Test
  void a_service_needs_a_ready_endpoint_and_its_address() {
    assertThat(reason()).isEqualTo(Reason.REACHABLE);

    put(SOURCE, ResourceKind.SERVICE, SERVICE.replace("spec: {", "spec: {type: LoadBalancer, "));
    assertThat(reason()).isEqualTo(Reason.NO_ADDRESS);

    endpoint(false);
    assertThat(reason()).isEqualTo(Reason.NO_ENDPOINTS);
  }

  @Test
  void a_service_that_stayed_at_the_other_site_is_missed() {
    put(TARGET, ResourceKind.SERVICE, SERVICE.replace("name: web", "name: late"));

    assertThat(ReachableCondition.of(observe()).orElseThrow().message())
        .contains("late exists only on cluster2");
  }

  @Test
  void a_route_must_be_admitted() {
    String route =
        "{metadata: {name: web}, spec: {to: {name: web}}, status: {ingress: [{conditions: [{type: Admitted, status: '%s'}]}]}}";
    put(SOURCE, ResourceKind.ROUTE, route.formatted("False"));
    assertThat(reason()).isEqualTo(Reason.ROUTE_NOT_ADMITTED);

    put(SOURCE, ResourceKind.ROUTE, route.formatted("True"));
    assertThat(reason()).isEqualTo(Reason.REACHABLE);
  }

  @Test
  void a_guest_that_kept_the_other_sites_address_is_named() {
    mapLan();
    vm(
        SOURCE,
        "{metadata: {labels: {app: web}}, spec: {networks: [{name: lan, multus: {networkName: lan}}]}}");
    assertThat(reason()).isEqualTo(Reason.CHECKING);

    guest("10.2.0.7");
    assertThat(reason()).isEqualTo(Reason.ADDRESS_NOT_CHANGED);

    guest("10.1.0.7");
    assertThat(reason()).isEqualTo(Reason.REACHABLE);
  }

  @Test
  void a_guest_must_have_the_address_that_was_requested_for_it() {
    vm(
        SOURCE,
        "{metadata: {annotations: {ovn.kubernetes.io/ip_address: 10.1.0.7, siterecovery.trilio.io/added-annotations: ovn.kubernetes.io/ip_address}}}");
    guest("10.1.0.8");

    assertThat(reason()).isEqualTo(Reason.ADDRESS_CHANGED);
  }

  @Test
  void an_answer_from_before_a_failover_does_not_count() {
    features = "dns: [{name: apps.example.com, targets: {primary: [192.0.2.1], dr: [192.0.2.2]}}]";
    answered(AT_SOURCE.epoch());
    assertThat(reason()).isEqualTo(Reason.REACHABLE);

    answered(AT_SOURCE.epoch() - 1);
    assertThat(reason()).isEqualTo(Reason.CHECKING);
  }

  @Test
  void a_name_that_cannot_be_observed_is_not_reachable() {
    state(SOURCE, ResourceKind.ENDPOINT_SLICE, Listing.State.FORBIDDEN);
    assertThat(reason()).isEqualTo(Reason.NOT_CHECKED);

    source.known = false;
    assertThat(reason()).isEqualTo(Reason.CHECKING);
  }

  private void answered(long epoch) {
    dns =
        Optional.of(
            new NetworkObservation.Dns(
                SOURCE,
                epoch,
                NetworkFeatures.of(observe()).dns(),
                new Reachability(Reason.REACHABLE, "")));
  }

  private void guest(String address) {
    put(
        SOURCE,
        ResourceKind.VIRTUAL_MACHINE_INSTANCE,
        "{metadata: {name: vm}, status: {interfaces: [{name: lan, ipAddresses: [%s, 'fe80::1']}]}}"
            .formatted(address));
  }

  private void endpoint(boolean ready) {
    put(
        SOURCE,
        ResourceKind.ENDPOINT_SLICE,
        "{metadata: {name: web-1, labels: {kubernetes.io/service-name: web}}, endpoints: [{conditions: {ready: %s}}]}"
            .formatted(ready));
  }

  private Reason reason() {
    return ReachableCondition.of(observe()).orElseThrow().reason();
  }

  @Test
  void a_route_with_another_host_at_this_site_names_it() {
    String route =
        "{metadata: {name: web}, spec: {to: {name: web}}, status: {ingress: [{host: web.apps.%s, conditions: [{type: Admitted, status: 'True'}]}]}}";
    put(SOURCE, ResourceKind.ROUTE, route.formatted("west"));
    put(TARGET, ResourceKind.ROUTE, route.formatted("east"));
    assertThat(ReachableCondition.of(observe()).orElseThrow().message())
        .contains(
            "Route web is admitted with the host web.apps.west, not web.apps.east as on cluster2");
  }
}
