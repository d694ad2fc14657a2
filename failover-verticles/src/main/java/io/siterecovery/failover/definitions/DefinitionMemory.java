package io.siterecovery.failover.definitions;

import io.siterecovery.events.cluster.FactKey;
import io.siterecovery.failover.core.definition.DefinitionPair;
import io.siterecovery.failover.core.definition.DefinitionPair.Named;
import io.siterecovery.failover.core.definition.DefinitionPair.Stamp;
import io.siterecovery.failover.core.definition.DefinitionPair.Way;
import io.siterecovery.failover.core.definition.Finding;
import io.siterecovery.failover.core.definition.Findings;
import io.siterecovery.failover.core.definition.StandbyEdits;
import io.siterecovery.failover.view.facts.Change;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.platform.KubernetesFailure;
import io.siterecovery.platform.KubernetesFailure.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the result of each comparison of a group's definitions, for one direction. A result is
 * valid until one of the two objects changes. A write that a cluster refused is tried again,
 * because its reason, such as a missing right or a webhook, is in neither object.
 */
final class DefinitionMemory {

    static final Duration FIRST_RETRY = Duration.ofSeconds(2);
    static final Duration LAST_RETRY = Duration.ofSeconds(60);

    /**
     * Number of writes in a row after which the version of another tool is left in place for {@link
     * #TRUCE}.
     */
    static final int WRITES_IN_A_ROW = 5;

    static final Duration TRUCE = Duration.ofMinutes(10);

    /** The epoch of a group that has never failed over. */
    private static final long FIRST_EPOCH = 1;

    /**
     * The result of a comparison, with the digests of both objects.
     *
     * @param finding empty: there is no difference
     * @param retry when the objects are compared again although neither has changed
     */
    private record Looked(
            Stamp here, Stamp there, Optional<Finding> finding, Optional<Retry> retry) {

        boolean isStillOf(DefinitionPair pair) {
            return here.equals(pair.here()) && there.equals(pair.there());
        }
    }

    /**
     * @param pause time since the previous attempt
     */
    private record Retry(Instant at, Duration pause) {}

    /**
     * The last write of a copy.
     *
     * @param digest of the object as the cluster stored it
     * @param before digest of the object before the write
     * @param inARow number of writes of the same definition, each less than a minute after the last
     */
    private record Written(Stamp here, String digest, Stamp before, int inARow, Instant at) {}

    final Way way;
    final boolean mend;

    /** Of the group's ownership. Results do not outlast a failover, even one there and back. */
    final long epoch;

    /** Seals that were written, until a fact shows them. */
    final Map<Named, String> seals = new HashMap<>();

    /** The last record of a sync that needed a write of its own. */
    final Map<Named, String> records = new HashMap<>();

    /** The standby object when it last agreed with its source. */
    private final Map<Named, Stamp> agreed = new HashMap<>();

    /** Facts about these VMs may be from before the failover, so they prove no agreement. */
    private Set<String> stillOn = Set.of();

    private final Map<Named, Looked> looked = new HashMap<>();
    private final Map<Named, Written> written = new HashMap<>();

    /** The last change of each VM during a pass; null between passes. */
    private @Nullable Map<FactKey, Change.Rewritten> duringPass;

    DefinitionMemory(Way way, boolean mend, long epoch) {
        this.epoch = epoch;
        this.way = way;
        this.mend = mend;
    }

    /** The pairs whose objects must be read, because there is no valid result. */
    List<DefinitionPair> open(List<DefinitionPair> pairs, Instant now) {
        List<DefinitionPair> open = new ArrayList<>();
        for (DefinitionPair pair : pairs) {
            if (pair.isSameAtSight()) {
                agree(pair, pair.there());
            }
            Looked last = looked.get(pair.id());
            boolean known =
                    last != null
                            && last.isStillOf(pair)
                            && last.retry().filter(r -> !r.at().isAfter(now)).isEmpty();
            if (!known && !pair.isSameAtSight()) {
                open.add(pair);
            } else if (pair.isSameAtSight() && isAsCreated(pair)) {
                forget(pair);
            } else if (!known) {
                looked.remove(pair.id());
            }
        }
        return open;
    }

    /**
     * Whether our last write created the copy, and nothing was found. Most copies stay so, and
     * their equal digests say all that is remembered here.
     */
    private boolean isAsCreated(DefinitionPair pair) {
        Written last = written.get(pair.id());
        Looked result = looked.get(pair.id());
        return last != null
                && last.before().isAbsent()
                && last.inARow() == 1
                && (result == null || result.finding().isEmpty());
    }

    void found(DefinitionPair pair, Optional<Finding> finding) {
        stands(pair, pair.there(), finding);
    }

    /** Disks are not edited by users, and would take two thirds of the memory. */
    private void agree(DefinitionPair pair, Stamp there) {
        ResourceKind kind = pair.id().kind();
        if (!there.isAbsent()
                && !stillOn.contains(pair.vm())
                && (kind.equals(ResourceKind.VIRTUAL_MACHINE)
                        || ResourceKind.CONFIGURATION.contains(kind))) {
            agreed.put(pair.id(), there);
        }
    }

    /** Whether both objects are known to agree as they are now. */
    boolean agrees(DefinitionPair pair) {
        Looked last = looked.get(pair.id());
        return pair.isSameAtSight()
                || (last != null && last.isStillOf(pair) && last.finding().isEmpty());
    }

    /**
     * @param found the state of the standby object that was read, which may be newer than its fact
     */
    StandbyEdits standbyEdits(Named id, Stamp found) {
        if (mayHaveUnsyncedEdit(id)) {
            return StandbyEdits.UNKNOWN;
        }
        return found.equals(agreed.get(id)) ? StandbyEdits.NONE : StandbyEdits.WHILE_STANDBY;
    }

    /** Notes a finding whose cause is in neither object, so that they are compared again. */
    void postpone(DefinitionPair pair, Finding finding, Instant now) {
        Duration pause = longer(pair);
        looked.put(
                pair.id(),
                new Looked(
                        pair.here(),
                        pair.there(),
                        Optional.of(finding),
                        Optional.of(new Retry(now.plus(pause), pause))));
    }

    /**
     * Notes a refused write. It prevents a failover only if there is no object at the other site,
     * because a VM can start with an outdated one.
     */
    void refused(DefinitionPair pair, KubernetesFailure why, Instant now) {
        boolean prevents = pair.there().isAbsent() && !pair.optional();
        Duration pause = why.reason() == Reason.OTHER ? longer(pair) : LAST_RETRY;
        looked.put(
                pair.id(),
                new Looked(
                        pair.here(),
                        pair.there(),
                        Optional.of(new Finding.Refused(pair.id(), said(pair, why), prevents)),
                        Optional.of(new Retry(now.plus(pause), pause))));
    }

    /**
     * If the creation of an object fails with "not found", its namespace or kind is missing. If a
     * change fails so, the object itself may have been deleted meanwhile.
     */
    private static String said(DefinitionPair pair, KubernetesFailure why) {
        if (why.reason() != Reason.NOT_FOUND) {
            return why.message();
        }
        if (why.message().startsWith("namespaces ")) {
            return why.message()
                    + "; create it there: kubectl create namespace "
                    + pair.id().namespace();
        }
        return pair.there().isAbsent()
                ? why.message()
                        + "; the kind "
                        + pair.id().kind().kind()
                        + " is not installed there"
                : why.message();
    }

    /**
     * The pause before the next attempt, with exponential back-off. An overloaded server or a
     * webhook that is down may recover soon.
     */
    private Duration longer(DefinitionPair pair) {
        Duration next =
                Optional.ofNullable(looked.get(pair.id()))
                        .filter(last -> last.isStillOf(pair))
                        .flatMap(Looked::retry)
                        .map(last -> last.pause().multipliedBy(2))
                        .orElse(FIRST_RETRY);
        return next.compareTo(LAST_RETRY) < 0 ? next : LAST_RETRY;
    }

    /** The time of the next comparison. A failed attempt is not repeated at once. */
    Optional<Instant> lookAgain(Instant now) {
        Instant soonest = now.plus(FIRST_RETRY);
        return looked.values().stream()
                .flatMap(last -> last.retry().stream())
                .map(retry -> retry.at().isBefore(soonest) ? soonest : retry.at())
                .min(Comparator.naturalOrder());
    }

    void wrote(DefinitionPair pair, String digest, Instant now) {
        looked.remove(pair.id());
        int before =
                Optional.ofNullable(written.get(pair.id()))
                        .filter(last -> last.here().equals(pair.here()))
                        .filter(last -> now.isBefore(last.at().plus(LAST_RETRY)))
                        .map(Written::inARow)
                        .orElse(0);
        written.put(pair.id(), new Written(pair.here(), digest, pair.there(), before + 1, now));
    }

    /**
     * Whether another tool at that site changes the object back each time, such as KubeVirt when it
     * expands instance types. The control plane and that tool would write without end.
     */
    boolean isChangedBack(DefinitionPair pair, Instant now) {
        return Optional.ofNullable(written.get(pair.id()))
                .filter(last -> last.here().equals(pair.here()))
                .filter(last -> last.inARow() >= WRITES_IN_A_ROW)
                .filter(last -> now.isBefore(last.at().plus(TRUCE)))
                .isPresent();
    }

    /** Notes an object that another tool has changed back. It is written again after a while. */
    void leave(DefinitionPair pair, Finding finding, Instant now) {
        looked.put(
                pair.id(),
                new Looked(
                        pair.here(),
                        pair.there(),
                        Optional.of(finding),
                        Optional.of(new Retry(now.plus(TRUCE), TRUCE))));
    }

    /** Notes the object as it was returned by our write. The watch will report the same digest. */
    void stands(DefinitionPair pair, Stamp there, Optional<Finding> finding) {
        looked.put(pair.id(), new Looked(pair.here(), there, finding, Optional.empty()));
        if (finding.isEmpty()) {
            agree(pair, there);
        }
    }

    /** The object is missing at the target, so digests of earlier writes no longer count. */
    void isMissing(DefinitionPair pair) {
        forget(pair);
    }

    private void forget(DefinitionPair pair) {
        looked.remove(pair.id());
        written.remove(pair.id());
    }

    /** Notes the VMs that the standby site has not halted yet, as far as its facts say. */
    void stillOn(Set<String> vms) {
        stillOn = vms;
    }

    /** Whether the standby object may have an edit from the time when its site was active. */
    boolean mayHaveUnsyncedEdit(Named id) {
        return epoch > FIRST_EPOCH && !agreed.containsKey(id);
    }

    void beginPass() {
        duringPass = new HashMap<>();
    }

    /**
     * Whether a change of a VM needs a pass now. During a pass, {@link #endPass} answers that,
     * because the watch often reports a write before its answer comes.
     */
    boolean needsPass(Change.Rewritten vm) {
        if (duringPass != null) {
            duringPass.put(vm.vm(), vm);
            return false;
        }
        return !isAsWritten(vm);
    }

    /** Returns whether a change during the pass needs another one. */
    boolean endPass() {
        Map<FactKey, Change.Rewritten> changes = duringPass;
        duringPass = null;
        return changes != null && !changes.values().stream().allMatch(this::isAsWritten);
    }

    /** Whether this VM at the other site is as we wrote it, without a finding. */
    private boolean isAsWritten(Change.Rewritten vm) {
        FactKey key = vm.vm();
        Looked last =
                looked.get(new Named(ResourceKind.VIRTUAL_MACHINE, key.namespace(), key.name()));
        return last != null
                && key.cluster().equals(way.to().name())
                && last.there().text().equals(vm.digest())
                && last.finding().isEmpty();
    }

    /**
     * Digest of the object that the other site stored at our last write, if the source is
     * unchanged.
     */
    Optional<String> accepted(DefinitionPair pair) {
        return Optional.ofNullable(written.get(pair.id()))
                .filter(last -> last.here().equals(pair.here()))
                .map(Written::digest);
    }

    /** Digest of the object before our last write, if another tool has restored that object. */
    Optional<String> setBack(DefinitionPair pair) {
        return Optional.ofNullable(written.get(pair.id()))
                .filter(last -> last.here().equals(pair.here()))
                .map(Written::before)
                .filter(before -> !before.isAbsent() && before.equals(pair.there()))
                .map(Stamp::text);
    }

    Findings findings(List<List<DefinitionPair>> phases) {
        List<DefinitionPair> pairs = phases.stream().flatMap(List::stream).toList();
        Set<Named> present = pairs.stream().map(DefinitionPair::id).collect(Collectors.toSet());
        looked.keySet().retainAll(present);
        Stream.of(written, seals, records, agreed)
                .forEach(byName -> byName.keySet().retainAll(present));
        List<Finding> found = new ArrayList<>();
        boolean all = true;
        for (DefinitionPair pair : pairs) {
            Looked last = looked.get(pair.id());
            if (last != null && last.isStillOf(pair)) {
                last.finding().ifPresent(found::add);
            } else if (!pair.isSameAtSight()) {
                // The watch reports our last write. The object is compared then.
                all &= accepted(pair).isPresent();
            }
        }
        return new Findings(Optional.of(way.to()), all, pairs.size(), found);
    }
}
