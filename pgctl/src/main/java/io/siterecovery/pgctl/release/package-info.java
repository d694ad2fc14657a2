/** Shows and releases the VMs that the start guard holds. */
@NullMarked
package io.siterecovery.pgctl.release;

import org.jspecify.annotations.NullMarked;
