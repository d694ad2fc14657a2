package io.siterecovery.tenants.api;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The published OpenAPI document, from which the routes and their validation are built. */
final class Contract {

  static final String BASE = "/api/v1";
  static final String OPENAPI = "/openapi.yaml";

  /** Where a request carries a parameter. */
  enum Location {
    PATH,
    QUERY,
    HEADER
  }

  record Parameter(String name, Location in, RequestSchema schema) {}

  /**
   * An operation of the API.
   *
   * @param path with parameters in braces, below {@link #BASE}
   * @param body empty if the operation takes none
   */
  record Operation(
      String id,
      HttpMethod method,
      String path,
      List<Parameter> parameters,
      Optional<RequestSchema> body) {

    /**
     * A regular expression, because Vert.x would parse a {@code :verb} suffix as a path parameter.
     */
    String pathPattern() {
      return BASE + path.replaceAll("\\{(\\w+)}", "(?<$1>[^/:]+)") + "/?";
    }
  }

  static String text(String file) {
    try (InputStream in = Contract.class.getResourceAsStream(file)) {
      if (in == null) {
        throw new IllegalStateException("no " + file);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static RequestSchema schema(String name) {
    JsonNode document = document();
    return new RequestSchema(document, document.at("/components/schemas").path(name));
  }

  static List<Operation> operations() {
    JsonNode document = document();
    List<Operation> operations = new ArrayList<>();
    for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
      for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
        JsonNode operation = method.getValue();
        if (operation.has("operationId")) {
          JsonNode body = operation.at("/requestBody/content/application~1json/schema");
          operations.add(
              new Operation(
                  operation.path("operationId").asText(),
                  HttpMethod.valueOf(method.getKey().toUpperCase(Locale.ROOT)),
                  path.getKey(),
                  Stream.of(path.getValue(), operation)
                      .flatMap(at -> at.path("parameters").valueStream())
                      .map(one -> parameter(document, one))
                      .toList(),
                  Optional.of(body)
                      .filter(JsonNode::isObject)
                      .map(schema -> new RequestSchema(document, schema))));
        }
      }
    }
    return operations;
  }

  private static Parameter parameter(JsonNode document, JsonNode declared) {
    JsonNode parameter = RequestSchema.resolved(document, declared);
    return new Parameter(
        parameter.path("name").asText(),
        Location.valueOf(parameter.path("in").asText().toUpperCase(Locale.ROOT)),
        new RequestSchema(document, parameter.path("schema")));
  }

  private static JsonNode document() {
    try {
      return new YAMLMapper().readTree(text(OPENAPI));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  private Contract() {}
}
