/** {@code pgctl node}: recovers the VMs of a dead node, and replaces its replicas. */
@NullMarked
package io.siterecovery.pgctl.node;

import org.jspecify.annotations.NullMarked;
