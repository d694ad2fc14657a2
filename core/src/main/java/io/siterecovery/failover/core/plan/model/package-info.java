/** A stored run, what is observed about it, and the effects that may be decided for it. */
@NullMarked
package io.siterecovery.failover.core.plan.model;

import org.jspecify.annotations.NullMarked;
