/** The simulator run as tests. */
@NullMarked
package io.siterecovery.simulator;

import org.jspecify.annotations.NullMarked;
