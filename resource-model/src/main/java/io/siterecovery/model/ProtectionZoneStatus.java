package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The observed state of a deployment and its sites. */
public record ProtectionZoneStatus(
    @Schema("The metadata.generation that this status is based on.")
        @Nullable Long observedGeneration,
    @Schema(value = "Current phase of the deployment.", maxLength = 63) @Nullable String phase,
    @Schema(value = "Status of each site.", maxItems = 2, key = "name")
        @Nullable List<SiteStatus> sites,
    @Schema(
            value = "Limits of the deployment and their current usage.",
            maxItems = 16,
            key = "name")
        @Nullable List<LimitStatus> limits,
    @Schema(value = "Conditions of the deployment.", maxItems = 32, key = "type")
        @Nullable List<Condition> conditions,
    @Schema(
            value =
                "Namespaces reserved for this deployment, as <first 12 "
                    + "characters of clusterId>/<namespace>, with * for all "
                    + "namespaces. No other deployment can use them.",
            maxLength = 76,
            maxItems = 2048,
            distinct = true)
        @Nullable List<String> namespaces,
    @Schema(
            value = "Summary of site status: Healthy, or the status of each site.",
            maxLength = 1024)
        @Nullable String verdicts,
    @Schema(
            value =
                "History of the data at risk across all groups over the last "
                    + "day, oldest first. Each entry applies until the next one.",
            maxItems = 200)
        @Nullable List<RiskStatus> dataAtRisk,
    @Schema(
            value = "What users should know about the deployment, the most urgent first.",
            maxItems = Finding.MAX_FINDINGS)
        @Nullable List<Finding> findings,
    @Schema(
            "Time when a control plane last confirmed this status. It is renewed every 20 seconds; after 60 seconds, the status is stale.")
        @Nullable Instant reportedAt) {

  public static final Duration REPORT_INTERVAL = Duration.ofSeconds(20);
  public static final Duration STALE_AFTER = Duration.ofSeconds(60);

  /** A copy with other limits. */
  public ProtectionZoneStatus with(@Nullable List<LimitStatus> counted) {
    return ProtectionZoneStatusBuilder.builder(this).limits(counted).build();
  }

  /** A copy with other namespaces. */
  public ProtectionZoneStatus having(@Nullable List<String> held) {
    return ProtectionZoneStatusBuilder.builder(this).namespaces(held).build();
  }

  /** A copy with a new history of the data at risk. */
  public ProtectionZoneStatus risking(@Nullable List<RiskStatus> past) {
    return ProtectionZoneStatusBuilder.builder(this).dataAtRisk(past).build();
  }

  public ProtectionZoneStatus withFindings(@Nullable List<Finding> found, @Nullable Instant at) {
    return ProtectionZoneStatusBuilder.builder(this).findings(found).reportedAt(at).build();
  }

  public record RiskStatus(
      @Schema("Time from which this entry applies.") Instant at,
      @Schema(
              value =
                  "Upper bound of the data at risk, in bytes. If unknown is true, "
                      + "only the amount measured so far.",
              min = 0)
          long bytes,
      @Schema(
              "True if no upper bound is known. In that case, 0 bytes does not "
                  + "mean that no data is at risk.")
          @Nullable Boolean unknown) {}

  public record LimitStatus(
      @Schema(
              value = "Name of the limit.",
              words = {"groups", "virtualMachines", "failoversAtOnce", "eventBytesPerSecond"})
          String name,
      @Schema(value = "Current usage, updated periodically.", min = 0) long used,
      @Schema(value = "The limit. Unset if unlimited.", min = 0) @Nullable Long limit) {}

  public record SiteStatus(
      @Schema(value = "Name of the cluster.", maxLength = Names.SUBDOMAIN_LENGTH) String name,
      @Schema(
              value = "Status of the site.",
              words = {
                "Healthy",
                "ApiOnlyDown",
                "LinkDown",
                "SiteDown",
                "AgentsDown",
                "NoDrbd",
                "Unknown"
              })
          String verdict,
      @Schema("Time when the site entered this status.") @Nullable Instant since,
      @Schema(value = "Result and age of each health check.", maxItems = 16)
          @Nullable List<String> witnesses,
      @Schema(
              value =
                  "Risks that do not affect the status, such as a DRBD version with known faults.",
              maxItems = 16)
          @Nullable List<String> warnings,
      @Schema(
              "True in the first seconds after the site stopped answering, until DRBD shows whether it is down.")
          @Nullable Boolean checking) {}
}
