package io.siterecovery.model.definition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeSelectorsTest {

  private static final ObjectMapper YAML = new ObjectMapper(new YAMLFactory());

  private static final String AFFINITY =
      "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution:"
          + " {nodeSelectorTerms: [{matchExpressions: [EXPRESSION]}]}}}";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "nodeSelector: {zone: a} | zone=a | true",
        "nodeSelector: {zone: b} | zone=b | false",
        "{key: zone, operator: In, values: [b, a]} | zone in (b,a) | true",
        "{key: zone, operator: NotIn, values: [b, a]} | zone notin (b,a) | false",
        "{key: gpu, operator: Exists} | gpu | false",
        "{key: gpu, operator: DoesNotExist} | !gpu | true",
        "{key: rank, operator: Gt, values: ['8']} | rank>8 | true",
        "{key: rank, operator: Gt, values: ['16']} | rank>16 | false",
        "{key: rank, operator: Lt, values: ['9']} | rank<9 | false",
        "{key: rank, operator: Lt, values: ['100']} | rank<100 | true",
        "{key: zone, operator: Lt, values: ['9']} | zone<9 | false",
        "{key: gpu, operator: Gt, values: ['0']} | gpu>0 | false",
        "domain: {cpu: {dedicatedCpuPlacement: true}} | cpumanager=true | false",
        "domain: {cpu: {realtime: {}}} | kubevirt.io/realtime | false",
        "domain: {launchSecurity: {sev: {}}} | kubevirt.io/sev | false",
        "domain: {launchSecurity: {tdx: {}}} | kubevirt.io/tdx | false",
        "domain: {launchSecurity: {}} | kubevirt.io/s390-pv | false",
        "{key: cpu-feature.node.kubevirt.io/avx, operator: Exists} | | true"
      })
  void reports_which_nodes_a_vm_accepts(String placed, String selector, boolean fits)
      throws IOException {
    String spec = placed.startsWith("{") ? AFFINITY.replace("EXPRESSION", placed) : placed;
    List<String> selectors = NodeSelectors.of(YAML.readTree("{" + spec + "}"));
    assertThat(selectors).isEqualTo(selector == null ? List.of() : List.of(selector));
    assertThat(
            selectors.isEmpty()
                || NodeSelectors.matches(selectors.getFirst(), Map.of("zone", "a", "rank", "16")))
        .isEqualTo(fits);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "affinity: {podAffinity: {REQUIRED: [{topologyKey: zone}]}} | zone | true",
        "affinity: {podAffinity: {REQUIRED: [{topologyKey: rack}]}} | rack | false",
        "affinity: {podAntiAffinity: {REQUIRED: [{topologyKey: rack}]}} | | true",
        "affinity: {podAffinity: {preferredDuringSchedulingIgnoredDuringExecution:"
            + " [{podAffinityTerm: {topologyKey: rack}}]}} | | true",
        "topologySpreadConstraints: [{topologyKey: rack, whenUnsatisfiable: DoNotSchedule}]"
            + " | rack | false",
        "topologySpreadConstraints: [{topologyKey: rack, whenUnsatisfiable: ScheduleAnyway}]"
            + " | | true"
      })
  void nodes_need_the_label_by_which_vms_are_grouped_or_spread(
      String placed, String selector, boolean fits) throws IOException {
    reports_which_nodes_a_vm_accepts(
        placed.replace("REQUIRED", "requiredDuringSchedulingIgnoredDuringExecution"),
        selector,
        fits);
  }

  @Test
  void a_vm_may_name_its_node() throws IOException {
    String named =
        AFFINITY
            .replace("matchExpressions", "matchFields")
            .replace("EXPRESSION", "{key: metadata.name, operator: In, values: [a]}");
    String selector = NodeSelectors.of(YAML.readTree("{" + named + "}")).getFirst();
    assertThat(NodeSelectors.matches(selector, "a", Map.of("zone", "b"))).isTrue();
    assertThat(NodeSelectors.matches(selector, "b", Map.of("zone", "b"))).isFalse();
  }
}
