package io.siterecovery.tenants.reconciler;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.ProtectionZoneStatusBuilder;
import io.siterecovery.model.ReplacedSites;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.JsonPatch;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.siterecovery.platform.KubernetesJson;
import io.siterecovery.tenants.adapter.Quorum;
import io.siterecovery.tenants.core.SiteRole;
import io.siterecovery.tenants.core.ZoneProgress;
import io.siterecovery.tenants.core.ZoneProgress.Observed;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** Writes the progress and the finalizer of ProtectionZones. */
record ZoneWrites(Quorum quorum, Clock clock) {

  static boolean hasFinalizer(JsonNode zone) {
    for (JsonNode finalizer : zone.path("metadata").path("finalizers")) {
      if (finalizer.asText().equals(ApiGroups.DEPLOYMENT_FINALIZER)) {
        return true;
      }
    }
    return false;
  }

  /** Adds our finalizer, which keeps the zone until all resources of its deployment are gone. */
  void addFinalizer(JsonNode zone) {
    if (!hasFinalizer(zone)) {
      ObjectNode patch = KubernetesJson.mapper().createObjectNode();
      ArrayNode finalizers = patch.withObject("/metadata").putArray("finalizers");
      zone.path("metadata").path("finalizers").forEach(finalizers::add);
      finalizers.add(ApiGroups.DEPLOYMENT_FINALIZER);
      merge(zone, patch);
    }
  }

  void removeFinalizer(JsonNode zone) {
    ObjectNode patch = KubernetesJson.mapper().createObjectNode();
    ArrayNode kept = patch.withObject("/metadata").putArray("finalizers");
    for (JsonNode finalizer : zone.path("metadata").path("finalizers")) {
      if (!finalizer.asText().equals(ApiGroups.DEPLOYMENT_FINALIZER)) {
        kept.add(finalizer);
      }
    }
    merge(zone, patch);
  }

  /**
   * Records the cluster UIDs in the zone, so that a kubeconfig that points to a different cluster
   * is rejected from then on.
   *
   * @param observed UIDs of kube-system
   */
  void recordSites(JsonNode zone, Map<SiteRole, String> observed) {
    ObjectNode patch = KubernetesJson.mapper().createObjectNode();
    observed.forEach((role, uid) -> {
      if (zone.path("spec").path(role.value()).path("clusterId").isMissingNode()) {
        patch.withObject("/spec/" + role.value()).put("clusterId", uid);
      }
    });
    if (!patch.isEmpty()) {
      merge(zone, patch);
    }
  }

  /** Corrects a zone that does not name the recorded clusters. */
  void pinSites(JsonNode zone, ReplacedSites replaced) {
    ObjectNode patch = KubernetesJson.mapper().createObjectNode();
    for (SiteRole role : SiteRole.values()) {
      String site = "/spec/" + role.value();
      replaced
          .override(role.value(), zone.at(site + "/clusterId").asText(""))
          .ifPresent(id -> patch.withObject(site).put("clusterId", id));
    }
    if (!patch.isEmpty()) {
      merge(zone, patch);
    }
  }

  void report(JsonNode zone, String phase, List<Observed> observed) {
    long generation = zone.at("/metadata/generation").asLong();
    change(zone, (before, now) -> ZoneProgress.with(before, phase, observed, generation, now));
  }

  void reportInvalid(JsonNode zone, String why) {
    report(
        zone,
        ZoneProgress.phase(status(zone), false),
        List.of(new Observed(ZoneProgress.PREFLIGHT, false, "InvalidSettings", why)));
  }

  void change(
      JsonNode zone, BiFunction<ProtectionZoneStatus, Instant, ProtectionZoneStatus> change) {
    ProtectionZoneStatus before = status(zone);
    ProtectionZoneStatus next = change.apply(before, clock.instant());
    if (next.equals(before)) {
      return;
    }
    JsonPatch patch =
        JsonPatch.create()
            .testVersion(zone.at("/metadata/resourceVersion").asText())
            .add("/status", ResourceJson.write(next));
    try {
      await(
          quorum
              .cluster()
              .patchStatus(
                  ResourceKind.PROTECTION_ZONE,
                  zone.at("/metadata/namespace").asText(),
                  zone.at("/metadata/name").asText(),
                  patch));
    } catch (KubernetesFailure e) {
      if (e.reason() != Reason.CONFLICT) {
        throw e;
      }
      // Another writer has changed the zone. The watch reports that change and starts a new
      // reconciliation.
    }
  }

  static ProtectionZoneStatus status(JsonNode zone) {
    return ResourceJson.status(zone, ProtectionZoneStatus.class)
        .orElse(ProtectionZoneStatusBuilder.builder().build());
  }

  private void merge(JsonNode zone, ObjectNode patch) {
    quorum.merge(
        ResourceKind.PROTECTION_ZONE,
        zone.at("/metadata/namespace").asText(),
        zone.at("/metadata/name").asText(),
        patch);
  }
}
