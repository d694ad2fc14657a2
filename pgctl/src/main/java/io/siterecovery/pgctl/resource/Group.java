package io.siterecovery.pgctl.resource;

import static io.siterecovery.pgctl.resource.LenientRecords.orEmpty;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.Availability;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ConditionType;
import io.siterecovery.model.DataLossText;
import io.siterecovery.model.Finding;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionGroupStatus.DataAtRisk;
import io.siterecovery.model.ProtectionGroupStatus.MemberStatus;
import io.siterecovery.model.ProtectionGroupStatus.PlanStage;
import io.siterecovery.model.ProtectionGroupStatus.VolumeStatus;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.UnprotectedVm;
import io.siterecovery.pgctl.cluster.ServerClock;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A ProtectionGroup as observed on one cluster.
 *
 * @param cluster the cluster it was read from
 */
public record Group(
    String cluster, TypedObject<ProtectionGroupSpec, ProtectionGroupStatus> object) {

  public static final String READY = ConditionType.READY_FOR_FAILOVER.type();
  public static final String SYNCED = ConditionType.SYNCED.type();
  public static final String INVALID = ConditionType.VALIDATION_FAILED.type();
  public static final String OWNED = ConditionType.OWNED.type();
  public static final String EMERGENCY = ConditionType.READY_FOR_EMERGENCY.type();

  public static final String STANDBY_LOSS = ConditionType.TOLERATES_STANDBY_LOSS.type();
  public static final String SPLIT_BRAIN = ConditionType.SPLIT_BRAIN_SUSPECTED.type();

  /** The condition type of a group that was stopped intentionally. */
  public static final String STOPPED = "Stopped";

  public static final String REBUILT = "ReplicasRebuilt";

  /** DRBD disk states from which a failover can start a VM. */
  private static final Set<String> USABLE_DISKS = Set.of("UpToDate", "Consistent");

  private static final int DEFAULT_PRIORITY = 3;

  /**
   * The status of one VM in the group.
   *
   * @param disks the state of each PVC's disk on this cluster
   */
  public record Vm(String name, String state, @Nullable String reason, Map<String, String> disks) {

    /** Stopped intentionally. A VM that should be running would have a reason. */
    boolean isSwitchedOff() {
      return state.equals("Stopped") && reason == null;
    }

    public boolean isNotRecovered() {
      return state.equals("LeftBehind");
    }

    /** For example "disk data is Inconsistent". */
    List<String> unusableDisks() {
      return disks.entrySet().stream()
          .filter(disk -> !USABLE_DISKS.contains(disk.getValue()))
          .map(disk -> "disk " + disk.getKey() + " is " + disk.getValue())
          .toList();
    }
  }

  public Group(String cluster, JsonNode resource) {
    this(
        cluster,
        new TypedObject<>(resource, ProtectionGroupSpec.class, ProtectionGroupStatus.class));
  }

  public JsonNode resource() {
    return object.json();
  }

  public ProtectionGroupSpec spec() {
    return object.spec();
  }

  public ProtectionGroupStatus status() {
    return object.status();
  }

  public String namespace() {
    return object.namespace();
  }

  public String name() {
    return object.name();
  }

  public Instant created() {
    return Timestamps.read(
        resource().at("/metadata/creationTimestamp").asText("1970-01-01T00:00:00Z"));
  }

  /** {@code <namespace>/<name>}, the form used in messages. */
  public String id() {
    return namespace() + "/" + name();
  }

  public GroupName groupName() {
    return new GroupName(namespace(), name());
  }

  /** The command-line arguments that select this group. */
  public String argument() {
    return name() + " -n " + namespace();
  }

  public long epoch() {
    return Objects.requireNonNullElse(status().ownershipEpoch(), 0L);
  }

  /** The active site; null if there is none. */
  public @Nullable String activeSite() {
    return status().activeCluster();
  }

  /** True if this cluster is the active site, even if the deployment has another name for it. */
  public boolean isActiveHere() {
    return cluster.equals(activeSite()) || running() > 0;
  }

  public int priority() {
    return Objects.requireNonNullElse(spec().priority(), DEFAULT_PRIORITY);
  }

  public Optional<PlanStage> planStage() {
    return Optional.ofNullable(status().planStage());
  }

  public boolean shouldRun() {
    return !"stopped".equals(spec().desiredState());
  }

  /** Whether a VM that its owner has powered off stays off. */
  public boolean ownersControlPower() {
    return "Owner".equals(spec().vmPower());
  }

  /** The names of its VMs. */
  public List<String> names() {
    return spec().virtualMachines().stream().map(ProtectionGroupSpec.Member::name).toList();
  }

  public List<Vm> members() {
    return orEmpty(status().virtualMachines()).stream()
        .map(vm -> new Vm(vm.name(), vm.state(), vm.reason(), disks(vm)))
        .toList();
  }

  private static Map<String, String> disks(MemberStatus vm) {
    Map<String, String> disks = new TreeMap<>();
    for (VolumeStatus volume : orEmpty(vm.volumes())) {
      disks.put(volume.pvc(), Objects.requireNonNullElse(volume.localDisk(), "Unknown"));
    }
    return disks;
  }

  /** VMs that an earlier failover skipped. They are fenced at both sites. */
  public List<Vm> notRecovered() {
    return members().stream().filter(Vm::isNotRecovered).toList();
  }

  /** VMs that this cluster is trying to run, without success so far. */
  public List<Vm> notRunning() {
    if (!isActiveHere() || !shouldRun()) {
      return List.of();
    }
    return members().stream()
        .filter(vm -> !Set.of("Running", "Missing").contains(vm.state()))
        .filter(vm -> !vm.isSwitchedOff() && !vm.isNotRecovered())
        .toList();
  }

  /** Whether this cluster has the VM and its data. Only a dry run checks everything. */
  public boolean canStartHere(Vm vm) {
    return vm.disks().isEmpty() ? !is(INVALID) : vm.unusableDisks().isEmpty();
  }

  public int size() {
    return spec().virtualMachines().size();
  }

  public long running() {
    return members().stream().filter(vm -> vm.state().equals("Running")).count();
  }

  /** The VMs that run and can write; empty if that is not known of all. */
  public Optional<Long> available() {
    List<Availability> states =
        orEmpty(status().virtualMachines()).stream()
            .flatMap(vm -> Stream.ofNullable(vm.availability()))
            .toList();
    if (states.isEmpty()) {
      return Optional.of(running()).filter(_ -> isActiveHere());
    }
    return states.contains(Availability.UNKNOWN)
        ? Optional.empty()
        : Optional.of((long) Collections.frequency(states, Availability.RUNNING));
  }

  public List<Finding> findings() {
    return orEmpty(status().findings());
  }

  /** The value of a status field, or a dash. */
  public String statusValue(Function<ProtectionGroupStatus, @Nullable String> field) {
    return Objects.requireNonNullElse(field.apply(status()), "-");
  }

  public boolean isReplicationHealthy() {
    return "Healthy".equals(status().replicationHealth());
  }

  /** The data that would be lost if the active site failed now, worded as in Site Manager. */
  public String dataAtRisk() {
    JsonNode risk = resource().at("/status/dataAtRisk");
    return DataLossText.atRisk(
        risk.isObject() ? ResourceJson.read("status.dataAtRisk", risk, DataAtRisk.class) : null,
        ServerClock.LATEST.now());
  }

  public Optional<Condition> condition(String type) {
    return orEmpty(status().conditions()).stream()
        .filter(condition -> condition.type().equals(type))
        .findFirst();
  }

  public boolean is(String type) {
    return condition(type).filter(condition -> condition.status().equals("True")).isPresent();
  }

  public boolean isFalse(String type) {
    return condition(type).filter(condition -> condition.status().equals("False")).isPresent();
  }

  /** The reason of a condition, or a dash. */
  public String reason(String type) {
    return condition(type).map(Condition::reason).orElse("-");
  }

  /** The first line of a condition's message. */
  public String message(String type) {
    return condition(type)
        .map(Condition::message)
        .flatMap(message -> message.lines().findFirst())
        .orElse("no status yet");
  }

  /** True after a Failover has fenced the source and before it has transferred ownership. */
  public boolean isInFailover() {
    return reason(OWNED).equals("Moving");
  }

  /** True if it has no active site, during a Failover or after one that could not roll back. */
  public boolean isBetweenSites() {
    return isInFailover() || reason(OWNED).equals("LeftBetween");
  }

  /** The reason that blocks a planned failover, or {@code Ready}. */
  public String readiness() {
    return activeSite() == null && is(INVALID) ? INVALID : reason(READY);
  }

  public boolean isReady() {
    return readiness().equals("Ready");
  }

  public boolean isResyncing() {
    return is("Reprotecting");
  }

  /** True if connected replicas differ, and a user must choose the copy to keep. */
  public boolean replicasDiffer() {
    return reason("Reprotecting").equals("ReplicasDiffer");
  }

  public boolean hasDiverged() {
    return is(SPLIT_BRAIN) && reason(SPLIT_BRAIN).equals("Diverged");
  }

  /** True if an emergency failover is known to need no confirmation. */
  public boolean recoversUnattended() {
    return reason(EMERGENCY).equals("Unattended") && notRecovered().isEmpty();
  }

  /** Why the first of these VMs that is not protected is not; empty if the status lists none. */
  public Optional<String> whyUnprotected(List<String> vms) {
    return Objects.requireNonNullElse(status().unprotected(), List.<UnprotectedVm>of()).stream()
        .filter(vm -> vms.contains(vm.name()))
        .map(UnprotectedVm::message)
        .findFirst();
  }

  /** A PVC that the standby site lacks is often only the result of a sync that is stuck. */
  public String whyInvalid() {
    return message(INVALID)
        + (reason(SYNCED).equals("NotCopied") ? ". Not synced to " + message(SYNCED) : "");
  }

  /** What the sync reports that it cannot do, or has not done yet. */
  public Optional<String> whyNotSynced() {
    return condition(SYNCED)
        .filter(_ -> !is(SYNCED))
        .map(Condition::message)
        .filter(message -> !message.isEmpty());
  }
}
