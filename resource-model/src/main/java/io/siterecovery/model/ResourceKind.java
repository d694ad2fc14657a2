package io.siterecovery.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A kind of Kubernetes object and its path in the API. */
public final class ResourceKind {

  public static final ResourceKind PROTECTION_GROUP = ours("ProtectionGroup", "protectiongroups");
  public static final ResourceKind FAILOVER = ours("Failover", "failovers");
  public static final ResourceKind GROUP_OWNERSHIP = ours("GroupOwnership", "groupownerships");
  public static final ResourceKind TEST_FAILOVER = ours("TestFailover", "testfailovers");
  public static final ResourceKind PROTECTION_ZONE = ours("ProtectionZone", "protectionzones");
  public static final ResourceKind RECOVERY_PLAN = ours("RecoveryPlan", "recoveryplans");
  public static final ResourceKind RECOVERY_RUN = ours("RecoveryRun", "recoveryruns");
  public static final ResourceKind RECOVERY_DECISION =
      ours("RecoveryDecision", "recoverydecisions");
  public static final ResourceKind ALIAS_PROTECTION_GROUP =
      new ResourceKind(
          ApiGroups.ALIAS, ApiGroups.VERSION, "ProtectionGroup", "drlinstorprotectiongroups", true);
  public static final ResourceKind ALIAS_FAILOVER =
      new ResourceKind(ApiGroups.ALIAS, ApiGroups.VERSION, "Failover", "drlinstorfailovers", true);
  public static final ResourceKind PROTECTION_REQUEST =
      ours("ProtectionRequest", "protectionrequests");
  public static final ResourceKind DRBD_REPLICATION_POLICY =
      ours("DRBDReplicationPolicy", "drbdreplicationpolicies");
  public static final ResourceKind DRBD_VOLUME = drbd("DRBDVolume", "drbdvolumes");
  public static final ResourceKind ALIAS_PROTECTION_REQUEST =
      drbd("ProtectionRequest", "drbdioprotectionrequests");
  public static final ResourceKind ALIAS_DRBD_REPLICATION_POLICY =
      drbd("DRBDReplicationPolicy", "drbdioreplicationpolicies");
  public static final ResourceKind VIRTUAL_MACHINE =
      new ResourceKind("kubevirt.io", "v1", "VirtualMachine", "virtualmachines", true);
  public static final ResourceKind VIRTUAL_MACHINE_INSTANCE =
      new ResourceKind(
          "kubevirt.io", "v1", "VirtualMachineInstance", "virtualmachineinstances", true);
  public static final ResourceKind VM_SNAPSHOT =
      new ResourceKind(
          "snapshot.kubevirt.io",
          "v1beta1",
          "VirtualMachineSnapshot",
          "virtualmachinesnapshots",
          true);
  public static final ResourceKind VM_SNAPSHOT_CONTENT =
      new ResourceKind(
          "snapshot.kubevirt.io",
          "v1beta1",
          "VirtualMachineSnapshotContent",
          "virtualmachinesnapshotcontents",
          true);
  public static final ResourceKind VM_RESTORE =
      new ResourceKind(
          "snapshot.kubevirt.io",
          "v1beta1",
          "VirtualMachineRestore",
          "virtualmachinerestores",
          true);
  public static final ResourceKind LIVE_MIGRATION =
      new ResourceKind(
          "kubevirt.io",
          "v1",
          "VirtualMachineInstanceMigration",
          "virtualmachineinstancemigrations",
          true);
  public static final ResourceKind KUBEVIRT =
      new ResourceKind("kubevirt.io", "v1", "KubeVirt", "kubevirts", true);
  public static final ResourceKind POD = core("Pod", "pods", true);
  public static final ResourceKind PERSISTENT_VOLUME_CLAIM =
      core("PersistentVolumeClaim", "persistentvolumeclaims", true);
  public static final ResourceKind PERSISTENT_VOLUME =
      core("PersistentVolume", "persistentvolumes", false);
  public static final ResourceKind NODE = core("Node", "nodes", false);
  public static final ResourceKind CONFIG_MAP = core("ConfigMap", "configmaps", true);
  public static final ResourceKind SECRET = core("Secret", "secrets", true);
  public static final ResourceKind SERVICE_ACCOUNT =
      core("ServiceAccount", "serviceaccounts", true);
  public static final ResourceKind NAMESPACE = core("Namespace", "namespaces", false);
  public static final ResourceKind RESOURCE_QUOTA = core("ResourceQuota", "resourcequotas", true);
  public static final ResourceKind LIMIT_RANGE = core("LimitRange", "limitranges", true);
  public static final ResourceKind EVENT = core("Event", "events", true);
  public static final ResourceKind JOB = new ResourceKind("batch", "v1", "Job", "jobs", true);
  public static final ResourceKind CRON_JOB =
      new ResourceKind("batch", "v1", "CronJob", "cronjobs", true);
  public static final ResourceKind SERVICE = core("Service", "services", true);
  public static final ResourceKind DEPLOYMENT =
      new ResourceKind("apps", "v1", "Deployment", "deployments", true);
  public static final ResourceKind LINSTOR_SATELLITE =
      new ResourceKind("piraeus.io", "v1", "LinstorSatellite", "linstorsatellites", false);
  public static final ResourceKind NETWORK_POLICY =
      new ResourceKind("networking.k8s.io", "v1", "NetworkPolicy", "networkpolicies", true);
  public static final ResourceKind STORAGE_CLASS =
      new ResourceKind("storage.k8s.io", "v1", "StorageClass", "storageclasses", false);
  public static final ResourceKind VOLUME_ATTACHMENT =
      new ResourceKind("storage.k8s.io", "v1", "VolumeAttachment", "volumeattachments", false);
  public static final ResourceKind CSI_NODE =
      new ResourceKind("storage.k8s.io", "v1", "CSINode", "csinodes", false);
  public static final ResourceKind VOLUME_SNAPSHOT =
      snapshot("VolumeSnapshot", "volumesnapshots", true);
  public static final ResourceKind VOLUME_SNAPSHOT_CONTENT =
      snapshot("VolumeSnapshotContent", "volumesnapshotcontents", false);
  public static final ResourceKind VOLUME_SNAPSHOT_CLASS =
      snapshot("VolumeSnapshotClass", "volumesnapshotclasses", false);
  public static final ResourceKind VOLUME_GROUP_SNAPSHOT =
      new ResourceKind(
          "groupsnapshot.storage.k8s.io",
          "v1",
          "VolumeGroupSnapshot",
          "volumegroupsnapshots",
          true);
  public static final ResourceKind VOLUME_GROUP_SNAPSHOT_CLASS =
      new ResourceKind(
          "groupsnapshot.storage.k8s.io",
          "v1",
          "VolumeGroupSnapshotClass",
          "volumegroupsnapshotclasses",
          false);
  public static final ResourceKind CONTROLLER_REVISION =
      new ResourceKind("apps", "v1", "ControllerRevision", "controllerrevisions", true);
  public static final ResourceKind NETWORK_ATTACHMENT =
      new ResourceKind(
          "k8s.cni.cncf.io",
          "v1",
          "NetworkAttachmentDefinition",
          "network-attachment-definitions",
          true);
  public static final ResourceKind INSTANCETYPE =
      sized("VirtualMachineInstancetype", "virtualmachineinstancetypes", true);
  public static final ResourceKind CLUSTER_INSTANCETYPE =
      sized("VirtualMachineClusterInstancetype", "virtualmachineclusterinstancetypes", false);
  public static final ResourceKind PREFERENCE =
      sized("VirtualMachinePreference", "virtualmachinepreferences", true);
  public static final ResourceKind CLUSTER_PREFERENCE =
      sized("VirtualMachineClusterPreference", "virtualmachineclusterpreferences", false);

  public static final ResourceKind PRIORITY_CLASS =
      new ResourceKind("scheduling.k8s.io", "v1", "PriorityClass", "priorityclasses", false);

  /** Not synced, because the available devices differ between sites. */
  public static final ResourceKind RESOURCE_CLAIM =
      new ResourceKind("resource.k8s.io", "v1", "ResourceClaim", "resourceclaims", true);

  public static final ResourceKind RESOURCE_CLAIM_TEMPLATE =
      new ResourceKind(
          "resource.k8s.io", "v1", "ResourceClaimTemplate", "resourceclaimtemplates", true);

  /** Kinds that a VM may refer to besides its disks. The VM needs them on each site. */
  public static final List<ResourceKind> CONFIGURATION =
      List.of(
          SECRET,
          CONFIG_MAP,
          SERVICE_ACCOUNT,
          NETWORK_ATTACHMENT,
          INSTANCETYPE,
          CLUSTER_INSTANCETYPE,
          PREFERENCE,
          CLUSTER_PREFERENCE,
          CONTROLLER_REVISION,
          PRIORITY_CLASS);

  public static final ResourceKind INGRESS =
      new ResourceKind("networking.k8s.io", "v1", "Ingress", "ingresses", true);
  public static final ResourceKind ROUTE =
      new ResourceKind("route.openshift.io", "v1", "Route", "routes", true);
  public static final ResourceKind HTTP_ROUTE =
      new ResourceKind("gateway.networking.k8s.io", "v1", "HTTPRoute", "httproutes", true);
  public static final ResourceKind MULTI_NETWORK_POLICY =
      new ResourceKind(
          "k8s.cni.cncf.io", "v1beta1", "MultiNetworkPolicy", "multi-networkpolicies", true);
  public static final ResourceKind USER_DEFINED_NETWORK =
      new ResourceKind("k8s.ovn.org", "v1", "UserDefinedNetwork", "userdefinednetworks", true);
  public static final ResourceKind ENDPOINT_SLICE =
      new ResourceKind("discovery.k8s.io", "v1", "EndpointSlice", "endpointslices", true);
  public static final ResourceKind KUBE_OVN_SUBNET =
      new ResourceKind("kubeovn.io", "v1", "Subnet", "subnets", false);
  public static final ResourceKind DNS_ENDPOINT =
      new ResourceKind("externaldns.k8s.io", "v1alpha1", "DNSEndpoint", "dnsendpoints", true);

  /** Kinds that are synced only for groups that ask for them. */
  public static final List<ResourceKind> NETWORKING =
      List.of(
          USER_DEFINED_NETWORK,
          NETWORK_POLICY,
          MULTI_NETWORK_POLICY,
          SERVICE,
          INGRESS,
          ROUTE,
          HTTP_ROUTE);

  public static final ResourceKind LEASE =
      new ResourceKind("coordination.k8s.io", "v1", "Lease", "leases", true);
  public static final ResourceKind ADMISSION_POLICY =
      new ResourceKind(
          "admissionregistration.k8s.io",
          "v1",
          "ValidatingAdmissionPolicy",
          "validatingadmissionpolicies",
          false);
  public static final ResourceKind ADMISSION_POLICY_BINDING =
      new ResourceKind(
          "admissionregistration.k8s.io",
          "v1",
          "ValidatingAdmissionPolicyBinding",
          "validatingadmissionpolicybindings",
          false);
  public static final ResourceKind CUSTOM_RESOURCE_DEFINITION =
      new ResourceKind(
          "apiextensions.k8s.io",
          "v1",
          "CustomResourceDefinition",
          "customresourcedefinitions",
          false);

  private final String group;
  private final String version;
  private final String kind;
  private final String plural;
  private final boolean namespaced;

  /** Precomputed, because each access to a fact needs it. */
  private final String qualified;

  /**
   * Describes a kind.
   *
   * @param group empty for the core group
   */
  public ResourceKind(
      String group, String version, String kind, String plural, boolean namespaced) {
    this.group = group;
    this.version = version;
    this.kind = kind;
    this.plural = plural;
    this.namespaced = namespaced;
    this.qualified = group.isEmpty() ? kind : kind + "." + group;
  }

  /** The same kind in another API version. */
  public ResourceKind at(String otherVersion) {
    return new ResourceKind(group, otherVersion, kind, plural, namespaced);
  }

  /** Empty for the core group. */
  public String group() {
    return group;
  }

  public String version() {
    return version;
  }

  public String kind() {
    return kind;
  }

  public String plural() {
    return plural;
  }

  public boolean namespaced() {
    return namespaced;
  }

  /** {@code <kind>.<group>}, or the kind alone for the core group, as in the keys of facts. */
  public String qualified() {
    return qualified;
  }

  /** Whether objects of this kind are synced, and are neither VMs nor disks. */
  public boolean isConfiguration() {
    return CONFIGURATION.contains(this) || NETWORKING.contains(this);
  }

  public String apiVersion() {
    return group.isEmpty() ? version : group + "/" + version;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof ResourceKind that
            && qualified.equals(that.qualified)
            && version.equals(that.version)
            && plural.equals(that.plural));
  }

  @Override
  public int hashCode() {
    return qualified.hashCode();
  }

  @Override
  public String toString() {
    return qualified;
  }

  private static ResourceKind ours(String kind, String plural) {
    return new ResourceKind(ApiGroups.CANONICAL, ApiGroups.VERSION, kind, plural, true);
  }

  private static ResourceKind drbd(String kind, String plural) {
    return new ResourceKind(ApiGroups.DRBD, ApiGroups.VERSION, kind, plural, true);
  }

  private static ResourceKind sized(String kind, String plural, boolean namespaced) {
    return new ResourceKind("instancetype.kubevirt.io", "v1beta1", kind, plural, namespaced);
  }

  private static ResourceKind snapshot(String kind, String plural, boolean namespaced) {
    return new ResourceKind("snapshot.storage.k8s.io", "v1", kind, plural, namespaced);
  }

  private static ResourceKind core(String kind, String plural, boolean namespaced) {
    return new ResourceKind("", "v1", kind, plural, namespaced);
  }
}
