package io.siterecovery.failover.definitions;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.adapter.FencePolicies;
import io.siterecovery.failover.adapter.NetworkUsers;
import io.siterecovery.failover.adapter.NewCopies;
import io.siterecovery.failover.adapter.ObjectUsers;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.definition.DefinitionPair;
import io.siterecovery.failover.core.definition.DefinitionPair.ObjectRef;
import io.siterecovery.failover.core.definition.DefinitionPair.Stamp;
import io.siterecovery.failover.core.definition.DefinitionPolicy;
import io.siterecovery.failover.core.definition.DefinitionPolicy.Step;
import io.siterecovery.failover.core.definition.SyncProblem;
import io.siterecovery.failover.core.definition.SyncRetry;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.deletion.Workloads.Used;
import io.siterecovery.failover.core.group.model.GroupObservation;
import io.siterecovery.failover.core.group.model.Member;
import io.siterecovery.failover.core.group.network.KeptAddresses;
import io.siterecovery.failover.core.network.ObjectSummary;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.ObservedOwnership;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.FenceEntries;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.platform.KubernetesApi;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One sync pass over a group: reads the resources that may have changed, and writes their copies.
 */
final class SyncPass {

  private static final Logger LOG = LoggerFactory.getLogger(SyncPass.class);

  /** Maximum number of a group's resources that are synced concurrently. */
  static final int MAX_CONCURRENT = 16;

  private final DeploymentServices services;
  private final TenantRuntime runtime;
  private final TenantView view;
  private final DefinitionWrites writes;
  private final GroupId group;
  private final GroupObservation observed;
  private final SyncCache memory;
  private final SyncAnnotations marks;
  private final Ownership decidedOn;
  private final KeptAddresses addresses;
  private final Map<String, Future<Boolean>> fenced = new HashMap<>();
  private @Nullable Future<Boolean> ownershipUnchanged;

  SyncPass(
      DeploymentServices services,
      DefinitionWrites writes,
      GroupId group,
      GroupObservation observed,
      SyncCache memory) {
    this.services = services;
    this.runtime = services.runtime();
    this.view = services.view();
    this.writes = writes;
    this.group = group;
    this.observed = observed;
    this.memory = memory;
    this.marks = new SyncAnnotations(services, memory);
    this.addresses = new KeptAddresses(observed, memory.direction.from());
    this.decidedOn = observed.ownership().map(ObservedOwnership::ownership).orElseThrow();
  }

  /** Compares the pairs of a phase. Returns whether the next phase may follow. */
  boolean sync(List<DefinitionPair> phase) {
    List<DefinitionPair> open = new ArrayList<>();
    for (DefinitionPair pair : memory.open(phase, runtime.now())) {
      if (DefinitionPairs.awaitsVolume(view, memory.direction, pair)) {
        memory.markMissing(pair);
      } else {
        open.add(pair);
      }
    }
    for (int i = 0; i < open.size(); i += MAX_CONCURRENT) {
      if (runtime.isClosed()) {
        return false;
      }
      List<Future<?>> running = new ArrayList<>();
      for (DefinitionPair pair : open.subList(i, Math.min(i + MAX_CONCURRENT, open.size()))) {
        running.add(sync(pair));
      }
      await(Future.join(running));
    }
    return true;
  }

  /**
   * If the view has no copy, it is created without a prior read. If it turns out to exist, both
   * objects are read and compared.
   */
  private Future<Void> sync(DefinitionPair pair) {
    boolean unobserved =
        pair.there().isAbsent()
            && memory.accepted(pair).isEmpty()
            && !pair.id().kind().isConfiguration();
    Future<Void> inspected = sync(pair, unobserved ? nothing() : found(pair));
    return (unobserved ? inspected.recover(why -> syncExisting(pair, why)) : inspected)
        .recover(failure -> refused(pair, failure));
  }

  private Future<Void> syncExisting(DefinitionPair pair, Throwable why) {
    return why instanceof KubernetesFailure apiError && apiError.reason() == Reason.ALREADY_EXISTS
        ? sync(pair, found(pair))
        : Future.failedFuture(why);
  }

  private Future<Void> sync(DefinitionPair pair, Future<Optional<JsonNode>> found) {
    return Future.join(read(memory.direction.from(), pair.id()), found)
        .compose(both ->
            decide(
                pair, both.<Optional<JsonNode>>resultAt(0), both.<Optional<JsonNode>>resultAt(1)));
  }

  /** After a failover, the recovered site's watch may lag, so its cache is bypassed. */
  private Future<Optional<JsonNode>> found(DefinitionPair pair) {
    return pair.id().kind().isConfiguration() && memory.mayHaveUnsyncedEdit(pair.id())
        ? writes.read(memory.direction.to(), pair.id(), "")
        : read(memory.direction.to(), pair.id());
  }

  private Future<Optional<JsonNode>> read(ClusterId cluster, ObjectRef id) {
    return writes.read(cluster, id, view.resourceVersion(cluster.name(), id));
  }

  private Future<Void> decide(
      DefinitionPair pair, Optional<JsonNode> source, Optional<JsonNode> found) {
    DefinitionPolicy policy =
        new DefinitionPolicy(
            memory.direction,
            decidedOn.fencingToken(services.tenant().name(), group),
            memory.repairsDrift,
            CopyAdaptation.of(pair, memory.direction, observed, services.tenant()),
            addresses.adaptation(pair.id()),
            memory.standbyEdits(
                pair.id(), found.map(object -> stamp(pair, object)).orElse(Stamp.ABSENT)));
    return execute(
        policy.step(
            pair,
            source,
            found,
            accepted(pair, found),
            new StandbyObjects(view, services.views(), observed, memory, pair.vm())),
        pair,
        policy,
        source,
        found);
  }

  private static Stamp stamp(DefinitionPair pair, JsonNode object) {
    ResourceKind kind = pair.id().kind();
    return DefinitionPairs.stamp(kind, object, DefinitionCopy.digest(kind, object));
  }

  private Future<Void> execute(
      Step step,
      DefinitionPair pair,
      DefinitionPolicy policy,
      Optional<JsonNode> source,
      Optional<JsonNode> found) {
    return switch (step) {
      // A VM's last-sync record is part of each write, so a failover causes no extra writes.
      case Step.Nothing() when pair.id().kind().isConfiguration() ->
          record(pair, source, found).compose(_ -> recordFinding(pair, Optional.empty()));
      case Step.Nothing() -> recordFinding(pair, Optional.empty());
      case Step.Superseded() -> Future.succeededFuture();
      case Step.SyncIfUnused(var repair) ->
          ifUnused(pair, found.get(), () -> execute(repair, pair, policy, source, found));
      case Step.Report(var problem) -> recordFinding(pair, Optional.of(problem));
      case Step.Defer(var problem) -> {
        memory.defer(pair, problem);
        yield Future.succeededFuture();
      }
      case Step.Create(var copy) ->
          ifFenced(
              pair,
              () ->
                  write(
                          isOwnershipUnchanged(),
                          pair,
                          "created",
                          List.of(),
                          () -> writes.create(memory.direction.to(), pair.id(), copy))
                      .compose(made -> compareResponse(pair, policy, source, made)));
      case Step.Update repair when memory.isReverted(pair, runtime.now()) -> {
        memory.postpone(
            pair,
            policy.changedBack(pair.id(), source.get(), found.get(), repair),
            SyncRetry.Cause.REVERTED,
            runtime.now());
        yield Future.succeededFuture();
      }
      case Step.Update(var patch, var differences, var late) ->
          write(
                  late ? isOwnershipUnchanged() : Future.succeededFuture(true),
                  pair,
                  "updated",
                  differences,
                  () -> writes.change(memory.direction.to(), pair.id(), patch))
              .compose(made -> compareResponse(pair, policy, source, made));
      case Step.Recreate(_, var differences) ->
          ifUnused(
              pair,
              found.get(),
              () -> delete(pair, found.get(), DeletionReason.COPY_REPLACED, differences));
      case Step.Discard _ ->
          ifUnused(
              pair,
              found.get(),
              () -> delete(pair, found.get(), DeletionReason.DISK_REPLACED, List.of()));
      case Step.Retain(var patch) -> changeSource(pair, "source set to Retain", patch);
      case Step.Renew(var patch) -> changeSource(pair, "source's certificate renewed", patch);
    };
  }

  private Future<Void> changeSource(DefinitionPair pair, String done, ObjectNode patch) {
    return write(
            isOwnershipUnchanged(),
            pair,
            done,
            List.of(),
            () -> writes.change(memory.direction.from(), pair.id(), patch))
        .mapEmpty();
  }

  /**
   * The digest that counts as in sync. If another tool reverts an object that is not our copy, it
   * is not overwritten again.
   */
  private Optional<String> accepted(DefinitionPair pair, Optional<JsonNode> found) {
    boolean copy =
        found
            .filter(object -> object.path("metadata").path("annotations").has(ApiGroups.COPY_OF))
            .isPresent();
    Optional<String> setBack = copy ? Optional.empty() : memory.revertedDigest(pair);
    return setBack.or(() -> memory.modified(pair));
  }

  /** Compares the response to a write with the source, which saves a read. */
  private Future<Void> compareResponse(
      DefinitionPair pair,
      DefinitionPolicy policy,
      Optional<JsonNode> source,
      Optional<JsonNode> made) {
    Optional<String> digest = memory.accepted(pair);
    if (made.isPresent() && digest.isPresent()) {
      Stamp there = DefinitionPairs.stamp(pair.id().kind(), made.get(), digest.get());
      switch (policy.step(pair, source, made, digest)) {
        case Step.Nothing() -> memory.recordExactWrite(pair, there);
        case Step.Report(var problem) -> memory.recordResult(pair, there, Optional.of(problem));
        case Step.Superseded _,
            Step.Defer _,
            Step.Create _,
            Step.Update _,
            Step.SyncIfUnused _,
            Step.Recreate _,
            Step.Discard _,
            Step.Renew _,
            Step.Retain _ -> {}
      }
    }
    // A webhook may have mutated the object, which must not count as a user's edit.
    return record(pair, source, made);
  }

  private Future<Void> record(
      DefinitionPair pair, Optional<JsonNode> source, Optional<JsonNode> found) {
    return source.isPresent() && found.isPresent()
        ? marks.record(pair.id(), source.get(), found.get())
        : Future.succeededFuture();
  }

  /**
   * A site can open a disk only through the PV and the PVC that are created here. So neither is
   * created until nothing there could use them.
   */
  private Future<Void> ifFenced(DefinitionPair pair, Supplier<Future<Void>> create) {
    ResourceKind kind = pair.id().kind();
    ClusterId to = memory.direction.to();
    Set<String> entries =
        observed
            .site(to)
            .flatMap(site -> site.member(pair.vm()))
            .map(Member::diskEntries)
            .orElse(Set.of());
    if (entries.isEmpty()
        || !(kind.equals(ResourceKind.PERSISTENT_VOLUME)
            || kind.equals(ResourceKind.PERSISTENT_VOLUME_CLAIM))) {
      return create.get();
    }
    KubernetesApi site = services.ports().cluster(to.name());
    Future<Boolean> isFenced =
        fenced.computeIfAbsent(
            pair.vm(), _ -> FencePolicies.enforces(site, group.namespace(), entries));
    Set<String> claims =
        kind.equals(ResourceKind.PERSISTENT_VOLUME)
            ? Set.of()
            : Set.of(FenceEntries.ofClaim(pair.id().name()));
    return NewCopies.obstacle(isFenced, site, group.namespace(), claims)
        .compose(obstacle -> {
          if (obstacle.isEmpty()) {
            return create.get();
          }
          // A fence takes effect within moments, whereas only a user can remove a pod.
          boolean needsUser = isFenced.result();
          memory.postpone(
              pair,
              new SyncProblem.Missing(
                  pair.id(), "is not synced until " + obstacle.get(), needsUser),
              SyncRetry.Cause.TRANSIENT,
              runtime.now());
          return Future.succeededFuture();
        });
  }

  /** Writes unless a running workload outside the group uses the object. */
  private Future<Void> ifUnused(DefinitionPair pair, JsonNode found, Supplier<Future<Void>> write) {
    ObjectRef id = pair.id();
    return isInUse(id, found)
        .compose(used -> {
          if (!used) {
            return write.get();
          }
          memory.postpone(
              pair,
              new SyncProblem.InUse(id, memory.direction),
              SyncRetry.Cause.TRANSIENT,
              runtime.now());
          return Future.succeededFuture();
        });
  }

  /**
   * A Service or policy that groups at both sites need follows its original, so drift in its copy
   * is always corrected.
   */
  private Future<Boolean> isInUse(ObjectRef id, JsonNode found) {
    ClusterId site = memory.direction.to();
    if (ResourceKind.NETWORKING.contains(id.kind())) {
      return ObjectSummary.isCopy(found)
          ? Future.succeededFuture(false)
          : new NetworkUsers(services.ports(), view, site, id.namespace()).isInUse(id, found);
    }
    Set<String> members =
        observed.sites().getFirst().members().stream()
            .map(Member::name)
            .collect(Collectors.toSet());
    return new ObjectUsers(services.ports().cluster(site.name()), group.namespace(), members)
        .isInUseNow(new Used(id.kind(), id.namespace(), id.name()));
  }

  /** Writes an object. The result is empty if the ownership has changed since the decision. */
  private Future<Optional<JsonNode>> write(
      Future<Boolean> holds,
      DefinitionPair pair,
      String done,
      List<String> differences,
      Supplier<Future<JsonNode>> call) {
    return holds
        .compose(held -> held ? call.get().map(Optional::of) : nothing())
        .onSuccess(response ->
            response.ifPresent(made -> {
              log(pair, done, differences);
              memory.recordWrite(
                  pair, DefinitionCopy.digest(pair.id().kind(), made), runtime.now());
            }));
  }

  private static Future<Optional<JsonNode>> nothing() {
    return Future.succeededFuture(Optional.empty());
  }

  /** Deletes a copy. It is recreated once the watch reports the deletion. */
  private Future<Void> delete(
      DefinitionPair pair, JsonNode found, DeletionReason reason, List<String> differences) {
    return isOwnershipUnchanged()
        .compose(held ->
            held
                ? writes
                    .delete(memory.direction.to(), pair.id(), found, reason)
                    .onSuccess(_ -> {
                      log(pair, "deleted", differences);
                      memory.markMissing(pair);
                    })
                : Future.succeededFuture());
  }

  /**
   * Whether the ownership is unchanged since the decision. This is a linearizable read, because the
   * view may lag.
   */
  private Future<Boolean> isOwnershipUnchanged() {
    Future<Boolean> asked = ownershipUnchanged;
    if (asked == null) {
      asked =
          services
              .ownerships()
              .read(group)
              .map(now ->
                  now.map(ObservedOwnership::ownership).filter(decidedOn::equals).isPresent());
      ownershipUnchanged = asked;
    }
    return asked;
  }

  private Future<Void> recordFinding(DefinitionPair pair, Optional<SyncProblem> problem) {
    memory.recordFinding(pair, problem);
    return Future.succeededFuture();
  }

  /** Reports a rejected write. It is retried later, because its cause may be fixed. */
  private Future<Void> refused(DefinitionPair pair, Throwable failure) {
    if (!(failure instanceof KubernetesFailure apiError)) {
      return Future.failedFuture(failure);
    }
    return switch (apiError.reason()) {
      case FORBIDDEN, INVALID, NOT_FOUND, OTHER -> {
        memory.recordRejection(pair, apiError, runtime.now());
        yield Future.succeededFuture();
      }
      case ALREADY_EXISTS, CONFLICT, UNREACHABLE, EXPIRED, WRONG_CLUSTER ->
          Future.failedFuture(failure);
    };
  }

  private void log(DefinitionPair pair, String done, List<String> differences) {
    LOG.atInfo()
        .addKeyValue("tenant", services.tenant().name())
        .addKeyValue("group", group)
        .addKeyValue("object", pair.id().toString())
        .addKeyValue("to", memory.direction.to().name())
        .addKeyValue("what", done)
        .addKeyValue("differences", differences)
        .log("resource synced");
  }
}
