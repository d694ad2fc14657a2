package io.siterecovery.sandbox.kubernetes.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.api.ApiCatalog;
import io.siterecovery.sandbox.kubernetes.api.ApiError;
import io.siterecovery.sandbox.kubernetes.api.ApiResource;
import io.siterecovery.sandbox.kubernetes.api.FieldError;
import io.siterecovery.sandbox.kubernetes.api.Selector;
import io.siterecovery.sandbox.kubernetes.auth.RoleAuthorizer;
import io.siterecovery.sandbox.kubernetes.json.Json;
import io.siterecovery.sandbox.kubernetes.store.ObjectStore;
import io.siterecovery.sandbox.kubernetes.store.ObjectTable;
import io.siterecovery.sandbox.kubernetes.store.Stored;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks writes against the ValidatingAdmissionPolicies in the store. A new policy and a changed
 * parameter apply from the next write on. On a real API server a new policy takes about a second.
 */
public final class ValidatingPolicies {
  private static final String GROUP = "admissionregistration.k8s.io";

  private final ObjectStore store;
  private final BoundPolicies<Rule> bound;
  private final ObjectTable namespaces;
  private final Supplier<ApiCatalog> catalog;
  private final RoleAuthorizer roles;

  private volatile @Nullable Parsed lastParam;
  private final ConfigMapCache configMaps;

  private record Rule(Policy policy, Binding binding) {}

  private record Parsed(Stored of, ObjectNode tree) {}

  public ValidatingPolicies(
      ObjectStore store,
      ObjectTable policies,
      ObjectTable bindings,
      ObjectTable namespaces,
      Supplier<ApiCatalog> catalog,
      RoleAuthorizer roles) {
    this.roles = roles;
    this.store = store;
    this.bound =
        new BoundPolicies<>(
            store,
            policies,
            bindings,
            (policy, binding) -> new Rule(Policy.parse(policy, new ArrayList<>()), binding));
    this.namespaces = namespaces;
    this.catalog = catalog;
    this.configMaps =
        new ConfigMapCache(
            () -> store.list(table(catalog.get().findKind("v1", "ConfigMap")), "").objects());
  }

  /** Faults of a policy that is about to be stored. */
  public static List<FieldError> faults(ObjectNode policy) {
    List<FieldError> errors = new ArrayList<>();
    Policy.parse(policy, errors);
    return errors;
  }

  /** Refuses the write with an {@link ApiError}, or lets it pass with these warnings. */
  public List<String> validate(Attributes write) {
    List<Rule> rules = bound.current();
    configMaps.used(rules.stream().anyMatch(ValidatingPolicies::readsConfigMaps));
    // Policies do not apply to admission policies, so that a wrong one can be repaired.
    if (rules.isEmpty() || write.resource().group().equals(GROUP)) {
      return List.of();
    }
    JsonNode namespaceObject = namespaceOf(write);
    List<String> warnings = new ArrayList<>();
    for (Rule rule : rules) {
      if (rule.policy().match().matches(write, namespaceObject)
          && rule.binding().match().matches(write, namespaceObject)) {
        apply(rule, write, namespaceObject, warnings);
      }
    }
    return List.copyOf(warnings);
  }

  /** A restart of the API server starts its caches again. */
  public void restart() {
    configMaps.restart();
  }

  private static boolean readsConfigMaps(Rule rule) {
    return rule.policy().hasParams() && rule.policy().paramKind().equals("ConfigMap");
  }

  private ObjectTable table(@Nullable ApiResource kind) {
    return store.table(Objects.requireNonNull(kind).table(), kind.selectableFields());
  }

  private void apply(Rule rule, Attributes write, JsonNode namespaceObject, List<String> warnings) {
    for (Evaluation.Denial denial : denials(rule, write, namespaceObject)) {
      String text =
          "ValidatingAdmissionPolicy '"
              + rule.policy().name()
              + "' with binding '"
              + rule.binding().name()
              + "' denied request: "
              + denial.message();
      if (rule.binding().denies()) {
        throw refusal(write, denial, text);
      }
      if (rule.binding().warns()) {
        warnings.add(
            "Validation failed for ValidatingAdmissionPolicy '"
                + rule.policy().name()
                + "' with binding '"
                + rule.binding().name()
                + "': "
                + denial.message());
      }
    }
  }

  private List<Evaluation.Denial> denials(Rule rule, Attributes write, JsonNode namespaceObject) {
    if (!rule.policy().hasParams()) {
      return new Evaluation(rule.policy(), write, namespaceObject, null)
          .authorizing(write, roles)
          .run();
    }
    List<ObjectNode> params = params(rule, write);
    if (params == null) {
      return misconfigured(
          rule,
          "failed to configure binding: failed to find resource referenced by paramKind: '"
              + rule.policy().paramApiVersion()
              + ", Kind="
              + rule.policy().paramKind()
              + "'");
    }
    if (params.isEmpty()) {
      return rule.binding().allowsWithoutParam()
          ? List.of()
          : misconfigured(
              rule,
              "failed to configure binding: no params found for policy binding with"
                  + " `Deny` parameterNotFoundAction");
    }
    List<Evaluation.Denial> all = new ArrayList<>();
    for (ObjectNode param : params) {
      all.addAll(
          new Evaluation(rule.policy(), write, namespaceObject, param)
              .authorizing(write, roles)
              .run());
    }
    return all;
  }

  private static List<Evaluation.Denial> misconfigured(Rule rule, String why) {
    return rule.policy().failsClosed() ? List.of(new Evaluation.Denial("Invalid", why)) : List.of();
  }

  /** The parameter objects of the binding; null if their kind does not exist. */
  private @Nullable List<ObjectNode> params(Rule rule, Attributes write) {
    ApiResource kind =
        catalog.get().findKind(rule.policy().paramApiVersion(), rule.policy().paramKind());
    if (kind == null) {
      return null;
    }
    JsonNode ref = rule.binding().paramRef();
    String explicit = Json.text(ref, "namespace");
    String namespace = kind.scope(explicit.isEmpty() ? write.namespace() : explicit);
    ObjectTable table = table(kind);
    Optional<List<ObjectNode>> stopped =
        configMaps.contentIfStopped().filter(_ -> readsConfigMaps(rule));
    List<ObjectNode> found = new ArrayList<>();
    if (stopped.isPresent()) {
      stopped.get().stream()
          .filter(param -> Json.text(param.path("metadata"), "namespace").equals(namespace))
          .filter(param ->
              ref.has("name")
                  ? Json.text(param.path("metadata"), "name").equals(Json.text(ref, "name"))
                  : Selector.selects(ref.path("selector"), param))
          .forEach(found::add);
    } else if (ref.has("name")) {
      Stored param = store.get(table, namespace, Json.text(ref, "name"));
      if (param != null) {
        found.add(tree(param));
      }
    } else {
      store.list(table, namespace).objects().stream()
          .map(Stored::copy)
          .filter(param -> Selector.selects(ref.path("selector"), param))
          .forEach(found::add);
    }
    return found;
  }

  /**
   * A parameter as a tree that must not be changed. A real API server has it in an informer's
   * cache; to parse a large one would take longer than the rest of a write.
   */
  private ObjectNode tree(Stored param) {
    Parsed known = lastParam;
    if (known == null || !known.of().json().equals(param.json())) {
      known = new Parsed(param, param.copy());
      lastParam = known;
    }
    return known.tree();
  }

  private static ApiError refusal(Attributes write, Evaluation.Denial denial, String text) {
    String name = write.name().isEmpty() ? "Unknown" : write.name();
    ApiError forbidden = ApiError.forbidden(write.resource(), name, text);
    forbidden.details().putArray("causes").addObject().put("message", text);
    return switch (denial.reason()) {
      case "Forbidden" -> forbidden;
      case "Unauthorized" -> forbidden.withReason(401, "Unauthorized");
      case "RequestEntityTooLarge" -> forbidden.withReason(413, "RequestEntityTooLarge");
      default -> forbidden.withReason(422, "Invalid");
    };
  }

  private JsonNode namespaceOf(Attributes write) {
    if (write.resource().plural().equals("namespaces")) {
      return write.subject();
    }
    Stored namespace =
        write.namespace().isEmpty() ? null : store.get(namespaces, "", write.namespace());
    return namespace == null ? MissingNode.getInstance() : namespace.copy();
  }
}
