package io.siterecovery.sandbox.kubernetes.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.api.ApiResource;
import io.siterecovery.sandbox.kubernetes.auth.AccessRequest;
import io.siterecovery.sandbox.kubernetes.auth.RoleAuthorizer;
import io.siterecovery.sandbox.kubernetes.cel.CelFailure;
import io.siterecovery.sandbox.kubernetes.cel.Expression;
import io.siterecovery.sandbox.kubernetes.cel.ResourceCheck;
import io.siterecovery.sandbox.kubernetes.json.Json;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Checks a write against one policy with one parameter object. */
final class Evaluation {
  /** The reason for which a write is refused; */
  record Denial(String reason, String message) {}

  private final Policy policy;
  private final Map<String, Object> inputs = new HashMap<>();

  Evaluation(
      Policy policy, Attributes write, JsonNode namespaceObject, @Nullable ObjectNode params) {
    this.policy = policy;
    inputs.put("object", Expression.value(write.object()));
    inputs.put("oldObject", Expression.value(write.before()));
    inputs.put("request", Expression.value(request(write)));
    inputs.put("params", Expression.value(params));
    inputs.put("namespaceObject", Expression.value(namespaceObject));
    inputs.put("variables", new Variables());
  }

  /** Lets the policy ask what else the requester may do with the object. */
  Evaluation authorizing(Attributes write, RoleAuthorizer roles) {
    ApiResource kind = write.resource();
    BiPredicate<String, String> allows =
        (verb, subresource) ->
            roles.allows(
                write.user(),
                new AccessRequest(
                    verb,
                    kind.group(),
                    kind.plural(),
                    subresource,
                    write.namespace(),
                    write.name(),
                    ""));
    inputs.put(
        "authorizer", Map.of("requestResource", new ResourceCheck(write.subresource(), allows)));
    return this;
  }

  /** Returns all faults in the policy's order; none if a match condition does not hold. */
  List<Denial> run() {
    List<Denial> denials = new ArrayList<>();
    // As in Kubernetes, match conditions do not see the namespace, and one that does not hold
    // outweighs the errors of the others.
    Map<String, Object> early = new HashMap<>(inputs);
    early.put("namespaceObject", Expression.value(null));
    for (Expression condition : policy.conditions().values()) {
      try {
        if (!condition.holds(early)) {
          return List.of();
        }
      } catch (CelFailure e) {
        denials.add(failed(condition, e));
      }
    }
    if (!denials.isEmpty()) {
      return policy.failsClosed() ? List.copyOf(denials) : List.of();
    }
    for (Policy.Validation validation : policy.validations()) {
      try {
        if (!validation.expression().holds(inputs)) {
          denials.add(new Denial(validation.reason(), message(validation)));
        }
      } catch (CelFailure e) {
        if (policy.failsClosed()) {
          denials.add(failed(validation.expression(), e));
        }
      }
    }
    return List.copyOf(denials);
  }

  /** Another expression of the policy; null when a match condition does not hold. */
  @Nullable Object compute(Expression expression) throws CelFailure {
    for (Expression condition : policy.conditions().values()) {
      if (!condition.holds(inputs)) {
        return null;
      }
    }
    return expression.evaluate(inputs);
  }

  private static Denial failed(Expression expression, CelFailure failure) {
    return new Denial(
        "Invalid",
        "expression '" + expression.text() + "' resulted in error: " + failure.getMessage());
  }

  private String message(Policy.Validation validation) {
    Expression computed = validation.messageExpression();
    if (computed != null) {
      try {
        if (computed.evaluate(inputs) instanceof String text && !text.isBlank()) {
          return text;
        }
      } catch (CelFailure e) {
        return fixedMessage(validation);
      }
    }
    return fixedMessage(validation);
  }

  private static String fixedMessage(Policy.Validation validation) {
    return validation.message().isEmpty()
        ? "failed expression: " + validation.expression().text()
        : validation.message();
  }

  private static ObjectNode request(Attributes write) {
    ApiResource resource = write.resource();
    ObjectNode request = Json.object();
    request
        .putObject("kind")
        .put("group", resource.group())
        .put("version", resource.version())
        .put("kind", write.subresource().equals("binding") ? "Binding" : resource.kind());
    request
        .putObject("resource")
        .put("group", resource.group())
        .put("version", resource.version())
        .put("resource", resource.plural());
    request.set("requestKind", request.path("kind").deepCopy());
    request.set("requestResource", request.path("resource").deepCopy());
    request
        .put("subResource", write.subresource())
        .put("requestSubResource", write.subresource())
        .put("name", write.name())
        .put("namespace", write.namespace())
        .put("operation", write.operation().name())
        .put("dryRun", write.dryRun());
    request.set("userInfo", write.user().info());
    request.putObject("options");
    return request;
  }

  /** The policy's variables, each computed when first asked for: most are behind a condition. */
  private final class Variables extends AbstractMap<String, Object> {
    private final Map<String, Object> computed = new HashMap<>();

    @Override
    public boolean containsKey(Object name) {
      return policy.variables().containsKey(name);
    }

    @Override
    public @Nullable Object get(Object name) {
      Object known = computed.get(name);
      Expression expression = policy.variables().get(name);
      if (known != null || expression == null) {
        return known;
      }
      try {
        Object value = expression.evaluate(inputs);
        computed.put(name.toString(), value);
        return value;
      } catch (CelFailure e) {
        throw new IllegalStateException(
            "composited variable \"" + name + "\" fails to evaluate: " + e.getMessage(), e);
      }
    }

    @Override
    public Set<Map.Entry<String, Object>> entrySet() {
      Set<Map.Entry<String, Object>> entries = new HashSet<>();
      for (String name : policy.variables().keySet()) {
        Object value = get(name);
        if (value != null) {
          entries.add(Map.entry(name, value));
        }
      }
      return entries;
    }
  }
}
