package io.siterecovery.failover.view.facts;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.MalformedResource;
import io.siterecovery.model.ResourceJson;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One version of a custom resource. Its spec and status are each parsed once, on first use, because
 * finished operations may be kept for years and are rarely read.
 */
public final class TypedResource<S extends Record, T extends Record> {

  private final TypedKind<S, T> type;
  private final ObjectRef ref;
  private final CustomResourceFact fact;
  private @Nullable S spec;
  private @Nullable T status;

  public TypedResource(TypedKind<S, T> type, ObjectRef ref, CustomResourceFact fact) {
    this.type = type;
    this.ref = ref;
    this.fact = fact;
  }

  public ObjectRef ref() {
    return ref;
  }

  public String name() {
    return ref.name();
  }

  public ObjectMeta meta() {
    return fact.meta();
  }

  public CustomResourceFact fact() {
    return fact;
  }

  /** Whether the object has our finalizer. */
  public boolean hasFinalizer() {
    return fact.finalizers().contains(ApiGroups.FINALIZER);
  }

  /**
   * @throws MalformedResource if the spec does not fit its record
   */
  public S spec() {
    if (spec == null) {
      spec = ResourceJson.read("spec", fact.spec(), type.spec());
    }
    return spec;
  }

  /**
   * @throws MalformedResource if the status does not fit its record
   */
  public T status() {
    if (status == null) {
      status = ResourceJson.read("status", fact.status(), type.status());
    }
    return status;
  }

  /** For code that scans many objects, which one malformed object must not stop. */
  public Optional<S> readableSpec() {
    return unlessMalformed(this::spec);
  }

  public Optional<T> readableStatus() {
    return unlessMalformed(this::status);
  }

  /** Whether the spec is readable and meets a condition. */
  public boolean specMatches(Predicate<S> condition) {
    return readableSpec().filter(condition).isPresent();
  }

  private static <R> Optional<R> unlessMalformed(Supplier<R> part) {
    try {
      return Optional.of(part.get());
    } catch (MalformedResource unreadable) {
      return Optional.empty();
    }
  }
}
