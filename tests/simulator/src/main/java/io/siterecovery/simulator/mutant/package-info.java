/** Planted bugs that the simulation must find. */
@NullMarked
package io.siterecovery.simulator.mutant;

import org.jspecify.annotations.NullMarked;
