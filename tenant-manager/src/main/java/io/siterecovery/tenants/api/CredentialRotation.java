package io.siterecovery.tenants.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.SecretText;
import io.siterecovery.tenants.api.Callers.Caller;
import io.siterecovery.tenants.api.Problem.Kind;
import io.siterecovery.tenants.core.Access;
import io.siterecovery.tenants.core.KafkaResources.ClientRole;
import io.siterecovery.tenants.core.OnboardingPreflight;
import io.siterecovery.tenants.core.SiteRole;
import io.siterecovery.tenants.reconciler.ClusterChecks;
import io.siterecovery.tenants.reconciler.DeploymentReconciler;
import io.siterecovery.tenants.reconciler.Deployments;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * Rotates kubeconfigs, a deployment's Kafka users, and the Kafka user of a cluster's node agents.
 */
final class CredentialRotation {

  private final KnownDeployments known;
  private final DeploymentReconciler reconciler;
  private final ClusterChecks checks;
  private final Callers callers;

  CredentialRotation(
      KnownDeployments known,
      DeploymentReconciler reconciler,
      ClusterChecks checks,
      Callers callers) {
    this.known = known;
    this.reconciler = reconciler;
    this.checks = checks;
    this.callers = callers;
  }

  ObjectNode rotate(Caller caller, String name, JsonNode body) {
    JsonNode zone = known.zone(name);
    String credential = body.path("credential").asText();
    for (ClientRole party : ClientRole.values()) {
      if (party.secret().equals(credential)) {
        refuseTooSoon(reconciler.rotate(name, party));
        return known.view(name);
      }
    }
    for (SiteRole role : SiteRole.values()) {
      if (credential.equals(role.value() + "-agents")) {
        rotateAgents(caller, name, zone, role);
        return known.view(name);
      }
    }
    SiteRole role =
        credential.equals(SiteRole.DR.kubeconfigSecret()) ? SiteRole.DR : SiteRole.PRIMARY;
    SecretText sent = SecretText.of(body.path("kubeconfig").asText(""));
    RequestBody.checkKubeconfig(sent, "/kubeconfig");
    SecretText kubeconfig = RequestBody.reduced(sent);
    if (!checks.keepsAddress(name, role, kubeconfig)
        && !callers.isAllowed(caller, Access.SET_POLICY, Optional.of(name))) {
      throw new Problem(
          Kind.FORBIDDEN,
          "the kubeconfig has another server or tls-server-name than the current one; only"
              + " platform administrators may change the address of a site",
          "/kubeconfig",
          List.of());
    }
    List<String> faults =
        checks.validate(name, zone, role, kubeconfig, known.policy(name)).stream()
            .filter(finding -> finding.outcome() == OnboardingPreflight.Outcome.FAILED)
            .filter(finding -> finding.check().isAboutCredential())
            .map(finding -> finding.check().word() + ": " + finding.message())
            .toList();
    if (!faults.isEmpty()) {
      throw new Problem(
          Kind.REFUSED,
          "the new kubeconfig failed validation; the current one remains in use",
          "/kubeconfig",
          faults);
    }
    reconciler.replaceKubeconfig(name, role, kubeconfig);
    return known.afterWrite(name);
  }

  /**
   * Rotates the agents' credential. Other deployments may share the cluster, so only a platform
   * administrator may do this.
   */
  private void rotateAgents(Caller caller, String name, JsonNode zone, SiteRole role) {
    if (!callers.isAllowed(caller, Access.SET_POLICY, Optional.of(name))) {
      throw new Problem(
          Kind.FORBIDDEN, "only platform administrators may rotate the agents' credential");
    }
    String site =
        Deployments.siteOf(zone, role)
            .orElseThrow(() ->
                new Problem(
                    Kind.TOO_SOON,
                    "the cluster has not been identified yet; wait until the deployment is Active"));
    refuseTooSoon(reconciler.rotateAgents(name, site));
  }

  private static void refuseTooSoon(Optional<Instant> possible) {
    if (possible.isPresent()) {
      throw new Problem(
          Kind.TOO_SOON,
          "the previous credential is still in its grace period; the next rotation is possible at "
              + possible.get().truncatedTo(ChronoUnit.SECONDS));
    }
  }
}
