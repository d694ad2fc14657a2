/** ProtectionZones: reports the health of both sites, and starts automatic failovers. */
@NullMarked
package io.siterecovery.failover.status;

import org.jspecify.annotations.NullMarked;
