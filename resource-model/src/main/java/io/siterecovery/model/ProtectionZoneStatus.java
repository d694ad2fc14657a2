package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The observed state of a deployment and its sites. */
public record ProtectionZoneStatus(
        @Schema("The generation of the object that was looked at.")
                @Nullable Long observedGeneration,
        @Schema(value = "The state of the deployment.", maxLength = 63) @Nullable String phase,
        @Schema(value = "The two sites.", maxItems = 2, key = "name")
                @Nullable List<SiteStatus> sites,
        @Schema(value = "The limits of the deployment and their use.", maxItems = 16, key = "name")
                @Nullable List<LimitStatus> limits,
        @Schema(value = "The deployment's conditions.", maxItems = 32, key = "type")
                @Nullable List<Condition> conditions,
        @Schema(
                        value =
                                "The namespaces of the deployment: the first 12 characters of a"
                                        + " clusterId, a slash and a namespace of that cluster, or * for all. No"
                                        + " other deployment gets them.",
                        maxLength = 76,
                        maxItems = 2048,
                        distinct = true)
                @Nullable List<String> namespaces,
        @Schema(
                        value =
                                "The sites' verdicts in a few words: Healthy, or each site with its"
                                        + " own.",
                        maxLength = 1024)
                @Nullable String verdicts,
        @Schema(
                        value =
                                "History of the data at risk of all groups in the last day, the "
                                        + "oldest entry first. Each entry holds until the next "
                                        + "one.",
                        maxItems = 200)
                @Nullable List<RiskStatus> dataAtRisk) {

    public ProtectionZoneStatus(
            @Nullable Long observedGeneration,
            @Nullable String phase,
            @Nullable List<SiteStatus> sites,
            @Nullable List<LimitStatus> limits,
            @Nullable List<Condition> conditions,
            @Nullable List<String> namespaces,
            @Nullable String verdicts) {
        this(observedGeneration, phase, sites, limits, conditions, namespaces, verdicts, null);
    }

    public ProtectionZoneStatus(
            @Nullable Long observedGeneration,
            @Nullable String phase,
            @Nullable List<SiteStatus> sites,
            @Nullable List<LimitStatus> limits,
            @Nullable List<Condition> conditions,
            @Nullable List<String> namespaces) {
        this(observedGeneration, phase, sites, limits, conditions, namespaces, null);
    }

    /** A copy with other limits. */
    public ProtectionZoneStatus with(@Nullable List<LimitStatus> counted) {
        return new ProtectionZoneStatus(
                observedGeneration,
                phase,
                sites,
                counted,
                conditions,
                namespaces,
                verdicts,
                dataAtRisk);
    }

    /** A copy with other namespaces. */
    public ProtectionZoneStatus having(@Nullable List<String> held) {
        return new ProtectionZoneStatus(
                observedGeneration, phase, sites, limits, conditions, held, verdicts, dataAtRisk);
    }

    /** A copy with another past of the data at risk. */
    public ProtectionZoneStatus risking(@Nullable List<RiskStatus> past) {
        return new ProtectionZoneStatus(
                observedGeneration, phase, sites, limits, conditions, namespaces, verdicts, past);
    }

    public record RiskStatus(
            @Schema("When it began.") Instant at,
            @Schema(
                            value =
                                    "An upper bound in bytes. If unknown is true, only what was measured so far.",
                            min = 0)
                    long bytes,
            @Schema("True if no upper bound is known; 0 bytes then does not mean no loss.")
                    @Nullable Boolean unknown) {

        public RiskStatus(Instant at, long bytes) {
            this(at, bytes, null);
        }
    }

    public record LimitStatus(
            @Schema(
                            value = "What is limited.",
                            words = {
                                "groups",
                                "virtualMachines",
                                "failoversAtOnce",
                                "eventBytesPerSecond"
                            })
                    String name,
            @Schema(value = "The present use, counted at intervals.", min = 0) long used,
            @Schema(value = "The limit; absent: none.", min = 0) @Nullable Long limit) {}

    public record SiteStatus(
            @Schema(value = "The cluster's name.", maxLength = Names.SUBDOMAIN_LENGTH) String name,
            @Schema(
                            value = "The fault, if there is one.",
                            words = {
                                "Healthy",
                                "ApiOnlyDown",
                                "LinkDown",
                                "SiteDown",
                                "AgentsDown",
                                "Unknown"
                            })
                    String verdict,
            @Schema("When this verdict began.") @Nullable Instant since,
            @Schema(value = "The report of each witness, with its age.", maxItems = 16)
                    @Nullable List<String> witnesses) {}
}
