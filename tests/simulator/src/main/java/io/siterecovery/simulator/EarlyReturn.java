package io.siterecovery.simulator;

import io.siterecovery.simulator.control.ControlPlane;
import io.siterecovery.simulator.control.Process;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.world.Quirk;
import io.siterecovery.simulator.world.World;

/**
 * A lost site returns before the control plane. Its API server still intends to run the VMs that
 * have moved, and their disks may be attached twice.
 */
final class EarlyReturn {

    /** Nodes open and VMs start within this time, if nothing prevents it. */
    private static final long AFTERWARDS = 30 * EventQueue.SECOND;

    private final EventQueue agenda;
    private final World world;
    private final ControlPlane control;

    private final long away;

    EarlyReturn(EventQueue agenda, RandomSource dice, World world, ControlPlane control) {
        this.agenda = agenda;
        this.world = world;
        this.control = control;

        this.away = dice.between(1, 300) * EventQueue.SECOND;
    }

    void begin() {
        control.processes().forEach(Process::kill);
        world.delayFacts();
        agenda.after(away, control::start);
        world.add(Quirk.TWO_PRIMARIES);
    }

    /** Time from the return until its consequences are visible. */
    long length() {
        return away + AFTERWARDS;
    }
}
