/**
 * Runs the control plane in a model world with faults. A seed determines the faults and their
 * times.
 */
@NullMarked
package io.siterecovery.simulator;

import org.jspecify.annotations.NullMarked;
