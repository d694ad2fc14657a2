/** Virtual time, random numbers and the trace of a run. One seed gives one order of events. */
@NullMarked
package io.siterecovery.simulator.engine;

import org.jspecify.annotations.NullMarked;
