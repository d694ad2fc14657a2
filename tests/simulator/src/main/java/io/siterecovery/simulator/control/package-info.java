/** Runs the real control plane in the simulation: its processes, network and watches. */
@NullMarked
package io.siterecovery.simulator.control;

import org.jspecify.annotations.NullMarked;
