package io.siterecovery.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SiteAddressTest {

  private static final KubernetesSerialization YAML = new KubernetesSerialization();

  private static Service service(String port, String status) {
    return YAML.unmarshal(
        "metadata: {name: broker-external}\nspec: {ports: [%s]}\nstatus: %s"
            .formatted(port, status),
        Service.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"kafka.example.com:9094", "192.0.2.1:443", "[2001:db8::1]:9094"})
  void a_given_address_is_used_as_it_is(String address) {
    assertThat(SiteAddress.given(address).bootstrapServers()).isEqualTo(address);
  }

  @ParameterizedTest
  @ValueSource(strings = {"kafka", "a:0", "a:70000", "tls://a:1", "a:1,b:2", "2001:db8::1:9094"})
  void a_wrong_address_names_the_value(String address) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> SiteAddress.given(address))
        .withMessageContainingAll("broker.address", "HOST:PORT");
  }

  @Test
  void a_load_balancer_is_advertised_by_its_name() {
    assertThat(SiteAddress.ofLoadBalancer(service("{port: 9094}", "{loadBalancer: {}}"))).isEmpty();
    String ready = "{loadBalancer: {ingress: [{ip: 192.0.2.1, hostname: lb.example.com}]}}";
    assertThat(SiteAddress.ofLoadBalancer(service("{port: 9094, nodePort: 30001}", ready)))
        .contains(
            new SiteAddress(List.of("lb.example.com", "192.0.2.1"), "lb.example.com", 9094, false));
  }

  @Test
  void a_node_port_is_advertised_on_the_brokers_node_and_certified_on_all() {

    List<Node> nodes =
        IntStream.rangeClosed(1, 7)
            .mapToObj(number ->
                YAML.unmarshal(
                    "status: {addresses: [{type: Hostname, address: n}, {type: InternalIP, address: 10.0.0.%d}]}"
                        .formatted(number),
                    Node.class))
            .toList();
    SiteAddress address =
        SiteAddress.ofNodePort(service("{port: 9094, nodePort: 30001}", "{}"), nodes, "10.0.0.7");

    assertThat(address.advertised()).isEqualTo("10.0.0.7");
    assertThat(address.hosts()).hasSize(7);
    assertThat(address.bootstrapServers())
        .startsWith("10.0.0.1:30001,10.0.0.2:30001,")
        .endsWith(",10.0.0.5:30001");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> SiteAddress.ofNodePort(service("{port: 9094}", "{}"), nodes, "10.0.0.7"))
        .withMessageContaining("set broker.address");
  }
}
