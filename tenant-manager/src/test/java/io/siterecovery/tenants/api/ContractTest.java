package io.siterecovery.tenants.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

class ContractTest {

  @Test
  void the_contract_has_the_response_429_for_each_operation() {
    Map<String, Object> document = new Yaml().load(Contract.text(Contract.OPENAPI));
    JsonObject paths = new JsonObject(document).getJsonObject("paths");
    int operations = 0;
    for (String path : paths.fieldNames()) {
      for (String method : List.of("get", "post", "patch", "delete")) {
        JsonObject operation = paths.getJsonObject(path).getJsonObject(method);
        if (operation != null) {
          assertThat(operation.getJsonObject("responses").fieldNames())
              .as("%s %s", method, path)
              .contains("429");
          operations++;
        }
      }
    }
    assertThat(operations).isGreaterThan(8);
  }

  @Test
  void each_path_selects_one_operation() {
    assertThat(operationsAt("/deployments/prod:cordon")).containsExactly("cordonDeployment");
    assertThat(operationsAt("/deployments/prod/credentials:rotate"))
        .containsExactly("rotateCredentials");
    assertThat(operationsAt("/deployments/prod"))
        .containsExactly("getDeployment", "changeDeployment", "removeDeployment");
    assertThat(operationsAt("/deployments/prod:drain")).isEmpty();
  }

  private static List<String> operationsAt(String path) {
    return Contract.operations().stream()
        .filter(operation -> (Contract.BASE + path).matches(operation.pathPattern()))
        .map(Contract.Operation::id)
        .toList();
  }
}
