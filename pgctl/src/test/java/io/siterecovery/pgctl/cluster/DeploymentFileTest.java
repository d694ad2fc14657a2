package io.siterecovery.pgctl.cluster;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeploymentFileTest {

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\r\n\t\"name\": \"demo\",\r\n\t\"limits\": {\"groups\": 5}}",
        "// demo\n{name: 'demo', /* few */ \"limits\": {\"groups\": 5,},}",
        "# demo\n---\nname: demo # a test\nlimits:\n\tgroups: 5\n---\n"
      })
  void reads_json_and_yaml_as_users_write_them(String text) throws IOException {
    assertThat(read(text).content()).hasToString("{\"name\":\"demo\",\"limits\":{\"groups\":5}}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {\\n"kubeconfig": s3cret}          | line 2: invalid JSON at column
          {\\n"a": {"b": "s3cret\\n"}}        | line 2: invalid JSON at column 20, near a.b: a string cannot span lines
          {"a": [1,\\n2                      | line 2: invalid JSON at column 2, near a[1]: unexpected end of file
          {"name": "a",\\n"name": "b"}       | line 2: name is already set on line 1
          {}\\n{}                            | line 2: a second document
          name: a\\n---\\nname: b             | line 3: a second document
          name: a\\ntoken: s3cret: x         | line 2: invalid YAML
          a: &x b\\nname: *x                 | line 2: name is a YAML alias
          ``                                | line 1: expected an object
          """)
  void an_error_names_the_line_and_no_secret(String text, String refusal) {
    assertThatThrownBy(() -> read(text.translateEscapes()))
        .hasMessageContaining("demo, " + refusal)
        .hasMessageNotContaining("s3cret");
  }

  @ParameterizedTest
  @CsvSource({"/namespaces/1, 4", "/clusters/dr/name, 6", "/clusters/dr/kubeconfig, 6", "/x, 1"})
  void an_api_error_gets_the_line_of_its_field(String pointer, int line) throws IOException {
    DeploymentFile file = read("name: a\nnamespaces:\n- a\n- B\nclusters:\n  dr: {name: b}\n");

    assertThat(file.located(new Failure(Failure.Kind.REFUSED, "invalid", pointer)))
        .hasMessageEndingWith("demo, line " + line + ": invalid");
  }

  private DeploymentFile read(String text) throws IOException {
    return new DeploymentFile(Files.writeString(folder.resolve("demo"), text, UTF_16));
  }
}
