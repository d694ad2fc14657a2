package io.siterecovery.watchers;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.siterecovery.platform.Keeper;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.ObjectName;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Combines the watches of several namespaces for a single event handler. The kind counts as listed
 * once every namespace is.
 */
final class MultiNamespaceWatch {

  private final Keeper whole;
  private final Set<Part> missing = new HashSet<>();

  MultiNamespaceWatch(Keeper whole) {
    this.whole = whole;
  }

  /** Adds a namespace. All namespaces must be added before the first watch starts. */
  Keeper part(String namespace) {
    Part part = new Part(namespace);
    missing.add(part);
    return part;
  }

  private final class Part implements Keeper {

    private final String namespace;

    Part(String namespace) {
      this.namespace = namespace;
    }

    @Override
    public Set<ObjectName> kept() {
      return whole.kept().stream()
          .filter(object -> object.namespace().equals(namespace))
          .collect(Collectors.toSet());
    }

    @Override
    public void observed(GenericKubernetesResource object) {
      whole.observed(object);
    }

    @Override
    public void vanished(String namespace, String name) {
      whole.vanished(namespace, name);
    }

    @Override
    public void listed() {
      missing.remove(this);
      if (missing.isEmpty()) {
        whole.listed();
      }
    }

    @Override
    public void lost(KubernetesFailure failure) {
      missing.add(this);
      whole.lost(failure);
    }
  }
}
