package io.siterecovery.simulator.world;

import io.siterecovery.events.drbd.ConnectionState;
import io.siterecovery.events.drbd.DiskState;
import io.siterecovery.events.drbd.ReplicationState;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One DRBD resource on all its nodes. Opened devices, interrupted connections and lost nodes
 * determine roles, disks and connections, as measured on real DRBD. The class also knows which
 * disks have each acknowledged write.
 */
public final class DrbdResource {

    /** The replication protocol, and whether writes need a majority. */
    public record Options(boolean asynchronous, boolean majority) {}

    /** In milliseconds. Users may have ordered a failover by then, and a move waits for 30 s. */
    private static final int LONGEST_DOUBT = 25_000;

    private final String name;
    private final Options options;
    private final EventQueue agenda;
    private final RandomSource dice;
    private final BiPredicate<String, String> sitesReachOneAnother;
    private final List<Replica> replicas = new ArrayList<>();
    private Consumer<Replica> changed = r -> {};
    private long writes;
    private long acknowledged;
    private long generations;
    private String olderStart = "";
    private boolean hesitates;
    private boolean attachedTwice;

    DrbdResource(
            String name,
            Options options,
            EventQueue agenda,
            RandomSource dice,
            BiPredicate<String, String> sitesReachOneAnother) {
        this.name = name;
        this.options = options;
        this.agenda = agenda;
        this.dice = dice;
        this.sitesReachOneAnother = sitesReachOneAnother;
    }

    void place(String site, String node) {
        replicas.add(new Replica(this, site, node, false));
    }

    /** Adds a tie-breaker, as LINSTOR does for an even number of replicas. */
    void breakTies(String site, String node) {
        replicas.add(new Replica(this, site, node, true));
    }

    /**
     * Behaves like some versions of DRBD: a replica that loses its Primary is Consistent for a
     * while.
     */
    public void hesitate() {
        hesitates = true;
    }

    /** Sets {@code allow-two-primaries}, as for live migrations. */
    public void attachTwice() {
        attachedTwice = true;
    }

    /** Starts all replicas in sync, as after a finished initial sync. */
    void bringUp(Consumer<Replica> whenChanged) {
        for (Replica a : replicas) {
            replicas.stream().filter(b -> !b.equals(a)).forEach(b -> a.links.add(new Link(a, b)));
        }
        changed = whenChanged;
    }

    public String name() {
        return name;
    }

    /** The commands that users type on its nodes. */
    public DrbdCommands commands() {
        return new DrbdCommands(this, agenda);
    }

    Options options() {
        return options;
    }

    public List<Replica> replicas() {
        return replicas;
    }

    /** The last write that was acknowledged to a guest. */
    long acknowledged() {
        return acknowledged;
    }

    public Stream<Replica> primaries() {
        return replicas.stream().filter(r -> r.primary);
    }

    public int primaryCount() {
        int count = 0;
        for (Replica replica : replicas) {
            count += replica.primary ? 1 : 0;
        }
        return count;
    }

    /**
     * The number of Primaries with a quorum. A Primary without one keeps its role, but cannot
     * write.
     */
    public long quoratePrimaries() {
        return replicas.stream().filter(r -> r.primary && r.quorum).count();
    }

    Replica on(String node) {
        return replicas.stream().filter(r -> r.node.equals(node)).findFirst().orElseThrow();
    }

    boolean isOn(String node) {
        return replicas.stream().anyMatch(r -> r.node.equals(node));
    }

    /**
     * Whether a VM could use this disk there: it is up to date, or it lacks only the quorum, which
     * users can restore by force.
     */
    public boolean isGoodOn(String node) {
        return replicas.stream()
                .filter(r -> r.node.equals(node))
                .anyMatch(r -> r.upToDate() || r.isConsistent());
    }

    /** Whether a replica at the site had a fault at that time or later. */
    public boolean wasImpairedAt(String site, long micros) {
        return replicas.stream().anyMatch(r -> r.site.equals(site) && r.wasImpairedSince(micros));
    }

    boolean hasDiskOn(String node) {
        return replicas.stream().anyMatch(r -> r.node.equals(node) && !r.diskless);
    }

    /** Opens the device for writing, which promotes the replica. Returns whether it is open. */
    boolean open(Replica replica) {
        if (!replica.up || (!replica.open && !replica.mayPromote(attachedTwice))) {
            return false;
        }
        if (!replica.open) {
            noteOlderStart(replica);
            replica.open = true;
            replica.primary = true;
            touched(replica);
        }
        return true;
    }

    /** Remembers a guest that begins without writes which another disk of its site has. */
    private void noteOlderStart(Replica replica) {
        replicas.stream()
                .filter(_ -> replica.farCut && replica.disk == DiskState.UP_TO_DATE)
                .filter(other -> other.site.equals(replica.site) && !replica.sees(other))
                .filter(other -> other.upToDate() || other.isConsistent())
                .filter(other -> other.content > replica.content)
                .findFirst()
                .ifPresent(
                        other -> olderStart = replica.described() + ", and " + other.described());
    }

    /** The start of a guest on older data than its site had; empty if there was none. */
    public String olderStart() {
        return olderStart;
    }

    void close(Replica replica) {
        if (replica.open) {
            replica.open = false;
            replica.primary = false;
            touched(replica);
        }
    }

    /**
     * Suspends or resumes writes on each node, as {@code drbdsetup suspend-io} and {@code
     * resume-io} do.
     */
    void suspend(boolean now) {
        for (Replica replica : replicas) {
            if (replica.up && replica.suspended != now) {
                replica.suspended = now;
                touched(replica);
            }
        }
    }

    /** Whether writes are suspended on any node. */
    public boolean isSuspended() {
        return replicas.stream().anyMatch(replica -> replica.suspended);
    }

    /** A guest writes once. */
    void write(Replica replica) {
        if (!replica.canWrite()) {
            return;
        }
        long number = ++writes;
        acknowledged = number;
        replica.content = number;
        boolean somebodyMissesIt = false;
        for (Link link : replica.links) {
            if (link.peer.diskless) {
                continue;
            }
            if (!link.connected()) {
                link.outOfSync++;
                somebodyMissesIt = true;
            } else if (options.asynchronous && !link.peer.site.equals(replica.site)) {
                send(link, number);
            } else if (link.established() || replica.disk == DiskState.INCONSISTENT) {
                // A replica that is being synced writes through its source.
                link.peer.content = number;
            }
        }
        if (somebodyMissesIt && !replica.ownLine) {
            newGeneration(replica);
        }
    }

    private void send(Link link, long number) {
        link.inFlight++;
        int epoch = link.epoch;
        long delay = dice.around(50 * EventQueue.MILLI);
        agenda.after(
                delay,
                () -> {
                    if (link.epoch == epoch) {
                        link.inFlight--;
                        if (link.established()) {
                            link.peer.content = Math.max(link.peer.content, number);
                        }
                    }
                });
    }

    /** Breaks connections that are no longer possible, and makes those that are possible again. */
    void reconsiderLinks() {
        List<Link> broken =
                replicas.stream()
                        .flatMap(r -> r.links.stream())
                        .filter(link -> link.connected() && !reachable(link))
                        .toList();
        breakOff(broken);
        for (Replica replica : replicas) {
            for (Link link : replica.links) {
                if (link.connection == ConnectionState.CONNECTING && reachable(link)) {
                    connect(link);
                }
            }
        }
    }

    private boolean reachable(Link link) {
        return link.owner.up
                && link.peer.up
                && (link.owner.site.equals(link.peer.site)
                        ? !link.owner.nearCut && !link.peer.nearCut
                        : !link.owner.farCut
                                && !link.peer.farCut
                                && sitesReachOneAnother.test(link.owner.site, link.peer.site));
    }

    /**
     * Breaks several connections at once, so that no replica uses the outdated state of a peer that
     * has also lost the writer.
     */
    private void breakOff(List<Link> links) {
        links.forEach(link -> link.lose(ConnectionState.CONNECTING));
        List<Replica> sides = links.stream().map(link -> link.owner).distinct().toList();
        for (Replica side : sides) {
            side.ownLine = false;
            settle(side);
        }
        sides.forEach(this::reconcile);
        sides.forEach(this::touched);
    }

    /**
     * Secondaries that lose their Primary compare what they have received from it, and copy the
     * difference: DRBD's reconciliation resync.
     */
    private void reconcile(Replica replica) {
        if (replica.diskless || replica.primariesAround().findAny().isPresent()) {
            return;
        }
        replica.connected()
                .filter(link -> link.established() && !link.peer.diskless)
                .forEach(link -> replica.content = Math.max(replica.content, link.peer.content));
    }

    /** Sets the disk state after the loss of a peer. */
    private void settle(Replica replica) {
        replica.quorum = hasQuorum(replica);
        if (replica.primary || replica.disk == DiskState.INCONSISTENT) {
            return;
        }
        boolean writerSeenByAPeer =
                replica.links.stream()
                        .filter(l -> !l.connected() && l.peer.primary)
                        .anyMatch(l -> replica.connected().anyMatch(c -> c.peer.sees(l.peer)));
        if (writerSeenByAPeer) {
            replica.worsens(DiskState.OUTDATED, agenda.micros());
        } else if (!replica.quorum && replica.disk == DiskState.UP_TO_DATE) {
            replica.worsens(DiskState.CONSISTENT, agenda.micros());
        }
    }

    private boolean hasQuorum(Replica replica) {
        return !options.majority || replica.forced || replica.hasMajority();
    }

    private void connect(Link link) {
        Link back = link.peer.to(link.owner);
        Replica a = link.owner;
        Replica b = link.peer;
        boolean diskless = a.diskless || b.diskless;
        boolean aFollowsB = diskless || b.precedes(a);
        boolean bFollowsA = diskless || a.precedes(b);
        if (wouldHaveTwoPrimaries(a, b) || (!aFollowsB && !bFollowsA)) {
            link.lose(ConnectionState.STAND_ALONE);
            back.lose(ConnectionState.STAND_ALONE);
            touched(a);
            touched(b);
            return;
        }
        link.connection = ConnectionState.CONNECTED;
        back.connection = ConnectionState.CONNECTED;
        a.forced = false;
        b.forced = false;
        a.quorum = hasQuorum(a);
        b.quorum = hasQuorum(b);
        boolean same = aFollowsB && bFollowsA;
        long behind = Math.max(link.outOfSync, back.outOfSync);
        boolean whole = a.disk != DiskState.INCONSISTENT && b.disk != DiskState.INCONSISTENT;
        if (diskless || (same && behind == 0 && whole)) {
            establish(link, back);
        } else {
            boolean fromA = same ? isSource(a, link) : aFollowsB;
            resync(fromA ? link : back, fromA ? back : link);
        }
        touched(a);
        touched(b);
    }

    /** DRBD refuses a connection between two Primaries. */
    private static boolean wouldHaveTwoPrimaries(Replica a, Replica b) {
        return a.primariesAround().anyMatch(p -> b.primariesAround().anyMatch(q -> !p.equals(q)));
    }

    private static boolean isSource(Replica a, Link link) {
        return a.primary
                || (!link.peer.primary
                        && a.disk != DiskState.INCONSISTENT
                        && (link.outOfSync > 0 || link.peer.disk == DiskState.INCONSISTENT));
    }

    private void establish(Link link, Link back) {
        link.replication = ReplicationState.ESTABLISHED;
        back.replication = ReplicationState.ESTABLISHED;
        boolean diskless = link.owner.diskless || link.peer.diskless;
        for (Replica side : List.of(link.owner, link.peer)) {
            // A replica without a disk knows nothing of the data. It only has a vote.
            boolean good = diskless ? side.isConsistent() : side.disk != DiskState.INCONSISTENT;
            if (side.quorum && good) {
                side.disk = DiskState.UP_TO_DATE;
            }
        }
    }

    private void resync(Link source, Link target) {
        source.outOfSync = Math.max(1, Math.max(source.outOfSync, target.outOfSync));
        target.outOfSync = source.outOfSync;
        source.replication = ReplicationState.SYNC_SOURCE;
        target.replication = ReplicationState.SYNC_TARGET;
        if (source.owner.quorum && source.owner.disk != DiskState.INCONSISTENT) {
            source.owner.disk = DiskState.UP_TO_DATE;
        }
        target.owner.worsens(DiskState.INCONSISTENT, agenda.micros());
        int epoch = source.epoch;
        agenda.after(
                dice.around(3 * EventQueue.SECOND),
                () -> {
                    if (source.epoch == epoch
                            && source.replication == ReplicationState.SYNC_SOURCE) {
                        finish(source, target);
                    }
                });
    }

    private void finish(Link source, Link target) {
        target.owner.content = source.owner.content;
        target.owner.generations = new ArrayList<>(source.owner.generations);
        target.owner.disk = DiskState.UP_TO_DATE;
        // After the last block from one peer, no data is missing from the other peers either.
        target.owner.links.stream()
                .filter(l -> l.replication == ReplicationState.SYNC_TARGET)
                .forEach(this::inSync);
        touched(target.owner);
    }

    /** Writes that were made during the sync arrived over every connection. */
    private void inSync(Link target) {
        Link source = target.peer.to(target.owner);
        source.outOfSync = 0;
        target.outOfSync = 0;
        target.owner.content = Math.max(target.owner.content, source.owner.content);
        establish(source, target);
        touched(source.owner);
    }

    /** Whether two replicas have diverged and do not connect any more. */
    public boolean isApart() {
        return replicas.stream()
                .flatMap(r -> r.links.stream())
                .anyMatch(l -> l.connection == ConnectionState.STAND_ALONE);
    }

    /**
     * Writes during the absence of a peer begin a new data generation, which that peer does not
     * know.
     */
    void newGeneration(Replica replica) {
        long generation = ++generations;
        replica.generations.add(generation);
        replica.ownLine = true;
        replica.connected()
                .filter(Link::established)
                .forEach(l -> l.peer.generations = new ArrayList<>(replica.generations));
    }

    void power(Replica replica, boolean on) {
        boolean writerLost = replica.primary && !on;
        replica.up = on;
        if (!on) {
            replica.worsens(replica.disk, agenda.micros());
            replica.open = false;
            replica.primary = false;
        } else {
            replica.quorum = hasQuorum(replica);
            if (replica.disk == DiskState.UP_TO_DATE && !replica.links.isEmpty()) {
                replica.disk = DiskState.CONSISTENT;
            }
        }
        reconsiderLinks();
        if (on) {
            if (replica.disk == DiskState.CONSISTENT && replica.quorum) {
                replica.disk = DiskState.UP_TO_DATE;
            }
            touched(replica);
        }
        if (writerLost && hesitates) {
            replicas.stream().filter(Replica::upToDate).forEach(this::holdBack);
        }
    }

    private void holdBack(Replica survivor) {
        survivor.worsens(DiskState.CONSISTENT, agenda.micros());
        touched(survivor);
        agenda.after(
                dice.between(100, LONGEST_DOUBT) * EventQueue.MILLI,
                () -> {
                    if (survivor.isConsistent() && survivor.quorum) {
                        survivor.disk = DiskState.UP_TO_DATE;
                        touched(survivor);
                    }
                });
    }

    void touched(Replica replica) {
        replicas.forEach(each -> each.changed(agenda.micros()));
        changed.accept(replica);
        replica.connected().forEach(l -> changed.accept(l.peer));
    }
}
