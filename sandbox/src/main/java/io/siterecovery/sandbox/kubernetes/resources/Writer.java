package io.siterecovery.sandbox.kubernetes.resources;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.sandbox.kubernetes.admission.Attributes;
import io.siterecovery.sandbox.kubernetes.api.ApiError;
import io.siterecovery.sandbox.kubernetes.api.ApiResource;
import io.siterecovery.sandbox.kubernetes.api.FieldError;
import io.siterecovery.sandbox.kubernetes.apply.ManagedFields;
import io.siterecovery.sandbox.kubernetes.auth.AccessRequest;
import io.siterecovery.sandbox.kubernetes.json.Json;
import io.siterecovery.sandbox.kubernetes.schema.CustomSchema;
import io.siterecovery.sandbox.kubernetes.schema.ModelShape;
import io.siterecovery.sandbox.kubernetes.store.ObjectTable;
import io.siterecovery.sandbox.kubernetes.store.Origin;
import io.siterecovery.sandbox.kubernetes.store.Stored;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Creates and changes objects. Each write passes the schema, the rules of its kind and admission
 * before it is stored.
 */
public final class Writer {
  /**
   * Attempts of a change without a resourceVersion, if other writers change the object at the same
   * time.
   */
  private static final int MAX_ATTEMPTS = 50;

  private final Cluster cluster;

  Writer(Cluster cluster) {
    this.cluster = cluster;
  }

  public WriteResult create(Call call, ObjectNode object) {
    return create(call, object, false);
  }

  private WriteResult create(Call call, ObjectNode object, boolean applied) {
    ApiResource resource = call.resource();
    MetadataCheck.check(call, object);
    JsonNode managers = object.path("metadata").path("managedFields");
    Metadata.begin(object, resource.strategy().countsGenerations());
    if (applied && !managers.isMissingNode()) {
      Json.meta(object).set("managedFields", managers);
    }
    if (resource.custom() && resource.statusSubresource()) {
      object.remove("status");
    }
    cluster
        .mutations()
        .complete(
            attributes(
                call.named(call.namespace(), Json.text(object, "metadata", "name")),
                Attributes.Operation.CREATE,
                object,
                null));
    List<String> warnings = new ArrayList<>(shape(call, object));
    resource.strategy().prepareCreate(object);
    if (!applied) {
      ManagedFields.created(resource, object, call.manager());
    }
    validate(resource, object, null);
    String name = Json.text(object, "metadata", "name");
    new RoleGuard(cluster.authorizer()).check(call, object);
    requireNamespace(call, resource, name);
    warnings.addAll(
        admit(
            attributes(
                call.named(call.namespace(), name), Attributes.Operation.CREATE, object, null)));
    ObjectTable table = cluster.table(resource);
    ObjectNode stored = object.deepCopy();
    resource.conversion().toStored(stored);
    if (call.dryRun()) {
      if (cluster.store().get(table, resource.scope(call.namespace()), name) != null) {
        throw ApiError.alreadyExists(resource, name);
      }
      return new WriteResult(object, warnings);
    }
    Stored created =
        cluster
            .store()
            .atomically(() -> {
              requireNamespace(call, resource, name);
              return cluster.store().create(table, stored, origin(call, "create"));
            });
    if (created == null) {
      throw ApiError.alreadyExists(resource, name);
    }
    return new WriteResult(versioned(resource, created), warnings);
  }

  /** Server-side apply: creates the object, or merges the configuration into it. */
  public WriteResult apply(Call call, ObjectNode desired, boolean force) {
    ApiResource resource = call.resource();
    MetadataCheck.check(call, desired);
    ObjectTable table = cluster.table(resource);
    if (cluster.store().get(table, resource.scope(call.namespace()), call.name()) == null) {
      if (!call.subresource().isEmpty()) {
        throw ApiError.notFound(resource, call.name());
      }
      requireRight(call);
      WriteResult created =
          create(call, ManagedFields.create(resource, desired, call.manager()), true);
      return new WriteResult(created.object(), created.warnings(), true);
    }
    return change(
        call,
        "patch",
        live ->
            ManagedFields.apply(resource, live, desired, call.manager(), call.subresource(), force),
        true);
  }

  /** An apply that creates needs permission to create, in addition to patch. */
  private void requireRight(Call call) {
    ApiResource resource = call.resource();
    AccessRequest wanted =
        new AccessRequest(
            "create", resource.group(), resource.plural(), "", call.namespace(), call.name(), "");
    if (!cluster.authorizer().allows(call.user(), wanted)) {
      throw ApiError.forbidden(
          resource,
          call.name(),
          "User \"%s\" cannot create resource \"%s\" in API group \"%s\""
              .formatted(call.user().name(), resource.plural(), resource.group()));
    }
  }

  /** Replaces the object by the body of the request. */
  public WriteResult update(Call call, ObjectNode body) {
    MetadataCheck.check(call, body);
    cluster.reader().get(call);
    boolean versionGiven = !Json.text(body, "metadata", "resourceVersion").isEmpty();
    if (!versionGiven && !call.resource().strategy().allowsUnconditionalUpdate()) {
      throw ApiError.invalid(
          call.resource(),
          call.name(),
          List.of(
              FieldError.invalid(
                  "metadata.resourceVersion", "0x0", "must be specified for an update")));
    }
    return change(call, "update", current -> body.deepCopy(), false);
  }

  /** Changes the object; the function gets a copy of its own, once per attempt. */
  public WriteResult patch(Call call, UnaryOperator<ObjectNode> patch) {
    return change(call, "patch", patch, false);
  }

  private WriteResult change(
      Call call, String verb, UnaryOperator<ObjectNode> change, boolean applied) {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      WriteResult written = attempt(call, verb, change, applied);
      if (written != null) {
        return written;
      }
    }
    throw ApiError.modified(call.resource(), call.name());
  }

  /**
   * Makes one attempt. Returns null if another writer was faster and the change may be tried again.
   */
  private @Nullable WriteResult attempt(
      Call call, String verb, UnaryOperator<ObjectNode> change, boolean applied) {
    ApiResource resource = call.resource();
    ObjectTable table = cluster.table(resource);
    Stored current = cluster.store().get(table, resource.scope(call.namespace()), call.name());
    if (current == null) {
      throw ApiError.notFound(resource, call.name());
    }
    ObjectNode before = versioned(resource, current);
    ObjectNode desired = change.apply(versioned(resource, current));
    MetadataCheck.checkSame(call, desired, before);
    ObjectNode next = scopeOfChange(call, desired, before);
    if (applied) {
      Json.copyField(Json.meta(desired), Json.meta(next), "managedFields");
    }
    Metadata.carryOver(resource, next, before);
    List<String> warnings = new ArrayList<>(shape(call, next));
    resource.strategy().prepareUpdate(next, before);
    if (!applied) {
      ManagedFields.update(resource, next, before, call.manager(), call.subresource());
    }
    count(resource, next, before);
    validate(resource, next, before);
    if (!next.equals(before)) {
      new RoleGuard(cluster.authorizer()).check(call, next);
      new ResizeGuard(cluster).check(call, next, before);
    }
    warnings.addAll(admit(attributes(call, Attributes.Operation.UPDATE, next, before)));
    if (next.equals(before) || call.dryRun()) {
      return new WriteResult(next, warnings);
    }
    ObjectNode stored = next.deepCopy();
    resource.conversion().toStored(stored);
    Stored written =
        isReleased(next)
            ? cluster.deleter().release(resource, current, stored, origin(call, "delete"))
            : cluster.store().replace(table, current, stored, origin(call, verb));
    if (written == null) {
      return null;
    }
    return new WriteResult(versioned(resource, written), warnings);
  }

  /** The part of the change that the request may make: only the status, or all but the status. */
  private static ObjectNode scopeOfChange(Call call, ObjectNode desired, ObjectNode before) {
    if (call.subresource().equals("status")) {
      ObjectNode next = before.deepCopy();
      Json.copyField(desired, next, "status");
      return next;
    }
    if (call.resource().statusSubresource()) {
      Json.copyField(before, desired, "status");
    }
    return desired;
  }

  private static void count(ApiResource resource, ObjectNode next, ObjectNode before) {
    if (!resource.strategy().countsGenerations()) {
      return;
    }
    ObjectNode now = withoutUncounted(resource, next);
    if (!now.equals(withoutUncounted(resource, before))) {
      Json.meta(next).put("generation", before.path("metadata").path("generation").asInt(0) + 1);
    }
  }

  private static ObjectNode withoutUncounted(ApiResource resource, ObjectNode object) {
    ObjectNode counted = Json.object();
    counted.setAll(object);
    counted.remove("metadata");
    if (resource.statusSubresource()) {
      counted.remove("status");
    }
    return counted;
  }

  /** Whether the object is marked for deletion and has no finalizer left. */
  private static boolean isReleased(ObjectNode object) {
    var meta = object.path("metadata");
    return meta.has("deletionTimestamp")
        && meta.path("finalizers").isEmpty()
        && meta.path("deletionGracePeriodSeconds").asLong(0) == 0
        && object.path("spec").path("finalizers").isEmpty();
  }

  /**
   * Sets defaults and removes unknown fields. Returns warnings, unless the client requested errors.
   */
  private static List<String> shape(Call call, ObjectNode object) {
    List<String> faults = new ArrayList<>();
    call.duplicates().forEach(field -> faults.add("duplicate field \"" + field + "\""));
    unknownFields(call.resource(), object)
        .forEach(field -> faults.add("unknown field \"" + field + "\""));
    return switch (call.fieldValidation()) {
      case Ignore -> List.of();
      case Warn -> faults;
      case Strict -> {
        if (!faults.isEmpty()) {
          throw ApiError.badRequest(
              call.resource().kind()
                  + " in version \""
                  + call.resource().version()
                  + "\" cannot be handled as a "
                  + call.resource().kind()
                  + ": strict decoding error: "
                  + String.join(", ", faults));
        }
        yield List.of();
      }
    };
  }

  private static List<String> unknownFields(ApiResource resource, ObjectNode object) {
    CustomSchema schema = resource.schema();
    if (schema != null) {
      List<String> unknown = schema.prune(object);
      schema.setDefaults(object);
      return unknown;
    }
    ModelShape shape = ModelShape.of(resource).orElse(null);
    if (shape == null) {
      return List.of();
    }
    try {
      return shape.prune(object);
    } catch (ModelShape.Misfit e) {
      throw ApiError.badRequest(
          resource.kind()
              + " in version \""
              + resource.version()
              + "\" cannot be handled as a "
              + resource.kind()
              + ": "
              + e.getMessage());
    }
  }

  private static void validate(
      ApiResource resource, ObjectNode object, @Nullable ObjectNode before) {
    List<FieldError> errors = new ArrayList<>(Metadata.validate(resource, object, before));
    CustomSchema schema = resource.schema();
    if (schema != null) {
      errors.addAll(schema.validate(object, before));
    }
    errors.addAll(resource.strategy().validate(object, before));
    if (!errors.isEmpty()) {
      throw ApiError.invalid(resource, Json.text(object, "metadata", "name"), errors);
    }
  }

  private void requireNamespace(Call call, ApiResource resource, String name) {
    if (!resource.namespaced()) {
      return;
    }
    Stored namespace = cluster.namespace(call.namespace());
    if (namespace == null) {
      ApiResource namespaces = cluster.catalog().find("", "v1", "namespaces");
      throw namespaces == null
          ? ApiError.noSuchPath()
          : ApiError.notFound(namespaces, call.namespace());
    }
    if ("Terminating".equals(namespace.fields().get("status.phase"))) {
      ApiError error =
          ApiError.forbidden(
              resource,
              name,
              "unable to create new content in namespace "
                  + call.namespace()
                  + " because it is being terminated");
      error
          .details()
          .putArray("causes")
          .addObject()
          .put("reason", "NamespaceTerminating")
          .put("message", "namespace " + call.namespace() + " is being terminated")
          .put("field", "metadata.namespace");
      throw error;
    }
  }

  static ObjectNode versioned(ApiResource resource, Stored stored) {
    ObjectNode object = stored.copy();
    resource.conversion().fromStored(object);
    return object;
  }

  static Origin origin(Call call, String verb) {
    return new Origin(call.user().name(), verb);
  }

  static Attributes attributes(
      Call call,
      Attributes.Operation operation,
      @Nullable ObjectNode object,
      @Nullable ObjectNode before) {
    return new Attributes(
        operation,
        call.resource(),
        call.subresource(),
        call.resource().plural().equals("namespaces") ? call.name() : call.namespace(),
        call.name(),
        object,
        before,
        call.user(),
        call.dryRun());
  }

  /** Returns the warnings of admission, or throws its refusal. */
  private List<String> admit(Attributes write) {
    cluster.webhook().review(write);
    return cluster.policies().validate(write);
  }
}
