package io.siterecovery.platform.kubernetes.kubeconfig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.platform.Kubeconfig;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Kubeconfigs that are refused, with a message that names the fault and a command that helps. */
class KubeconfigRefusalTest extends KubeconfigFixture {

  static Stream<Arguments> refused() {
    String token = "    token: s3cr3t-marker";
    String server = "    server: https://10.0.0.1:6443";
    String make = "deploy/make-kubeconfig";
    String export = "kubectl config view --raw --flatten --minify";
    return Stream.of(
        row("a program", token, "    exec: {command: aws}", "(exec)", make),
        row("a program beside a token", token, token + "\n    exec: {command: id}", "(exec)", make),
        row("an auth provider", token, "    auth-provider: {name: oidc}", "(auth-provider)", make),
        row(
            "a file with the token",
            token,
            "    tokenFile: /etc/passwd",
            "tokenFile refers to a local file",
            make),
        row(
            "a file with the certificate",
            token,
            "    client-certificate: /a\n    client-key: /b",
            "client-certificate in user refers to a local file",
            export),
        row(
            "a file with the authority",
            "    certificate-authority-data: ",
            "    certificate-authority: /x #",
            "certificate-authority in cluster refers to a local file",
            export),
        row(
            "no verification",
            "    server:",
            "    insecure-skip-tls-verify: true\n    server:",
            "insecure-skip-tls-verify is not allowed",
            make),
        row(
            "plain http",
            "https://10.0.0.1:6443",
            "http://10.0.0.1:6443",
            "server uses http",
            "https://<host>"),
        row("impersonation", token, token + "\n    as: admin", "(as)", make),
        row(
            "name and password",
            token,
            "    username: a\n    password: b",
            "neither a token",
            make),
        row("secrets left out", token, "    token: REDACTED", "exported without --raw", export),
        row(
            "certificates left out",
            "authority-data: ",
            "authority-data: DATA+OMITTED #",
            "without --raw",
            export),
        row(
            "an octal address",
            "10.0.0.1:6443",
            "0177.0.0.1:6443",
            "ambiguous IP address",
            "decimal"),
        row(
            "a hexadecimal address",
            "10.0.0.1:6443",
            "0x7f000001:6443",
            "ambiguous IP address",
            "decimal"),
        row("no host", "https://10.0.0.1:6443", "https:///x", "server must be", "https://<host>"),
        row(
            "a user in the address",
            "https://10",
            "https://me:pw@10",
            "server must be",
            "https://<host>"),
        row("a query", "10.0.0.1:6443", "10.0.0.1:6443/?a=b", "server must be", "https://<host>"),
        row("no address", server, "    server: not an address", "not a valid URL", make),
        row("no token", token, "    token: ''", "neither a token", make),
        row(
            "a line break in the token",
            token,
            "    token: \"s3cr3t-marker\\r\\nX: y\"",
            "token has invalid",
            export),
        row(
            "a key that is none",
            token,
            "    client-certificate-data: CERT\n    client-key-data: czNjcjN0LW1hcmtlcg==",
            "client-key-data is not an unencrypted PEM",
            make),
        row("no Base64", "authority-data: LS0", "authority-data: '!!!'#", "not Base64", export),
        row(
            "no certificate",
            "authority-data: LS0",
            "authority-data: AAAA #",
            "no PEM certificate",
            export),
        row(
            "a tag that makes an object",
            "preferences: {}",
            "preferences: !!javax.script.ScriptEngineManager []",
            "YAML tag",
            export),
        row(
            "an alias in itself",
            "preferences: {}",
            "preferences: &a [*a]",
            "is recursive",
            export),
        row(
            "a key given twice",
            token,
            token + "\n    token: other",
            "duplicate key token",
            export),
        row(
            "two users of one name",
            "users:\n",
            "users:\n- {name: u, user: {token: other}}\n",
            "two entries named u",
            "delete one"),
        row(
            "another context",
            "current-context: x",
            "current-context: y",
            "does not match any of the 1 contexts",
            "use-context"),
        row("another cluster", "    cluster: c", "    cluster: d", "no entry named d", export),
        row("another user", "    user: u", "    user: v", "no entry named v", export),
        row("another kind", "kind: Config", "kind: Secret", "this is a Secret", export),
        row("no YAML", "kind: Config", "kind: [", "not valid YAML (line ", export),
        row(
            "a name with control characters",
            "    user: u",
            "    user: \"a\\e[31m\"",
            "named a?[31m",
            export));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource
  void refused(String what, String replace, String by, String fault, String remedy) {
    String text =
        good.replaceFirst(
            Pattern.quote(replace),
            Matcher.quoteReplacement(by.replace("CERT", base64(authority.certificatePem()))));
    assertThat(text).isNotEqualTo(good);
    assertThatThrownBy(() -> read(text))
        .isInstanceOf(Kubeconfig.Refused.class)
        .hasMessageContaining(fault)
        .hasMessageContaining(remedy)
        .message()
        .doesNotContain(SECRET)
        .matches("this is a .*|.*line \\d+.*");
  }

  @Test
  void a_refusal_names_the_line_of_the_field() {
    assertThatThrownBy(() -> read(good.replace("https:", "http:")))
        .hasMessageStartingWith("line 7: server uses http");
    assertThatThrownBy(() -> read(good.replace(SECRET, "REDACTED")))
        .hasMessageStartingWith("line 12: token is redacted");
  }

  @Test
  void aliases_cannot_multiply_the_cost_of_a_long_value() {
    String text =
        "a: &a {name: %s}\ncontexts: [%s*a]".formatted("x".repeat(100_000), "*a,".repeat(40_000));

    assertThatThrownBy(() -> read(text))
        .hasMessageStartingWith("line 2: the kubeconfig has more than 256 aliases");
  }

  @Test
  void two_kubeconfigs_in_one_file_are_ambiguous() {
    assertThatThrownBy(() -> read(good + "---\n" + good)).hasMessageContaining("2 kubeconfigs");
  }

  @Test
  void depth_and_size_have_limits_that_cost_nothing() {
    assertThatThrownBy(() -> read("[".repeat(60_000))).hasMessageContaining("nested deeper");
    assertThatThrownBy(() -> read("{a: ".repeat(15_000))).hasMessageContaining("nested deeper");
    assertThatThrownBy(() -> read("#".repeat(300_000))).hasMessageContaining("larger than");
    assertThatThrownBy(() -> read(" ".repeat(200_000) + "!"))
        .isInstanceOf(Kubeconfig.Refused.class);
    String doubled =
        IntStream.range(1, 60)
            .mapToObj(i -> "a" + i + ": &a" + i + " [*a" + (i - 1) + ", *a" + (i - 1) + "]\n")
            .collect(Collectors.joining("", "a0: &a0 [x]\n", ""));
    assertThatThrownBy(() -> read(doubled)).hasMessageContaining("not a kubeconfig");
  }

  @Test
  void text_that_is_no_kubeconfig_is_refused() {
    for (String text : List.of("", "just a text", "42", "[]", "\0\1\2")) {
      assertThatThrownBy(() -> read(text)).isInstanceOf(Kubeconfig.Refused.class);
    }
  }
}
