/** The simulation's true state: API servers, KubeVirt, DRBD, agents, a broker and users. */
@NullMarked
package io.siterecovery.simulator.world;

import org.jspecify.annotations.NullMarked;
