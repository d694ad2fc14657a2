package io.siterecovery.sandbox.kubernetes.schema;

import com.fasterxml.jackson.databind.JsonNode;
import dev.cel.common.types.CelType;
import dev.cel.common.types.OptionalType;
import dev.cel.common.types.SimpleType;
import io.siterecovery.sandbox.kubernetes.api.FieldError;
import io.siterecovery.sandbox.kubernetes.cel.CelFailure;
import io.siterecovery.sandbox.kubernetes.cel.Expression;
import io.siterecovery.sandbox.kubernetes.json.Json;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One entry of {@code x-kubernetes-validations}. */
record CelRule(
    Expression rule,
    @Nullable Expression messageExpression,
    String message,
    String reason,
    String fieldPath,
    boolean isAboutChange,
    boolean oldSelfOptional) {

  /**
   * @param self type of the values to which the rule applies
   */
  static CelRule parse(JsonNode rule, CelType self, String path) throws SchemaNode.Unusable {
    String messageExpression = Json.text(rule, "messageExpression");
    boolean optional = rule.path("optionalOldSelf").asBoolean(false);
    Map<String, CelType> variables =
        Map.of("self", self, "oldSelf", optional ? OptionalType.create(self) : self);
    try {
      Expression compiled = Expression.compile(Json.text(rule, "rule"), variables, SimpleType.BOOL);
      return new CelRule(
          compiled,
          messageExpression.isEmpty()
              ? null
              : Expression.compile(messageExpression, variables, SimpleType.STRING),
          Json.text(rule, "message"),
          Json.text(rule, "reason"),
          Json.text(rule, "fieldPath"),
          compiled.mentions("oldSelf"),
          optional);
    } catch (CelFailure e) {
      throw new SchemaNode.Unusable(
          FieldError.invalid(
              path + ".rule", FieldError.shown(rule), String.valueOf(e.getMessage())));
    }
  }

  /** Checks a value. Rules about changes do not apply to values that did not exist before. */
  @Nullable FieldError check(
      String path, SchemaNode schema, JsonNode self, @Nullable JsonNode oldSelf) {
    if (isAboutChange && oldSelf == null && !oldSelfOptional) {
      return null;
    }
    String type = schema.type();
    Object before = oldSelf == null ? Expression.value(null) : TypedValue.of(schema, oldSelf);
    Map<String, Object> variables = new HashMap<>();
    variables.put("self", TypedValue.of(schema, self));
    variables.put("oldSelf", before);
    if (oldSelfOptional) {
      variables.put("oldSelf", oldSelf == null ? Optional.empty() : Optional.of(before));
    }
    try {
      return rule.holds(variables) ? null : error(path, type, variables);
    } catch (CelFailure e) {
      return FieldError.invalid(
          path, FieldError.quoted(type), e.getMessage() + " evaluating rule: " + shown());
    }
  }

  private FieldError error(String path, String type, Map<String, Object> variables) {
    String field = path + fieldPath;
    String text = message(variables);
    return switch (reason) {
      case "FieldValueForbidden" -> FieldError.forbidden(field, text);
      case "FieldValueRequired" -> FieldError.required(field, text);
      case "FieldValueDuplicate" -> FieldError.duplicate(field, FieldError.quoted(type));
      default -> FieldError.invalid(field, FieldError.quoted(type), text);
    };
  }

  private String message(Map<String, Object> variables) {
    Expression computed = messageExpression;
    if (computed != null) {
      try {
        if (computed.evaluate(variables) instanceof String text && !text.isBlank()) {
          return text;
        }
      } catch (CelFailure e) {
        // The real API server, too, falls back to the fixed message.
        return shown();
      }
    }
    return shown();
  }

  private String shown() {
    return message.isEmpty() ? "failed rule: " + rule.text() : message;
  }
}
