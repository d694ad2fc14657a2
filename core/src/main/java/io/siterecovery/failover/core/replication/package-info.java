/** What the node agents report about DRBD, and whether a report is current. Pure. */
@NullMarked
package io.siterecovery.failover.core.replication;

import org.jspecify.annotations.NullMarked;
