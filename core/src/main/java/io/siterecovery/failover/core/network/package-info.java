/** Services, routes, policies and addresses at one site, and how they differ at the other. */
@NullMarked
package io.siterecovery.failover.core.network;

import org.jspecify.annotations.NullMarked;
