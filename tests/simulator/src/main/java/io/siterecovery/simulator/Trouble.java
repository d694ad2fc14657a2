package io.siterecovery.simulator;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A kind of fault in a schedule. */
public enum Trouble {
    /** Calls and answers are lost; some calls take effect a minute later. */
    CALLS,
    /** A cluster's API does not answer for a while. */
    OUTAGES,
    /** Watch events are late, doubled, or missing until the next list. */
    WATCHES,
    /** Records are late or doubled. */
    TOPICS,
    /** The broker is away for a while. */
    BROKER,
    /** Processes of the control plane end at any moment, and others take over. */
    CRASHES,
    /** Processes pause at any moment, others take over, and the first ones continue. */
    PAUSES,
    /** Clocks differ by seconds and run at different rates. */
    CLOCKS,
    /** The replication network between the sites is cut. */
    REPLICATION,
    /** Nodes lose power. */
    NODES,
    /** Node agents end and start. */
    AGENTS,
    /** Guests ignore the request to shut down for minutes. */
    STUBBORN,
    /** A Git tool repeatedly restores power and desiredState of everything. */
    GIT,
    /** Users edit, start, stop, delete and create objects again. */
    PEOPLE,
    /** Several Failovers, some cancelled, deleted or created again. */
    ORDERS,
    /** A whole site is switched off, or is disconnected while its VMs continue. */
    SITES,
    /** Users order emergency failovers, some with a wrong confirmation. */
    EMERGENCIES,
    /** The quorum cluster is disconnected from both sites, which work. */
    HUB,
    /** DRBD closes nodes to new VMs, and users order groups to them, some by force. */
    TAINTS,
    /** GroupOwnerships are deleted: the holders have to be recovered from the VMs. */
    RECORDS,
    /** VMs leave their groups and come back. */
    MEMBERS,
    /** A site is lost until all VMs run at the other one that can. Users order that by force. */
    RESCUES,
    /** A host at the remaining site was lost before, and its last reports remain. */
    HOSTS,
    /** The agent of a host runs, but its DRBD module is not loaded. */
    MODULES,
    /** LINSTOR has placed tie-breakers without a disk. */
    TIEBREAKERS,
    /** DRBD verifies its disks. */
    VERIFY,
    /** Replicas that lose their Primary are Consistent for a while. */
    CONSISTENT,
    /** Groups list names of VMs that do not exist. */
    NAMES,
    /** Definitions are missing at the remaining site. */
    COPIES,
    /** VMs and their disks are created again under the same names. */
    DISKS,
    /** Groups are edited at the remaining site while the site of their definition is lost. */
    EDITS,
    /**
     * Only one host of the site is lost. The API server continues, and shows the VMs of that host.
     */
    HALF,
    /** The lost site returns before the control plane, and disks may be attached twice. */
    RETURNS,
    /** Groups list a VM in a namespace that is not theirs. */
    NAMESPACES,
    /** Users delete claims that running VMs use. */
    CLAIMS,
    /** A host at the remaining site has lost its replication network. Its agent continues. */
    CABLES,
    /**
     * DRBD notices a dead link only after its timeout. Protocol A acknowledges writes meanwhile.
     */
    TIMEOUTS,
    /** A Primary without quorum suspends I/O, and its VM cannot be stopped. */
    FREEZES,
    /** After a resync, Secondaries keep blocks marked out of sync. */
    BITMAPS,
    /** Links become StandAlone without a split brain. */
    STANDALONE,
    /** A tie-breaker never connects. */
    UNREACHABLE,
    /**
     * Requests for DRBD actions are late, repeated or lost, and agents die in the middle of one.
     */
    ACTIONS,
    /**
     * Agents get arbitrary requests. This is a kind of schedule of its own: {@link GuardSchedule}.
     */
    REQUESTS,
    /** Users edit VMs at both sites, clone objects with their annotations, and clean up. */
    CHANGES;

    private static final String NONE = "none";
    private static final String MIXED = "mixed";
    private static final String ALL = "all";

    /**
     * All faults except those that change the protected objects or our records of them, and those
     * of a rescue. These have schedules of their own.
     */
    static Set<Trouble> usual() {
        Set<Trouble> troubles = EnumSet.range(CALLS, TAINTS);
        troubles.addAll(ofDrbd());
        return troubles;
    }

    /** Faults of DRBD that real nodes have shown, and those of DRBD actions. */
    static Set<Trouble> ofDrbd() {
        return EnumSet.range(TIMEOUTS, ACTIONS);
    }

    /** Faults that can keep facts from the control plane, or its status from users. */
    static Set<Trouble> delayingFacts() {
        Set<Trouble> troubles = EnumSet.range(CALLS, CLOCKS);
        troubles.addAll(Set.of(AGENTS, SITES, HUB));
        return troubles;
    }

    /** All faults for schedules with planned failovers only. */
    static Set<Trouble> aroundPlannedOnes() {
        return EnumSet.range(CALLS, ORDERS);
    }

    /** Faults that do not prevent any order. */
    static Set<Trouble> harmless() {
        return EnumSet.of(TIEBREAKERS, VERIFY);
    }

    /** All faults for schedules with a site that is lost for good. */
    static Set<Trouble> ofRescues() {
        Set<Trouble> troubles = EnumSet.range(RESCUES, HALF);
        troubles.addAll(EnumSet.range(CALLS, STUBBORN));
        troubles.addAll(ofDrbd());
        return troubles;
    }

    /** All faults of rescues together, without those of calls, watches and instances. */
    static Set<Trouble> aroundRescues() {
        Set<Trouble> troubles = EnumSet.range(RESCUES, CABLES);
        troubles.removeAll(Set.of(TIEBREAKERS, VERIFY));
        return troubles;
    }

    /** All faults of rescues together with those of calls, watches, instances and DRBD. */
    static Set<Trouble> mixed() {
        Set<Trouble> troubles = EnumSet.range(CALLS, STUBBORN);
        troubles.addAll(EnumSet.range(RESCUES, ACTIONS));
        return troubles;
    }

    static Set<Trouble> all() {
        return EnumSet.range(CALLS, ACTIONS);
    }

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** All of them, with commas between. */
    static String words() {
        return Stream.of(values()).map(Trouble::word).collect(Collectors.joining(", "));
    }

    static String write(Set<Trouble> troubles) {
        return troubles.isEmpty()
                ? NONE
                : troubles.stream().sorted().map(Trouble::word).collect(Collectors.joining(","));
    }

    /**
     * @throws IllegalArgumentException if a word is no fault
     */
    static Set<Trouble> parse(String words) {
        Set<Trouble> troubles = EnumSet.noneOf(Trouble.class);
        if (words.equals(NONE)) {
            return troubles;
        }
        if (words.equals(ALL)) {
            return all();
        }
        if (words.equals(MIXED)) {
            return mixed();
        }
        for (String word : words.split(",", -1)) {
            troubles.add(
                    Stream.of(values())
                            .filter(t -> t.word().equals(word.strip()))
                            .findFirst()
                            .orElseThrow(
                                    () ->
                                            new IllegalArgumentException(
                                                    "'%s' is no fault; these are: %s; or %s, %s, %s"
                                                            .formatted(
                                                                    word, words(), NONE, MIXED,
                                                                    ALL))));
        }
        if (troubles.contains(REQUESTS) && troubles.size() > 1) {
            throw new IllegalArgumentException("requests cannot be combined with other faults");
        }
        return troubles;
    }
}
