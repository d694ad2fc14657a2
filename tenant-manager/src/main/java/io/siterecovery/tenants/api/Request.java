package io.siterecovery.tenants.api;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.tenants.api.Callers.Caller;
import io.siterecovery.tenants.api.Problem.Kind;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An authenticated request that has been validated against the OpenAPI document.
 *
 * @param body a missing node until the caller has been authorized
 */
record Request(Caller caller, Map<String, String> parameters, JsonNode body) {

  /** Validates the parameters. The HTTP server has limited their size. */
  static Request of(Caller caller, Contract.Operation operation, RoutingContext context) {
    Map<String, String> parameters = new HashMap<>();
    for (Contract.Parameter parameter : operation.parameters()) {
      String name = parameter.name();
      String value =
          switch (parameter.in()) {
            case PATH -> context.pathParam(name);
            case QUERY -> context.queryParams().get(name);
            case HEADER -> context.request().getHeader(name);
          };
      if (value != null) {
        parameter.schema().validateParameter(name, value);
        parameters.put(name, value);
      }
    }
    return new Request(caller, parameters, MissingNode.getInstance());
  }

  /** Parses and validates the body. */
  Request with(byte[] json, RequestSchema schema) {
    JsonNode parsed = parse(json);
    schema.validateBody(parsed);
    return new Request(caller, parameters, parsed);
  }

  /** The deployment in the path. */
  String name() {
    return Objects.requireNonNull(parameter("deployment"));
  }

  @Nullable String parameter(String name) {
    return parameters.get(name);
  }

  private static JsonNode parse(byte[] json) {
    try (JsonParser parser = ResourceJson.mapper().createParser(json)) {
      return parse(parser);
    } catch (IOException e) {
      throw new Problem(Kind.INVALID, "the body is not valid UTF-8 JSON");
    }
  }

  /** Jackson's messages are discarded because they quote the body, which contains credentials. */
  private static JsonNode parse(JsonParser parser) {
    try {
      JsonNode body =
          ResourceJson.mapper()
              .reader(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
              .readTree(parser);
      if (body == null) {
        throw new Problem(Kind.INVALID, "the body is empty; send a JSON object");
      }
      if (parser.nextToken() != null) {
        throw malformed(parser, "has more than one JSON value");
      }
      return body;
    } catch (MismatchedInputException e) {
      throw malformed(parser, "has a duplicate field");
    } catch (StreamConstraintsException e) {
      throw malformed(parser, "is nested too deeply, or has a name or number that is too long");
    } catch (IOException e) {
      throw malformed(parser, "is not valid JSON");
    }
  }

  private static Problem malformed(JsonParser parser, String fault) {
    JsonLocation at = parser.currentLocation();
    return new Problem(
        Kind.INVALID,
        "the body %s (line %d, column %d)".formatted(fault, at.getLineNr(), at.getColumnNr()));
  }
}
