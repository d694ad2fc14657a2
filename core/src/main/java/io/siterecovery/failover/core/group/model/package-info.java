/** What is observed about a group, and the effects that may be decided for it. */
@NullMarked
package io.siterecovery.failover.core.group.model;

import org.jspecify.annotations.NullMarked;
