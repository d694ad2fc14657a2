package io.siterecovery.common;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FencePolicy.PolicyObject;
import io.siterecovery.model.ResourceKind;
import java.util.List;

/**
 * An admission policy that keeps the API server's cache of ConfigMaps running, and shows whether it
 * does.
 *
 * <p>The fence's policy reads its ConfigMap from that cache. Once no binding has had a ConfigMap as
 * its parameter for a second, the API server stops the cache until it restarts (kubernetes
 * #130887). A fence that is installed later then denies what the ConfigMap listed at that time, and
 * nothing that is added. So this policy belongs to no deployment, and stays when the last one is
 * removed.
 *
 * <p>It denies dry runs of an update of the fence ConfigMap, and nothing else. The denial names the
 * version of the ConfigMap that is in the cache.
 */
public final class ParameterCache {
  public static final String NAME = "site-recovery-parameter-cache";

  /**
   * On a fence ConfigMap: the UID of the binding after whose creation the ConfigMap was written.
   */
  public static final String WRITTEN_AFTER = ApiGroups.PREFIX + "written-after";

  private static final String DENIAL =
      "this dry run checks the fence. The API server has cached version ";

  /** The policy and its binding. */
  public static List<PolicyObject> objects() {
    ObjectNode policy = object(ResourceKind.ADMISSION_POLICY);
    ObjectNode spec = policy.putObject("spec").put("failurePolicy", "Ignore");
    spec.putObject("paramKind").put("apiVersion", "v1").put("kind", "ConfigMap");
    ObjectNode rule = spec.putObject("matchConstraints").putArray("resourceRules").addObject();
    rule.putArray("apiGroups").add("");
    rule.putArray("apiVersions").add("v1");
    rule.putArray("operations").add("UPDATE");
    rule.putArray("resources").add("configmaps");
    rule.putArray("resourceNames").add(ApiGroups.FENCE);
    spec.putArray("validations")
        .addObject()
        .put("expression", "!has(request.dryRun) || !request.dryRun")
        .put("reason", "Forbidden")
        .put("messageExpression", "'" + DENIAL + "' + string(params.metadata.resourceVersion)");
    ObjectNode binding = object(ResourceKind.ADMISSION_POLICY_BINDING);
    ObjectNode bound = binding.putObject("spec").put("policyName", NAME);
    bound.putArray("validationActions").add("Deny");
    bound
        .putObject("paramRef")
        .put("name", ApiGroups.FENCE)
        .put("parameterNotFoundAction", "Allow");
    return List.of(
        new PolicyObject(ResourceKind.ADMISSION_POLICY, policy),
        new PolicyObject(ResourceKind.ADMISSION_POLICY_BINDING, binding));
  }

  /** The end of the policy's denial, if the cache has this version of the ConfigMap. */
  public static String denial(String resourceVersion) {
    return DENIAL + resourceVersion;
  }

  private static ObjectNode object(ResourceKind kind) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("apiVersion", kind.apiVersion()).put("kind", kind.kind());
    object
        .putObject("metadata")
        .put("name", NAME)
        .putObject("labels")
        .put("app.kubernetes.io/part-of", "site-recovery");
    return object;
  }

  private ParameterCache() {}
}
