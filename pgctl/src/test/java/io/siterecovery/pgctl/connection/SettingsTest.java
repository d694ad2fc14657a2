package io.siterecovery.pgctl.connection;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsTest {

  @TempDir private Path folder;

  @Test
  void a_new_file_leaves_the_deployments_timeouts_alone() {
    assertThat(Settings.read(folder).create()).isTrue();
    Settings settings = Settings.read(folder);
    assertThat(settings.create()).isFalse();
    assertThat(settings.value(Settings.PRIMARY_CLUSTER)).isNull();
    assertThat(settings.seconds(Settings.FAILOVER_TIMEOUT)).isNull();
    settings.set(Settings.FAILOVER_TIMEOUT, "600");
    assertThat(Settings.read(folder).seconds(Settings.FAILOVER_TIMEOUT)).isEqualTo(600);
    assertThat(folder.resolve("config")).content().doesNotContain("#FAILOVER_TIMEOUT");
  }

  @Test
  void reads_the_documented_file_and_rejects_invalid_numbers() throws IOException {
    Files.writeString(
        folder.resolve("config"), "PRIMARY_CLUSTER=\"cluster1\"\nDRBD_WAIT_TIME = soon\n");
    Settings settings = Settings.read(folder);
    assertThat(settings.value(Settings.PRIMARY_CLUSTER)).isEqualTo("cluster1");
    assertThatThrownBy(() -> settings.seconds(Settings.DRBD_WAIT_TIME))
        .hasMessageContaining("line 2: DRBD_WAIT_TIME is \"soon\"; it must be a number of seconds");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\uFEFFPRIMARY_CLUSTER=one",
        "export PRIMARY_CLUSTER=one\r\n",
        "---\nPRIMARY_CLUSTER: one",
        "primary_cluster\t=\u00a0one",
        "PRIMARY_CLUSTER=one # Dublin",
        "PRIMARY_CLUSTER='one' # it's in Dublin",
        "PRIMARY_CLUSTER=“one”",
        "# Zürich\rPRIMARY_CLUSTER=one\r"
      })
  void reads_a_setting_as_users_write_it(String text) throws IOException {
    for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
      Files.writeString(folder.resolve("config"), text, charset);
      Settings settings = Settings.read(folder);

      assertThat(settings.value(Settings.PRIMARY_CLUSTER)).isEqualTo("one");
      assertThat(settings.warnings()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          PRIMARY_CLUSTER s3cret            | expected KEY=value
          PRIMARY_CLUSTER="s3cret           | the value of PRIMARY_CLUSTER must end with its closing quote
          DEFAULT_NAMESPACE=my shop         | DEFAULT_NAMESPACE is "my shop"; it must consist of
          ONBOARDING_SERVER=http://a:s3cret@b c | ONBOARDING_SERVER is "http://…@b c"; it must have the form
          FAILOVER_TIMEOUT=5m               | FAILOVER_TIMEOUT is "5m"; it must be a number of seconds
          """)
  void an_error_names_the_line_and_no_secret(String line, String refusal) throws IOException {
    Files.writeString(folder.resolve("config"), "# pgctl\n" + line);

    assertThatThrownBy(() -> Settings.read(folder).validate())
        .hasMessageContaining("config, line 2: " + refusal)
        .hasMessageNotContaining("s3cret");
  }

  @Test
  void lines_without_effect_are_reported() throws IOException {
    Files.writeString(folder.resolve("config"), "PRIMRY_CLUSTER=a\nDR_CLUSTER=b\nDR_CLUSTER=c");

    assertThat(Settings.read(folder).warnings())
        .satisfiesExactly(
            first ->
                assertThat(first).contains("line 1: unknown setting PRIMRY_CLUSTER is ignored"),
            second ->
                assertThat(second).contains("line 3: DR_CLUSTER overrides the value on line 2"));
  }

  @Test
  void a_new_value_replaces_the_line_that_is_in_effect() throws IOException {
    Files.writeString(folder.resolve("config"), "export DR_CLUSTER=old\n#DR_CLUSTER=older\n");

    Settings.read(folder).set(Settings.DR_CLUSTER, "new");

    assertThat(folder.resolve("config")).hasContent("DR_CLUSTER=new\n#DR_CLUSTER=older\n");
  }
}
