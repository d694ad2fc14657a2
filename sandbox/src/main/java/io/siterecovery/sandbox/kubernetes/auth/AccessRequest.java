package io.siterecovery.sandbox.kubernetes.auth;

/**
 * The requested action, in the terms of RBAC rules.
 *
 * @param namespace "" for all namespaces and for cluster-wide resources
 * @param name "" if the request is not about a single object
 * @param path of a request that is not about a resource; otherwise ""
 */
public record AccessRequest(
    String verb,
    String group,
    String resource,
    String subresource,
    String namespace,
    String name,
    String path) {

  public static AccessRequest toPath(String verb, String path) {
    return new AccessRequest(verb, "", "", "", "", "", path);
  }

  public boolean isResource() {
    return path.isEmpty();
  }

  /** {@code resource/subresource}, as rules name it. */
  public String qualified() {
    return subresource.isEmpty() ? resource : resource + "/" + subresource;
  }

  /** The error that a real API server returns. */
  public String refusal(User user) {
    if (!isResource()) {
      return "User \"%s\" cannot %s path \"%s\"".formatted(user.name(), verb, path);
    }
    return "User \"%s\" cannot %s resource \"%s\" in API group \"%s\" %s"
        .formatted(
            user.name(),
            verb,
            qualified(),
            group,
            namespace.isEmpty()
                ? "at the cluster scope"
                : "in the namespace \"" + namespace + "\"");
  }
}
