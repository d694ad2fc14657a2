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
    @Schema("The site where the VMs normally run.") Site primary,
    @Schema("The disaster recovery site.") Site dr,
    @Schema(
            value = "Storage backend that replicates the volumes.",
            words = {"linstor", "drbd-operator"},
            byDefault = "\"linstor\"")
        @Nullable String storageModel,
    @Schema(
            value =
                "Namespaces on both clusters that belong to this deployment. "
                    + "Defaults to all namespaces. Required if a cluster is shared "
                    + "with another deployment.",
            pattern = Names.LABEL,
            maxLength = Names.LABEL_LENGTH,
            minItems = 1,
            maxItems = 1024,
            distinct = true)
        @Nullable List<String> namespaces,
    @Schema(
            value =
                "What to do when a site goes down. Manual: wait for a user to "
                    + "request a failover. Automatic: fail over the groups for which "
                    + "DRBD quorum shows that the failed site cannot write.",
            words = {"Manual", "Automatic"},
            byDefault = "\"Manual\"")
        @Nullable String failureResponse,
    @Schema(
            value =
                "Seconds to wait after a site is confirmed down before starting "
                    + "an automatic failover.",
            min = 60,
            max = 86400,
            byDefault = "60")
        @Nullable Integer automaticDelaySeconds,
    @Schema(
            value =
                "What to do when DRBD taints prevent a group's VMs from being "
                    + "scheduled at the target. Remove: remove the taints. Tolerate: "
                    + "add tolerations to the group's VMs.",
            words = {"Remove", "Tolerate"},
            byDefault = "\"Remove\"")
        @Nullable String taintPolicy,
    @Schema(
            value =
                "Keys of the node taints that DRBD sets. Defaults to "
                    + "drbd.linbit.com/lost-quorum and drbd.linbit.com/force-io-error.",
            pattern = Names.QUALIFIED,
            maxLength = Names.QUALIFIED_LENGTH,
            minItems = 1,
            maxItems = 16,
            distinct = true)
        @Nullable List<String> drbdTaints,
    @Schema(
            value =
                "Maps storage classes at the primary site to their equivalents "
                    + "at the DR site.",
            maxItems = 64,
            key = "primaryStorageClass")
        @Nullable List<StorageClassMapping> storageClassMappings,
    @Schema(
            value =
                "Timeouts in seconds. Supported keys: FAILOVER_TIMEOUT, "
                    + "OPERATOR_TIMEOUT, VM_START_TIMEOUT, DRBD_WAIT_TIME and "
                    + "TAINT_REMOVAL_WINDOW.",
            min = 1,
            max = 86400,
            maxItems = 16)
        @Rule(
            value =
                "self.all(name, name in ['FAILOVER_TIMEOUT', 'OPERATOR_TIMEOUT',"
                    + " 'VM_START_TIMEOUT', 'DRBD_WAIT_TIME',"
                    + " 'TAINT_REMOVAL_WINDOW'])",
            message =
                "supported timeouts are FAILOVER_TIMEOUT, OPERATOR_TIMEOUT, "
                    + "VM_START_TIMEOUT, DRBD_WAIT_TIME and TAINT_REMOVAL_WINDOW")
        @Nullable Map<String, Integer> timeouts,
    @Schema(
            "Address of the LINSTOR controller, used for test failovers. "
                + "Defaults to the Piraeus Service linstor-controller on the "
                + "quorum cluster.")
        @Nullable LinstorService linstor,
    @Schema(
            value =
                "Who runs the DRBD commands that a recovery needs. Agent: the "
                    + "node agents. Manual (default): an administrator, using the "
                    + "commands shown in the status.",
            words = {"Agent", "Manual"})
        @Nullable String drbdActions,
    @Schema(
            "Settings for the networks of test failovers, and for the isolation check that runs before their VMs start.")
        @Nullable TestIsolation testIsolation,
    @Schema(
            value =
                "Number of finished Failovers to keep. The limit applies "
                    + "separately to dry runs and rejected Failovers (counted "
                    + "together), to TestFailovers with spec.at, and to other TestFailovers. Objects that are managed by "
                    + "GitOps tools, or that would run again if reapplied, are never "
                    + "deleted. If unset, all are kept.",
            min = 1,
            max = 100000)
        @Nullable Integer historyLimit,
    @Schema(
            value =
                "Maps networks at the primary site to their equivalents at the DR site. Not needed for networks with the same name at both.",
            maxItems = 64)
        @Rule(
            value =
                "self.all(m, self.exists_one(n, n.primary.network == m.primary.network)"
                    + " && self.exists_one(n, n.dr.network == m.dr.network))",
            message = "each network can be in only one mapping")
        @Nullable List<NetworkMapping> networkMappings,
    @Schema(
            value =
                "DRBD versions to use although they can lose acknowledged writes, such as 9.3.3. A new deployment does not become Active on such a version unless it is listed here.",
            pattern = "^9\\.[0-9]{1,3}\\.[0-9]{1,3}([-~+.a-z][-~+.0-9A-Za-z_]{0,32})?$",
            maxLength = 48,
            maxItems = 16,
            distinct = true)
        @Nullable List<String> acceptedDrbdVersions) {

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
        null,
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
        null,
        null,
        null,
        null,
        null,
        null);
  }

  /** A copy with other namespaces. */
  public ProtectionZoneSpec with(@Nullable List<String> others) {
    return ProtectionZoneSpecBuilder.builder(this).namespaces(others).build();
  }

  public ProtectionZoneSpec withDrbdActions(@Nullable String mode) {
    return ProtectionZoneSpecBuilder.builder(this).drbdActions(mode).build();
  }

  public ProtectionZoneSpec withHistoryLimit(@Nullable Integer limit) {
    return ProtectionZoneSpecBuilder.builder(this).historyLimit(limit).build();
  }

  /** Whether the control plane may ask node agents to run DRBD commands. */
  public boolean agentsRunDrbdActions() {
    return AGENT.equals(drbdActions);
  }

  /**
   * The address of LINSTOR's controller: a URL, or a Kubernetes service that is called through the
   * API server of its cluster.
   */
  public record LinstorService(
      @Schema(
              value = "Cluster that hosts the Service: quorum, primary or dr.",
              words = {"quorum", "primary", "dr"},
              byDefault = "\"quorum\"")
          @Nullable String cluster,
      @Schema(
              value = "Namespace of the Service.",
              pattern = Names.LABEL,
              maxLength = Names.LABEL_LENGTH,
              byDefault = "\"piraeus-datastore\"")
          @Nullable String namespace,
      @Schema(
              value = "The Service as <name>:<port>, or https:<name>:<port> if it uses " + "TLS.",
              pattern = "^(https?:)?[a-z]([-a-z0-9]*[a-z0-9])?:[a-z0-9-]{1,15}$",
              maxLength = 90,
              byDefault = "\"linstor-controller:3370\"")
          @Nullable String service,
      @Schema(
              value =
                  "Free space that a storage pool needs before a test failover, as "
                      + "a percentage of the size of the copied disks. The test VMs are "
                      + "removed if free space drops below half of this.",
              min = 0,
              max = 100,
              byDefault = "10")
          @Nullable Integer testSpacePercent,
      @Schema(
              value =
                  "URL of the controller, such as "
                      + "https://linstor.example.com:3371. If set, the controller is "
                      + "called directly with the credentials in the Secret "
                      + "linstor-credentials in this namespace, and cluster, namespace "
                      + "and service are ignored.",
              pattern =
                  "^https?://([A-Za-z0-9]([-A-Za-z0-9.]*[A-Za-z0-9])?|\\[[0-9A-Fa-f:.]+\\])(:[0-9]{1,5})?/?$",
              maxLength = 280)
          @Nullable String url) {}

  public record Site(
      @Schema(
              value = "Name of the cluster in this deployment.",
              pattern = Names.LABEL,
              maxLength = Names.LABEL_LENGTH)
          String name,
      @Schema(
              value = "Alternative names that a Failover can use as targetCluster.",
              minLength = 1,
              maxLength = Names.SUBDOMAIN_LENGTH,
              maxItems = 16,
              distinct = true)
          @Nullable List<String> aliases,
      @Schema(
              value =
                  "UID of the cluster's kube-system namespace, which identifies "
                      + "the physical cluster.",
              minLength = 1,
              maxLength = 128)
          @Nullable String clusterId) {}

  public record StorageClassMapping(
      @Schema(
              value = "Storage class at the primary site.",
              minLength = 1,
              maxLength = Names.SUBDOMAIN_LENGTH)
          String primaryStorageClass,
      @Schema(
              value = "Storage class at the DR site.",
              minLength = 1,
              maxLength = Names.SUBDOMAIN_LENGTH)
          String drStorageClass) {}
}
