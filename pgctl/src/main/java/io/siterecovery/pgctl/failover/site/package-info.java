/** Previews and runs {@code failover --all} and {@code failback --all}. */
@NullMarked
package io.siterecovery.pgctl.failover.site;

import org.jspecify.annotations.NullMarked;
