package io.siterecovery.tests.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.siterecovery.platform.Metric;
import io.siterecovery.tests.architecture.MarkdownLinks;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Alerts and dashboard of the chart: their metrics and pages exist, and each alert fires in its
 * situation.
 */
class MonitoringFilesTest {

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Path FILES = ROOT.resolve("helm/site-recovery/files/monitoring");
  private static final Pattern METRIC = Pattern.compile("site_recovery_\\w+");

  @ParameterizedTest
  @ValueSource(strings = {"alerts.yaml", "alerts-test.yaml", "dashboard.json"})
  void each_metric_exists(String file) throws Exception {
    Set<String> known =
        Arrays.stream(Metric.values())
            .flatMap(metric -> metric.prometheusNames().stream())
            .collect(Collectors.toSet());
    assertThat(words(METRIC, file)).isNotEmpty().isSubsetOf(known);
  }

  @Test
  void each_alert_links_a_part_of_a_page() throws Exception {
    for (String link : words(Pattern.compile("docs/\\S+#\\S+"), "alerts.yaml")) {
      String[] parts = link.split("#", 2);
      assertThat(MarkdownLinks.anchors(ROOT.resolve(parts[0]))).as(link).contains(parts[1]);
    }
  }

  @Test
  void each_alert_is_tested() throws Exception {
    Pattern alert = Pattern.compile("SiteRecovery\\w+");
    assertThat(words(alert, "alerts-test.yaml")).isEqualTo(words(alert, "alerts.yaml"));
  }

  /** promtool evaluates the situations of alerts-test.yaml. */
  @Test
  void each_alert_fires_in_its_situation_and_in_no_other() throws Exception {
    Process process;
    try {
      process =
          new ProcessBuilder("promtool", "test", "rules", "alerts-test.yaml")
              .directory(FILES.toFile())
              .redirectErrorStream(true)
              .start();
    } catch (IOException e) {
      System.err.println("SKIPPED: alerts are not played: promtool is not on the PATH");
      Assumptions.abort("promtool is not on the PATH (Debian: the package prometheus)");
      return;
    }
    String message = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
    assertThat(process.exitValue()).as(message).isZero();
  }

  private static Set<String> words(Pattern pattern, String file) throws Exception {
    return pattern
        .matcher(Files.readString(FILES.resolve(file)))
        .results()
        .map(MatchResult::group)
        .collect(Collectors.toSet());
  }
}
