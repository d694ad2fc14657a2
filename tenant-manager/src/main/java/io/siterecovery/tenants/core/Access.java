package io.siterecovery.tenants.core;

import io.siterecovery.model.ApiGroups;
import java.util.Optional;

/**
 * The permission on the quorum cluster that each API operation requires. All of them apply to
 * ProtectionZones, so Kubernetes RBAC alone controls access.
 */
public enum Access {
  LIST("get", ""),
  CREATE("create", ""),
  VIEW("get", ""),
  CHANGE("patch", ""),
  /** Change the tenant policy: isolation, addresses, namespaces and limits. */
  SET_POLICY("update", "terms"),
  REMOVE("delete", ""),
  ROTATE("update", "credentials"),
  CORDON("update", "cordon");

  /**
   * Attributes of a SubjectAccessReview.
   *
   * @param namespace empty: all namespaces
   */
  public record ResourceAttributes(
      String verb, String group, String resource, String subresource, String namespace) {}

  private final String verb;
  private final String subresource;

  Access(String verb, String subresource) {
    this.verb = verb;
    this.subresource = subresource;
  }

  public ResourceAttributes to(Optional<String> deployment) {
    return new ResourceAttributes(
        verb,
        ApiGroups.CANONICAL,
        "protectionzones",
        subresource,
        deployment.map(Manifests::namespaceOf).orElse(""));
  }
}
