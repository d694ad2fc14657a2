package io.siterecovery.tenants.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.tenants.api.Callers.Caller;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestTest {

  private static final List<Contract.Operation> OPERATIONS = Contract.operations();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          changeDeployment  | {"namespaces": ["a", "My Shop"]} | /namespaces/1 | namespaces[1] is "My Shop"; it must consist of lowercase letters
          changeDeployment  | {"namespaces": ["a\\n"]}         | /namespaces/0 | namespaces[0] is "a\\n"; it must consist of
          changeDeployment  | {"namespaces": ["a", "b", "a"]}  | /namespaces/2 | namespaces[2] is "a"; it must not be listed twice
          changeDeployment  | {"namespaces": []}               | /namespaces   | namespaces has 0 items; the minimum is 1
          changeDeployment  | {"namespaces": "a"}              | /namespaces   | namespaces is "a"; it must be a list
          changeDeployment  | {"namespace": ["a"]}             | /namespace    | namespace is an unknown field; valid fields are failureResponse,
          changeDeployment  | {"failureResponse": "manual"}    | /failureResponse | failureResponse is "manual"; it must be one of Manual, Automatic
          changeDeployment  | {"limits": {"groups": 10001}}    | /limits/groups | limits.groups is 10001; the maximum is 10000
          changeDeployment  | {"limits": {"groups": 1.5}}      | /limits/groups | limits.groups is 1.5; it must be an integer
          changeDeployment  | {"limits": {"groups": 4294967297}} | /limits/groups | limits.groups is 4294967297; the maximum is 10000
          changeDeployment  | {"allowedCidrs": ["10.0.0.1"]}   | /allowedCidrs/0 | allowedCidrs[0] is "10.0.0.1"; it must be an address range
          changeDeployment  | {}                               |               | the body must have at least 1 of the fields
          changeDeployment  | []                               |               | the body is a list; it must be an object
          changeDeployment  | ``                               |               | the body is empty
          changeDeployment  | {} {}                            |               | the body has more than one JSON value (line 1,
          cordonDeployment  | {"cordoned": true, "cordoned": false} |          | the body has a duplicate field (line 1,
          createDeployment  | {"name": "a", "clusters": {"primary": {"name": "b"}}} | /clusters/primary/kubeconfig | clusters.primary.kubeconfig is required
          rotateCredentials | {"kubeconfig": 31337}            | /kubeconfig   | kubeconfig is of the wrong type; it must be a string
          rotateCredentials | {"kubeconfig": s31337}           |               | the body is not valid JSON (line 1,
          """)
  void a_refusal_names_the_field_the_value_and_the_rule(
      String operation, String body, String pointer, String detail) {
    JsonObject problem = refusal(operation, body);

    assertThat(problem.getString("detail")).startsWith(detail).doesNotContain("31337");
    assertThat(problem.getString("pointer")).isEqualTo(pointer);
    assertThat(problem.getInteger("status")).isEqualTo(400);
  }

  @Test
  void size_is_checked_before_content() {
    String invalidTwice = "{\"namespaces\": [" + "\"!\",".repeat(90_000) + "\"!\"]}";

    assertThat(refusal("changeDeployment", invalidTwice).getString("detail"))
        .isEqualTo("namespaces has 90001 items; the maximum is 1024");
  }

  @Test
  void a_credential_in_the_wrong_field_is_not_quoted() {
    String body = "{\"name\": \"a\", \"clusters\": {\"dr\": \"" + "token".repeat(20) + "\"}}";

    assertThat(refusal("createDeployment", body).getString("detail"))
        .isEqualTo("clusters.dr is 100 characters long; it must be an object");
  }

  @Test
  void a_valid_body_may_begin_with_a_byte_order_mark() {
    JsonNode body = read("cordonDeployment", "\uFEFF{\"cordoned\": true}").body();

    assertThat(body.path("cordoned").asBoolean()).isTrue();
  }

  @Test
  void parameters_have_the_type_of_their_schema() {
    RequestSchema limit = operation("listDeployments").parameters().getFirst().schema();

    limit.validateParameter("limit", "500");
    assertThatThrownBy(() -> limit.validateParameter("limit", "501"))
        .hasMessage("the parameter limit is 501; the maximum is 500");
    assertThatThrownBy(() -> limit.validateParameter("limit", "ten"))
        .hasMessage("the parameter limit is \"ten\"; it must be an integer");
  }

  @Test
  void a_schema_with_a_rule_that_would_be_ignored_is_rejected() {
    JsonNode schema = JsonNodeFactory.instance.objectNode().put("multipleOf", 2);

    assertThatThrownBy(() -> new RequestSchema(schema, schema))
        .hasMessage("unsupported keyword multipleOf");
  }

  private static JsonObject refusal(String operation, String body) {
    return catchThrowableOfType(Problem.class, () -> read(operation, body)).toJson();
  }

  private static Request read(String operation, String body) {
    Caller caller = new Caller("admin", "", List.of(), Map.of());
    return new Request(caller, Map.of(), MissingNode.getInstance())
        .with(body.getBytes(UTF_8), operation(operation).body().orElseThrow());
  }

  private static Contract.Operation operation(String id) {
    return OPERATIONS.stream().filter(one -> one.id().equals(id)).findFirst().orElseThrow();
  }
}
