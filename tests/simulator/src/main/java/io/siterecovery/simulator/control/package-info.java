/** The real control plane in the model world: its processes, its network and its watches. */
@NullMarked
package io.siterecovery.simulator.control;

import org.jspecify.annotations.NullMarked;
