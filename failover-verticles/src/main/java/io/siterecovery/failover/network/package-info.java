/**
 * Keeps the way from clients to a group open: watches its network resources, switches its DNS
 * names, and deletes unused copies.
 */
@NullMarked
package io.siterecovery.failover.network;

import org.jspecify.annotations.NullMarked;
