/** Decides which of DRBD's taints a failover may remove from nodes. Pure. */
@NullMarked
package io.siterecovery.failover.core.taint;

import org.jspecify.annotations.NullMarked;
