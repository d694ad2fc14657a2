package io.siterecovery.tenants.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.SecretText;
import io.siterecovery.tenants.api.Problem.Kind;
import io.siterecovery.tenants.core.SiteReplacement.Decision;
import io.siterecovery.tenants.core.SiteRole;
import io.siterecovery.tenants.reconciler.ClusterChecks;
import io.siterecovery.tenants.reconciler.SiteReplacements;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Handles requests to replace a lost site with a new cluster. */
final class SiteReplacementApi {

  private final KnownDeployments known;
  private final SiteReplacements replacements;
  private final ClusterChecks checks;
  private final Set<String> running = ConcurrentHashMap.newKeySet();

  SiteReplacementApi(KnownDeployments known, SiteReplacements replacements) {
    this.known = known;
    this.replacements = replacements;
    this.checks = replacements.checks();
  }

  ObjectNode replace(String name, JsonNode body) {
    JsonNode zone = known.zone(name);
    if (zone.at("/metadata/deletionTimestamp").isTextual()) {
      throw new Problem(Kind.REFUSED, "deployment " + name + " is being removed");
    }
    SiteReplacements.Request request =
        new SiteReplacements.Request(
            name,
            role(zone, body.path("site").asText()),
            kubeconfig(name, body),
            body.path("abandon").valueStream().map(JsonNode::asText).collect(Collectors.toSet()),
            body.path("dryRun").asBoolean());
    if (!running.add(name)) {
      throw new Problem(
          Kind.CHANGED_MEANWHILE,
          "a site replacement is already in progress for this deployment; try again later");
    }
    try {
      return switch (replacements.replace(request, zone)) {
        case Decision.Unsuitable(String why) ->
            throw new Problem(Kind.REFUSED, why, "/kubeconfig", List.of());
        case Decision.InUse(String why) -> throw new Problem(Kind.IN_USE, why);
        case Decision.Replace _, Decision.AlreadyReplaced _ -> known.afterWrite(name);
      };
    } finally {
      running.remove(name);
    }
  }

  private SecretText kubeconfig(String name, JsonNode body) {
    SecretText sent = SecretText.of(body.path("kubeconfig").asText());
    RequestBody.checkKubeconfig(sent, "/kubeconfig");
    checks
        .refusal(sent, known.policy(name))
        .ifPresent(why -> {
          throw new Problem(Kind.REFUSED, why, "/kubeconfig", List.of());
        });
    return RequestBody.reduced(sent);
  }

  private static SiteRole role(JsonNode zone, String site) {
    return Stream.of(SiteRole.values())
        .filter(role -> name(zone, role).equals(site))
        .findFirst()
        .orElseThrow(() ->
            new Problem(
                Kind.INVALID,
                "the deployment has no site %s; its sites are %s and %s"
                    .formatted(site, name(zone, SiteRole.PRIMARY), name(zone, SiteRole.DR)),
                "/site",
                List.of()));
  }

  private static String name(JsonNode zone, SiteRole role) {
    return zone.path("spec").path(role.value()).path("name").asText();
  }
}
