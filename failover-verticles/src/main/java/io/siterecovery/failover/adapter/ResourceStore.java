package io.siterecovery.failover.adapter;

import static io.vertx.core.Future.await;

import io.siterecovery.events.cluster.CustomResourceFact;
import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.request.RequestPolicy.ObjectRef;
import io.siterecovery.failover.runtime.Ports;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.failover.view.facts.TypedKind;
import io.siterecovery.failover.view.facts.TypedResource;
import io.siterecovery.model.ResourceJson;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads and writes the custom resources of one type. A name alone refers to an object in {@code
 * dr-<d>}. Methods that write and return no future wait for the response.
 */
public record ResourceStore<S extends Record, T extends Record>(
    Ports ports, TenantView view, TypedKind<S, T> type) {

  /** The object from the view, which may lag. */
  public Optional<TypedResource<S, T>> cached(String name) {
    return view.resource(type, FactKey.QUORUM, ports.tenant().namespace(), name);
  }

  /** The objects in {@code dr-<d>}, sorted by name. */
  public List<TypedResource<S, T>> cached() {
    return view.resources(type, FactKey.QUORUM, ports.tenant().namespace());
  }

  /** The objects at both sites and in {@code dr-<d>}. */
  public List<TypedResource<S, T>> cachedEverywhere() {
    List<TypedResource<S, T>> all = new ArrayList<>();
    for (String cluster : List.of(ports.tenant().primary(), ports.tenant().dr(), FactKey.QUORUM)) {
      for (String namespace : view.namespaces(cluster, type.kind())) {
        all.addAll(view.resources(type, cluster, namespace));
      }
    }
    return all;
  }

  /** Asks the API server. Each kind has its own watch, so the view may lag for any of them. */
  public Optional<TypedResource<S, T>> read(String name) {
    return await(named(name).read()).map(fact -> typed(name, fact));
  }

  public TypedResource<S, T> typed(String name, CustomResourceFact fact) {
    return new TypedResource<>(type, ref(name), fact);
  }

  public Future<CustomResourceFact> create(String name, S spec, Map<String, String> annotations) {
    return named(name).create(ResourceJson.write(spec), annotations);
  }

  /** Replaces the status, provided that the object has not changed since it was observed. */
  public void writeStatus(TypedResource<S, T> observed, T status) {
    await(
        handle(observed.ref())
            .writeStatus(observed.meta().resourceVersion(), ResourceJson.write(status)));
  }

  /**
   * Like {@link #writeStatus}, but adds our finalizer first. A request keeps it from its first
   * status until everything that was created for it has been removed.
   */
  public void writeRequestStatus(TypedResource<S, T> observed, T status) {
    CustomResourceFact current = observed.fact();
    if (!observed.hasFinalizer() && !observed.meta().deleting()) {
      current = await(handle(observed.ref()).addFinalizer(current));
    }
    writeStatus(new TypedResource<>(type, observed.ref(), current), status);
  }

  public void removeFinalizer(TypedResource<S, T> observed) {
    if (observed.hasFinalizer()) {
      await(handle(observed.ref()).removeFinalizer(observed.fact()));
    }
  }

  public ResourceHandle named(String name) {
    return handle(ref(name));
  }

  public ResourceHandle at(String cluster, String namespace, String name) {
    return handle(new ObjectRef(cluster, type.kind(), namespace, name));
  }

  public ResourceHandle handle(ObjectRef ref) {
    return new ResourceHandle(ports, view, ref);
  }

  private ObjectRef ref(String name) {
    return new ObjectRef(FactKey.QUORUM, type.kind(), ports.tenant().namespace(), name);
  }
}
