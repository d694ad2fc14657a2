package io.siterecovery.platform;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;

/**
 * Namespace and name of an object.
 *
 * @param namespace empty for cluster-scoped objects
 */
public record ObjectName(String namespace, String name) {

  public static ObjectName of(GenericKubernetesResource object) {
    String namespace = object.getMetadata().getNamespace();
    return new ObjectName(namespace == null ? "" : namespace, object.getMetadata().getName());
  }
}
