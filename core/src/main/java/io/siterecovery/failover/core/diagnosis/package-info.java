/** Diagnoses what is wrong with a site. Decisions about the remedy use this diagnosis. Pure. */
@NullMarked
package io.siterecovery.failover.core.diagnosis;

import org.jspecify.annotations.NullMarked;
