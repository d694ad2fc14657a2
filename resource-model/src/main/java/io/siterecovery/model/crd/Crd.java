package io.siterecovery.model.crd;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.siterecovery.model.DrbdReplicationPolicySpec;
import io.siterecovery.model.DrbdReplicationPolicyStatus;
import io.siterecovery.model.DrbdVolumeSpec;
import io.siterecovery.model.DrbdVolumeStatus;
import io.siterecovery.model.FailoverSpec;
import io.siterecovery.model.FailoverStatus;
import io.siterecovery.model.GroupOwnershipSpec;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionRequestSpec;
import io.siterecovery.model.ProtectionRequestStatus;
import io.siterecovery.model.ProtectionZoneSpec;
import io.siterecovery.model.ProtectionZoneStatus;
import io.siterecovery.model.RecoveryDecisionSpec;
import io.siterecovery.model.RecoveryDecisionStatus;
import io.siterecovery.model.RecoveryPlanSpec;
import io.siterecovery.model.RecoveryPlanStatus;
import io.siterecovery.model.RecoveryRunSpec;
import io.siterecovery.model.RecoveryRunStatus;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.TestFailoverSpec;
import io.siterecovery.model.TestFailoverStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A CustomResourceDefinition of Site Recovery; {@link #ALL} lists those to install.
 *
 * <p>The aliases have different plurals. With equal plurals, {@code kubectl get protectiongroup}
 * would find the alias, whose API group comes first in the alphabet.
 *
 * @param status absent if the resource has no status
 * @param alsoServed versions that show the same object, besides the one of {@code kind}
 */
public record Crd(
    String fileName,
    ResourceKind kind,
    String singular,
    List<String> shortNames,
    String description,
    Class<?> spec,
    @Nullable Class<?> status,
    List<Column> columns,
    List<String> alsoServed) {

  public Crd(
      String fileName,
      ResourceKind kind,
      String singular,
      List<String> shortNames,
      String description,
      Class<?> spec,
      @Nullable Class<?> status,
      List<Column> columns) {
    this(fileName, kind, singular, shortNames, description, spec, status, columns, List.of());
  }

  public static final Crd PROTECTION_GROUP =
      new Crd(
          "protection-group-crd.yaml",
          ResourceKind.PROTECTION_GROUP,
          "protectiongroup",
          List.of("pg"),
          "ProtectionGroup is a set of virtual machines that are protected "
              + "and fail over between two sites together.",
          ProtectionGroupSpec.class,
          ProtectionGroupStatus.class,
          List.of(
              Column.text("State", ".status.state"),
              Column.number("VMs", ".status.vmCount"),
              Column.text("Replication", ".status.replication"),
              Column.text("Health", ".status.replicationHealth"),
              Column.text("Desired", ".spec.desiredState"),
              Column.text("Current", ".status.currentState"),
              Column.AGE,
              Column.text("Sync", ".status.syncState").wide(),
              Column.text("Active On", ".status.activeCluster").wide(),
              Column.text("Failover", ".status.conditions[?(@.type==\"ReadyForFailover\")].reason"),
              Column.since("Tested", ".status.lastTest.provenAt").wide()));

  public static final Crd FAILOVER =
      new Crd(
          "failover-crd.yaml",
          ResourceKind.FAILOVER,
          "failover",
          List.of("fo"),
          "Failover is a request to fail over a ProtectionGroup to another "
              + "cluster. A Failover runs once; create a new one for each "
              + "operation.",
          FailoverSpec.class,
          FailoverStatus.class,
          List.of(
              Column.text("Phase", ".status.phase"),
              Column.text("State", ".status.state"),
              Column.text("Status", ".status.status"),
              Column.AGE,
              Column.text("Group", ".spec.protectionGroup").wide(),
              Column.text("Target", ".spec.targetCluster").wide(),
              Column.text("Step", ".status.step").wide(),
              Column.text("Result", ".status.result"),
              Column.text("Ordered By", ".status.orderedBy").wide()));

  public static final Crd TEST_FAILOVER =
      new Crd(
          "test-failover-crd.yaml",
          ResourceKind.TEST_FAILOVER,
          "testfailover",
          List.of("tfo"),
          "TestFailover starts copies of a ProtectionGroup's VMs from "
              + "snapshots in a separate namespace, and reports whether they "
              + "work.",
          TestFailoverSpec.class,
          TestFailoverStatus.class,
          List.of(
              Column.text("Phase", ".status.phase"),
              Column.text("Group", ".spec.protectionGroupRef.name").wide(),
              Column.text("Namespace", ".spec.testNamespace").wide(),
              Column.text("Message", ".status.message").wide(),
              Column.text("Ordered By", ".status.orderedBy").wide()));

  public static final Crd GROUP_OWNERSHIP =
      new Crd(
          "group-ownership-crd.yaml",
          ResourceKind.GROUP_OWNERSHIP,
          "groupownership",
          List.of("own"),
          "GroupOwnership records the active site of a ProtectionGroup and "
              + "holds its failover lock. Managed by Site Recovery.",
          GroupOwnershipSpec.class,
          null,
          List.of(
              Column.text("At", ".spec.holder.at"),
              Column.text("Moving To", ".spec.holder.moving.to"),
              Column.number("Epoch", ".spec.epoch"),
              Column.text("Operation", ".spec.operationName"),
              Column.AGE));

  public static final Crd PROTECTION_ZONE =
      new Crd(
          "protection-zone-crd.yaml",
          ResourceKind.PROTECTION_ZONE,
          "protectionzone",
          List.of("pz"),
          "ProtectionZone defines the two clusters of a deployment and its " + "failover settings.",
          ProtectionZoneSpec.class,
          ProtectionZoneStatus.class,
          List.of(
              Column.text("Primary", ".spec.primary.name"),
              Column.text("DR", ".spec.dr.name"),
              Column.text("Phase", ".status.phase"),
              Column.AGE,
              Column.text("Storage", ".spec.storageModel").wide(),
              Column.text("On Failure", ".spec.failureResponse").wide(),
              Column.text("Sites", ".status.verdicts")));

  public static final Crd PROTECTION_GROUP_ALIAS =
      PROTECTION_GROUP.alias(
          "protection-group-alias-crd.yaml",
          ResourceKind.ALIAS_PROTECTION_GROUP,
          "drlinstorprotectiongroup",
          "drpg");

  public static final Crd FAILOVER_ALIAS =
      FAILOVER.alias(
          "failover-alias-crd.yaml", ResourceKind.ALIAS_FAILOVER, "drlinstorfailover", "drfo");

  public static final Crd PROTECTION_REQUEST =
      new Crd(
          "protection-request-crd.yaml",
          ResourceKind.PROTECTION_REQUEST,
          "protectionrequest",
          List.of("pr", "protect"),
          "ProtectionRequest replicates the disks of one VM with the DRBD "
              + "Operator. Deleting it returns the VM to unreplicated disks.",
          ProtectionRequestSpec.class,
          ProtectionRequestStatus.class,
          List.of(
              Column.text("Phase", ".status.phase"),
              Column.AGE,
              Column.text("VM", ".spec.vmName").wide(),
              Column.text("Namespace", ".spec.vmNamespace").wide(),
              Column.text("Message", ".status.message").wide()));

  public static final Crd DRBD_REPLICATION_POLICY =
      new Crd(
          "drbd-replication-policy-crd.yaml",
          ResourceKind.DRBD_REPLICATION_POLICY,
          "drbdreplicationpolicy",
          List.of("drp"),
          "DRBDReplicationPolicy configures how the DRBD Operator "
              + "replicates disks between the clusters of a deployment.",
          DrbdReplicationPolicySpec.class,
          DrbdReplicationPolicyStatus.class,
          List.of(
              Column.text("Protocol", ".spec.drbdProtocol"),
              Column.text("Primary", ".spec.primaryCluster.name"),
              Column.text("DR", ".spec.drCluster.name"),
              Column.text("State", ".status.state"),
              Column.AGE,
              Column.text("Message", ".status.conditions[0].message").wide()),
          List.of("v1"));

  public static final Crd DRBD_VOLUME =
      new Crd(
          "drbd-volume-crd.yaml",
          ResourceKind.DRBD_VOLUME,
          "drbdvolume",
          List.of("dv"),
          "DRBDVolume is one disk replicated by the DRBD Operator. Site "
              + "Recovery manages the spec, and the DRBD Operator reports the "
              + "status.",
          DrbdVolumeSpec.class,
          DrbdVolumeStatus.class,
          List.of(
              Column.text("Phase", ".status.phase"),
              Column.text("Role", ".spec.role"),
              Column.text("Disk", ".status.diskState"),
              Column.text("Connection", ".status.connection"),
              Column.number("Out Of Sync", ".status.outOfSyncBytes"),
              Column.AGE,
              Column.text("Resource", ".status.drbdResource").wide(),
              Column.text("Claim", ".status.frontendPVC").wide(),
              Column.text("Message", ".status.message").wide()));

  public static final Crd PROTECTION_REQUEST_ALIAS =
      PROTECTION_REQUEST.alias(
          "protection-request-alias-crd.yaml",
          ResourceKind.ALIAS_PROTECTION_REQUEST,
          "drbdioprotectionrequest",
          "drbdpr");

  public static final Crd DRBD_REPLICATION_POLICY_ALIAS =
      DRBD_REPLICATION_POLICY.alias(
          "drbd-replication-policy-alias-crd.yaml",
          ResourceKind.ALIAS_DRBD_REPLICATION_POLICY,
          "drbdioreplicationpolicy",
          "drbddrp");

  public static final Crd RECOVERY_PLAN =
      new Crd(
          "recovery-plan-crd.yaml",
          ResourceKind.RECOVERY_PLAN,
          "recoveryplan",
          List.of("rplan"),
          "RecoveryPlan defines the order in which the ProtectionGroups of a service are recovered.",
          RecoveryPlanSpec.class,
          RecoveryPlanStatus.class,
          List.of(
              Column.text("Ready", ".status.conditions[?(@.type==\"Ready\")].status"),
              Column.number("Groups", ".status.groupCount"),
              Column.number("RTO", ".spec.rtoSeconds"),
              Column.number("P95", ".status.forecast.p95Seconds"),
              Column.since("Tested", ".status.lastTestedAt"),
              Column.AGE,
              Column.text("Message", ".status.conditions[?(@.type==\"Ready\")].message").wide()));

  public static final Crd RECOVERY_RUN =
      new Crd(
          "recovery-run-crd.yaml",
          ResourceKind.RECOVERY_RUN,
          "recoveryrun",
          List.of("rrun"),
          "RecoveryRun carries out a RecoveryPlan once.",
          RecoveryRunSpec.class,
          RecoveryRunStatus.class,
          List.of(
              Column.text("Plan", ".spec.plan"),
              Column.text("Type", ".spec.type"),
              Column.text("Target", ".spec.targetCluster"),
              Column.text("Phase", ".status.phase"),
              Column.text("Result", ".status.result"),
              Column.number("RTO", ".status.rtoSeconds"),
              Column.AGE,
              Column.text("Requested By", ".status.requestedBy").wide(),
              Column.text("Message", ".status.message").wide()));

  public static final Crd RECOVERY_DECISION =
      new Crd(
          "recovery-decision-crd.yaml",
          ResourceKind.RECOVERY_DECISION,
          "recoverydecision",
          List.of("rdec"),
          "RecoveryDecision is a user's answer to a RecoveryRun that is waiting.",
          RecoveryDecisionSpec.class,
          RecoveryDecisionStatus.class,
          List.of(
              Column.text("Run", ".spec.run"),
              Column.text("Step", ".spec.step"),
              Column.text("Action", ".spec.action"),
              Column.text("State", ".status.state"),
              Column.AGE,
              Column.text("Message", ".status.message").wide()));

  public static final List<Crd> ALL =
      List.of(
          PROTECTION_GROUP,
          FAILOVER,
          TEST_FAILOVER,
          GROUP_OWNERSHIP,
          PROTECTION_ZONE,
          PROTECTION_REQUEST,
          DRBD_REPLICATION_POLICY,
          DRBD_VOLUME,
          PROTECTION_GROUP_ALIAS,
          FAILOVER_ALIAS,
          PROTECTION_REQUEST_ALIAS,
          DRBD_REPLICATION_POLICY_ALIAS,
          RECOVERY_PLAN,
          RECOVERY_RUN,
          RECOVERY_DECISION);

  private static final YAMLMapper YAML =
      YAMLMapper.builder(
              YAMLFactory.builder()
                  .enable(YAMLGenerator.Feature.MINIMIZE_QUOTES)
                  .enable(YAMLGenerator.Feature.ALWAYS_QUOTE_NUMBERS_AS_STRINGS)
                  .disable(YAMLGenerator.Feature.SPLIT_LINES)
                  .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER)
                  .build())
          .build();

  /**
   * A printer column of {@code kubectl get}.
   *
   * @param type an OpenAPI type
   * @param priority 0: always printed; 1: with {@code -o wide}
   */
  public record Column(String name, String type, String path, int priority) {

    static final Column AGE = new Column("Age", "date", ".metadata.creationTimestamp", 0);

    static Column text(String name, String path) {
      return new Column(name, "string", path, 0);
    }

    static Column number(String name, String path) {
      return new Column(name, "integer", path, 0);
    }

    /** Shows how long ago it was. */
    static Column since(String name, String path) {
      return new Column(name, "date", path, 0);
    }

    Column wide() {
      return new Column(name, type, path, 1);
    }
  }

  /** The same schema under another group, plural and short name. */
  private Crd alias(String file, ResourceKind other, String singular, String shortName) {
    return new Crd(
        file,
        other,
        singular,
        List.of(shortName),
        "Alias of " + kind.qualified() + ".",
        spec,
        status,
        columns);
  }

  /** The definition as JSON, ready for the API server. */
  public ObjectNode toJson() {
    ObjectNode crd = JsonNodeFactory.instance.objectNode();
    crd.put("apiVersion", ResourceKind.CUSTOM_RESOURCE_DEFINITION.apiVersion());
    crd.put("kind", ResourceKind.CUSTOM_RESOURCE_DEFINITION.kind());
    crd.putObject("metadata").put("name", kind.plural() + "." + kind.group());
    ObjectNode crdSpec = crd.putObject("spec");
    crdSpec.put("group", kind.group());
    crdSpec.put("scope", kind.namespaced() ? "Namespaced" : "Cluster");
    ObjectNode names = crdSpec.putObject("names");
    names.put("kind", kind.kind()).put("listKind", kind.kind() + "List");
    names.put("plural", kind.plural()).put("singular", singular);
    ArrayNode shorts = names.putArray("shortNames");
    shortNames.forEach(shorts::add);
    ArrayNode versions = crdSpec.putArray("versions");
    versions.add(version(kind.version()).put("storage", true));
    alsoServed.forEach(name -> versions.add(version(name).put("storage", false)));
    return crd;
  }

  private ObjectNode version(String name) {
    ObjectNode version = JsonNodeFactory.instance.objectNode();
    version.put("name", name).put("served", true);
    if (status != null) {
      version.putObject("subresources").putObject("status");
    }
    ArrayNode printed = version.putArray("additionalPrinterColumns");
    for (Column column : columns) {
      ObjectNode out = printed.addObject().put("name", column.name());
      out.put("type", column.type()).put("jsonPath", column.path());
      if (column.priority() > 0) {
        out.put("priority", column.priority());
      }
    }
    version.putObject("schema").set("openAPIV3Schema", rootSchema());
    return version;
  }

  public String toYaml() {
    try {
      return "# Generated from the records of resource-model.\n"
          + YAML.writeValueAsString(toJson());
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot write " + fileName, e);
    }
  }

  private ObjectNode rootSchema() {
    ObjectNode root = JsonNodeFactory.instance.objectNode();
    root.put("description", description).put("type", "object");
    root.putArray("required").add("spec");
    ObjectNode properties = root.putObject("properties");
    properties.putObject("apiVersion").put("type", "string");
    properties.putObject("kind").put("type", "string");
    ObjectNode metadata = properties.putObject("metadata").put("type", "object");
    metadata
        .putObject("properties")
        .putObject("name")
        .put("type", "string")
        .put("maxLength", namesOthers() ? Names.OWN_NAME_LENGTH : Names.SUBDOMAIN_LENGTH);
    properties.set("spec", described("Desired state.", spec));
    if (status != null) {
      properties.set("status", described("Most recently observed state.", status));
    }
    return root;
  }

  private static ObjectNode described(String description, Class<?> part) {
    ObjectNode schema = JsonNodeFactory.instance.objectNode().put("description", description);
    return schema.setAll(SchemaReader.objectSchema(part));
  }

  /** Whether other objects contain the name in theirs: {@code <cluster>.<namespace>.<name>}. */
  private boolean namesOthers() {
    return spec == ProtectionGroupSpec.class || spec == ProtectionZoneSpec.class;
  }
}
