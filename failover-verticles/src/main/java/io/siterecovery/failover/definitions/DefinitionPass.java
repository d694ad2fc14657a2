package io.siterecovery.failover.definitions;

import static io.vertx.core.Future.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.siterecovery.failover.adapter.ObjectUsers;
import io.siterecovery.failover.capability.DeploymentServices;
import io.siterecovery.failover.core.definition.DefinitionPair;
import io.siterecovery.failover.core.definition.DefinitionPair.Named;
import io.siterecovery.failover.core.definition.DefinitionPair.Stamp;
import io.siterecovery.failover.core.definition.DefinitionPolicy;
import io.siterecovery.failover.core.definition.DefinitionPolicy.Step;
import io.siterecovery.failover.core.definition.Finding;
import io.siterecovery.failover.core.deletion.DeletionReason;
import io.siterecovery.failover.core.deletion.Workloads.Used;
import io.siterecovery.failover.core.group.GroupObservation;
import io.siterecovery.failover.core.group.Member;
import io.siterecovery.failover.core.ownership.ClusterId;
import io.siterecovery.failover.core.ownership.GroupId;
import io.siterecovery.failover.core.ownership.Ownership;
import io.siterecovery.failover.core.ownership.OwnershipSeen;
import io.siterecovery.failover.runtime.TenantRuntime;
import io.siterecovery.failover.view.facts.TenantView;
import io.siterecovery.model.ApiGroups;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.model.definition.DefinitionCopy;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the objects of a group that may have changed, and writes their copies. */
final class DefinitionPass {

    private static final Logger LOG = LoggerFactory.getLogger(DefinitionPass.class);

    /** Definitions of one group that are read and written at a time. */
    static final int AT_ONCE = 16;

    private final DeploymentServices services;
    private final TenantRuntime runtime;
    private final TenantView view;
    private final DefinitionWrites writes;
    private final GroupId group;
    private final GroupObservation seen;
    private final DefinitionMemory memory;
    private final CopyMarks marks;
    private final Ownership decidedOn;
    private @Nullable Future<Boolean> stillHeld;

    DefinitionPass(
            DeploymentServices services,
            DefinitionWrites writes,
            GroupId group,
            GroupObservation seen,
            DefinitionMemory memory) {
        this.services = services;
        this.runtime = services.runtime();
        this.view = services.view();
        this.writes = writes;
        this.group = group;
        this.seen = seen;
        this.memory = memory;
        this.marks = new CopyMarks(services, memory);
        this.decidedOn = seen.ownership().map(OwnershipSeen::ownership).orElseThrow();
    }

    /** Compares the pairs of a phase. Returns whether the next phase may follow. */
    boolean look(List<DefinitionPair> phase) {
        List<DefinitionPair> open = new ArrayList<>();
        for (DefinitionPair pair : memory.open(phase, runtime.now())) {
            if (DefinitionPairs.awaitsVolume(view, memory.way, pair)) {
                memory.isMissing(pair);
            } else {
                open.add(pair);
            }
        }
        for (int i = 0; i < open.size(); i += AT_ONCE) {
            if (runtime.isClosed()) {
                return false;
            }
            List<Future<?>> running = new ArrayList<>();
            for (DefinitionPair pair : open.subList(i, Math.min(i + AT_ONCE, open.size()))) {
                running.add(look(pair));
            }
            await(Future.join(running));
        }
        return true;
    }

    /**
     * If no fact reports the copy, it is created without a read. If it exists after all, both
     * objects are read and compared.
     */
    private Future<Void> look(DefinitionPair pair) {
        boolean unseen =
                pair.there().isAbsent()
                        && memory.accepted(pair).isEmpty()
                        && !ResourceKind.CONFIGURATION.contains(pair.id().kind());
        Future<Void> looked = look(pair, unseen ? nothing() : found(pair));
        return (unseen ? looked.recover(why -> lookAtFound(pair, why)) : looked)
                .recover(failure -> refused(pair, failure));
    }

    private Future<Void> lookAtFound(DefinitionPair pair, Throwable why) {
        return why instanceof KubernetesFailure said && said.reason() == Reason.ALREADY_EXISTS
                ? look(pair, found(pair))
                : Future.failedFuture(why);
    }

    private Future<Void> look(DefinitionPair pair, Future<Optional<JsonNode>> found) {
        return Future.join(read(memory.way.from(), pair.id()), found)
                .compose(
                        both ->
                                take(
                                        pair,
                                        both.<Optional<JsonNode>>resultAt(0),
                                        both.<Optional<JsonNode>>resultAt(1)));
    }

    /** After a failover the watch of a site that returned may lag, so its cache is not trusted. */
    private Future<Optional<JsonNode>> found(DefinitionPair pair) {
        return ResourceKind.CONFIGURATION.contains(pair.id().kind())
                        && memory.mayHaveUnsyncedEdit(pair.id())
                ? writes.read(memory.way.to(), pair.id(), "")
                : read(memory.way.to(), pair.id());
    }

    private Future<Optional<JsonNode>> read(ClusterId cluster, Named id) {
        return writes.read(cluster, id, view.resourceVersion(cluster.name(), id));
    }

    private Future<Void> take(
            DefinitionPair pair, Optional<JsonNode> source, Optional<JsonNode> found) {
        DefinitionPolicy policy =
                new DefinitionPolicy(
                        memory.way,
                        decidedOn.claim(services.tenant().name(), group),
                        memory.mend,
                        CopyAdaptation.of(pair, memory.way, seen, services.tenant()),
                        memory.standbyEdits(
                                pair.id(),
                                found.map(object -> stamp(pair, object)).orElse(Stamp.ABSENT)));
        return carryOut(
                policy.step(pair, source, found, accepted(pair, found)),
                pair,
                policy,
                source,
                found);
    }

    private static Stamp stamp(DefinitionPair pair, JsonNode object) {
        ResourceKind kind = pair.id().kind();
        return DefinitionPairs.stamp(kind, object, DefinitionCopy.digest(kind, object));
    }

    private Future<Void> carryOut(
            Step step,
            DefinitionPair pair,
            DefinitionPolicy policy,
            Optional<JsonNode> source,
            Optional<JsonNode> found) {
        return switch (step) {
            // A VM gets its record with each write, so that a failover causes no further ones.
            case Step.Nothing() when ResourceKind.CONFIGURATION.contains(pair.id().kind()) ->
                    record(pair, source, found).compose(_ -> looked(pair, Optional.empty()));
            case Step.Nothing() -> looked(pair, Optional.empty());
            case Step.SyncIfUnused(var mend) ->
                    ifUnused(pair, () -> carryOut(mend, pair, policy, source, found));
            case Step.Tell(var finding) -> looked(pair, Optional.of(finding));
            case Step.Create(var copy) ->
                    write(
                                    holds(),
                                    pair,
                                    "copied",
                                    List.of(),
                                    () -> writes.create(memory.way.to(), pair.id(), copy))
                            .compose(made -> stands(pair, policy, source, made));
            case Step.Mend mend when memory.isChangedBack(pair, runtime.now()) -> {
                memory.leave(
                        pair,
                        policy.changedBack(pair.id(), source.get(), found.get(), mend),
                        runtime.now());
                yield Future.succeededFuture();
            }
            case Step.Mend(var patch, var differences, var late) ->
                    write(
                                    late ? holds() : Future.succeededFuture(true),
                                    pair,
                                    "mended",
                                    differences,
                                    () -> writes.change(memory.way.to(), pair.id(), patch))
                            .compose(made -> stands(pair, policy, source, made));
            case Step.Remake(_, var differences) ->
                    ifUnused(
                            pair,
                            () ->
                                    delete(
                                            pair,
                                            found.get(),
                                            DeletionReason.COPY_REPLACED,
                                            differences));
            case Step.Discard _ ->
                    ifUnused(
                            pair,
                            () ->
                                    delete(
                                            pair,
                                            found.get(),
                                            DeletionReason.DISK_REPLACED,
                                            List.of()));
            case Step.Retain(ObjectNode patch) ->
                    write(
                                    holds(),
                                    pair,
                                    "is to be retained",
                                    List.of(),
                                    () -> writes.change(memory.way.from(), pair.id(), patch))
                            .mapEmpty();
        };
    }

    /**
     * Digest that counts as equal. If another tool restores an object that is not our copy, we do
     * not overwrite it again.
     */
    private Optional<String> accepted(DefinitionPair pair, Optional<JsonNode> found) {
        boolean copy =
                found.filter(
                                object ->
                                        object.path("metadata")
                                                .path("annotations")
                                                .has(ApiGroups.COPY_OF))
                        .isPresent();
        Optional<String> setBack = copy ? Optional.empty() : memory.setBack(pair);
        return setBack.or(() -> memory.accepted(pair));
    }

    /** Compares the answer to a write with the source, which saves another read. */
    private Future<Void> stands(
            DefinitionPair pair,
            DefinitionPolicy policy,
            Optional<JsonNode> source,
            Optional<JsonNode> made) {
        Optional<String> digest = memory.accepted(pair);
        if (made.isPresent() && digest.isPresent()) {
            Stamp there = DefinitionPairs.stamp(pair.id().kind(), made.get(), digest.get());
            switch (policy.step(pair, source, made, digest)) {
                case Step.Nothing() -> memory.stands(pair, there, Optional.empty());
                case Step.Tell(var finding) -> memory.stands(pair, there, Optional.of(finding));
                case Step.Create _,
                        Step.Mend _,
                        Step.SyncIfUnused _,
                        Step.Remake _,
                        Step.Discard _,
                        Step.Retain _ -> {}
            }
        }
        // A webhook may have changed what was written, and that is no edit by a user.
        return record(pair, source, made);
    }

    private Future<Void> record(
            DefinitionPair pair, Optional<JsonNode> source, Optional<JsonNode> found) {
        return source.isPresent() && found.isPresent()
                ? marks.record(pair.id(), source.get(), found.get())
                : Future.succeededFuture();
    }

    /** Makes a write unless workloads outside of the group run with the object. */
    private Future<Void> ifUnused(DefinitionPair pair, Supplier<Future<Void>> write) {
        Set<String> members =
                seen.sites().getFirst().members().stream()
                        .map(Member::name)
                        .collect(Collectors.toSet());
        Named id = pair.id();
        return new ObjectUsers(
                        services.ports().cluster(memory.way.to().name()),
                        group.namespace(),
                        members)
                .isInUseNow(new Used(id.kind(), id.namespace(), id.name()))
                .compose(
                        used -> {
                            if (!used) {
                                return write.get();
                            }
                            memory.postpone(pair, new Finding.InUse(id, memory.way), runtime.now());
                            return Future.succeededFuture();
                        });
    }

    /** Writes an object. The result is empty if the ownership has changed since the decision. */
    private Future<Optional<JsonNode>> write(
            Future<Boolean> holds,
            DefinitionPair pair,
            String done,
            List<String> differences,
            Supplier<Future<JsonNode>> call) {
        return holds.compose(held -> held ? call.get().map(Optional::of) : nothing())
                .onSuccess(
                        answer ->
                                answer.ifPresent(
                                        made -> {
                                            say(pair, done, differences);
                                            memory.wrote(
                                                    pair,
                                                    DefinitionCopy.digest(pair.id().kind(), made),
                                                    runtime.now());
                                        }));
    }

    private static Future<Optional<JsonNode>> nothing() {
        return Future.succeededFuture(Optional.empty());
    }

    /** Deletes a copy. After the watch has reported the deletion, the object is copied again. */
    private Future<Void> delete(
            DefinitionPair pair, JsonNode found, DeletionReason reason, List<String> differences) {
        return holds().compose(
                        held ->
                                held
                                        ? writes.delete(memory.way.to(), pair.id(), found, reason)
                                                .onSuccess(
                                                        _ -> {
                                                            say(pair, "deleted", differences);
                                                            memory.isMissing(pair);
                                                        })
                                        : Future.succeededFuture());
    }

    /**
     * Whether the group is still held as it was at the decision. This is a linearizable read,
     * because the view may be behind.
     */
    private Future<Boolean> holds() {
        Future<Boolean> asked = stillHeld;
        if (asked == null) {
            asked =
                    services.ownerships()
                            .read(group)
                            .map(
                                    now ->
                                            now.map(OwnershipSeen::ownership)
                                                    .filter(decidedOn::equals)
                                                    .isPresent());
            stillHeld = asked;
        }
        return asked;
    }

    private Future<Void> looked(DefinitionPair pair, Optional<Finding> finding) {
        memory.found(pair, finding);
        return Future.succeededFuture();
    }

    /** Reports a refused write. It is tried again later, because its reason may be removed. */
    private Future<Void> refused(DefinitionPair pair, Throwable failure) {
        if (!(failure instanceof KubernetesFailure said)) {
            return Future.failedFuture(failure);
        }
        return switch (said.reason()) {
            case FORBIDDEN, INVALID, NOT_FOUND, OTHER -> {
                memory.refused(pair, said, runtime.now());
                yield Future.succeededFuture();
            }
            case ALREADY_EXISTS, CONFLICT, UNREACHABLE, EXPIRED, WRONG_CLUSTER ->
                    Future.failedFuture(failure);
        };
    }

    private void say(DefinitionPair pair, String done, List<String> differences) {
        LOG.atInfo()
                .addKeyValue("tenant", services.tenant().name())
                .addKeyValue("group", group)
                .addKeyValue("object", pair.id().toString())
                .addKeyValue("to", memory.way.to().name())
                .addKeyValue("what", done)
                .addKeyValue("differences", differences)
                .log("definition at the other site");
    }
}
