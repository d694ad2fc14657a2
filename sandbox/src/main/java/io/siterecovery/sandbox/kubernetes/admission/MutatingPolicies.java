package io.siterecovery.sandbox.kubernetes.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.api.FieldError;
import io.siterecovery.sandbox.kubernetes.cel.CelFailure;
import io.siterecovery.sandbox.kubernetes.cel.Expression;
import io.siterecovery.sandbox.kubernetes.json.Json;
import io.siterecovery.sandbox.kubernetes.store.ObjectStore;
import io.siterecovery.sandbox.kubernetes.store.ObjectTable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Completes new objects by the MutatingAdmissionPolicies in the store. Only mutations of the type
 * ApplyConfiguration are supported, and their lists replace those of the object.
 */
public final class MutatingPolicies {

  private final BoundPolicies<ObjectNode> bound;

  public MutatingPolicies(ObjectStore store, ObjectTable policies, ObjectTable bindings) {
    this.bound = new BoundPolicies<>(store, policies, bindings, (policy, _) -> policy);
  }

  /** Faults of a policy that is about to be stored. */
  public static List<FieldError> faults(ObjectNode policy) {
    List<FieldError> errors = new ArrayList<>();
    Policy.parse(policy, errors);
    for (JsonNode mutation : policy.path("spec").path("mutations")) {
      try {
        expression(mutation);
      } catch (CelFailure | IllegalArgumentException e) {
        errors.add(
            FieldError.invalid(
                "spec.mutations",
                FieldError.quoted(mutation.toString()),
                String.valueOf(e.getMessage())));
      }
    }
    return errors;
  }

  /** Changes the object of the write in place. */
  public void complete(Attributes write) {
    ObjectNode object = write.object();
    if (object == null) {
      return;
    }
    bound.current().forEach(policy -> apply(policy, write, object));
  }

  private static void apply(ObjectNode stored, Attributes write, ObjectNode object) {
    ResourceMatch match = new ResourceMatch(stored.path("spec").path("matchConstraints"));
    if (!match.matches(write, MissingNode.getInstance())) {
      return;
    }
    Policy policy = Policy.parse(stored, new ArrayList<>());
    for (JsonNode mutation : stored.path("spec").path("mutations")) {
      try {
        @Nullable Object desired =
            new Evaluation(policy, write, MissingNode.getInstance(), null)
                .compute(expression(mutation));
        if (desired != null) {
          merge(object, Json.MAPPER.valueToTree(desired));
        }
      } catch (CelFailure e) {
        if (policy.failsClosed()) {
          throw new IllegalStateException(policy.name() + ": " + e.getMessage(), e);
        }
      }
    }
  }

  private static void merge(ObjectNode into, JsonNode desired) {
    desired
        .properties()
        .forEach(field -> {
          if (field.getValue().isObject()) {
            merge(Json.child(into, field.getKey()), field.getValue());
          } else {
            into.set(field.getKey(), field.getValue());
          }
        });
  }

  private static Expression expression(JsonNode mutation) throws CelFailure {
    String text = Json.text(mutation, "applyConfiguration", "expression");
    if (text.isEmpty()) {
      throw new IllegalArgumentException(
          "only mutations with an applyConfiguration are known here");
    }
    return Expression.compile(asMaps(text), Policy.INPUTS);
  }

  /** {@code Object{metadata: Object.metadata{…}}} as a map: this CEL has no types of Kubernetes. */
  static String asMaps(String text) {
    return text.replaceAll("\\bObject(\\.\\w+)*\\s*\\{", "{")
        .replaceAll("([{,]\\s*)([A-Za-z]\\w*)(\\s*:)", "$1'$2'$3");
  }
}
