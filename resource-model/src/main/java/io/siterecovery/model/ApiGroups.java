package io.siterecovery.model;

/** API groups, and the names of Site Recovery's labels, annotations and finalizers. */
public final class ApiGroups {

  public static final String CANONICAL = "siterecovery.trilio.io";
  public static final String ALIAS = "dr.linstor.io";

  /** The DRBD Operator's group, and that of the aliases of its storage model. */
  public static final String DRBD = "drbd.io";

  public static final String VERSION = "v1alpha1";

  /** Prefix of all our annotations and labels. */
  public static final String PREFIX = CANONICAL + "/";

  /** Label of a namespace {@code dr-<d>}; its value is the deployment's name. */
  public static final String DEPLOYMENT_LABEL = PREFIX + "deployment";

  /**
   * Label of such a namespace: {@code pooled} or {@code dedicated} instances run the deployment.
   */
  public static final String ISOLATION_LABEL = PREFIX + "isolation";

  /** On such a namespace: {@code <range>[,<range>…]} of addresses its API servers may have. */
  public static final String ALLOWED_CIDRS = PREFIX + "allowed-cidrs";

  /**
   * On such a namespace: {@code true} if one of the deployment's clusters may be the one that the
   * platform itself runs on.
   */
  public static final String PLATFORM_SITE = PREFIX + "platform-site";

  /**
   * On such a namespace: {@code false} if the deployment may not use the platform's LINSTOR
   * controller, which is the default of {@code spec.linstor}.
   */
  public static final String PLATFORM_LINSTOR = PREFIX + "platform-linstor";

  /** On such a namespace: the deployment's limits as JSON. */
  public static final String LIMITS = PREFIX + "limits";

  /** On a ProtectionZone: keeps it until all resources of the deployment are removed. */
  public static final String DEPLOYMENT_FINALIZER = PREFIX + "deployment";

  /** On a ProtectionZone: the reason why planned failovers and new groups are refused. */
  public static final String CORDONED = PREFIX + "cordoned";

  /** The fencing token {@code <deployment>/<group>/<epoch>/<term>} on each VM of a group. */
  public static final String CLAIM = PREFIX + "claim";

  /** On a Failover in {@code dr-<d>}: {@code <cluster>/<namespace>/<name>} of the request. */
  public static final String ORIGIN = PREFIX + "origin";

  /** On a Failover in {@code dr-<d>}: uid of the request it was made from. */
  public static final String ORIGIN_UID = PREFIX + "origin-uid";

  /** On a Failover that we created from a request: creation time of the request, by its cluster. */
  public static final String ORDERED_AT = PREFIX + "ordered-at";

  /**
   * On a Failover: the user who created it. Clients write it; {@link OrdererPolicy} refuses a false
   * name.
   */
  public static final String ORDERED_BY = PREFIX + "ordered-by";

  /** Taint that the node agent sets on a Node after a restart, until DRBD is ready. */
  public static final String NODE_NOT_READY = PREFIX + "not-ready";

  /**
   * Set by users on a Node: DRBD resources that its node agent need not wait for, separated by
   * commas. Its boot ID, or {@code *}, also releases that boot from the {@link StartGuard}.
   */
  public static final String DRBD_RELEASE = PREFIX + "drbd-release";

  /** On a Node: the DRBD resources that are Primary there, or were and keep its start-up taint. */
  public static final String DRBD_PRIMARIES = PREFIX + "drbd-primaries";

  /** On a Node: the PVCs whose disks are Primary there and at the other site, or {@code *}. */
  public static final String DRBD_DUAL_PRIMARY = PREFIX + "drbd-dual-primary";

  /** On a copy, or an object made from an alias: uid of the original. */
  public static final String COPY_OF = PREFIX + "copy-of";

  /** On an object that we created from another one: its own uid, which a clone cannot have. */
  public static final String SEAL = PREFIX + "seal";

  /** On a VM or its configuration: digests of both sites' objects when they last agreed. */
  public static final String LAST_SYNC = PREFIX + "last-sync";

  /** On the copy of a ProtectionGroup: id of the physical cluster that has the original. */
  public static final String COPIED_FROM = PREFIX + "copied-from";

  /** On a namespace {@code dr-<d>}: the deployment's {@link ReplacedSites} as JSON. */
  public static final String REPLACED_SITES = PREFIX + "replaced-sites";

  /** Set to true by users on a resource at the standby site to let its source overwrite it. */
  public static final String ADOPT = PREFIX + "adopt";

  /** On the copy of a ProtectionGroup or VM: digest of what was copied last. */
  public static final String COPIED_SPEC = PREFIX + "copied-spec";

  /** On the copy of a ProtectionGroup: the labels of the original, as {@code key=value,...}. */
  public static final String COPIED_LABELS = PREFIX + "copied-labels";

  /**
   * On an original that was changed through its copy: {@code <before>/<after>}, digests of a
   * ProtectionGroup's spec, or of a VM what its copy was made from.
   */
  public static final String CARRIED_SPEC = PREFIX + "carried-spec";

  /**
   * On {@code dr-<d>}: the DRBD protocol, C or A, that the deployment's disks are expected to use.
   */
  public static final String PROTOCOL = PREFIX + "protocol";

  /** On the copy of a VM: a merge patch with what its site has changed in it. */
  public static final String SITE_CHANGES = PREFIX + "site-changes";

  /** On a PersistentVolume that we set to Retain: its former reclaim policy. */
  public static final String RECLAIM_POLICY = PREFIX + "reclaim-policy";

  /** On an object made by us from an alias object: uid of the alias. */
  public static final String ALIAS_OF = PREFIX + "alias-of";

  /** On a VM that we stopped: its former run strategy, restored at the next start. */
  public static final String RUN_STRATEGY = PREFIX + "run-strategy";

  /**
   * On a VM that is off: {@code on} if it starts with its group, {@code off} if its owner switched
   * it off ({@code vmPower: Owner}), {@code finished} if it was to run once and has.
   */
  public static final String POWER = PREFIX + "power";

  /** On a VM: how often its power state was reset to the group's desiredState, and when last. */
  public static final String SWITCHED_BACK = PREFIX + "switched-back";

  /**
   * On a VM that runs in another cluster since a live migration: the name of the
   * VirtualMachineInstanceMigration.
   */
  public static final String MIGRATED_BY = PREFIX + "migrated-by";

  /**
   * On an original VM: the revisions of its instance type and preference that were pinned when it
   * was updated from its copy, separated by commas.
   */
  public static final String PINNED_REVISIONS = PREFIX + "pinned-revisions";

  /**
   * On a Failover: its uid when it was accepted. An object restored from a backup keeps this
   * annotation, but has a new uid and no status.
   */
  public static final String TAKEN_ON = PREFIX + "taken-on";

  /**
   * Set to true by users on a network, ConfigMap or other configuration that intentionally differs
   * between sites. It is not synced in either direction.
   */
  public static final String SITE_SPECIFIC = PREFIX + "site-specific";

  /** On everything that a test failover made: uid of the TestFailover. */
  public static final String TEST_LABEL = PREFIX + "test-failover";

  /** On a DRBDVolume: the VM whose disk it is. */
  public static final String PROTECTED_VM = PREFIX + "protected-vm";

  /** On a scheduled test or snapshot: the scheduled time. */
  public static final String SCHEDULED_FOR = PREFIX + "scheduled-for";

  /** On an object that a RecoveryRun created: uid of the run. */
  public static final String RUN_UID = PREFIX + "run-uid";

  /**
   * On an object that a RecoveryRun created: uid of the RecoveryDecision that last confirmed the
   * run.
   */
  public static final String CONFIRMATION_UID = PREFIX + "confirmation-uid";

  /**
   * Set by users on a CronJob or Secret: the {@code <deployment>/<plan>} that may use it as a hook,
   * separated by commas.
   */
  public static final String HOOK_FOR = PREFIX + "hook-for";

  /** Label of a hook's pod, for network policies: {@code job}, {@code http} or {@code probe}. */
  public static final String HOOK_LABEL = PREFIX + "hook";

  /**
   * On a namespace {@code dr-<d>}: {@code <range>[,<range>…]} of addresses that http hooks may
   * call.
   */
  public static final String HOOK_CIDRS = PREFIX + "hook-cidrs";

  /** On such a namespace: the container image of http and probe hooks. */
  public static final String HOOK_IMAGE = PREFIX + "hook-image";

  /** On such a namespace: the {@link DnsSuffixes}, separated by commas. */
  public static final String DNS_SUFFIXES = PREFIX + "dns-suffixes";

  /**
   * On such a namespace: {@code <IP address>[:<port>]} of the DNS server that is asked whether a
   * name has switched.
   */
  public static final String DNS_RESOLVER = PREFIX + "dns-resolver";

  /** On such a namespace: the {@code --txt-owner-id} of external-dns. See {@link DnsRegistry}. */
  public static final String DNS_TXT_OWNER_ID = PREFIX + "dns-txt-owner-id";

  /** On such a namespace: the {@code --txt-prefix} of external-dns. */
  public static final String DNS_TXT_PREFIX = PREFIX + "dns-txt-prefix";

  /**
   * On such a namespace: {@code true} if the deployment's listed namespaces may be created at the
   * standby site.
   */
  public static final String CREATE_NAMESPACES = PREFIX + "create-namespaces";

  /**
   * On such a namespace: the keys of the labels that are copied with a namespace, separated by
   * commas.
   */
  public static final String NAMESPACE_LABELS = PREFIX + "namespace-labels";

  /**
   * On a copy, or on its pod template: the keys of the annotations that its source lacks, separated
   * by commas.
   */
  public static final String ADDED_ANNOTATIONS = PREFIX + "added-annotations";

  /** Set by users on a VM that is intentionally in no group: the reason. */
  public static final String UNPROTECTED_BECAUSE = PREFIX + "unprotected-because";

  /** Label of the copies in a plan's test: the namespace of the original. */
  public static final String TEST_SOURCE = PREFIX + "test-source";

  /** Label that users set to {@code true} on a VM that a RecoveryRun may stop to make room. */
  public static final String SUSPENDABLE = PREFIX + "suspendable";

  /** On a ProtectionGroup: {@code capacity} or {@code all} obstacles refuse no failover. */
  public static final String IGNORE_OBSTACLES = PREFIX + "ignore-obstacles";

  /** On a VM that a RecoveryRun has stopped: {@code <deployment>/<plan>/<former run strategy>}. */
  public static final String SUSPENDED = PREFIX + "suspended";

  /**
   * Begins the names of the groups of {@code pgctl deployment verify}. Such a name is used once, so
   * nothing is remembered about the group after it is deleted.
   */
  public static final String VERIFY_PREFIX = "site-recovery-verify-";

  public static final String FINALIZER = PREFIX + "protected";

  /** Name of the ConfigMap that lists, per namespace, the VMs that may not start there. */
  public static final String FENCE = "site-recovery-fence";

  private ApiGroups() {}
}
