/** The invariants, checked against the simulation's true state. */
@NullMarked
package io.siterecovery.simulator.oracle;

import org.jspecify.annotations.NullMarked;
