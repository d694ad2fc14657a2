package io.siterecovery.tests.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks each role with each operation on its own, another and an absent deployment: whether the
 * operation is permitted, and whether the deployment is visible. The operations come from the API's
 * description. An operation without a row here is a fault.
 */
record ApiRights(OnboardingApi api, Map<String, String> tokens, String orderOfProd) {

  private static final Set<String> ALL =
      Set.of("viewer", "operator", "tenant-admin", "platform-admin");
  private static final Set<String> OPERATORS = Set.of("operator", "tenant-admin", "platform-admin");
  private static final Set<String> ADMINS = Set.of("tenant-admin", "platform-admin");
  private static final Set<String> PLATFORM = Set.of("platform-admin");
  private static final String ONE = "{deployment}";

  /**
   * @param operation its operationId
   * @param query with the question mark
   * @param answers the answer to permitted callers
   * @param allowed permitted roles
   */
  private record Row(
      String operation, String query, String body, Set<Integer> answers, Set<String> allowed) {}

  private record Operation(String method, String path) {}

  private List<Row> rows() {
    Set<Integer> ok = Set.of(200);
    return List.of(
        new Row("listDeployments", "", "", ok, tokens.keySet()),
        // The deployment exists already, so nothing is created.
        new Row("createDeployment", "", orderOfProd, Set.of(409), PLATFORM),
        new Row("getDeployment", "", "", ok, ALL),
        new Row("preflight", "", "", ok, ALL),
        new Row("followEvents", "?from=beginning", "", ok, ALL),
        new Row("followResources", "", "", ok, ALL),
        new Row("followReplicas", "", "", ok, ALL),
        new Row("changeDeployment", "", "{\"taintPolicy\": \"Remove\"}", ok, ADMINS),
        new Row("changeDeployment", "", "{\"limits\": {\"groups\": 90}}", ok, PLATFORM),
        new Row("cordonDeployment", "", "{\"cordoned\": false}", ok, OPERATORS),
        // The deployment may still be applying an earlier change.
        new Row(
            "rotateCredentials",
            "",
            "{\"credential\": \"kafka-reader\"}",
            Set.of(200, 409),
            ADMINS),
        new Row(
            "replaceSite",
            "",
            "{\"site\": \"cluster1\", \"kubeconfig\": \"none\"}",
            Set.of(422),
            PLATFORM),
        new Row("removeDeployment", "", "", Set.of(202), PLATFORM));
  }

  /** The deviations, one line each. */
  List<String> faults() throws IOException {
    Map<String, Operation> operations = operations();
    Set<String> without = new TreeSet<>(operations.keySet());
    List<String> faults = new ArrayList<>();
    for (Row row : rows()) {
      without.remove(row.operation());
      Operation operation = operations.get(row.operation());
      if (operation == null) {
        faults.add(row.operation() + " is no operation of the API");
      } else {
        tokens.keySet().forEach(role -> ask(role, row, operation, faults));
      }
    }
    without.forEach(operation -> faults.add(operation + ": nobody says who may do it"));
    return faults;
  }

  private void ask(String role, Row row, Operation operation, List<String> faults) {
    List<String> deployments =
        operation.path().contains(ONE) ? List.of("prod", "staging", "absent") : List.of("");
    for (String deployment : deployments) {
      Set<Integer> expected = expected(role, row, deployment);
      if (expected.contains(202)) {
        // The operation that removes the deployment comes last.
        continue;
      }
      String path = operation.path().replace(ONE, deployment) + row.query();
      int code =
          api.as(tokens.getOrDefault(role, ""))
              .code(operation.method(), path, row.body().isEmpty() ? null : row.body());
      if (!expected.contains(code)) {
        faults.add(
            "%s %s %s: %d, expected %s".formatted(role, operation.method(), path, code, expected));
      }
    }
  }

  private static Set<Integer> expected(String role, Row row, String deployment) {
    if (role.equals("nobody")) {
      return Set.of(401);
    }
    boolean sees =
        switch (deployment) {
          case "" -> true;
          case "prod" -> ALL.contains(role);
          case "staging" -> role.equals("platform-admin");
          default -> false;
        };
    if (!sees) {
      return Set.of(404);
    }
    return row.allowed().contains(role) ? row.answers() : Set.of(403);
  }

  private Map<String, Operation> operations() throws IOException {
    JsonNode paths = new YAMLMapper().readTree(api.get("/openapi.yaml").text()).path("paths");
    Map<String, Operation> operations = new TreeMap<>();
    for (var path : paths.properties()) {
      for (var method : path.getValue().properties()) {
        JsonNode id = method.getValue().path("operationId");
        if (id.isTextual()) {
          String verb = method.getKey().toUpperCase(Locale.ROOT);
          operations.put(id.asText(), new Operation(verb, path.getKey()));
        }
      }
    }
    return operations;
  }
}
