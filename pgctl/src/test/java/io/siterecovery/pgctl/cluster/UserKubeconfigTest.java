package io.siterecovery.pgctl.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.client.Config;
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

class UserKubeconfigTest {

  private static final String CLUSTER =
      """
      apiVersion: v1
      kind: Config
      current-context: here
      clusters:
      - name: one
        cluster: {server: "https://one:6443/", certificate-authority: ca.pem, tls-server-name: api}
      contexts:
      - name: here
        context: {cluster: one, user: me, namespace: staging}
      - name: elsewhere
        context: {cluster: two, user: me}
      """;

  @TempDir private Path folder;

  @Test
  void merges_files_as_kubectl_does_and_finds_paths_beside_the_file_that_names_them()
      throws IOException {
    Files.createDirectories(folder.resolve("a"));
    Path first = Files.writeString(folder.resolve("a/config"), CLUSTER);
    Files.writeString(folder.resolve("a/ca.pem"), "authorities");
    Path second =
        Files.writeString(
            folder.resolve("users"),
            """
            current-context: elsewhere
            users:
            - name: me
              user: {tokenFile: token, as: boss, as-groups: [a, b]}
            """);
    Files.writeString(folder.resolve("token"), "secret\n");

    Config access =
        UserKubeconfig.read(List.of(first, folder.resolve("missing"), second)).access(null);

    assertThat(access.getMasterUrl()).isEqualTo("https://one:6443/");
    assertThat(access.getNamespace()).isEqualTo("staging");
    assertThat(access.getCaCertData()).isEqualTo("authorities");
    assertThat(access.getTlsServerName()).isEqualTo("api");
    assertThat(access.getOauthToken()).isEqualTo("secret");
    assertThat(access.getImpersonateUsername()).isEqualTo("boss");
    assertThat(access.getImpersonateGroups()).containsExactly("a", "b");
  }

  @Test
  void names_that_look_like_numbers_or_dates_stay_as_they_are() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("config"),
            """
            current-context: 2026-01-02
            common: &tls {insecure-skip-tls-verify: yes}
            clusters:
            - {name: 007, cluster: {<<: *tls, server: "https://one"}}
            contexts:
            - {name: 2026-01-02, context: {cluster: 007, user: 1e3, namespace: 010}}
            users:
            - {name: 1e3, user: {token: 0123}}
            """);

    Config access = UserKubeconfig.read(List.of(file)).access(null);

    assertThat(access.getCurrentContext().getContext().getCluster()).isEqualTo("007");
    assertThat(access.getNamespace()).isEqualTo("010");
    assertThat(access.getOauthToken()).isEqualTo("0123");
    assertThat(access.isTrustCerts()).isTrue();
  }

  @Test
  void runs_a_credential_plugin_with_its_arguments_and_environment() throws IOException {
    Path plugin =
        Files.writeString(
            folder.resolve("login"),
            """
            #!/bin/sh
            echo 'a message for the user' >&2
            echo "$KUBERNETES_EXEC_INFO" | grep -q '"server":"https://one' || exit 7
            echo "{\\"kind\\":\\"ExecCredential\\",\\"status\\":{\\"token\\":\\"$1-$WHO\\"}}"
            """);
    assertThat(plugin.toFile().setExecutable(true)).isTrue();
    Path config = exec("./login");

    Config access = UserKubeconfig.read(List.of(config)).access(null);

    assertThat(access.getOauthToken()).isEqualTo("for-me");
  }

  @Test
  void a_plugin_that_fails_or_is_missing_is_named() throws IOException {
    Path config = exec("./not-there");
    assertThatThrownBy(() -> UserKubeconfig.read(List.of(config)).access(null))
        .isInstanceOf(Failure.class)
        .hasMessageContaining("not-there failed")
        .hasMessageContaining("install it from the wiki");
  }

  @Test
  void invalid_configurations_get_a_clear_error() throws IOException {
    assertThatThrownBy(() -> UserKubeconfig.read(List.of(folder.resolve("none"))))
        .hasMessageContaining("not found. Set KUBECONFIG");
    Path broken = Files.writeString(folder.resolve("broken"), "clusters: [");
    assertThatThrownBy(() -> UserKubeconfig.read(List.of(broken)))
        .hasMessageContaining("invalid YAML");
    Path good = Files.writeString(folder.resolve("good"), CLUSTER);
    assertThatThrownBy(() -> UserKubeconfig.read(List.of(good)).access("nowhere"))
        .hasMessageEndingWith("has no context nowhere. Available: here, elsewhere");
    assertThatThrownBy(() -> UserKubeconfig.read(List.of(good)).access("elsewhere"))
        .hasMessageEndingWith("has no cluster two. Available: one");
  }

  private static final String COMPLETE =
      """
      current-context: here
      clusters:
      - name: one
        cluster:
          server: https://one:6443
      contexts:
      - name: here
        context: {cluster: one, user: me}
      users:
      - name: me
        user:
          token: s3cret
      """;

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "windows-1252"})
  void reads_a_file_as_editors_save_it(String encoding) throws IOException {
    String mark = encoding.startsWith("UTF") ? "\uFEFF" : "";
    String text = mark + "# Zürich\n---\n" + COMPLETE.replace("    ", "\t\t") + "---\n";
    Path file =
        Files.writeString(
            folder.resolve("config"), text.replace("\n", "\r\n"), Charset.forName(encoding));

    Config access = UserKubeconfig.read(List.of(file)).access(null);

    assertThat(access.getMasterUrl()).isEqualTo("https://one:6443/");
    assertThat(access.getOauthToken()).isEqualTo("s3cret");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          https://one:6443 | https://my host     | line 5: server is "https://my host"; it must have the form
          https://one:6443 | https://one:64430000 | line 5: server is "https://one:64430000"
          https://one:6443 | [a, b]              | line 5: server must be a single value
          server:          | sever:              | line 5: cluster one has no server
          user: me         | user: you           | line 8: the kubeconfig has no user you. Available: me
          context: here    | context: there      | line 1: the kubeconfig has no context there
          s3cret           | s3cret again        | line 12: the token must be one line
          s3cret           | REDACTED            | line 12: token is REDACTED
          s3cret           | s3cret: x           | line 12: invalid YAML: mapping values are not allowed here
          token:           | tokenFile: missing # | line 12: tokenFile: cannot read
          token:           | client-key-data:    | line 12: client-key-data must be a complete PEM file
          users:           | ---\\nusers:         | line 10: a second YAML document
          """)
  void an_error_names_the_line_the_field_and_no_secret(String old, String by, String refusal)
      throws IOException {
    Path file =
        Files.writeString(folder.resolve("config"), COMPLETE.replace(old, by.translateEscapes()));

    assertThatThrownBy(() -> UserKubeconfig.read(List.of(file)).access(null))
        .hasMessageContaining(file + ", " + refusal)
        .hasMessageNotContaining("s3cret");
  }

  @Test
  void aliases_are_not_expanded() throws IOException {
    StringBuilder text = new StringBuilder("a0: &a0 [x]\n");
    for (int i = 1; i < 16; i++) {
      text.append("a%1$d: &a%1$d [*a%2$d, *a%2$d, *a%2$d]\n".formatted(i, i - 1));
    }
    Path file =
        Files.writeString(folder.resolve("config"), text + COMPLETE.replace("s3cret", "*a15"));

    assertThatThrownBy(() -> UserKubeconfig.read(List.of(file)).access(null))
        .hasMessageEndingWith("line 28: token must be a single value, not a list or a map");
  }

  @Test
  void a_map_may_merge_itself() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("config"),
            COMPLETE.replace("token: s3cret", "<<: &a {<<: [*a, {token: s3cret}]}"));

    assertThat(UserKubeconfig.read(List.of(file)).access(null).getOauthToken()).isEqualTo("s3cret");
  }

  @ParameterizedTest
  @CsvSource({"[fd00::1], fd00::1", "api.example., api.example"})
  void tls_server_name_is_read_as_certificates_have_it(String written, String name)
      throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("config"),
            COMPLETE.replace(":6443", ":6443\n    tls-server-name: '" + written + "'"));

    assertThat(UserKubeconfig.read(List.of(file)).access(null).getTlsServerName()).isEqualTo(name);
  }

  private Path exec(String command) throws IOException {
    return Files.writeString(
        folder.resolve("config"),
        """
        current-context: here
        clusters:
        - {name: one, cluster: {server: "https://one:6443"}}
        contexts:
        - {name: here, context: {cluster: one, user: me}}
        users:
        - name: me
          user:
            exec:
              apiVersion: client.authentication.k8s.io/v1
              command: %s
              args: [for]
              env: [{name: WHO, value: me}]
              interactiveMode: Never
              provideClusterInfo: true
              installHint: install it from the wiki
        """
            .formatted(command));
  }
}
