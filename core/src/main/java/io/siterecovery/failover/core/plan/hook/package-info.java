/** The Job that runs a hook, and the policies that would block it. */
@NullMarked
package io.siterecovery.failover.core.plan.hook;

import org.jspecify.annotations.NullMarked;
