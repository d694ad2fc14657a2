package io.siterecovery.failover.core.group;

import static io.siterecovery.failover.core.Fixtures.GROUP;
import static io.siterecovery.failover.core.Fixtures.NOW;
import static io.siterecovery.failover.core.Fixtures.SOURCE;
import static io.siterecovery.failover.core.Fixtures.TARGET;
import static io.siterecovery.failover.core.Fixtures.accepted;
import static io.siterecovery.failover.core.Fixtures.replication;
import static io.siterecovery.failover.core.Fixtures.sourceReport;
import static io.siterecovery.failover.core.Fixtures.targetReport;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.common.CdiAnnotations;
import io.siterecovery.events.cluster.FenceFact;
import io.siterecovery.events.cluster.LauncherPodFact;
import io.siterecovery.events.cluster.ObjectMeta;
import io.siterecovery.events.cluster.PersistentVolumeClaimFact;
import io.siterecovery.events.cluster.PersistentVolumeFact;
import io.siterecovery.events.cluster.StorageClassFact;
import io.siterecovery.events.cluster.VirtualMachineDefinition;
import io.siterecovery.events.cluster.VirtualMachineFact;
import io.siterecovery.events.cluster.VirtualMachineInstanceFact;
import io.siterecovery.events.cluster.VolumeAttachmentFact;
import io.siterecovery.events.drbd.Role;
import io.siterecovery.failover.core.Fixtures;
import io.siterecovery.failover.core.definition.SyncResult;
import io.siterecovery.failover.core.failover.FailoverStep;
import io.siterecovery.failover.core.fit.Demand;
import io.siterecovery.failover.core.fit.Nodes;
import io.siterecovery.failover.core.group.membership.SpecReconciliation;
import io.siterecovery.failover.core.group.model.DeploymentRestrictions;
import io.siterecovery.failover.core.group.model.DrbdTaints;
import io.siterecovery.failover.core.group.model.FailoverDurations;
import io.siterecovery.failover.core.group.model.GroupEffect;
import io.siterecovery.failover.core.group.model.GroupEffect.Fence;
import io.siterecovery.failover.core.group.model.GroupEffect.PatchVm;
import io.siterecovery.failover.core.group.model.GroupEffect.WriteStatus;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.GroupObservation.Copy;
import io.siterecovery.failover.core.group.model.GroupObservation.Definition;
import io.siterecovery.failover.core.group.model.GroupObservation.Operation;
import io.siterecovery.failover.core.group.model.GroupObservation.Site;
import io.siterecovery.failover.core.group.model.InvalidEdit;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.model.Member.Disk;
import io.siterecovery.failover.core.group.model.PowerSwitch;
import io.siterecovery.failover.core.group.model.SnapshotObservation;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.FencingToken;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.replication.NodeState;
import io.siterecovery.failover.core.replication.Replication;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.Condition;
import io.siterecovery.model.ProtectionGroupSpec;
import io.siterecovery.model.ProtectionGroupSpec.TestSchedule;
import io.siterecovery.model.ProtectionGroupSpecBuilder;
import io.siterecovery.model.ProtectionGroupSpecMemberBuilder;
import io.siterecovery.model.ProtectionGroupStatus;
import io.siterecovery.model.ProtectionGroupStatus.LastTest;
import io.siterecovery.model.ProtectionGroupStatusBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group of one VM on two sites, as GroupPolicy observes it. Each test changes the relevant
 * values.
 */
public abstract class GroupScene {

  static final ProtectionGroupStatus NO_STATUS = ProtectionGroupStatusBuilder.builder().build();
  static final Ownership AT_SOURCE =
      Ownership.unclaimed().takenBy("us").ownedBy(SOURCE).withMemberNames(Set.of("vm"));
  static final Ownership CLOSED =
      AT_SOURCE.close(SOURCE, TARGET, accepted().lock(), accepted().historyEntry());
  static final Ownership AT_TARGET = CLOSED.grant(TARGET);

  final World source = new World(SOURCE);
  final World target = new World(TARGET);
  Optional<Ownership> ownership = Optional.of(AT_SOURCE);
  Optional<Operation> operation = Optional.empty();
  String desired = "running";
  @Nullable String shutdown;
  @Nullable Boolean stopOnJoin;
  String placementCount = "2";
  String driver = "linstor.csi.linbit.com";
  @Nullable String vmPower;
  @Nullable TestSchedule schedule;
  List<LastTest> tests = List.of();
  ProtectionGroupSpec.@Nullable SnapshotSchedule snapshotSchedule;
  SnapshotObservation snapshots = SnapshotObservation.NONE;
  Duration createdAgo = Duration.ZERO;
  boolean paused;
  Optional<ClusterId> writtenAt = Optional.of(SOURCE);
  Optional<ProtectionGroupStatus> onlyStatus = Optional.empty();
  SyncResult definitions = SyncResult.NONE;
  DrbdTaints taints = DrbdTaints.NONE;
  DeploymentRestrictions standing = DeploymentRestrictions.NONE;
  protected Replication replication = replication(sourceReport(), targetReport());

  protected void settled() {
    source.up().marked(AT_SOURCE);
    target.marked(AT_SOURCE).fenced(AT_SOURCE).copied = true;
  }

  void writesAt(ClusterId site) {
    replication =
        replication(
            Stream.of(sourceReport(), targetReport())
                .map(r ->
                    r.cluster().equals(site)
                        ? Fixtures.with(r, s -> Fixtures.role(s, Role.PRIMARY))
                        : r)
                .toArray(Replication.NodeReport[]::new));
  }

  void moving(FailoverStep step) {
    ownership = Optional.of(CLOSED);
    operation = Optional.of(new Operation("uid-1", step));
  }

  static boolean on(GroupEffect effect, ClusterId cluster) {
    return switch (effect) {
      case PatchVm p -> p.cluster().equals(cluster);
      case Fence f -> f.cluster().equals(cluster);
      default -> false;
    };
  }

  <T extends GroupEffect> T only(Class<T> type) {
    List<GroupEffect> actions = actions();
    assertThat(actions).singleElement().isInstanceOf(type);
    return type.cast(actions.getFirst());
  }

  GroupDecision decision() {
    return GroupPolicy.decide(observe());
  }

  List<GroupEffect> actions() {
    return decision().actions();
  }

  List<WriteStatus> statuses() {
    return decision().statuses();
  }

  static Condition condition(WriteStatus write, String type) {
    return Objects.requireNonNull(write.status().conditions()).stream()
        .filter(c -> c.type().equals(type))
        .findFirst()
        .orElseThrow();
  }

  protected GroupObservation observe() {
    ProtectionGroupSpec spec = spec(desired);
    return new GroupObservation(
            NOW,
            "prod",
            "us",
            GROUP,
            true,
            Optional.of(new Definition(writtenAt, definition(), spec, "", Map.of(), onlyStatus)),
            ownership.map(o -> new ObservedOwnership("o", "1", o)),
            operation,
            List.of(source.site(spec, false), target.site(spec(target.copyDesires), true)),
            replication.withNodes(nodeStates()),
            taints,
            definitions,
            FailoverDurations.NONE,
            standing,
            tests)
        .withSnapshots(snapshots);
  }

  private Map<String, NodeState> nodeStates() {
    Map<String, NodeState> states = new HashMap<>(replication.nodes());
    source.nodes.byName().forEach((name, node) -> states.put(name, NodeState.of(node)));
    target.nodes.byName().forEach((name, node) -> states.put(name, NodeState.of(node)));
    return states;
  }

  private ObjectMeta definition() {
    return new ObjectMeta("pg", "5", 1, NOW.minus(createdAgo), null, Map.of());
  }

  ProtectionGroupSpec spec(String desiredState) {
    return ProtectionGroupSpecBuilder.builder(
            ProtectionGroupSpecBuilder.builder()
                .virtualMachines(
                    List.of(
                        ProtectionGroupSpecMemberBuilder.builder()
                            .name("vm")
                            .stopOnJoin(stopOnJoin)
                            .build()))
                .desiredState(desiredState)
                .paused(paused)
                .vmPower(vmPower)
                .testSchedule(schedule)
                .shutdown(shutdown)
                .build())
        .snapshots(snapshotSchedule)
        .build();
  }

  private static ObjectMeta going() {
    return new ObjectMeta("pvc", "5", 1, NOW, NOW, Map.of());
  }

  static ObjectMeta meta(String uid, Map<String, String> annotations) {
    return new ObjectMeta(uid, "5", 1, NOW, null, annotations);
  }

  /** A site whose VM is defined, halted and not running, unless a test changes it. */
  final class World {
    final ClusterId cluster;
    boolean known = true;
    boolean complete = true;
    boolean exists = true;
    boolean diskElsewhere;
    boolean mistyped;
    Optional<String> takenBy = Optional.empty();
    Optional<String> specFault = Optional.empty();
    boolean copied;
    boolean vmRuns;
    boolean agentAnswers;
    boolean instanceRuns;
    String attachedTo = "n1";
    Duration clockAhead = Duration.ZERO;
    boolean detached;
    Set<String> heldVms = Set.of();
    String copyDesires = "stopped";
    String claimPhase = "Bound";

    /** Whether its disk is a DataVolume. */
    boolean isImported;

    boolean claimGoes;
    List<String> terminatingBelow = List.of();
    @Nullable Boolean sharedFiles;
    @Nullable String stateOf;
    String volumePhase = "Bound";
    String volumeHandle = "pvc-1";
    @Nullable String consistencyGroup;
    String provisioner = "linstor.csi.linbit.com";
    String placementCount = "";
    @Nullable String printableStatus;
    @Nullable String runStrategy;
    @Nullable VirtualMachineDefinition vmDefinition;
    String host = "n1";
    List<LauncherPodFact> launchers = List.of();
    String recordedStrategy = "";
    String recordedPower = "";
    Nodes nodes = Nodes.UNKNOWN;
    final Map<String, String> groupAnnotations = new HashMap<>();
    String switchedBack = "";
    boolean startRequested;
    List<VirtualMachineFact.RevisionPin> pins = List.of();
    final Map<String, String> vmAnnotations = new HashMap<>();

    /** The live migration that took the VM to another cluster. */
    String migratedBy = "";

    @Nullable String lockedBy;

    /** The other members of the group. */
    List<Member> others = List.of();

    @Nullable List<String> addedClaims;
    String instancePhase = "Running";
    @Nullable String pausedBy;
    Instant instanceStarted = NOW;
    @Nullable Instant instanceDeleted;
    Optional<FencingToken> fencingToken = Optional.empty();
    Optional<FencingToken> fencedBy = Optional.empty();

    /** What leads to the VM's disk here, and which of that the fence lists with the VM. */
    Set<String> diskEntries = Set.of();

    Set<String> fencedDisks = Set.of();
    Optional<Boolean> fenceHolds = Optional.of(true);
    ProtectionGroupStatus status = NO_STATUS;

    World(ClusterId cluster) {
      this.cluster = cluster;
      this.copied = cluster.equals(SOURCE);
    }

    World up() {
      vmRuns = true;
      instanceRuns = true;
      return this;
    }

    /** The same site after a shutdown by the guest. */
    World ended() {
      up();
      instancePhase = "Succeeded";
      return this;
    }

    World down() {
      vmRuns = false;
      instanceRuns = false;
      return this;
    }

    World marked(Ownership by) {
      fencingToken = Optional.of(by.fencingToken("prod", GROUP));
      return this;
    }

    World fenced(Ownership by) {
      fencedBy = Optional.of(by.fencingToken("prod", GROUP));
      return this;
    }

    /** Applies the changes of a write to the VM's power state. */
    void apply(PatchVm write) {
      ObjectNode patch = JsonNodeFactory.instance.objectNode();
      PowerSwitch.write(patch, write.observed(), write.power());
      runStrategy = patch.at("/spec/runStrategy").asText(runStrategy);
      JsonNode annotations = patch.at("/metadata/annotations");
      recordedPower = annotations.path(ApiGroups.POWER).asText(recordedPower);
      recordedStrategy = annotations.path(ApiGroups.RUN_STRATEGY).asText(recordedStrategy);
    }

    Site site(ProtectionGroupSpec spec, boolean ours) {
      Map<String, String> annotations = new HashMap<>(groupAnnotations);
      if (ours) {
        annotations.put(ApiGroups.COPY_OF, "pg");
        annotations.put(ApiGroups.SEAL, cluster.name());
        annotations.put(ApiGroups.COPIED_SPEC, SpecReconciliation.digest(spec));
      }
      Optional<Copy> copy =
          copied
              ? Optional.of(new Copy(meta(cluster.name(), annotations), spec, status))
              : Optional.empty();
      return new Site(
          cluster,
          known,
          complete,
          copy.filter(_ -> specFault.isEmpty()),
          Stream.concat(
                  (mistyped ? List.of(member(), nobody()) : List.of(member())).stream(),
                  others.stream())
              .toList(),
          fencedBy.map(c -> new FenceFact(meta("cm", Map.of()), fenceOf(c))),
          fenceHolds,
          heldVms,
          Set.of(),
          Optional.empty(),
          specFault.flatMap(why -> copy.map(object -> new InvalidEdit(object, why))),
          nodes,
          clockAhead);
    }

    private Map<String, String> fenceOf(FencingToken token) {
      Map<String, String> entries = new HashMap<>(Map.of("vm", token.toString()));
      fencedDisks.forEach(entry -> entries.put(entry, token.toString()));
      return entries;
    }

    /** A member whose name no VM has. */
    private Member nobody() {
      return new Member(
          "vn", Optional.empty(), Optional.empty(), List.of(), List.of(), Optional.empty());
    }

    private Member member() {
      Map<String, String> annotations = new HashMap<>(vmAnnotations);
      fencingToken.ifPresent(c -> annotations.put(ApiGroups.CLAIM, c.toString()));
      if (!recordedStrategy.isEmpty()) {
        annotations.put(ApiGroups.RUN_STRATEGY, recordedStrategy);
      }
      if (!switchedBack.isEmpty()) {
        annotations.put(ApiGroups.SWITCHED_BACK, switchedBack);
      }
      if (!migratedBy.isEmpty()) {
        annotations.put(ApiGroups.MIGRATED_BY, migratedBy);
      }
      if (!recordedPower.isEmpty()) {
        annotations.put(ApiGroups.POWER, recordedPower);
      }
      VirtualMachineFact vm =
          new VirtualMachineFact(
              meta("vm", annotations),
              runStrategy == null ? vmRuns : null,
              runStrategy,
              List.of("vm-disk"),
              List.of(),
              printableStatus,
              vmDefinition,
              null,
              lockedBy,
              startRequested,
              pins);
      return new Member(
          "vm",
          exists ? Optional.of(vm) : Optional.empty(),
          instanceRuns
              ? Optional.of(
                  new VirtualMachineInstanceFact(
                      new ObjectMeta("vmi", "5", 1, instanceStarted, instanceDeleted, Map.of()),
                      instancePhase,
                      host,
                      true,
                      null,
                      null,
                      addedClaims,
                      agentAnswers,
                      null,
                      null,
                      null,
                      pausedBy))
              : Optional.empty(),
          launchers,
          exists || instanceDeleted != null ? List.of(disk()) : List.of(),
          takenBy,
          Optional.ofNullable(vmDefinition)
              .filter(_ -> exists)
              .map(needs -> Demand.of(GROUP.namespace(), "vm", needs, Map.of(), List.of())),
          Set.of(),
          List.of(),
          diskEntries);
    }

    private Disk disk() {
      return new Disk(
          "vm-disk",
          Optional.of(
              new PersistentVolumeClaimFact(
                  claimGoes
                      ? going()
                      : meta(
                          "pvc",
                          isImported ? Map.of(CdiAnnotations.CONTENT_TYPE, "kubevirt") : Map.of()),
                  "linstor",
                  "pvc-1",
                  claimPhase,
                  null,
                  stateOf,
                  sharedFiles,
                  consistencyGroup)),
          Optional.of(
              new PersistentVolumeFact(
                  meta("pv", Map.of()),
                  driver,
                  volumeHandle,
                  GROUP.namespace(),
                  "vm-disk",
                  volumePhase,
                  null)),
          Optional.of(
              new StorageClassFact(
                  meta("sc", Map.of()),
                  provisioner,
                  Map.of(
                      "linstor.csi.linbit.com/PlacementCount",
                      placementCount.isEmpty() ? GroupScene.this.placementCount : placementCount,
                      "replicasOnDifferent",
                      "site"))),
          instanceRuns && !detached
              ? Map.of(
                  "attachment",
                  new VolumeAttachmentFact(
                      attachedTo.equals("n1") ? meta("va", Map.of()) : going(),
                      "pvc-1",
                      attachedTo,
                      true))
              : Map.of(),
          Optional.empty(),
          diskElsewhere,
          terminatingBelow);
    }
  }
}
