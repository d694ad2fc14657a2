/** Which VMs of a group run, stop or are fenced at each site. */
@NullMarked
package io.siterecovery.failover.core.group.power;

import org.jspecify.annotations.NullMarked;
