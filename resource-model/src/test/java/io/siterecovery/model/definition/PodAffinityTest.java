package io.siterecovery.model.definition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodAffinityTest {

  private static final ObjectMapper YAML = new ObjectMapper(new YAMLFactory());

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "labelSelector: {matchLabels: {app: db}} | host app=db",
        "labelSelector: {matchLabels: {app: web}} | ",
        "labelSelector: {matchExpressions: [{key: app, operator: In, values: [db, web]}]}"
            + " | host app in (db,web)",
        "labelSelector: {matchExpressions: [{key: app, operator: DoesNotExist}]} | ",
        "labelSelector: {matchLabels: {kubevirt.io: virt-launcher}}"
            + " | host kubevirt.io=virt-launcher",
        "labelSelector: {} | host",
        "namespaces: [shop] | ",
        "labelSelector: {matchLabels: {app: db}}, namespaces: [shop, x] | host app=db",
        "labelSelector: {matchLabels: {app: db}}, namespaces: [other] | ",
        "labelSelector: {matchLabels: {app: db}}, namespaceSelector: {} | host app=db",
        "labelSelector: {matchLabels: {app: db}}, namespaceSelector: {matchLabels: {a: b}} | ",
        "labelSelector: {matchLabels: {app: db}}, matchLabelKeys: [shard] | host app=db,shard=1",
        "labelSelector: {matchLabels: {app: db}}, mismatchLabelKeys: [shard] | "
      })
  void reports_the_rules_that_keep_vms_of_one_kind_apart(String term, String rule)
      throws IOException {
    String vm =
        """
        metadata: {name: db-1, namespace: shop}
        spec:
          template:
            metadata: {labels: {app: db, shard: "1"}}
            spec:
              affinity:
                podAntiAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                  - {topologyKey: host, %s}
        """
            .formatted(term);
    assertThat(new PodAffinity(YAML.readTree(vm)).apart())
        .isEqualTo(rule == null ? List.of() : List.of(rule));
    assertThat(new PodAffinity(YAML.readTree(vm.replace("required", "preferred"))).apart())
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "labelSelector: {matchLabels: {app: cache}} | shop app=cache",
        "labelSelector: {matchLabels: {app: db}} | ",
        "labelSelector: {matchLabels: {app: db}}, namespaces: [other] | other app=db",
        "labelSelector: {matchLabels: {app: cache}}, namespaceSelector: {} | "
      })
  void reports_the_pods_beside_which_a_vm_runs(String term, String rule) throws IOException {
    String vm =
        """
        metadata: {name: db-1, namespace: shop}
        spec:
          template:
            metadata: {labels: {app: db}}
            spec:
              affinity:
                podAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                  - {topologyKey: host, %s}
        """
            .formatted(term);
    assertThat(new PodAffinity(YAML.readTree(vm)).beside())
        .isEqualTo(rule == null ? List.of() : List.of(rule));
  }
}
