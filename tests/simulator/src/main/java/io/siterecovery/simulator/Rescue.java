package io.siterecovery.simulator;

import io.siterecovery.simulator.control.Network;
import io.siterecovery.simulator.engine.EventQueue;
import io.siterecovery.simulator.engine.RandomSource;
import io.siterecovery.simulator.engine.RunTrace;
import io.siterecovery.simulator.oracle.RescueRules;
import io.siterecovery.simulator.world.World;
import java.util.Collections;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * The time between the loss of a site and its return. First other faults may occur, too. Then they
 * end, and all VMs must run that can.
 */
final class Rescue {

    /** VMs that can run do so for this time before the other site is back. */
    private static final long SETTLES = 10 * EventQueue.SECOND;

    private final EventQueue agenda;
    private final Disaster disaster;
    private final Rescuer rescuer;
    private final RescueRules rules;
    private final boolean calm;

    Rescue(
            EventQueue agenda,
            RandomSource dice,
            RunTrace story,
            World world,
            Network network,
            RescueRules rules,
            Set<Trouble> wanted,
            long until) {
        this.agenda = agenda;
        this.rules = rules;
        this.calm =
                !world.layout().unclear()
                        && Collections.disjoint(wanted, Trouble.aroundPlannedOnes());
        this.disaster =
                new Disaster(
                        agenda, dice.fork(), story, world, network, wanted, until, rules::edited);
        this.rescuer = new Rescuer(agenda, dice.fork(), story, world, disaster.left());
    }

    void begin() {
        disaster.begin(rescuer::begin);
    }

    /** When the loss occurs. */
    long at() {
        return disaster.at();
    }

    /**
     * Waits until all VMs run that can. The oracle reports it if that takes too long.
     *
     * @param returns called just before the site returns
     */
    void run(LongConsumer until, BooleanSupplier failed, Runnable returns) {
        rules.begin(disaster.left(), disaster.at(), calm);
        long settled = agenda.micros() + SETTLES;
        while (agenda.micros() < settled && !failed.getAsBoolean()) {
            until.accept(agenda.micros() + EventQueue.SECOND);
            if (!rules.look()) {
                settled = agenda.micros() + SETTLES;
            }
        }
        rules.end();
        rescuer.end();
        returns.run();
        disaster.end();
    }
}
