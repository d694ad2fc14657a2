package io.siterecovery.platform.kubernetes.kubeconfig;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Kubeconfig;
import java.net.URI;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Kubeconfigs that are accepted, and the values taken from them. */
class KubeconfigReaderTest extends KubeconfigFixture {

  private static final String LEFT_OVER_CONTEXT =
      "- {name: left-over, context: {cluster: gone, user: gone}}\n";
  private static final String LEFT_OVER_CLUSTER =
      "- {name: left-over, cluster: {server: 'http://x', certificate-authority: /x}}\n";
  private static final String LEFT_OVER_USER =
      "- {name: left-over, user: {exec: {command: aws}}}\n";

  @Test
  void takes_address_authority_and_token() throws Exception {
    Kubeconfig read = read(good);
    assertThat(read.server()).isEqualTo(URI.create("https://10.0.0.1:6443"));
    assertThat(read.certificateAuthority()).isEqualTo(authority.certificatePem());
    assertThat(read.credential()).isEqualTo(new Kubeconfig.Credential.Token(SecretText.of(SECRET)));
    assertThat(read.toString()).doesNotContain(SECRET);
  }

  @Test
  void takes_a_client_certificate_with_its_key() throws Exception {
    Kubeconfig read = read(withCertificate());
    assertThat(read.credential())
        .isEqualTo(
            new Kubeconfig.Credential.ClientCertificate(
                authority.certificatePem(), SecretText.of(authority.keyPem()), null));
    assertThat(read.toString()).doesNotContain(authority.keyPem().lines().toList().get(1));
  }

  @Test
  void json_is_taken_as_well() throws Exception {
    String json =
        "{\"apiVersion\":\"v1\",\"kind\":\"Config\",\"clusters\":[{\"name\":\"c\",\"cluster\":"
            + "{\"server\":\"https://h\",\"certificate-authority-data\":\""
            + base64(authority.certificatePem())
            + "\"}}],\"users\":[{\"name\":\"u\",\"user\":{\"token\":\"t\"}}],\"contexts\":"
            + "[{\"name\":\"x\",\"context\":{\"cluster\":\"c\",\"user\":\"u\"}}]}";
    assertThat(read(json).server()).isEqualTo(URI.create("https://h"));
  }

  /** Variants of the valid file that common tools write, with the same meaning. */
  static Stream<Arguments> taken() {
    return Stream.of(
        row("contexts left over", "contexts:\n", "contexts:\n" + LEFT_OVER_CONTEXT),
        row("clusters left over", "clusters:\n", "clusters:\n" + LEFT_OVER_CLUSTER),
        row("users left over", "users:\n", "users:\n" + LEFT_OVER_USER),
        row("no kind", "kind: Config\n", ""),
        row("no version", "apiVersion: v1\n", ""),
        row("no current context", "current-context: x\n", ""),
        row("an empty current context", "current-context: x", "current-context: \"\""),
        row("colours", "preferences: {}", "preferences: {colors: true}"),
        row("extensions", "preferences: {}", "extensions: [{name: a, extension: {}}]"),
        row(
            "extensions of minikube",
            "    namespace: default",
            "    extensions: [{name: context_info, extension: {version: v1.33.1}}]"),
        row("an unknown key", "preferences: {}", "future: {a: [b]}"),
        row(
            "verification that is on",
            "    server:",
            "    insecure-skip-tls-verify: false\n    server:"),
        row("a file beside its data", "    server:", "    certificate-authority: /x\n    server:"),
        row(
            "a proxy of the owner's machine",
            "    server:",
            "    proxy-url: http://p:1\n    server:"),
        row(
            "name and password beside a token",
            "    token:",
            "    username: a\n    password: b\n    token:"),
        row("no scheme", "https://10.0.0.1", "10.0.0.1"),
        row("another case", "https://10.0.0.1", "HTTPS://10.0.0.1"),
        row("a token with its line break", "token: s3cr3t-marker", "token: |\n      s3cr3t-marker"),
        row("a comment above", "apiVersion", "# mine\n---\napiVersion"),
        row("documents without content", "apiVersion", "---\n---\napiVersion"),
        row("another document", "apiVersion", "{kind: Namespace}\n---\napiVersion"),
        row("an anchor and its alias", "kind: Config", "a: &a [1]\nb: [*a, *a]"),
        row("a tag that says nothing", "token: s3cr3t", "token: !!str s3cr3t"),
        row("a merge key elsewhere", "preferences: {}", "<<: {a: b}"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource
  void taken(String what, String replace, String by) throws Exception {
    assertThat(good).contains(replace);
    String text = good.replaceFirst(Pattern.quote(replace), Matcher.quoteReplacement(by));
    assertThat(read(text)).isEqualTo(read(good));
  }

  /** Editors, shells and chat programs change the encoding, but not the meaning. */
  @Test
  void the_bytes_of_other_programs_are_taken() throws Exception {
    Kubeconfig expected = read(good);
    assertThat(read("\uFEFF" + good)).isEqualTo(expected);
    assertThat(read(good.replace("\n", "\r\n"))).isEqualTo(expected);
    assertThat(read(good.replace("\n", "  \n"))).isEqualTo(expected);
    assertThat(read(good.replace("  ", "\t"))).isEqualTo(expected);
    assertThat(read(good.replace("  ", "\u00a0 "))).isEqualTo(expected);
    assertThat(KubeconfigReader.read(("\uFEFF" + good).getBytes(UTF_16LE))).isEqualTo(expected);
    assertThat(KubeconfigReader.read(good.getBytes(UTF_16BE))).isEqualTo(expected);
    byte[] oldWindows =
        good.replace("name: x", "name: Zürich").replace(": x\n", ": Zürich\n").getBytes(ISO_8859_1);
    assertThat(KubeconfigReader.read(oldWindows)).isEqualTo(expected);
    assertThat(read(Base64.getMimeEncoder().encodeToString(good.getBytes(UTF_8))))
        .isEqualTo(expected);
  }

  @Test
  void cut_base64_and_plain_words_are_refused_with_advice() {
    String cut = Base64.getEncoder().encodeToString(good.getBytes(UTF_8)).substring(0, 101);
    for (String text :
        List.of(
            cut,
            "please paste the kubeconfig of the primary cluster in this field now a",
            cut.substring(0, 100) + "=")) {
      assertThatThrownBy(() -> read(text))
          .as(text)
          .isInstanceOf(Kubeconfig.Refused.class)
          .hasMessageContaining("kubectl config view");
    }
  }

  @Test
  void wrapped_base64_is_taken() throws Exception {
    String wrapped =
        Base64.getMimeEncoder(60, new byte[] {'\n'})
            .encodeToString(authority.certificatePem().getBytes(UTF_8))
            .replace("\n", "\n      ");
    String data = "certificate-authority-data: ";
    String start = good.substring(0, good.indexOf(data) + data.length());
    String end = good.substring(good.indexOf("\nusers:"));
    assertThat(read(start + "|\n      " + wrapped + end)).isEqualTo(read(good));
    assertThat(read(start + wrapped + end)).isEqualTo(read(good));
  }

  @Test
  void only_the_current_context_is_checked() throws Exception {
    String two =
        """
        contexts:
        - {name: a, context: {cluster: a, user: a}}
        - {name: b, context: {cluster: b, user: b}}
        clusters:
        - {name: a, cluster: {server: "https://a", insecure-skip-tls-verify: true}}
        - {name: b, cluster: {server: "https://b"}}
        users:
        - {name: a, user: {exec: {command: aws}}}
        - {name: b, user: {token: t}}
        """;
    assertThat(read("current-context: b\n" + two).server()).isEqualTo(URI.create("https://b"));
    assertThatThrownBy(() -> read(two)).hasMessageContaining("kubectl config use-context NAME");
    assertThatThrownBy(() -> read("current-context: a\n" + two))
        .hasMessageContaining("insecure-skip-tls-verify");
  }

  @Test
  void the_files_that_tools_leave_are_taken_or_say_what_to_do() throws Exception {
    assertThat(read(file("two-contexts")).server()).hasPort(6443);
    assertThat(read(file("extensions")).server()).hasPort(6443);
    assertThatThrownBy(() -> read(file("without-raw")))
        .hasMessageContaining("kubectl config view --raw --flatten --minify");
    assertThatThrownBy(() -> read(file("exec"))).hasMessageContaining("deploy/make-kubeconfig");
  }

  private static String file(String name) throws Exception {
    try (var in =
        KubeconfigReaderTest.class.getResourceAsStream("/kubeconfigs/" + name + ".yaml")) {
      return new String(in.readAllBytes(), UTF_8)
          .replace("AAAA", base64(authority.certificatePem()));
    }
  }

  @Test
  void a_server_with_a_public_certificate_needs_no_authority() throws Exception {
    String text = good.replaceFirst("    certificate-authority-data: .*\n", "");
    assertThat(read(text).certificateAuthority()).isEmpty();
    assertThat(Tls.of(read(text)).trustManagers()).isNotEmpty();
  }

  @Test
  void another_name_in_the_certificate_is_the_verified_one() throws Exception {
    Kubeconfig read = read(good.replace("    server:", "    tls-server-name: api\n    server:"));
    assertThat(read.verifiedName()).isEqualTo("api");
    assertThat(read(good).verifiedName()).isEqualTo("10.0.0.1");
  }

  @Test
  void certificate_and_token_are_both_used_as_kubectl_does() throws Exception {
    String both =
        withCertificate().replace("    client-key-data", "    token: t\n    client-key-data");
    assertThat(read(both).credential().bearer()).isEqualTo(SecretText.of("t"));
    assertThat(read(both).credential()).isInstanceOf(Kubeconfig.Credential.ClientCertificate.class);
  }

  @Test
  void a_written_kubeconfig_has_only_the_entries_that_were_read() throws Exception {
    for (String text : List.of(good, withCertificate())) {
      SecretText written =
          KubeconfigWriter.write(read(text.replace("users:\n", "users:\n" + LEFT_OVER_USER)));
      assertThat(KubeconfigReader.read(written.bytes())).isEqualTo(read(text));
      assertThat(written.text()).doesNotContain("left-over");
    }
  }
}
