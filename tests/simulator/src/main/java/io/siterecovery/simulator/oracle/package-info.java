/** The invariants, checked against the true state of the model world. */
@NullMarked
package io.siterecovery.simulator.oracle;

import org.jspecify.annotations.NullMarked;
