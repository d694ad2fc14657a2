package io.siterecovery.tenants.core;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceJson;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tenant policy: what the platform allows a deployment to do. It is stored on the Namespace
 * rather than in the ProtectionZone, so that tenants cannot change it.
 *
 * @param isolation {@code pooled} or {@code dedicated}
 * @param allowedCidrs address ranges of the deployment's API servers; empty: all addresses that are
 *     not forbidden for every deployment
 * @param platformSite whether one of its clusters may be the one that the platform itself runs on
 */
public record TenantPolicy(
    String isolation,
    String protocol,
    List<String> allowedCidrs,
    Limits limits,
    boolean platformSite) {

  static final String PROTOCOL = ApiGroups.PROTOCOL;

  private static final Map<String, String> ANNOTATIONS =
      Map.of(
          "allowedCidrs", ApiGroups.ALLOWED_CIDRS,
          "limits", ApiGroups.LIMITS,
          "platformSite", ApiGroups.PLATFORM_SITE);

  /** The policy of a deployment whose Namespace has not been read yet. */
  public static final TenantPolicy DEFAULT =
      new TenantPolicy("pooled", "C", List.of(), Limits.NONE, false);

  /** Isolation of a deployment that is being removed: no instance runs it. */
  public static final String UNASSIGNED = "none";

  public static TenantPolicy of(DeploymentRequest request) {
    return new TenantPolicy(
        request.isolation() == null ? "pooled" : request.isolation(),
        request.protocol() == null ? "C" : request.protocol(),
        request.allowedCidrs() == null ? List.of() : request.allowedCidrs(),
        Limits.orDefaults(request.limits()),
        Boolean.TRUE.equals(request.platformSite()));
  }

  /**
   * Reads the policy from a Namespace. As for the control plane, a missing or invalid limit is no
   * limit. Other values fall back to the defaults.
   */
  public static TenantPolicy read(
      @Nullable Map<String, String> labels, @Nullable Map<String, String> annotations) {
    Map<String, String> marks = annotations == null ? Map.of() : annotations;
    String cidrs = marks.getOrDefault(ApiGroups.ALLOWED_CIDRS, "");
    return new TenantPolicy(
        labels == null ? "pooled" : labels.getOrDefault(ApiGroups.ISOLATION_LABEL, "pooled"),
        marks.getOrDefault(PROTOCOL, "C"),
        Stream.of(cidrs.split(",", -1)).map(String::strip).filter(c -> !c.isEmpty()).toList(),
        limits(marks.get(ApiGroups.LIMITS)),
        "true".equals(marks.get(ApiGroups.PLATFORM_SITE)));
  }

  Map<String, String> labels() {
    return Map.of(ApiGroups.ISOLATION_LABEL, isolation);
  }

  /** The policy as Namespace annotations. An empty list of address ranges is omitted. */
  public Map<String, String> annotations() {
    Map<String, String> annotations = new LinkedHashMap<>();
    annotations.put(PROTOCOL, protocol);
    annotations.put(ApiGroups.LIMITS, ResourceJson.write(limits).toString());
    if (!allowedCidrs.isEmpty()) {
      annotations.put(ApiGroups.ALLOWED_CIDRS, String.join(",", allowedCidrs));
    }
    if (platformSite) {
      annotations.put(ApiGroups.PLATFORM_SITE, "true");
    }
    return annotations;
  }

  /**
   * The merge patch that stores some fields of this policy on a Namespace. It leaves the rest
   * alone, because a Namespace from Git has no limits unless it says so, and must not become ours
   * to delete.
   */
  public ObjectNode patch(Collection<String> fields) {
    ObjectNode patch = ResourceJson.mapper().createObjectNode();
    if (fields.contains("isolation")) {
      labels().forEach(patch.withObject("/metadata/labels")::put);
    }
    Map<String, String> stored = annotations();
    ANNOTATIONS.forEach((field, annotation) -> {
      if (fields.contains(field)) {
        patch.withObject("/metadata/annotations").put(annotation, stored.get(annotation));
      }
    });
    return patch;
  }

  private static Limits limits(@Nullable String json) {
    if (json == null) {
      return Limits.NONE;
    }
    try {
      return requireNonNullElse(ResourceJson.mapper().readValue(json, Limits.class), Limits.NONE);
    } catch (JsonProcessingException e) {
      return Limits.NONE;
    }
  }
}
