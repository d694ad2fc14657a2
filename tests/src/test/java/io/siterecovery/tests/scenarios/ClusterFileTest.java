package io.siterecovery.tests.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.pgctl.cluster.Failure;
import io.siterecovery.tests.scenarios.Layout.Recovery;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterFileTest {

  private static final String SMALL =
      """
      deployment: prod
      namespace: scenarios
      kubeconfigs: {primary: cluster1.kubeconfig, dr: cluster2.kubeconfig, quorum: cluster3.kubeconfig}
      commands:
        cutLink: cut Zürich
        restoreLink: heal
      vms:
        - {name: a, storageClass: geo, layout: two-sites}
      """;

  @TempDir private Path folder;

  @BeforeEach
  void createKubeconfigs() throws IOException {
    for (String cluster : List.of("cluster1", "cluster2", "cluster3")) {
      Files.createFile(folder.resolve(cluster + ".kubeconfig"));
    }
  }

  @Test
  void the_example_of_the_manual_allows_every_scenario() throws IOException {
    String page = Files.readString(Path.of("../docs/guides/own-hardware.md"));
    ClusterFile file = read(page.split("```yaml\n", 2)[1].split("```", 2)[0], "UTF-8");
    assertThat(Stream.of(Scenario.values()))
        .filteredOn(scenario -> ClusterSuite.whyNot(file, scenario).isPresent())
        .isEmpty();
    assertThat(file.vms())
        .map(vm -> vm.layout().recovery())
        .contains(Recovery.CONFIRMATION, Recovery.UNATTENDED);
  }

  @Test
  void the_file_of_the_real_stack_allows_a_split_brain_with_the_drbd_operator() throws IOException {
    Path manifests = Path.of("../tests/real-stack/manifests");
    String common = Files.readString(manifests.resolve("scenarios.yaml"));
    String template =
        common.substring(0, common.indexOf("  compareReplicas:"))
            + Files.readString(manifests.resolve("scenarios-operator.yaml"));
    ClusterFile file =
        read(
            template
                .replace("/admin.kubeconfig", ".kubeconfig")
                .replace("${NAMESPACE}", "app")
                .replace("${CLASS}", "local"),
            "UTF-8");
    assertThat(file.vms()).singleElement().matches(TestVm::usesOperator);
    assertThat(ClusterSuite.whyNot(file, Scenario.SPLIT_BRAIN)).isEmpty();
  }

  @Test
  void the_file_of_the_real_stack_allows_its_scenarios_with_the_linux_guest() throws IOException {
    String template = Files.readString(Path.of("../tests/real-stack/manifests/scenarios.yaml"));
    ClusterFile file =
        read(
            template.replace("/admin.kubeconfig", ".kubeconfig").replace("${NAMESPACE}", "app"),
            "UTF-8");
    assertThat(List.of(Scenario.PLANNED, Scenario.SITE_LOSS, Scenario.SPLIT_BRAIN))
        .allMatch(scenario -> ClusterSuite.whyNot(file, scenario).isEmpty());
    assertThat(file.commands()).containsKey(ClusterFile.Command.COMPARE_REPLICAS);

    TestVm vm = file.vms().getFirst();
    LinuxVm linux = new LinuxVm(Path.of(".."), vm, "https://images.example.com/linux.qcow2");
    JsonNode manifest = linux.virtualMachine();
    assertThat(vm.linuxImage()).isPresent();
    assertThat(manifest.toString()).doesNotContain("${").contains(linux.image());
    assertThat(manifest.at("/spec/dataVolumeTemplates").valueStream())
        .allMatch(disk -> TestVm.owner(disk).equals(vm.name()))
        .allMatch(disk -> disk.at("/spec/storage/storageClassName").asText().equals("linstor-geo"))
        .map(Clusters::name)
        .isEqualTo(vm.claims());
    assertThat(Clusters.name(linux.secret())).isEqualTo(LinuxVm.secretName(vm.name()));
  }

  @Test
  void a_scenario_names_the_command_that_it_lacks() throws IOException {
    ClusterFile file = read(SMALL, "UTF-8");
    assertThat(ClusterSuite.whyNot(file, Scenario.LINK_CUT)).isEmpty();
    assertThat(ClusterSuite.whyNot(file, Scenario.SITE_LOSS))
        .contains("the file has no commands.siteOff");
  }

  @ParameterizedTest
  @CsvSource({"UTF-8, true", "UTF-16LE, true", "UTF-16BE, false", "windows-1252, false"})
  void reads_the_file_however_it_was_saved(String charset, boolean mark) throws IOException {
    String windows = (mark ? "\uFEFF" : "") + SMALL.replace("\n  ", "\n\t").replace("\n", "\r\n");
    assertThat(read(windows, charset)).isEqualTo(read(SMALL, "UTF-8"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cutLink: | cutlink: | line 5: unknown field "cutlink"
          restoreLink: heal | drbdStatus: x | line 5: cutLink and restoreLink belong together. Add restoreLink
          restoreLink: heal | cutLink: x | line 6: cutLink is set twice
          namespace: scenarios | namespace: A B | line 2: namespace is "A B"; it must consist of
          namespace: scenarios | image: x | the file has no namespace
          cluster2.kubeconfig | gone | line 3: the kubeconfig
          two-sites | 2-sites | it must be one of two-sites, tie-breaker, drbd-operator
          two-sites | two-sites, node: diskless | Add commands.drbdStatus
          two-sites | drbd-operator, accessMode: ReadWriteMany | only for Block volumes of LINSTOR
          two-sites | two-sites, linuxImage: linux.qcow2 | it must be an HTTP or HTTPS URL
          two-sites | tie-breaker, linuxImage: "http://x/y" | the Linux guest needs the layout two-sites
          two-sites | two-sites, size: 32Mi, linuxImage: "http://x/y" | a size of 64Mi or more
          two-sites | two-sites, size: 1Mi | size must be 10Mi or more
          {name: a, storageClass: geo, layout: two-sites} | a | line 7: vms must list 1 to 16 entries
          {name: a, | {name: a | invalid YAML
          """)
  void names_the_line_and_the_fix(String right, String wrong, String message) {
    assertThatThrownBy(() -> read(SMALL.replace(right, wrong), "UTF-8"))
        .isInstanceOf(Failure.class)
        .hasMessageContaining(message);
  }

  private ClusterFile read(String text, String charset) throws IOException {
    return ClusterFile.read(
        Files.writeString(folder.resolve("clusters.yaml"), text, Charset.forName(charset)));
  }
}
