package io.siterecovery.tests.scenarios;

import java.util.List;

/** Something that breaks, and can be repaired. */
sealed interface Fault {

    void inject(Testbed bed);

    void repair(Testbed bed);

    /** Replication between the sites. Both still reach the third one. */
    record LinkCut() implements Fault {
        @Override
        public void inject(Testbed bed) {
            bed.world().cutReplication();
        }

        @Override
        public void repair(Testbed bed) {
            bed.world().healReplication();
        }
    }

    /** Replication between one node and those of the other site. */
    record NodeCut(Site site, String node) implements Fault {
        @Override
        public void inject(Testbed bed) {
            bed.world().hosts().cutLinks(List.of(node), site.other().nodes());
        }

        @Override
        public void repair(Testbed bed) {
            bed.world().hosts().healLinks(List.of(node), site.other().nodes());
        }
    }

    /** All networks of a site. Its VMs run on. */
    record Isolation(Site site) implements Fault {
        @Override
        public void inject(Testbed bed) {
            bed.world().isolate(site.cluster());
        }

        @Override
        public void repair(Testbed bed) {
            bed.world().reach(site.cluster());
        }
    }

    record SitePower(Site site) implements Fault {
        @Override
        public void inject(Testbed bed) {
            bed.powerOff(site);
        }

        @Override
        public void repair(Testbed bed) {
            bed.powerOn(site);
        }
    }

    record NodePower(Site site, String node) implements Fault {
        @Override
        public void inject(Testbed bed) {
            bed.world().powerOffNode(node);
        }

        @Override
        public void repair(Testbed bed) {
            bed.powerOn(site, node);
        }
    }

    record AgentStop(String node) implements Fault {
        @Override
        public void inject(Testbed bed) {
            bed.world().stopAgent(node);
        }

        @Override
        public void repair(Testbed bed) {
            bed.world().startAgent(node);
        }
    }
}
