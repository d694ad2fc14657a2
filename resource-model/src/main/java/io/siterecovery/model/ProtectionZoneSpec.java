package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Rule;
import io.siterecovery.model.crd.Schema;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The configuration of a deployment: its two sites and its failover settings. */
@Rule(
        value = "self.primary.name != self.dr.name",
        message = "primary and dr must be two different clusters")
@Rule(
        value =
                "!has(self.primary.clusterId) || !has(self.dr.clusterId)"
                        + " || self.primary.clusterId != self.dr.clusterId",
        message = "primary and dr must be two different clusters: clusterId is the same")
public record ProtectionZoneSpec(
        @Schema("The site where the VMs run in normal times.") Site primary,
        @Schema("The site that they move to.") Site dr,
        @Schema(
                        value = "What replicates the volumes.",
                        words = {"linstor", "drbd-operator"},
                        byDefault = "\"linstor\"")
                @Nullable String storageModel,
        @Schema(
                        value =
                                "Namespaces of both clusters that belong to this deployment;"
                                        + " absent: all. Required where another deployment shares a"
                                        + " cluster.",
                        pattern = Names.LABEL,
                        maxLength = Names.LABEL_LENGTH,
                        minItems = 1,
                        maxItems = 1024,
                        distinct = true)
                @Nullable List<String> namespaces,
        @Schema(
                        value =
                                "What to do when a site is lost. Manual: wait for an order."
                                        + " Automatic: move the groups whose DRBD quorum proves that"
                                        + " the lost site cannot write.",
                        words = {"Manual", "Automatic"},
                        byDefault = "\"Manual\"")
                @Nullable String failureResponse,
        @Schema(
                        value = "Seconds between a confirmed loss and an automatic failover.",
                        min = 60,
                        max = 86400,
                        byDefault = "60")
                @Nullable Integer automaticDelaySeconds,
        @Schema(
                        value =
                                "What to do where DRBD's taints keep the group's VMs from the"
                                        + " target's nodes: Remove the taints, or let the group's VMs"
                                        + " Tolerate them.",
                        words = {"Remove", "Tolerate"},
                        byDefault = "\"Remove\"")
                @Nullable String taintPolicy,
        @Schema(
                        value =
                                "Keys of the taints that DRBD's own agents set on nodes; absent:"
                                        + " drbd.linbit.com/lost-quorum and"
                                        + " drbd.linbit.com/force-io-error.",
                        pattern = Names.QUALIFIED,
                        maxLength = Names.QUALIFIED_LENGTH,
                        minItems = 1,
                        maxItems = 16,
                        distinct = true)
                @Nullable List<String> drbdTaints,
        @Schema(
                        value = "Which storage class stands for which on the other site.",
                        maxItems = 64,
                        key = "primaryStorageClass")
                @Nullable List<StorageClassMapping> storageClassMappings,
        @Schema(
                        value =
                                "Seconds by name: FAILOVER_TIMEOUT, OPERATOR_TIMEOUT,"
                                        + " VM_START_TIMEOUT, DRBD_WAIT_TIME, TAINT_REMOVAL_WINDOW.",
                        min = 1,
                        max = 86400,
                        maxItems = 16)
                @Rule(
                        value =
                                "self.all(name, name in ['FAILOVER_TIMEOUT', 'OPERATOR_TIMEOUT',"
                                        + " 'VM_START_TIMEOUT', 'DRBD_WAIT_TIME',"
                                        + " 'TAINT_REMOVAL_WINDOW'])",
                        message =
                                "known timeouts are FAILOVER_TIMEOUT, OPERATOR_TIMEOUT,"
                                        + " VM_START_TIMEOUT, DRBD_WAIT_TIME and TAINT_REMOVAL_WINDOW")
                @Nullable Map<String, Integer> timeouts,
        @Schema(
                        "Where LINSTOR's controller answers, for test failovers; absent: the"
                                + " service linstor-controller of Piraeus on the quorum cluster.")
                @Nullable LinstorService linstor,
        @Schema(
                        value =
                                "Who runs the DRBD commands that a recovery needs. Agent: the node agents. Manual: an administrator, from the commands in the status. Absent: Manual.",
                        words = {"Agent", "Manual"})
                @Nullable String drbdActions,
        @Schema("The check of network isolation that runs before a test failover starts VMs.")
                @Nullable TestIsolation testIsolation,
        @Schema(
                        value =
                                "How many finished Failovers are kept. Dry runs with refused Failovers, and TestFailovers, are each counted separately. Objects that would run again if they were applied again, and those of GitOps tools, are never deleted. Absent: all are kept.",
                        min = 1,
                        max = 100000)
                @Nullable Integer historyLimit) {

    /** The {@code drbdActions} with which node agents run DRBD commands. */
    public static final String AGENT = "Agent";

    /** The {@code drbdActions} with which an administrator runs DRBD commands. */
    public static final String MANUAL = "Manual";

    public ProtectionZoneSpec(
            Site primary,
            Site dr,
            @Nullable String storageModel,
            @Nullable List<String> namespaces,
            @Nullable String failureResponse,
            @Nullable Integer automaticDelaySeconds,
            @Nullable String taintPolicy,
            @Nullable List<String> drbdTaints,
            @Nullable List<StorageClassMapping> storageClassMappings,
            @Nullable Map<String, Integer> timeouts,
            @Nullable LinstorService linstor,
            @Nullable String drbdActions) {
        this(
                primary,
                dr,
                storageModel,
                namespaces,
                failureResponse,
                automaticDelaySeconds,
                taintPolicy,
                drbdTaints,
                storageClassMappings,
                timeouts,
                linstor,
                drbdActions,
                null,
                null);
    }

    public ProtectionZoneSpec(
            Site primary,
            Site dr,
            @Nullable String storageModel,
            @Nullable List<String> namespaces,
            @Nullable String failureResponse,
            @Nullable Integer automaticDelaySeconds,
            @Nullable String taintPolicy,
            @Nullable List<String> drbdTaints,
            @Nullable List<StorageClassMapping> storageClassMappings,
            @Nullable Map<String, Integer> timeouts,
            @Nullable LinstorService linstor) {
        this(
                primary,
                dr,
                storageModel,
                namespaces,
                failureResponse,
                automaticDelaySeconds,
                taintPolicy,
                drbdTaints,
                storageClassMappings,
                timeouts,
                linstor,
                null);
    }

    public ProtectionZoneSpec(
            Site primary,
            Site dr,
            @Nullable String storageModel,
            @Nullable List<String> namespaces,
            @Nullable String failureResponse,
            @Nullable Integer automaticDelaySeconds,
            @Nullable String taintPolicy,
            @Nullable List<String> drbdTaints,
            @Nullable List<StorageClassMapping> storageClassMappings,
            @Nullable Map<String, Integer> timeouts) {
        this(
                primary,
                dr,
                storageModel,
                namespaces,
                failureResponse,
                automaticDelaySeconds,
                taintPolicy,
                drbdTaints,
                storageClassMappings,
                timeouts,
                null);
    }

    /** A copy with other namespaces. */
    public ProtectionZoneSpec with(@Nullable List<String> others) {
        return new ProtectionZoneSpec(
                primary,
                dr,
                storageModel,
                others,
                failureResponse,
                automaticDelaySeconds,
                taintPolicy,
                drbdTaints,
                storageClassMappings,
                timeouts,
                linstor,
                drbdActions,
                testIsolation,
                historyLimit);
    }

    public ProtectionZoneSpec withDrbdActions(@Nullable String mode) {
        return new ProtectionZoneSpec(
                primary,
                dr,
                storageModel,
                namespaces,
                failureResponse,
                automaticDelaySeconds,
                taintPolicy,
                drbdTaints,
                storageClassMappings,
                timeouts,
                linstor,
                mode,
                testIsolation,
                historyLimit);
    }

    public ProtectionZoneSpec withHistoryLimit(@Nullable Integer limit) {
        return new ProtectionZoneSpec(
                primary,
                dr,
                storageModel,
                namespaces,
                failureResponse,
                automaticDelaySeconds,
                taintPolicy,
                drbdTaints,
                storageClassMappings,
                timeouts,
                linstor,
                drbdActions,
                testIsolation,
                limit);
    }

    /** Whether the control plane may ask node agents to run DRBD commands. */
    public boolean agentsRunDrbdActions() {
        return AGENT.equals(drbdActions);
    }

    /**
     * The address of LINSTOR's controller: a URL, or a Kubernetes service that is called through
     * the API server of its cluster.
     */
    public record LinstorService(
            @Schema(
                            value = "The cluster with the service: quorum, primary or dr.",
                            words = {"quorum", "primary", "dr"},
                            byDefault = "\"quorum\"")
                    @Nullable String cluster,
            @Schema(
                            value = "Namespace of the service.",
                            pattern = Names.LABEL,
                            maxLength = Names.LABEL_LENGTH,
                            byDefault = "\"piraeus-datastore\"")
                    @Nullable String namespace,
            @Schema(
                            value =
                                    "Name and port of the service; https:<name>:<port> where it"
                                            + " speaks TLS.",
                            pattern = "^(https?:)?[a-z]([-a-z0-9]*[a-z0-9])?:[a-z0-9-]{1,15}$",
                            maxLength = 90,
                            byDefault = "\"linstor-controller:3370\"")
                    @Nullable String service,
            @Schema(
                            value =
                                    "Free space that a storage pool needs before a test failover, in"
                                            + " percent of the size of the copied disks. When half of"
                                            + " that is left, the copies are removed.",
                            min = 0,
                            max = 100,
                            byDefault = "10")
                    @Nullable Integer testSpacePercent,
            @Schema(
                            value =
                                    "URL of the controller, such as https://linstor.example.com:3371. If set, it is called directly, with the credentials in the Secret linstor-credentials of this namespace, and cluster, namespace and service are ignored.",
                            pattern =
                                    "^https?://([A-Za-z0-9]([-A-Za-z0-9.]*[A-Za-z0-9])?|\\[[0-9A-Fa-f:.]+\\])(:[0-9]{1,5})?/?$",
                            maxLength = 280)
                    @Nullable String url) {

        public LinstorService(
                @Nullable String cluster,
                @Nullable String namespace,
                @Nullable String service,
                @Nullable Integer testSpacePercent) {
            this(cluster, namespace, service, testSpacePercent, null);
        }

        public LinstorService(
                @Nullable String cluster, @Nullable String namespace, @Nullable String service) {
            this(cluster, namespace, service, null);
        }
    }

    public record Site(
            @Schema(
                            value = "The cluster's name in this deployment.",
                            pattern = Names.LABEL,
                            maxLength = Names.LABEL_LENGTH)
                    String name,
            @Schema(
                            value = "Other names that a Failover may call it by.",
                            minLength = 1,
                            maxLength = Names.SUBDOMAIN_LENGTH,
                            maxItems = 16,
                            distinct = true)
                    @Nullable List<String> aliases,
            @Schema(
                            value =
                                    "UID of the cluster's namespace kube-system. It identifies a"
                                            + " physical cluster.",
                            minLength = 1,
                            maxLength = 128)
                    @Nullable String clusterId) {}

    public record StorageClassMapping(
            @Schema(
                            value = "Class on the primary.",
                            minLength = 1,
                            maxLength = Names.SUBDOMAIN_LENGTH)
                    String primaryStorageClass,
            @Schema(
                            value = "Class on the DR site.",
                            minLength = 1,
                            maxLength = Names.SUBDOMAIN_LENGTH)
                    String drStorageClass) {}
}
