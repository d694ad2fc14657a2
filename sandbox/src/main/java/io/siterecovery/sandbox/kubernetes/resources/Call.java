package io.siterecovery.sandbox.kubernetes.resources;

import io.siterecovery.sandbox.kubernetes.api.ApiResource;
import io.siterecovery.sandbox.kubernetes.auth.User;
import java.util.List;

/**
 * A request for one resource.
 *
 * @param namespace "" for all namespaces and for cluster-wide resources
 * @param name "" for the collection
 * @param subresource "" for the object itself
 * @param duplicates paths of keys that occur twice in the body
 * @param manager name of the writer, for managed fields
 */
public record Call(
    User user,
    ApiResource resource,
    String namespace,
    String name,
    String subresource,
    boolean dryRun,
    FieldValidation fieldValidation,
    List<String> duplicates,
    String manager) {

  /** The reaction to fields that the schema does not know. */
  public enum FieldValidation {
    Ignore,
    Warn,
    Strict
  }

  public Call(
      User user,
      ApiResource resource,
      String namespace,
      String name,
      String subresource,
      boolean dryRun,
      FieldValidation fieldValidation) {
    this(
        user,
        resource,
        namespace,
        name,
        subresource,
        dryRun,
        fieldValidation,
        List.of(),
        "unknown");
  }

  public Call named(String newNamespace, String newName) {
    return new Call(
        user,
        resource,
        newNamespace,
        newName,
        subresource,
        dryRun,
        fieldValidation,
        duplicates,
        manager);
  }

  public Call dry() {
    return new Call(
        user, resource, namespace, name, subresource, true, fieldValidation, duplicates, manager);
  }

  public Call withDuplicates(List<String> keys) {
    return new Call(
        user, resource, namespace, name, subresource, dryRun, fieldValidation, keys, manager);
  }

  public Call managedBy(String fieldManager) {
    return new Call(
        user,
        resource,
        namespace,
        name,
        subresource,
        dryRun,
        fieldValidation,
        duplicates,
        fieldManager);
  }
}
