/**
 * Sets up fabric8's client for a server that belongs to a tenant: connections, limits, failures.
 */
@NullMarked
package io.siterecovery.platform.kubernetes.transport;

import org.jspecify.annotations.NullMarked;
