package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.model.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the charts' default values, and compares the generated tables with them. */
class ChartFilesTest {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final boolean WRITE = Boolean.getBoolean("charts.write");
  private static final String HOW =
      "write it anew with: mvn -pl tests -am test -Dtest=ChartFilesTest -Dcharts.write=true";
  private static final String BEGIN = "<!-- values -->\n";
  private static final String END = "<!-- end of values -->";

  @ParameterizedTest
  @ValueSource(strings = {"site-recovery", "drbd-agent", "drbd-operator", "site-manager"})
  void the_readme_describes_each_value(String chart) throws Exception {
    Path readme = ROOT.resolve("helm").resolve(chart).resolve("README.md");
    String text = Files.readString(readme);
    String written = text.substring(text.indexOf(BEGIN) + BEGIN.length(), text.indexOf(END));
    String table = table(chart);
    if (WRITE) {
      Files.writeString(readme, text.replace(BEGIN + written + END, BEGIN + table + END));
      return;
    }
    assertThat(written).as(HOW).isEqualTo(table);
  }

  @ParameterizedTest
  @ValueSource(strings = {"site-recovery", "drbd-agent", "drbd-operator", "site-manager"})
  void the_chart_has_the_version_of_the_build(String chart) throws Exception {
    Path file = ROOT.resolve("helm").resolve(chart).resolve("Chart.yaml");
    String text = Files.readString(file);
    String expected = text.replaceAll("(?m)^(version|appVersion): .*", "$1: " + Release.VERSION);
    if (WRITE) {
      Files.writeString(file, expected);
      return;
    }
    assertThat(Release.VERSION).matches("\\d+\\.\\d+\\.\\d+");
    assertThat(text).as(HOW).isEqualTo(expected);
  }

  /** A busy node divides its CPU by cgroup weight, and KubeVirt requests 100m for each vCPU. */
  @ParameterizedTest
  @CsvSource({
    "drbd-agent,    /cpu,               2",
    "drbd-operator, /cpu,               2",
    "site-manager,  /cpu,               1",
    "site-recovery, /tenantManager/cpu, 1",
    "site-recovery, /controlPlane/cpu,  2",
    "site-recovery, /broker/cpu,        2",
    "site-recovery, /strimzi/cpu,       2"
  })
  void a_pod_weighs_at_least_as_much_as_a_small_vm(String chart, String value, int vcpus)
      throws IOException {
    Path values = ROOT.resolve("helm").resolve(chart).resolve("values.yaml");
    String request = new YAMLMapper().readTree(values.toFile()).at(value).asText();
    assertThat(request).endsWith("m");
    assertThat(weight(Integer.parseInt(request.replace("m", ""))))
        .isGreaterThanOrEqualTo(weight(100 * vcpus));
  }

  /** The kubelet's conversion of a request to {@code cpu.weight}. */
  private static int weight(int millicores) {
    int shares = millicores * 1024 / 1000;
    return 1 + (shares - 2) * 9999 / 262_142;
  }

  private static String table(String chart) throws IOException {
    Path dir = ROOT.resolve("helm").resolve(chart);
    JsonNode schema = new ObjectMapper().readTree(dir.resolve("values.schema.json").toFile());
    JsonNode values = new YAMLMapper().readTree(dir.resolve("values.yaml").toFile());
    List<String> rows = new ArrayList<>(List.of("| value | default | meaning |", "|---|---|---|"));
    rows("", schema, values, rows);
    return String.join("\n", rows) + "\n";
  }

  private static void rows(String path, JsonNode schema, JsonNode values, List<String> rows) {
    for (Map.Entry<String, JsonNode> property : schema.path("properties").properties()) {
      String name = path + property.getKey();
      JsonNode value = values.path(property.getKey());
      assertThat(value.isMissingNode()).as("%s is in values.yaml", name).isFalse();
      if (property.getValue().has("properties")) {
        rows(name + ".", property.getValue(), value, rows);
      } else {
        String shown = value.isTextual() ? value.asText() : value.toString();
        rows.add(
            "| `%s` | %s | %s |"
                .formatted(
                    name,
                    shown.isEmpty() ? "" : "`" + shown + "`",
                    property.getValue().path("description").asText()));
      }
    }
  }
}
