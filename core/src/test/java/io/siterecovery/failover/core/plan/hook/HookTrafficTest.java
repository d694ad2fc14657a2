package io.siterecovery.failover.core.plan.hook;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.failover.core.network.NetworkPolicy;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.plan.model.Hook;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.ResourceJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HookTrafficTest {
  private static final YAMLMapper YAML = new YAMLMapper();
  private static final String PROBE = "probe: {vm: shop/web, tcp: {port: 80}}";
  private static final String HTTP = "http: {secret: shop/balancer}";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "policyTypes: [Ingress, Egress] | true | true",
        "policyTypes: [Egress], egress: [{ports: [{port: 53}]}] | true | true",
        "policyTypes: [Ingress] | true | false",
        "ingress: [{ports: [{port: 443}]}] | true | false",
        "ingress: [{from: [{podSelector: {matchLabels: {app: proxy}}}]}] | true | false",
        "ingress: [{ports: [{port: 70, endPort: 90}]}], egress: [{}] | false | false",
        "podSelector: {matchLabels: {app: other}} | false | false"
      })
  void a_blocked_hook_is_named_until_the_example_is_applied(
      String spec, boolean blocksProbe, boolean blocksHttp) throws IOException {
    List<NetworkPolicy> policies = new ArrayList<>();
    policies.add(
        new NetworkPolicy(YAML.readTree("{metadata: {name: deny}, spec: {%s}}".formatted(spec))));
    assertThat(warning(PROBE, policies).isPresent()).isEqualTo(blocksProbe);
    assertThat(warning(HTTP, policies).isPresent()).isEqualTo(blocksHttp);

    example("network-policy").forEach(policy -> policies.add(new NetworkPolicy(policy)));
    assertThat(warning(PROBE, policies)).isEmpty();
    assertThat(warning(HTTP, policies)).isEmpty();
  }

  private static List<JsonNode> example(String name) throws IOException {
    try (var all =
        YAML.readerFor(JsonNode.class)
            .<JsonNode>readValues(Files.readString(Path.of("../deploy/hooks", name + ".yaml")))) {
      return all.readAll();
    }
  }

  private static Optional<String> warning(String hook, List<NetworkPolicy> policies)
      throws IOException {
    var step =
        ResourceJson.read(
            "step",
            YAML.readTree("{name: check, %s}".formatted(hook)),
            RecoveryPlanSpec.Step.class);
    return new HookTraffic(new Hook("spec.verify[0]", step, false), policies)
        .warning(
            new ClusterId("west"),
            Optional.of(YAML.readTree("metadata: {name: web}")).filter(_ -> step.probe() != null));
  }
}
